package coordinator

import (
	"context"
	"os"
	"os/exec"
	"reflect"
	"sort"
	"testing"
	"time"
)

// pipe returns its ends. A `cat` that reads it runs until the end for writing is closed.
func pipe(t *testing.T) (reader, writer *os.File) {
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = writer.Close()
		_ = reader.Close()
	})
	return reader, writer
}

func startCat(t *testing.T) (*os.Process, func() error) {
	input, end := pipe(t)
	cat := exec.Command("cat")
	cat.Stdin = input
	if err := cat.Start(); err != nil {
		t.Error(err)
	}
	go func() { _ = cat.Wait() }()
	return cat.Process, end.Close
}

func TestChildOfAScriptThatTheContextKillsHoldsTheLease(t *testing.T) {
	for _, shutsDown := range []bool{false, true} {
		p := newTestPool(t)
		input, end := pipe(t)
		output, echo := pipe(t)
		p.start(func(ctx context.Context, _ uint64) error {
			script := exec.CommandContext(ctx, "sh", "-c", "cat; true")
			script.Stdin, script.Stdout = input, echo
			return script.Run()
		})
		_, _ = end.Write([]byte("x"))
		_, _ = output.Read(make([]byte, 1))

		if p.isDraining.Store(!shutsDown); shutsDown {
			p.shutDown()
		}
		until(t, func() bool { return p.log.count("(cat). If one belongs") == 1 || p.hasReleased.Load() })
		p.expectRenewals()
		_ = end.Close()
		until(t, p.hasReleased.Load)
	}
}

func TestProcessThatAJobLeavesHoldsTheLease(t *testing.T) {
	p, started := newTestPool(t), make(chan func() error, 1)
	_ = p.member.Schedule("a", Delay(time.Hour), func(context.Context, time.Time) error {
		_, end := startCat(t)
		started <- end
		return nil
	})
	p.start(nil)
	p.awaitRequest("lastRun")
	p.shutDown()
	p.expectRenewals()
	_ = (<-started)()
	until(t, p.hasReleased.Load)
}

// startWorkThatLeavesAProcess returns when the work has begun. Each call of the work is sent to the channel.
func startWorkThatLeavesAProcess(p *testPool) <-chan struct{} {
	calls := make(chan struct{}, 2)
	p.start(func(ctx context.Context, epoch uint64) error {
		startCat(p.T)
		calls <- struct{}{}
		return idle(ctx, epoch)
	})
	<-calls
	return calls
}

// exhaustPatience lets the wait for the processes have begun long ago.
func exhaustPatience(p *testPool) {
	p.membership.change(func(time.Duration) {
		p.membership.run.term.idleWait.since -= processPatience
		p.membership.run.term.processWait.since -= processPatience
	})
}

func TestProcessThatNeverEndsLetsTheLeaseExpire(t *testing.T) {
	for _, shutsDown := range []bool{false, true} {
		p := newTestPool(t)
		startWorkThatLeavesAProcess(p)
		p.isDraining.Store(true)
		p.awaitRequest(`"awaitedJob":"process `)
		if shutsDown {
			p.shutDown()
		}
		exhaustPatience(p)
		until(t, func() bool { return p.log.count("stops waiting for process") == 1 && p.log.count("expire") == 1 })
		p.shutDown()
		if err := p.membership.Wait(); err != nil || p.hasReleased.Load() {
			t.Error(err, p.hasReleased.Load())
		}
	}
}

func TestProcessOnlyDelaysTheWorkAfterACancelledMove(t *testing.T) {
	p := newTestPool(t)
	calls := startWorkThatLeavesAProcess(p)
	p.isDraining.Store(true)
	p.awaitRequest(`"awaitedJob":"process `)
	p.isDraining.Store(false)
	if p.expectRenewals(); len(calls) > 0 {
		t.Error("the work has started beside its process")
	}
	exhaustPatience(p)
	<-calls
}

func TestProcessesOfTheRestOfTheApplicationHoldNothing(t *testing.T) {
	p := newTestPool(t)
	startCat(t) // before the term
	_ = p.member.Schedule("a", Delay(time.Hour), func(context.Context, time.Time) error {
		declared, _ := startCat(t)
		IgnoreProcess(declared)
		return nil
	})
	p.start(nil)
	p.awaitRequest("lastRun")
	ended := ticksSinceBoot()
	until(t, func() bool { return ticksSinceBoot() > ended })
	startCat(t) // between two runs

	p.shutDown()
	until(t, p.hasReleased.Load)
}

func TestWhichProcessesBelongToASpan(t *testing.T) {
	const self = 10
	table := processTable{}
	add := func(pid, parent, group int, start uint64) {
		table[pid] = processEntry{processID: processID{pid, start}, parent: parent, group: group}
	}
	add(1, 0, 1, 0)
	add(self, 1, self, 50)
	add(20, self, self, 150) // a child
	add(21, 20, 21, 300)     // its later child
	add(22, 1, self, 150)    // an orphan in the group of this process
	add(23, 1, 23, 150)      // a known orphan
	add(24, 1, 23, 300)      // an orphan in its group
	add(30, self, self, 90)  // an earlier child
	add(31, 30, self, 150)   // its child
	add(32, self, self, 201) // a later child
	add(33, 1, 33, 150)      // a stranger with the pid of a known process
	span := processSpan{100, 200, processTable{23: table[23], 33: {processID: processID{33, 120}, group: self}}}

	var found []int
	for pid := range span.find(table, self) {
		found = append(found, pid)
	}
	if sort.Ints(found); !reflect.DeepEqual(found, []int{20, 21, 22, 23, 24}) {
		t.Error(found)
	}
}
