package coordinator

import (
	"strings"
	"time"
)

// Primary is the primary of a pool as the last response showed it. It may have changed since.
type Primary struct {
	Instance string
	Epoch    uint64
	Address  string
	Labels   map[string]string
}

// Status is the state of a member, for health pages and routing. Only the context of the work decides whether it may run.
type Status struct {
	Role              string   // UNKNOWN, PRIMARY, DRAINING, STANDBY, UNELECTABLE, SUPERSEDED or CLOSED
	Reason            string   // for the role, as the cluster names it, such as ANOTHER_HOLDS
	Primary           *Primary // nil if none is known
	NextInLine        []string // instances that would take over, best first
	Paused            bool     // whether an operator has suspended automatic failovers
	Failure           string   // why the latest check-in has failed
	UnelectableReason string   // what this instance reports
}

// status returns a copy, which the caller may change.
func (m *stateMachine) status(now time.Duration) Status {
	last, holds := m.last, m.grant != nil && now < m.grant.end
	status := Status{
		Role:              "STANDBY",
		NextInLine:        append([]string(nil), last.nextInLine...),
		Paused:            last.paused,
		Failure:           m.failure,
		UnelectableReason: m.unelectableReason(),
	}
	switch {
	case m.superseded:
		status.Role = "SUPERSEDED"
	case m.over != "":
		status.Role = "CLOSED"
	case holds && (m.grant.mayEnd(now) || m.grant.runs.isDraining || now >= m.grant.stalls):
		status.Role = "DRAINING"
	case holds:
		status.Role = "PRIMARY"
	case last.seq == 0:
		status.Role = "UNKNOWN"
	case last.role == "ROLE_UNELECTABLE":
		status.Role = "UNELECTABLE"
	}
	if last.role == "ROLE_"+status.Role {
		status.Reason = strings.TrimPrefix(last.reason, "ROLE_REASON_")
	}
	ownHasEnded := last.primary.Epoch == m.highest && !holds
	if last.primary.Instance != "" && m.over == "" && !m.superseded && !ownHasEnded {
		last.primary.Labels = copied(last.primary.Labels)
		status.Primary = &last.primary
	}
	return status
}

func copied(labels map[string]string) map[string]string {
	result := make(map[string]string, len(labels))
	for key, value := range labels {
		result[key] = value
	}
	return result
}
