package coordinator

import (
	"container/list"
	"time"
)

// startLimit is the time after the start at which no call waits any more.
const startLimit = 20 * time.Second

// awaitTurn delays a call until the role is known. The calls of one Job that have waited then run in their order, one at a
// time, and new ones queue behind them. The caller must call leave when its call has ended.
func (r *run) awaitTurn(queue *list.List, goroutine uint64) (leave func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.outerJob(goroutine) != nil || queue.Len() == 0 && !r.awaitsRoleLocked() {
		return func() {}
	}
	call := queue.PushBack(nil)
	for r.awaitsRoleLocked() || call != queue.Front() && r.admittingLease() != nil && r.clock.now() < r.joined+startLimit {
		r.awaitChange()
	}
	return func() {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		queue.Remove(call)
		r.wakeQueuedCalls()
	}
}

// awaitChange releases the mutex until wakeQueuedCalls is called. The loop does that at least once a second.
func (r *run) awaitChange() {
	if r.queueWake == nil {
		r.queueWake = make(chan struct{})
	}
	wake := r.queueWake
	r.mutex.Unlock()
	defer r.mutex.Lock()
	<-wake
}

func (r *run) wakeQueuedCalls() {
	if r.queueWake != nil {
		close(r.queueWake)
		r.queueWake = nil
	}
}
