package coordinator

import (
	"container/list"
	"time"
)

// lateCalls is the queue of the calls of one Job that the wait for the role has delayed. They keep their distance, so that
// the delay doesn't make them overlap. The mutex of the run guards it.
type lateCalls struct {
	arrivals list.List     // of the calls that have not returned, the oldest first
	offset   time.Duration // of the times at which calls are due; never until the first one begins
}

// keptDistance is 99 % of a time. Late calls catch up by the rest, even if one of them never returns.
func keptDistance(arrival time.Duration) time.Duration { return arrival - arrival/100 }

// delays tells whether a call that arrives now is late too.
func (l *lateCalls) delays(now time.Duration) bool {
	return l.arrivals.Len() > 0 && l.offset+keptDistance(now) > now
}

// remainingWait needs a known role. The oldest call begins at once, and the others follow at their distance from it.
func (l *lateCalls) remainingWait(call *list.Element, now time.Duration) time.Duration {
	offsetIfDue := now - keptDistance(call.Value.(time.Duration))
	if call == l.arrivals.Front() {
		l.offset = shorter(l.offset, offsetIfDue)
	}
	return longer(0, l.offset-offsetIfDue)
}

// awaitTurn delays a call until the role is known, and behind calls that have waited for it. It tells whether the call may
// begin. The caller must call leave when its call has ended.
func (r *run) awaitTurn(late *lateCalls, goroutine uint64) (mayBegin bool, leave func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.outerJob(goroutine) != nil || !r.awaitsRoleLocked() && !late.delays(r.clock.now()) {
		return true, func() {}
	}
	call := late.arrivals.PushBack(r.clock.now())
	leave = func() {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		late.arrivals.Remove(call)
		r.wakeLateCalls()
	}
	for r.awaitsRoleLocked() {
		r.awaitChange(roleCheck)
	}
	for r.admittingLease() != nil {
		if call == late.arrivals.Front() {
			r.wakeLateCalls() // The next ones may be due with it.
		}
		wait := late.remainingWait(call, r.clock.now())
		if wait == 0 {
			return true, leave
		}
		r.awaitChange(shorter(wait, check))
	}
	return false, leave
}

// awaitChange releases the mutex until wakeLateCalls is called, or the time has passed.
func (r *run) awaitChange(limit time.Duration) {
	if r.lateCallsWake == nil {
		r.lateCallsWake = make(chan struct{})
	}
	wake, timer := r.lateCallsWake, time.NewTimer(limit)
	defer timer.Stop()
	r.mutex.Unlock()
	defer r.mutex.Lock()
	select {
	case <-wake:
	case <-timer.C:
	}
}

func (r *run) wakeLateCalls() {
	if r.lateCallsWake != nil {
		close(r.lateCallsWake)
		r.lateCallsWake = nil
	}
}
