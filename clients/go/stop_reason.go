package coordinator

import (
	"context"
	"time"
)

// StopReason returns why the work of this context must stop, or "" while it may continue. It is the first reason.
//
// The lease is held until the work has returned after STEP_DOWN, UNELECTABLE, NO_PROGRESS, RELEASED
// and CLOSED. It has already ended after LEASE_ENDED, EPOCH_ENDED and SUPERSEDED.
func StopReason(ctx context.Context) string {
	lease, found := ctx.Value(leaseKey{}).(*leaseContext)
	if !found {
		warnOfOtherContext("StopReason")
		return ""
	}
	lease.run.mutex.Lock()
	defer lease.run.mutex.Unlock()
	if reason := lease.grant.stopReason(lease.run.clock.now()); reason != "" || lease.Context.Err() == nil {
		return reason
	}
	if lease.run.jobLease == lease { // The work still runs, so the application has ended the context.
		return "CLOSED"
	}
	return "RELEASED"
}

func (g *grant) stopReason(now time.Duration) string {
	switch {
	case g.reason != "":
		return g.reason
	case now >= g.stalls && g.stalls < g.end:
		return "NO_PROGRESS"
	case now >= g.end:
		return "LEASE_ENDED"
	}
	return ""
}

// stopCause is the result of context.Cause when the client has ended the context of the work.
type stopCause string

func (c stopCause) Error() string { return "the work must stop: " + string(c) }

// Unwrap keeps errors.Is(err, context.Canceled) true for libraries that return the cause, as net/http does.
func (c stopCause) Unwrap() error { return context.Canceled }

func (g *grant) stopCause(now time.Duration) stopCause {
	if reason := g.stopReason(now); reason != "" {
		return stopCause(reason)
	}
	return "RELEASED" // The work has returned, and jobs still run.
}

// askToStop keeps the first reason.
func (g *grant) askToStop(now time.Duration, reason string) {
	if g.reason = g.stopReason(now); g.reason == "" {
		g.reason = reason
	}
	g.stop = true
}
