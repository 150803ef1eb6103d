package coordinator

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"time"
)

// panicPatience is how long a panic of the work waits for running jobs and for the release of the lease.
const panicPatience = 10 * time.Second

// workPanic is the result of work that has panicked.
type workPanic struct {
	value any
	left  chan struct{} // closed when the instance has left the pool
}

func (p *workPanic) Error() string { return fmt.Sprintf("panic: %v", p.value) }

// typeOf names an error for the cluster. A message can contain a password, and all readers of the pool would see it.
func typeOf(failure error) string {
	if _, hasPanicked := failure.(*workPanic); hasPanicked {
		return "panic"
	}
	name := fmt.Sprintf("%T", failure)
	if name == "*fmt.wrapError" { // It only adds text.
		return typeOf(errors.Unwrap(failure))
	}
	return name
}

// perform runs the work once.
func perform(work Work, lease *leaseContext) error {
	result := make(chan error, 1)
	go func() { // A goroutine of its own, which runtime.Goexit may end, and in which a panic can wait.
		err := errors.New("the work has ended its goroutine") // as t.FailNow does
		defer func() {
			value := recover()
			if value == nil {
				result <- err
				return
			}
			failure := &workPanic{value, make(chan struct{})}
			result <- failure
			select {
			case <-failure.left:
			case <-time.After(panicPatience):
			}
			panic(value) // Here, the trace still shows where the panic began.
		}()
		err = work(lease, lease.grant.epoch)
	}()
	return <-result
}

// performJob runs a job once. After a panic it never returns, so the run stays open until the process has ended.
func performJob(job Job, lease *leaseContext, due time.Time) error {
	result := make(chan error, 1)
	go func() {
		err := errors.New("the job has ended its goroutine")
		defer func() {
			if value := recover(); value != nil {
				panic(value)
			}
			result <- err
		}()
		err = job(lease, due)
	}()
	return <-result
}

// continuePanic lets a panic of the work end the process, and then never returns. So the application can't exit before
// the trace is printed, and the state directory stays locked while goroutines of the work may run.
func continuePanic(result error) {
	if failure, found := result.(*workPanic); found {
		close(failure.left)
		select {}
	}
}

// isOnlyCancellation tells whether an error merely repeats that the work was asked to stop. It may have been joined with
// the error of a last checkpoint.
func isOnlyCancellation(ctx context.Context, err error) bool {
	var exit *exec.ExitError
	wasKilled := errors.As(err, &exit) && exit.ExitCode() == -1 // as by exec.CommandContext
	repeats := errors.Is(err, context.Canceled) || errors.Is(err, ctx.Err()) || wasKilled
	return repeats && !errors.As(err, new(*CheckpointError))
}
