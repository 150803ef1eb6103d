package coordinator

import (
	"fmt"
	"time"
)

const (
	logPatience = 100 * time.Millisecond // keeps the order of the log and of what the work prints
	maxWaiting  = 100                    // further lines are lost
)

type printer interface {
	Printf(format string, args ...any)
}

// asyncLog writes in a goroutine. A log can block, for example on a full pipe, and the work must stop then too.
type asyncLog chan logLine

type logLine struct {
	text      string
	isWarning bool
	written   chan struct{}
}

func newAsyncLog(output func(logLine)) asyncLog {
	lines := make(asyncLog, maxWaiting)
	go func() {
		for line := range lines {
			output(line)
			close(line.written)
		}
	}()
	return lines
}

func (l asyncLog) Printf(format string, args ...any) { l.write(fmt.Sprintf(format, args...), false) }

func (l asyncLog) write(text string, isWarning bool) {
	line := logLine{text, isWarning, make(chan struct{})}
	select {
	case l <- line:
	default:
		return
	}
	patience := time.NewTimer(logPatience)
	defer patience.Stop()
	select {
	case <-line.written:
	case <-patience.C:
	}
}
