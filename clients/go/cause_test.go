//go:build go1.20

package coordinator

import (
	"context"
	"errors"
	"testing"
)

func TestCauseNamesTheReasonAndIsACancellation(t *testing.T) {
	working, causes := make(chan struct{}), make(chan error, 1)
	membership := start(t, Member{Pool: "p", Instance: "a", Standalone: true}, func(ctx context.Context, _ uint64) error {
		child, release := context.WithCancel(ctx)
		defer release()
		close(working)
		<-child.Done()
		causes <- context.Cause(child)
		return nil
	})
	<-working
	membership.Unelectable("sick")
	if cause := <-causes; cause.Error() != "the work must stop: UNELECTABLE" || !errors.Is(cause, context.Canceled) {
		t.Error(cause)
	}
}
