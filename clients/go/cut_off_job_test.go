package coordinator

import (
	"context"
	"fmt"
	"log"
	"strings"
	"testing"
)

// logWatch passes each line of a log on.
type logWatch chan string

func (w logWatch) Write(line []byte) (int, error) {
	w <- string(line)
	return len(line), nil
}

func TestJobThatAHandoverCutsOffIsLoggedAndOneThatFinishesIsNot(t *testing.T) {
	for _, isCutOff := range []bool{true, false} {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		lines := make(logWatch, maxWaiting)
		membership, err := Member{Pool: "p", Instance: "a", Standalone: true, Logger: log.New(lines, "", 0)}.Start(ctx, nil)
		if err != nil {
			t.Fatal(err)
		}
		membership.PrimaryOnly(func(ctx context.Context, _ uint64) error {
			membership.Unelectable("disk full")
			if <-ctx.Done(); isCutOff {
				return fmt.Errorf("export: %w", ctx.Err())
			}
			return nil
		}).Run()
		text := ""
		for !strings.Contains(text, "the work of epoch 1 has stopped") {
			text += <-lines
		}
		if strings.Contains(text, "was cut off (UNELECTABLE), and no instance repeats that run: coordinator.TestJob") != isCutOff {
			t.Error(text)
		}
	}
}
