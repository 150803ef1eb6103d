package coordinator

import (
	"errors"
	"sort"
	"strings"
	"time"
)

const (
	longStop        = 10 * time.Second // after which a stop causes a warning
	longProcessWait = time.Second      // the same for processes that are left over
	processPatience = 10 * time.Second // after which nothing waits for them, because they may be another goroutine's
	minProcessPause = 20 * time.Millisecond
)

// term is what runs under one grant: the work, the runs of jobs, and their processes. The mutex of the run guards it.
type term struct {
	grant     *grant
	work      *leaseContext // nil unless it runs
	runs      map[*jobRun]*leaseContext
	processes *childProcesses
	lastWork  *processSpan // nil before the work has run

	stopWait, idleWait, processWait wait
}

// wait is the time since a condition has begun to hold.
type wait struct {
	isWaiting, hasWarned bool
	since                time.Duration
}

func (w *wait) update(now time.Duration, isWaiting bool) {
	if isWaiting != w.isWaiting {
		*w = wait{isWaiting: isWaiting, since: now}
	}
}

func (w *wait) hasLasted(now, limit time.Duration) bool { return w.isWaiting && now >= w.since+limit }

// mustWarn is true once in a wait that lasts this long.
func (w *wait) mustWarn(now, limit time.Duration) bool {
	if w.hasWarned || !w.hasLasted(now, limit) {
		return false
	}
	w.hasWarned = true
	return true
}

// supervise starts and stops the work and the runs as the state machine has decided, and tells it when all have ended.
func (r *run) supervise(now time.Duration) {
	if r.term == nil {
		g := r.machine.grant
		if g == nil || g.stopped {
			return
		}
		g.hasBegun = true
		r.term = &term{grant: g, runs: map[*jobRun]*leaseContext{}, processes: &childProcesses{earlier: r.earlierProcesses}}
	}
	t, g := r.term, r.term.grant
	if t.work == nil && (!t.processes.holds(t.lastWork) || t.processWait.hasLasted(now, processPatience)) {
		r.machine.resumeWork(now, g)
		if r.work != nil && !g.mustStop(now) {
			r.startWork()
		}
	}
	for _, run := range g.runs.running {
		if t.runs[run] == nil {
			r.startRun(run)
		}
		t.runs[run].stopIfAsked(now)
	}
	if t.work != nil {
		t.work.stopIfAsked(now)
	}
	r.warnOfLongStop(now)

	isIdle := t.work == nil && len(t.runs) == 0 && g.mustStop(now)
	t.idleWait.update(now, isIdle)
	isHeld := now < g.writesEnd()
	waitsForProcesses := isIdle && t.processes.holdsAny() || t.work == nil && t.processes.holds(t.lastWork)
	r.awaitProcesses(now, isHeld && waitsForProcesses)
	hasWaited := !waitsForProcesses || t.idleWait.hasLasted(now, processPatience)
	if !isIdle || isHeld && !(hasWaited && g.mayEnd(now) && g.hasSettledJobs(now, t.idleWait.since)) {
		return
	}
	if isHeld && waitsForProcesses {
		warnf(r.machine.logger, "%s: stops waiting for %s", r.machine.name, strings.Join(t.processes.names(), ", "))
		r.machine.keepLease(now, g)
	}
	r.term = nil
	r.machine.stopped(now, g)
	signal(r.wake) // A later grant may be waiting.
}

func (r *run) startWork() {
	t, lease := r.term, r.newLeaseContext(nil)
	span := t.processes.begin()
	t.work, t.lastWork = lease, span
	go func() {
		err := perform(r.work, lease)
		r.mutex.Lock()
		r.workReturned(r.clock.now(), lease.grant, err)
		r.mutex.Unlock()
		t.processes.end(span)

		r.mutex.Lock()
		defer r.mutex.Unlock()
		lease.returned()
		t.work = nil
		signal(r.wake)
	}()
}

// workReturned decides what the result of the work means for the membership.
func (r *run) workReturned(now time.Duration, g *grant, err error) {
	r.noticeShutdown(now)
	hasFailed := false
	_, hasPanicked := err.(*workPanic)
	if asked := g.mustStop(now); asked && isOnlyCancellation(r.ctx, err) {
		err = nil
	} else if hasPanicked || err != nil && !asked && !r.member.Retry {
		r.failure, hasFailed = err, true
	} else if r.machine.leaving && errors.As(err, new(*CheckpointError)) { // The last checkpoint is lost.
		r.failure = err
	} else if r.ctx.Err() != nil && r.member.ReturnStopErrors {
		r.failure = err
	}
	r.machine.workEnded(now, g, err)
	if hasFailed {
		r.machine.leave(now)
	}
}

func (r *run) startRun(run *jobRun) {
	t, lease := r.term, r.newLeaseContext(run)
	span := t.processes.begin()
	t.runs[run] = lease
	go func() {
		var err error
		if lease.Err() == nil { // The response that has started it may also have interrupted it.
			err = performJob(run.job.function, lease, run.due)
		}
		t.processes.end(span)

		r.mutex.Lock()
		defer r.mutex.Unlock()
		r.machine.runEnded(r.clock.now(), lease.grant, run, err)
		lease.returned()
		delete(t.runs, run)
		signal(r.wake)
	}()
}

// stopIfAsked doesn't block the check-ins while the processes are noted.
func (c *leaseContext) stopIfAsked(now time.Duration) {
	switch reason := c.stopReason(now); {
	case reason == "":
	case now >= c.grant.writesEnd():
		c.stop(reason, false)
	case !c.isStopping:
		c.isStopping = true
		go c.stop(reason, true)
	}
}

// awaitProcesses looks for the processes again and again, less often as the wait lasts.
func (r *run) awaitProcesses(now time.Duration, isWaiting bool) {
	t := r.term
	t.grant.runs.leftover = ""
	if t.processWait.update(now, isWaiting); !isWaiting {
		return
	}
	pause := shorter(check, longer(minProcessPause, (now-t.processWait.since)/10))
	t.processes.noteInBackground(pause, r.wake)
	names := t.processes.names()
	if len(names) == 0 {
		return
	}
	if t.grant.runs.leftover = names[0]; t.processWait.mustWarn(now, longProcessWait) {
		warnf(r.machine.logger, "%s: holds the lease of epoch %d for %s. "+
			"If one belongs to neither the work nor a job, call coordinator.IgnoreProcess",
			r.machine.name, t.grant.epoch, strings.Join(names, ", "))
	}
}

func (r *run) warnOfLongStop(now time.Duration) {
	t := r.term
	t.stopWait.update(now, t.grant.mustStop(now) && (t.work != nil || len(t.runs) > 0))
	if !t.stopWait.mustWarn(now, longStop) {
		return
	}
	var unfinished []string
	for run := range t.runs {
		unfinished = append(unfinished, "the job "+run.job.Name)
	}
	if sort.Strings(unfinished); t.work != nil {
		unfinished = append(unfinished, "the work")
	}
	warnf(r.machine.logger, "%s: epoch %d has had to stop for 10 s, but waits for %s",
		r.machine.name, t.grant.epoch, strings.Join(unfinished, ", "))
}
