package coordinator

import "time"

const (
	minPatience       = 2 * time.Second // enough for a new TLS connection and a commit between distant sites
	maxPatienceFactor = 4
	rememberedDelays  = 8
)

// nodePatience says how long a check-in may take before another node is tried. It follows the pool's check-in interval, so
// that a silent node costs the same share of every lease.
//
// A response asks for an earlier check-in while the pool waits for this instance. So the longest of the latest delays
// counts as the interval.
type nodePatience struct {
	statedLease time.Duration // counts until the first response; 0: none
	delays      []time.Duration
}

// record also counts the time of a long poll, because a node subtracts it from the delay.
func (p *nodePatience) record(nextCheckIn, wait, elapsed time.Duration) {
	if elapsed < wait {
		wait = elapsed
	}
	if nextCheckIn < wait {
		nextCheckIn = wait
	}
	if p.delays = append(p.delays, nextCheckIn); len(p.delays) > rememberedDelays {
		p.delays = p.delays[1:]
	}
}

// timeout grows with the failures in a row, because all nodes may be slow.
func (p *nodePatience) timeout(longPoll bool, failures int) time.Duration {
	interval := minPatience
	for _, delay := range p.delays {
		interval = longer(interval, delay)
	}
	if p.delays == nil && p.statedLease == 0 {
		return maxTimeout
	} else if p.delays == nil {
		interval = longer(interval, p.statedLease/4)
	}
	if longPoll {
		interval *= 2
	}
	return shorter(interval*time.Duration(1+failures/2), interval*maxPatienceFactor)
}
