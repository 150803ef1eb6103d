package coordinator

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// TestMain can turn the tests into the driver for the search of the wrappers; clients/conformance/README.md has the protocol.
func TestMain(m *testing.M) {
	isDriver := flag.Bool("wrapper-driver", false, "perform the commands on standard input")
	if flag.Parse(); !*isDriver {
		os.Exit(m.Run())
	}
	runtime.GOMAXPROCS(1)
	var driver *wrapperDriver
	stacks := make([]byte, 1<<20)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); fmt.Println("done") {
		if lines.Text() == "start" {
			driver = startWrapperDriver()
		} else {
			driver.perform(strings.Fields(lines.Text()))
		}
		for begin := time.Now(); !driver.isAtRest(stacks); {
			if time.Since(begin) > time.Minute {
				panic("the client never comes to rest")
			}
		}
	}
}

// wrapperDriver is also the transport of its client.
type wrapperDriver struct {
	membership *Membership
	cancel     func()
	wrappers   map[string]Job
	now        atomic.Int64
	responses  chan string
	callIDs    sync.Map // by goroutine
	inboxes    sync.Map // with the commands for a call, by its id
}

// gatedContext holds the client's loop at its beginning, until the clock and the transport are replaced.
type gatedContext struct {
	context.Context
	gate chan struct{}
}

func (c gatedContext) Done() <-chan struct{} {
	<-c.gate
	return c.Context.Done()
}

func startWrapperDriver() *wrapperDriver {
	ctx, cancel := context.WithCancel(context.Background())
	gated := gatedContext{ctx, make(chan struct{})}
	defer close(gated.gate)
	membership, err := Member{Pool: "billing", Instance: "a", Standalone: true, Logger: log.New(os.Stdout, "warning ", 0)}.Start(gated, nil)
	if err != nil {
		panic(err)
	}
	d := &wrapperDriver{membership: membership, cancel: cancel, responses: make(chan string)}
	d.wrappers = map[string]Job{"0": membership.PrimaryOnly(d.work), "1": membership.PrimaryOnly(d.work)}
	now := func() time.Duration { return time.Duration(d.now.Load()) }
	membership.run.clock, membership.run.joined, membership.run.transport = newLeaseClock(now, now), 0, d
	return d
}

func (d *wrapperDriver) perform(words []string) {
	switch words[0] {
	case "call":
		go d.call(words[1], words[2])
	case "inner", "end", "fail":
		inbox, _ := d.inboxes.Load(words[1])
		inbox.(chan []string) <- words
	case "pass":
		d.now.Add(int64(time.Second))
		signal(d.membership.run.wake)
	case "respond":
		d.responses <- words[1]
	case "unelectable":
		d.membership.Unelectable("disk full")
	case "electable":
		d.membership.Electable()
	case "close":
		d.cancel()
		go func() {
			if err := d.membership.Wait(); err != nil {
				panic(err)
			}
			fmt.Println("closed")
		}()
	default:
		panic(words[0])
	}
}

// isAtRest tells whether all other goroutines are blocked.
func (d *wrapperDriver) isAtRest(buffer []byte) bool {
	runtime.Gosched()
	for _, stack := range bytes.Split(buffer[:runtime.Stack(buffer, true)], []byte("\n\n"))[1:] {
		_, state, _ := bytes.Cut(stack, []byte("["))
		if !bytes.HasPrefix(state, []byte("select")) && !bytes.HasPrefix(state, []byte("chan receive")) &&
			(bytes.HasPrefix(state, []byte("runn")) || !bytes.Contains(state, []byte("sync.runtime_Semacquire"))) {
			return false
		}
	}
	return true
}

func (d *wrapperDriver) call(id, wrapper string) {
	d.callIDs.Store(goroutineID(), id)
	if d.wrappers[wrapper]() == ErrNotPrimary {
		fmt.Println("skipped", id)
	}
}

func (d *wrapperDriver) work(_ context.Context, epoch uint64) error {
	id, _ := d.callIDs.Load(goroutineID())
	inbox := make(chan []string)
	d.inboxes.Store(id, inbox)
	fmt.Println("began", id, epoch)
	for words := <-inbox; words[0] != "end"; words = <-inbox {
		if words[0] == "fail" {
			return errors.New("disk full")
		}
		d.call(words[2], words[3])
	}
	return nil
}

func (d *wrapperDriver) send(ctx context.Context, r *request) outcome {
	body, _ := json.Marshal(r.body)
	fmt.Println("request", r.path, string(body))
	select {
	case text := <-d.responses:
		return outcome{status: 200, body: []byte(text)}
	case <-ctx.Done():
		fmt.Println("cancelled", r.body["seq"])
		return outcome{err: ctx.Err()}
	}
}

func (d *wrapperDriver) close() {}
