package coordinator

import (
	"fmt"
	"log"
)

// LevelLogger is a log with levels, such as *slog.Logger. The arguments are pairs of a key and a value.
type LevelLogger interface {
	Info(message string, args ...any)
	Warn(message string, args ...any)
}

// warnf logs a problem, as a warning if the log has levels.
func warnf(logger printer, format string, args ...any) {
	if lines, hasLevels := logger.(asyncLog); hasLevels {
		lines.write(fmt.Sprintf(format, args...), true)
	} else {
		logger.Printf(format, args...)
	}
}

func (m Member) writeLog(line logLine) {
	switch {
	case m.Slog == nil && m.Logger == nil:
		log.Print(line.text)
	case m.Slog == nil:
		m.Logger.Print(line.text)
	case line.isWarning:
		m.Slog.Warn(line.text, "pool", m.Pool, "instance", m.Instance)
	default:
		m.Slog.Info(line.text, "pool", m.Pool, "instance", m.Instance)
	}
}
