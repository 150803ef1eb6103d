package coordinator

import (
	"sort"
	"time"
)

const maxSkippedJobs = 100

// skippedJobs are the wrapped jobs that an instance has skipped since its last grant. A wrapped call has no due time, so a
// run that no instance has made can only be reported.
type skippedJobs struct {
	primarySeen time.Duration // when a response has last named another primary; 0 if none has
	latestSkips map[string]time.Duration
}

func (s *skippedJobs) add(now time.Duration, name string) {
	if s.latestSkips == nil {
		s.latestSkips = map[string]time.Duration{}
	}
	if _, isKnown := s.latestSkips[name]; isKnown || len(s.latestSkips) < maxSkippedJobs {
		s.latestSkips[name] = now
	}
}

// takeUnattended returns the jobs that no primary may have run, and forgets all. The cluster names a dead primary for one
// more TTL, which is the lease and its safety margin.
func (s *skippedJobs) takeUnattended(lease time.Duration) (names []string) {
	for name, skip := range s.latestSkips {
		if skip >= s.primarySeen-lease*3/2 {
			names = append(names, name)
		}
	}
	s.latestSkips = nil
	sort.Strings(names)
	return names
}
