package coordinator

import (
	"context"
	"errors"
	"log"
)

// ErrNotPrimary means that a Job was skipped, because this instance isn't primary or has to stop.
var ErrNotPrimary = errors.New("skipped: this instance is not primary")

// Job is a function that runs on the primary only. It returns ErrNotPrimary if it was skipped.
type Job func() error

// Run calls the job and drops its result, for schedulers such as robfig/cron. A failure is logged in any case.
func (j Job) Run() { _ = j() }

// PrimaryOnly wraps work for a scheduler. Each call runs the work if this instance is primary, and holds the lease until
// it has returned: a handover or a shutdown ends its context, and waits. Start the member without work if it has only jobs.
func (m *Membership) PrimaryOnly(work Work) Job {
	return func() error {
		lease := m.run.beginJob()
		if lease == nil {
			return ErrNotPrimary
		}
		defer lease.grant.jobs.Done()
		err := work(lease, lease.grant.epoch)
		if err != nil && !errors.Is(err, lease.Err()) {
			machine := m.run.machine
			warnf(machine.logger, "%s: a job of epoch %d has failed: %v", machine.name, lease.grant.epoch, err)
		}
		return err
	}
}

// beginJob returns nil if no job may begin.
func (r *run) beginJob() *leaseContext {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	lease := r.jobLease
	if lease == nil || lease.grant.mustStop(r.clock.now()) || lease.Context.Err() != nil {
		return nil
	}
	lease.grant.jobs.Add(1)
	return lease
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
