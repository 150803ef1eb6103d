package coordinator

import (
	"context"
	"reflect"
	"time"
)

// Membership is a member that has started. Any goroutine may call its methods. Only Wait and WaitForRole block.
type Membership struct {
	run  *run
	done chan struct{}
	err  error
}

// Wait returns when the instance has left the pool, with the result that Member.Run describes.
func (m *Membership) Wait() error {
	<-m.done
	return m.err
}

// Status returns the role of this instance, the primary, and why check-ins fail.
func (m *Membership) Status() Status {
	m.run.mutex.Lock()
	defer m.run.mutex.Unlock()
	return m.run.machine.status(m.run.clock.now())
}

// Unelectable declares that this instance must not be primary. Its work must stop; then another instance takes over.
func (m *Membership) Unelectable(reason string) {
	m.change(func(now time.Duration) { m.run.machine.setUnelectable(now, shortened(reason)) })
}

// Electable declares that this instance may be primary again.
func (m *Membership) Electable() {
	m.change(func(now time.Duration) { m.run.machine.setUnelectable(now, "") })
}

// SetAddress changes the address. An invalid value changes nothing, and returns ErrRejected.
func (m *Membership) SetAddress(address string) error {
	return m.update(func(member *Member) { member.Address = address })
}

// SetPriority changes the priority. An invalid value changes nothing, and returns ErrRejected.
func (m *Membership) SetPriority(priority int) error {
	return m.update(func(member *Member) { member.Priority = priority })
}

// SetLabels replaces all labels. An invalid value changes nothing, and returns ErrRejected.
func (m *Membership) SetLabels(labels map[string]string) error {
	return m.update(func(member *Member) { member.Labels = labelsWithSite(labels, member.defaultSite) })
}

func (m *Membership) update(edit func(*Member)) (err error) {
	m.change(func(now time.Duration) {
		member := m.run.member
		edit(&member)
		if err = member.validate(); err == nil {
			m.run.member = member
			m.run.machine.update(now, member)
		}
	})
	return err
}

// change does nothing after the end of the membership.
func (m *Membership) change(apply func(now time.Duration)) {
	m.run.mutex.Lock()
	defer m.run.mutex.Unlock()
	if m.run.machine.over == "" {
		apply(m.run.clock.now())
		signal(m.run.wake)
	}
}

// notify calls Member.OnPrimaryChange until the membership has ended.
func (m *Membership) notify(member Member) {
	var known *Primary
	for ended := false; !ended; {
		select {
		case <-m.run.changed:
		case <-m.done:
			ended = true
		}
		if primary := m.Status().Primary; !reflect.DeepEqual(primary, known) {
			known = primary
			if primary != nil { // the listener may change its copy
				primary = &Primary{known.Instance, known.Epoch, known.Address, copied(known.Labels)}
			}
			member.OnPrimaryChange(primary)
		}
	}
}

// signal never blocks: a signal that is pending counts for both.
func signal(channel chan<- struct{}) {
	select {
	case channel <- struct{}{}:
	default:
	}
}

type leaseKey struct{}

// Value makes the lease available to contexts that are derived from that of the work.
func (c *leaseContext) Value(key any) any {
	if key == (leaseKey{}) {
		return c
	}
	return c.Context.Value(key)
}

// Progress reports that the work of this context advances: Member.ProgressDeadline begins again.
func Progress(ctx context.Context) {
	if lease, found := ctx.Value(leaseKey{}).(*leaseContext); found {
		lease.run.mutex.Lock()
		defer lease.run.mutex.Unlock()
		lease.run.machine.progress(lease.run.clock.now(), lease.grant)
	} else {
		warnOfOtherContext("Progress")
	}
}

// SignedToken returns the latest signed fencing token for the work of this context. Read it for every write. It is empty
// without Member.SignedTokensFor, if the lease has ended, or if the cluster can't sign.
func SignedToken(ctx context.Context) string {
	lease, found := ctx.Value(leaseKey{}).(*leaseContext)
	if !found {
		warnOfOtherContext("SignedToken")
		return ""
	}
	lease.run.mutex.Lock()
	defer lease.run.mutex.Unlock()
	if lease.grant != lease.run.machine.grant || lease.run.clock.now() >= lease.grant.end {
		return ""
	}
	return lease.grant.signedToken
}
