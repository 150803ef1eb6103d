package coordinator

import (
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

// noise is the time between the readings of the two clocks.
const noise = 50 * time.Millisecond

// leaseClock is a monotonic clock that includes the time for which the machine was suspended.
//
// It is the monotonic time plus every forward jump of the uptime. The uptime alone is unsafe: in some sandboxes it
// follows the wall clock. If that is set back, a lease would last too long.
type leaseClock struct {
	monotonic, uptime func() time.Duration

	mutex            sync.Mutex
	ahead, suspended time.Duration
}

func newLeaseClock(monotonic, uptime func() time.Duration) *leaseClock {
	return &leaseClock{monotonic: monotonic, uptime: uptime, ahead: uptime() - monotonic()}
}

func (c *leaseClock) now() time.Duration {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	// The goroutine may be paused between two readings. The monotonic clock has already counted that.
	before, uptime, after := c.monotonic(), c.uptime(), c.monotonic()
	if uptime-after-c.ahead > noise {
		c.suspended += uptime - after - c.ahead
		c.ahead = uptime - after
	}
	if uptime-before < c.ahead {
		c.ahead = uptime - before
	}
	return after + c.suspended
}

var started = time.Now()

func monotonic() time.Duration { return time.Since(started) }

// uptimeFile stays open, so that the clock also works when the process has no file descriptors left.
var uptimeFile, _ = os.Open("/proc/uptime")

// uptime continues while the machine is suspended. Where there is no uptime, it is the wall clock. If the file can't be
// read any more, as when lxcfs has failed, that looks like a long suspension, which ends the lease.
func uptime() time.Duration {
	var text [64]byte
	length, _ := uptimeFile.ReadAt(text[:], 0)
	first, _, _ := strings.Cut(string(text[:length]), " ")
	seconds, err := strconv.ParseFloat(first, 64)
	if err != nil {
		return time.Duration(time.Now().UnixNano())
	}
	return time.Duration(seconds * float64(time.Second))
}
