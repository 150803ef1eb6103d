package coordinator

import (
	"reflect"
	"time"
)

const (
	firstResponse = 10 * time.Second      // after the start, until which WaitForRole waits
	roleCheck     = 20 * time.Millisecond // between two checks of the role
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

// WaitForRole waits until this instance knows whether it is primary. It returns ten seconds after Start at the latest, or
// when the context of Start ends, and tells whether the role is known.
func (m *Membership) WaitForRole() bool {
	for {
		m.run.mutex.Lock()
		machine := m.run.machine
		isKnown := machine.highest > 0 || machine.last.seq > 0 && machine.challenges == 0
		givesUp := machine.leaving || machine.over != "" || m.run.clock.now() >= m.run.joined+firstResponse
		m.run.mutex.Unlock()
		if isKnown || givesUp {
			return isKnown
		}
		time.Sleep(roleCheck)
	}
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
