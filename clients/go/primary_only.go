package coordinator

import (
	"container/list"
	"context"
	"errors"
	"fmt"
	"log"
	"reflect"
	"runtime"
	"sort"
	"strings"
	"time"
)

const (
	firstResponse = 10 * time.Second      // after the start, until which anything waits for the role
	roleCheck     = 20 * time.Millisecond // between two checks of the role
	longStop      = 10 * time.Second      // after which a stop causes a warning
)

// ErrNotPrimary means that a Job was skipped, because this instance isn't primary or has to stop.
var ErrNotPrimary = errors.New("skipped: this instance is not primary")

// Job is a function that runs on the primary only. It returns ErrNotPrimary if it was skipped.
type Job func() error

// Run calls the job and drops its result, for schedulers such as robfig/cron. A failure is logged in any case.
func (j Job) Run() { _ = j() }

// PrimaryOnly wraps work for a scheduler. Each call runs the work if this instance is primary, and holds the lease until
// it has returned: a handover or a shutdown ends its context, and waits. Start the member without work if it has only jobs.
//
// Call WaitForRole before the scheduler starts. Otherwise the first calls wait for the role, and then run one at a time, in
// their order. New calls of this Job queue behind them, until 20 seconds after Start.
//
// A call from another job, in the same goroutine, is part of that run. It is still admitted after a request to stop, so a
// loop of such calls must watch its context.
func (m *Membership) PrimaryOnly(work Work) Job {
	name := runtime.FuncForPC(reflect.ValueOf(work).Pointer()).Name()
	queue := list.New() // guarded by the mutex of the run
	return func() error {
		goroutine := goroutineID()
		leave := m.run.awaitTurn(queue, goroutine)
		defer leave()
		lease, end := m.run.beginJob(goroutine, name)
		if lease == nil {
			return ErrNotPrimary
		}
		defer end()
		err := work(lease, lease.grant.epoch)
		if machine := m.run.machine; err != nil && errors.Is(err, lease.Err()) { // Schedulers drop the result.
			warnf(machine.logger, "%s: a job of epoch %d was cut off (%s), and no instance repeats that run: %s",
				machine.name, lease.grant.epoch, StopReason(lease), name)
		} else if err != nil {
			warnf(machine.logger, "%s: a job of epoch %d has failed: %v", machine.name, lease.grant.epoch, err)
		}
		return err
	}
}

// WaitForRole waits until this instance knows whether it is primary, so that the first jobs of a scheduler run on time. It
// returns ten seconds after Start at the latest, or when the context of Start ends, and tells whether the role is known.
func (m *Membership) WaitForRole() bool {
	for m.run.awaitsRole() {
		time.Sleep(roleCheck)
	}
	m.run.mutex.Lock()
	defer m.run.mutex.Unlock()
	return m.run.machine.knowsRole()
}

func (m *stateMachine) knowsRole() bool { return m.highest > 0 || m.last.seq > 0 && m.challenges == 0 }

// awaitsRole tells whether the first lease may be about to begin.
func (r *run) awaitsRole() bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.awaitsRoleLocked()
}

func (r *run) awaitsRoleLocked() bool {
	m := r.machine
	return !m.knowsRole() && !m.leaving && m.over == "" && r.clock.now() < r.joined+firstResponse
}

// beginJob returns a nil lease if no job may begin.
func (r *run) beginJob(goroutine uint64, name string) (lease *leaseContext, end func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if outer := r.outerJob(goroutine); outer != nil {
		if r.clock.now() >= outer.grant.end {
			warnf(r.machine.logger, "%s: skips a part of a job: the lease of epoch %d has ended", r.machine.name, outer.grant.epoch)
			return nil, nil
		}
		return outer, func() {}
	}
	if lease = r.admittingLease(); lease == nil {
		r.machine.skippedJobs.add(r.clock.now(), name)
		return nil, nil
	}
	lease.grant.jobs.Add(1)
	r.jobs[goroutine] = runningJob{lease, name}
	return lease, func() {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		delete(r.jobs, goroutine)
		lease.grant.jobs.Done()
	}
}

// runningJob is the outermost call of a Job in a goroutine.
type runningJob struct {
	lease *leaseContext
	name  string
}

// outerJob returns the lease of the job that runs in this goroutine, or nil.
func (r *run) outerJob(goroutine uint64) *leaseContext {
	if goroutine == 0 {
		return nil
	}
	return r.jobs[goroutine].lease
}

// admittingLease returns the lease in which a job may begin now, or nil.
func (r *run) admittingLease() *leaseContext {
	if lease := r.jobLease; lease != nil && !lease.grant.mustStop(r.clock.now()) && lease.Context.Err() == nil {
		return lease
	}
	return nil
}

// warnOfLongStop is called regularly from the moment at which the work or the jobs of this grant must stop.
func (r *run) warnOfLongStop(now time.Duration, g *grant) {
	if !g.isStopSeen {
		g.isStopSeen, g.stopWarning = true, now+longStop
	}
	if now < g.stopWarning {
		return
	}
	g.stopWarning = never
	names := map[string]bool{}
	if r.jobLease != nil {
		names["the work"] = true
	}
	for _, job := range r.jobs {
		names["the job "+job.name] = true
	}
	var unfinished []string
	for name := range names {
		unfinished = append(unfinished, name)
	}
	if sort.Strings(unfinished); len(unfinished) > 0 {
		warnf(r.machine.logger, "%s: epoch %d has had to stop for 10 s, but waits for %s",
			r.machine.name, g.epoch, strings.Join(unfinished, ", "))
	}
}

// goroutineID identifies the caller of a Job, which has no context as a parameter. It returns 0 if the id is unknown.
func goroutineID() (id uint64) {
	var trace [64]byte
	_, _ = fmt.Sscanf(string(trace[:runtime.Stack(trace[:], false)]), "goroutine %d", &id)
	return id
}

// awaitJobs follows the end of the work: it admits no more jobs, asks those that run to stop, and waits for them.
func (r *run) awaitJobs(lease *leaseContext) {
	r.mutex.Lock()
	r.jobLease = nil
	cause := lease.grant.stopCause(r.clock.now())
	r.mutex.Unlock()
	lease.cancel(cause)
	lease.grant.jobs.Wait()
}

// holdLease is the work of a member that has only jobs.
func holdLease(ctx context.Context, _ uint64) error {
	<-ctx.Done()
	return nil
}

// warnOfOtherContext uses the standard logger, because such a context leads to no member.
func warnOfOtherContext(function string) {
	log.Printf("coordinator.%s has no effect, because its context isn't derived from that of the work", function)
}
