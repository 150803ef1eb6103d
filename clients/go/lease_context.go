package coordinator

import (
	"context"
	"log"
	"sync"
	"time"
)

// leaseContext is the context of the work, or of a run of a job. It is done when that must stop.
type leaseContext struct {
	context.Context
	cancel func(cause error)
	run    *run
	term   *term
	grant  *grant
	jobRun *jobRun // nil for the work

	reason     string // why it must stop; guarded by the mutex of the run, like isStopping
	isStopping bool
	noted      sync.Once
}

func (r *run) newLeaseContext(jobRun *jobRun) *leaseContext {
	inner, cancel := withCancelCause(valuesOf{r.ctx})
	return &leaseContext{Context: inner, cancel: cancel, run: r, term: r.term, grant: r.term.grant, jobRun: jobRun}
}

// valuesOf is a context without its end, as context.WithoutCancel returns it since Go 1.21.
type valuesOf struct{ context.Context }

func (valuesOf) Deadline() (time.Time, bool) { return time.Time{}, false }
func (valuesOf) Done() <-chan struct{}       { return nil }
func (valuesOf) Err() error                  { return nil }

// Err reads the lease clock, because after a suspension Done may be up to a second late.
func (c *leaseContext) Err() error {
	c.run.mutex.Lock()
	now := c.run.clock.now()
	reason, isHeld := c.stopReason(now), now < c.grant.writesEnd()
	c.run.mutex.Unlock()
	if reason != "" {
		c.stop(reason, isHeld)
	}
	return c.Context.Err()
}

// stopReason keeps the first reason, also if the move is cancelled later. It needs the mutex of the run.
func (c *leaseContext) stopReason(now time.Duration) string {
	switch {
	case c.reason != "":
	case c.jobRun != nil:
		c.reason = c.grant.runStopReason(now, c.jobRun)
	default:
		c.run.noticeShutdown(now)
		c.reason = c.grant.stopReason(now)
	}
	return c.reason
}

// stop ends the context. While the lease is held, it first notes the processes: a script that the context kills no longer
// shows its children.
func (c *leaseContext) stop(reason string, isHeld bool) {
	if isHeld && c.Context.Err() == nil && hasChildren() {
		c.noted.Do(c.term.processes.note)
	}
	c.cancel(stopCause(reason))
}

// returned ends the context after its function has returned. It needs the mutex of the run.
func (c *leaseContext) returned() {
	if c.reason == "" {
		c.reason = "RELEASED"
	}
	c.cancel(stopCause(c.reason))
}

type leaseKey struct{}

// Value makes the lease available to derived contexts.
func (c *leaseContext) Value(key any) any {
	if key == (leaseKey{}) {
		return c
	}
	return c.Context.Value(key)
}

// leaseOf returns nil for another context. It warns with the standard logger, because such a context leads to no member.
func leaseOf(ctx context.Context, function string) *leaseContext {
	lease, found := ctx.Value(leaseKey{}).(*leaseContext)
	if !found {
		log.Printf("coordinator.%s has no effect, because its context isn't derived from that of the work or a job", function)
	}
	return lease
}

// Epoch returns the fencing token of the work or job of this context, or 0 for another context.
func Epoch(ctx context.Context) uint64 {
	if lease := leaseOf(ctx, "Epoch"); lease != nil {
		return lease.grant.epoch
	}
	return 0
}

// Progress reports that the work of this context advances: Member.ProgressDeadline begins again. A job can't do that.
func Progress(ctx context.Context) {
	if lease := leaseOf(ctx, "Progress"); lease != nil {
		lease.run.mutex.Lock()
		defer lease.run.mutex.Unlock()
		if lease == lease.term.work {
			lease.run.machine.progress(lease.run.clock.now(), lease.grant)
		}
	}
}

// SignedToken returns the latest signed fencing token for the work or job of this context. Read it for every write. It is
// empty without Member.SignedTokensFor, if the lease has ended, or if the cluster can't sign.
func SignedToken(ctx context.Context) string {
	lease := leaseOf(ctx, "SignedToken")
	if lease == nil {
		return ""
	}
	lease.run.mutex.Lock()
	defer lease.run.mutex.Unlock()
	if lease.grant != lease.run.machine.grant || lease.run.clock.now() >= lease.grant.end {
		return ""
	}
	return lease.grant.signedToken
}
