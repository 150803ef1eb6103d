//go:build !go1.20

package coordinator

import "context"

// withCancelCause drops the cause, because Go 1.19 has no context.Cause.
func withCancelCause(parent context.Context) (context.Context, func(cause error)) {
	ctx, cancel := context.WithCancel(parent)
	return ctx, func(error) { cancel() }
}
