//go:build go1.20

package coordinator

import "context"

// withCancelCause returns a context for which context.Cause names the error that has cancelled it.
func withCancelCause(parent context.Context) (context.Context, func(cause error)) {
	return context.WithCancelCause(parent)
}
