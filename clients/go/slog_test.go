//go:build go1.21

package coordinator

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
)

func TestSlogReceivesLevels(t *testing.T) {
	lines := make(lineWriter, 100)
	member := Member{Pool: "p", Instance: "a", Standalone: true, Slog: slog.New(slog.NewTextHandler(lines, nil))}
	_ = member.Run(context.Background(), func(context.Context, uint64) error { return errors.New("no database") })
	line := <-lines
	for !strings.Contains(line, "no database") {
		line = <-lines
	}
	if !strings.Contains(line, "level=WARN") || !strings.Contains(line, "pool=p instance=a") {
		t.Error(line)
	}
}

type lineWriter chan string

func (w lineWriter) Write(line []byte) (int, error) {
	w <- string(line)
	return len(line), nil
}
