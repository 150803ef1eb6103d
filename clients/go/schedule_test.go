package coordinator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// record is a log that any goroutine may use.
type record struct {
	mutex sync.Mutex
	text  strings.Builder
}

func (r *record) Write(line []byte) (int, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.text.Write(line)
}

func (r *record) count(part string) int {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return strings.Count(r.text.String(), part)
}

// testPool runs one member against a standalone node that can also drain it, and asks for frequent check-ins.
type testPool struct {
	*testing.T
	standaloneNode
	member        Member
	membership    *Membership
	shutDown      func()
	isDraining    atomic.Bool
	hasReleased   atomic.Bool
	requests, log record
}

func newTestPool(t *testing.T) *testPool {
	p := &testPool{T: t}
	p.jobs = map[string]*standaloneJob{}
	p.member = Member{Pool: t.Name(), Nodes: []string{"http://n1"}, Logger: log.New(&p.log, "", 0)}
	return p
}

func (p *testPool) start(work Work) {
	defer func(plain func(Member) transport) { newTransport = plain }(newTransport)
	newTransport = func(Member) transport { return p }
	ctx, cancel := context.WithCancel(context.Background())
	membership, err := p.member.Start(ctx, work)
	if p.membership, p.shutDown = membership, cancel; err != nil {
		p.Fatal(err)
	}
	p.Cleanup(func() {
		cancel()
		_ = membership.Wait()
	})
}

func (p *testPool) send(ctx context.Context, r *request) outcome {
	body, _ := json.Marshal(r.body)
	_, _ = p.requests.Write(body)
	if r.leaves || r.body["holdingEpoch"] == "0" || r.body["release"] == true {
		p.hasReleased.Store(true)
	}
	result, response := p.standaloneNode.send(ctx, r), fields{}
	_ = json.Unmarshal(result.body, &response)
	if response["nextCheckInMs"] = "50"; p.isDraining.Load() {
		response["role"] = "ROLE_DRAINING"
	}
	result.body, result.err = json.Marshal(response)
	return result
}

func (p *testPool) awaitRequest(part string) {
	p.Helper()
	until(p.T, func() bool { return p.requests.count(part) > 0 })
}

// expectRenewals waits for further check-ins, none of which may release the lease.
func (p *testPool) expectRenewals() {
	p.Helper()
	before := p.requests.count(`"seq"`)
	until(p.T, func() bool { return p.requests.count(`"seq"`) > before+2 || p.hasReleased.Load() })
	if p.hasReleased.Load() {
		p.Error("the lease was released")
	}
}

// scheduleLongJob returns the context of its run, and a function that lets it finish.
func (p *testPool) scheduleLongJob() (context.Context, context.CancelFunc) {
	began := make(chan context.Context)
	mayFinish, finish := context.WithCancel(context.Background())
	p.Cleanup(finish)
	_ = p.membership.Schedule("long", Delay(time.Hour), func(ctx context.Context, _ time.Time) error {
		began <- ctx
		<-mayFinish.Done()
		return ctx.Err()
	})
	return <-began, finish
}

func TestNeitherASwitchoverNorAShutdownCutsAJobOff(t *testing.T) {
	for _, shutsDown := range []bool{false, true} {
		p := newTestPool(t)
		p.start(nil)
		job, finish := p.scheduleLongJob()
		if p.isDraining.Store(!shutsDown); shutsDown {
			p.shutDown()
		}
		p.expectRenewals()
		if err := WriteCheckpoints(job, map[string]string{"sent": "70"}); err != nil || job.Err() != nil {
			t.Error(err, job.Err())
		}
		finish()
		until(t, p.hasReleased.Load)
		if p.requests.count("lastRun") == 0 || p.requests.count("incident") > 0 {
			t.Error("the success was not reported before the release")
		}
	}
}

func TestIdlePrimaryHandsOver(t *testing.T) {
	p := newTestPool(t)
	_ = p.member.Schedule("a", Delay(time.Hour), doNothing)
	p.start(idle)
	p.awaitRequest("lastRun")
	p.isDraining.Store(true)
	until(t, p.hasReleased.Load)
}

func TestWorkAndJobsContinueAfterACancelledMove(t *testing.T) {
	p := newTestPool(t)
	var epochs [2]atomic.Uint64
	var starts atomic.Int32
	mayStop, stop := context.WithCancel(context.Background())
	defer stop()
	p.start(func(ctx context.Context, epoch uint64) error {
		epochs[starts.Add(1)-1].Store(epoch)
		p.isDraining.Store(starts.Load() == 1)
		<-ctx.Done()
		p.isDraining.Store(false)
		<-mayStop.Done()
		return ctx.Err()
	})
	until(t, func() bool { return p.log.count("PRIMARY (RENEWED)") > 0 })
	job, _ := p.scheduleLongJob()
	stop()
	until(t, func() bool { return epochs[1].Load() != 0 })
	if epochs[0].Load() != Epoch(job) || epochs[1].Load() != Epoch(job) || p.hasReleased.Load() {
		t.Error("the term has not continued")
	}
}

func TestTimeLimitEndsTheContextOfAJob(t *testing.T) {
	p := newTestPool(t)
	_ = p.member.Schedule("a", Delay(time.Hour), func(ctx context.Context, _ time.Time) error {
		<-ctx.Done()
		return errors.New("stopped for " + StopReason(ctx))
	}, TimeLimit(200*time.Millisecond))
	p.start(nil)
	p.awaitRequest("JOB_INCIDENT_KIND_TIMED_OUT")
	if p.expectRenewals(); p.log.count("stopped for TIMED_OUT") != 1 {
		t.Error("the error is not in the log")
	}
}

func TestJobThatEndsItsGoroutineHasFailed(t *testing.T) {
	p := newTestPool(t)
	_ = p.member.Schedule("a", Delay(time.Hour), func(context.Context, time.Time) error {
		runtime.Goexit()
		return nil
	})
	p.start(nil)
	p.awaitRequest("JOB_INCIDENT_KIND_FAILED")
}

func panickingJob(context.Context, time.Time) error { panic("no database") }

func TestPanicOfAJobEndsTheProcess(t *testing.T) {
	const variable = "RUNS_PANICKING_JOB"
	if os.Getenv(variable) != "" {
		member := Member{Pool: "p", Standalone: true}
		_ = member.Schedule("a", Delay(time.Hour), panickingJob)
		_ = member.Run(context.Background(), nil)
		os.Exit(0)
	}
	process := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=1m")
	process.Env = append(os.Environ(), variable+"=1")
	output, _ := process.CombinedOutput()
	if process.ProcessState.ExitCode() != 2 || !strings.Contains(string(output), "coordinator.panickingJob") {
		t.Error(process.ProcessState, string(output))
	}
}

func TestStandaloneRunsDelaysAndWarnsOfCronLines(t *testing.T) {
	p, begin := newTestPool(t), time.Now()
	p.member.Standalone = true
	var runs atomic.Int32
	_ = p.member.Schedule("nightly", Cron("0 3 * * * UTC"), doNothing)
	_ = p.member.Schedule("often", Delay(time.Second), func(ctx context.Context, due time.Time) error {
		if Epoch(ctx) < uint64(begin.UnixMicro()) || due.After(time.Now()) {
			t.Error(Epoch(ctx), due)
		}
		runs.Add(1)
		return nil
	})
	p.start(nil)
	until(t, func() bool { return runs.Load() >= 2 })
	if time.Since(begin) < time.Second || p.log.count("job nightly: never runs") != 1 {
		t.Error("no delay, or not one warning")
	}
}

func TestInvalidJobFailsAtTheCallAndAtTheStart(t *testing.T) {
	hourly := Delay(time.Hour)
	for problem, declare := range map[string]func(*Member) error{
		"name":       func(m *Member) error { return m.Schedule("a b", hourly, doNothing) },
		"unique":     func(m *Member) error { return m.Schedule("first", hourly, doNothing) },
		"a function": func(m *Member) error { return m.Schedule("a", hourly, nil) },
		"schedule":   func(m *Member) error { return m.Schedule("a", When{}, doNothing) },
		"Delay":      func(m *Member) error { return m.Schedule("a", Delay(1500*time.Millisecond), doNothing) },
		"CatchUp":    func(m *Member) error { return m.Schedule("a", hourly, doNothing, CatchUp(0)) },
		"TimeLimit":  func(m *Member) error { return m.Schedule("a", hourly, doNothing, TimeLimit(60)) },
		"1000": func(m *Member) (err error) {
			for i := 0; i < maxJobs; i++ {
				err = m.Schedule(fmt.Sprint(i), hourly, doNothing)
			}
			return err
		},
	} {
		member := Member{Pool: "p", Standalone: true}
		_ = member.Schedule("first", hourly, doNothing)
		err := declare(&member)
		if !errors.Is(err, ErrRejected) || !strings.Contains(err.Error(), problem) || member.Run(context.Background(), nil) != err {
			t.Error(problem, err)
		}
	}
}

func TestJobForAMemberThatRunsAlreadyIsNotLostInSilence(t *testing.T) {
	p := newTestPool(t)
	_ = p.member.Schedule("early", Delay(time.Hour), doNothing)
	p.start(nil)
	_ = p.member.Schedule("late", Delay(time.Hour), doNothing)
	if p.log.count("is not added") != 1 || p.log.count("job late is not added") != 1 {
		t.Error("expected one warning")
	}
}

func TestDefaultInstanceID(t *testing.T) {
	if id := defaultID("wéb 1."+strings.Repeat("x", 200), [3]byte{0, 1, 255}); !regexp.MustCompile(`^w-b-1\.x{114}--0001ff$`).MatchString(id) {
		t.Error(id)
	}
	err := Member{Pool: "p", StateDir: t.TempDir()}.Run(context.Background(), nil)
	if !errors.Is(err, ErrRejected) || !strings.Contains(err.Error(), "StateDir needs an Instance") {
		t.Error(err)
	}
}
