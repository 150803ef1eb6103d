package coordinator

import (
	"context"
	"time"
)

// StopReason returns why the work or job of this context must stop, or "" while it may continue. It is the first reason.
//
// The lease is held until the work has returned after STEP_DOWN, UNELECTABLE, NO_PROGRESS and CLOSED, and until a job has
// after TIMED_OUT, STOPPED and INTERRUPTED. It has already ended after LEASE_ENDED, EPOCH_ENDED and SUPERSEDED. RELEASED
// means that the function has returned.
func StopReason(ctx context.Context) string {
	lease := leaseOf(ctx, "StopReason")
	if lease == nil {
		return ""
	}
	lease.run.mutex.Lock()
	defer lease.run.mutex.Unlock()
	return lease.stopReason(lease.run.clock.now())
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

func (g *grant) runStopReason(now time.Duration, run *jobRun) string {
	switch {
	case run.interruption != "" || now < g.end:
		return run.interruption
	case g.endReason != "":
		return g.endReason
	}
	return "LEASE_ENDED"
}

// stopCause is the result of context.Cause when the client has ended a context.
type stopCause string

func (c stopCause) Error() string { return "the work must stop: " + string(c) }

// Unwrap keeps errors.Is(err, context.Canceled) true for libraries that return the cause, as net/http does.
func (c stopCause) Unwrap() error { return context.Canceled }

// askToStop keeps the first reason. Only a STEP_DOWN can be taken back.
func (g *grant) askToStop(now time.Duration, reason string) {
	if g.reason = g.stopReason(now); g.reason == "" {
		g.reason = reason
	}
	g.stop = true
	g.isEnding = g.isEnding || reason != "STEP_DOWN"
}
