package coordinator

import (
	"context"
	"fmt"
	"regexp"
	"unicode/utf8"
)

const (
	maxCheckpoints     = 32
	maxCheckpointBytes = 4096
	maxWaitingWrites   = 1000
)

var checkpointPattern = regexp.MustCompile(`^[A-Za-z0-9._:/-]{1,128}$`)

// Checkpoints are named values that a primary hands to the next one.
type Checkpoints struct {
	Values   map[string]string
	MayBeOld bool // the cluster was restored since the last write, or an old agent hasn't delivered them
}

// CheckpointError means that a write of checkpoints wasn't confirmed. The lease isn't affected.
//
// With the Reason OUTCOME_UNKNOWN, the next primary may still receive it. It has changed nothing with NOT_PRIMARY, INVALID,
// TOO_LARGE, CLUSTER_FULL, UPGRADE_NOT_FINALIZED and REJECTED.
type CheckpointError struct {
	Reason, Message string
}

func (e *CheckpointError) Error() string { return e.Reason + ": " + e.Message }

// ReadCheckpoints returns the checkpoints for the work or job of this context: those that came with its grant, changed by
// confirmed writes and by operators. It needs no network.
func ReadCheckpoints(ctx context.Context) Checkpoints {
	lease := leaseOf(ctx, "ReadCheckpoints")
	if lease == nil {
		return Checkpoints{}
	}
	lease.run.mutex.Lock()
	defer lease.run.mutex.Unlock()
	return Checkpoints{copied(lease.grant.checkpoints.Values), lease.grant.checkpoints.MayBeOld}
}

// WriteCheckpoints writes checkpoints for the next primary, all or none, and returns when the cluster has committed them.
// An empty value removes its name. Its errors are of the type *CheckpointError.
//
// It waits until the lease ends at most, also if ctx is done. So work can write while it stops.
func WriteCheckpoints(ctx context.Context, values map[string]string) error {
	lease, found := ctx.Value(leaseKey{}).(*leaseContext)
	if !found {
		return &CheckpointError{"NOT_PRIMARY", "the context isn't derived from that of the work or a job"}
	}
	lease.run.mutex.Lock()
	result := lease.run.machine.write(lease.run.clock.now(), lease.grant, values)
	lease.run.mutex.Unlock()
	signal(lease.run.wake)
	if err := <-result; err != nil {
		return err
	}
	return nil
}

// afterWrite returns the values after a write, or why a node could never accept that.
func afterWrite(values, changes map[string]string) (map[string]string, *CheckpointError) {
	if len(changes) > 2*maxCheckpoints {
		return nil, tooLarge(2*maxCheckpoints, len(changes), "names in one write")
	}
	result := copied(values)
	for name, value := range changes {
		if !checkpointPattern.MatchString(name) {
			const rule = "the name of a checkpoint must be 1 to 128 of [A-Za-z0-9._:/-], was %.200q"
			return nil, &CheckpointError{"INVALID", fmt.Sprintf(rule, name)}
		}
		if !utf8.ValidString(value) {
			return nil, &CheckpointError{"INVALID", "checkpoint " + name + " must be valid Unicode text"}
		}
		if result[name] = value; value == "" {
			delete(result, name)
		}
	}
	size := 0
	for name, value := range result {
		size += len(name) + len(value)
	}
	switch {
	case len(result) > maxCheckpoints:
		return nil, tooLarge(maxCheckpoints, len(result), "names")
	case size > maxCheckpointBytes:
		return nil, tooLarge(maxCheckpointBytes, size, "bytes")
	}
	return result, nil
}

func tooLarge(limit, size int, unit string) *CheckpointError {
	return &CheckpointError{"TOO_LARGE", fmt.Sprintf("checkpoints may have at most %d %s, would have %d", limit, unit, size)}
}

// rejection returns the error of a write whose latest attempt was rejected. An earlier one may have been applied.
func rejection(err *CheckpointError, mayBeApplied bool) *CheckpointError {
	if mayBeApplied {
		return &CheckpointError{"OUTCOME_UNKNOWN", "a repetition of the write has failed with " + err.Error()}
	}
	return err
}

// write is one write of checkpoints. Its exported fields are sent.
type write struct {
	Epoch  uint64            `json:"epoch,string"`
	Values map[string]string `json:"values"`

	attempts int
	result   chan *CheckpointError // receives nil if the write is confirmed
}

// tooLate returns the error of a write whose epoch has ended.
func (w *write) tooLate(mayBeApplied bool) *CheckpointError {
	if mayBeApplied {
		return &CheckpointError{"OUTCOME_UNKNOWN", fmt.Sprintf("epoch %d has ended before the write was confirmed", w.Epoch)}
	}
	return &CheckpointError{"NOT_PRIMARY", fmt.Sprintf("this instance doesn't hold epoch %d", w.Epoch)}
}

// checkpointQueue contains the writes of one grant that wait for their result.
//
// Every check-in carries the first write until its result is known, and only then the next one. Each check-in has a higher
// sequence number, so a late attempt never overwrites a later write.
type checkpointQueue struct {
	writes      []*write
	renewsFirst bool // a check-in was rejected with its write, which the next one could cause again
}

func (q *checkpointQueue) add(w *write) {
	if len(q.writes) < maxWaitingWrites {
		q.writes = append(q.writes, w)
	} else {
		w.result <- &CheckpointError{"REJECTED", fmt.Sprintf("%d writes are waiting already", maxWaitingWrites)}
	}
}

func (q *checkpointQueue) attachTo(body map[string]any) {
	if len(q.writes) > 0 && !q.renewsFirst {
		q.writes[0].attempts++
		body["checkpointWrite"] = q.writes[0]
	}
}

// answered applies the response to the latest check-in, in which the instance holds this epoch.
func (q *checkpointQueue) answered(epoch uint64, outcome, message string, hasCheckpoints bool) {
	q.renewsFirst = false
	if len(q.writes) == 0 || q.writes[0].attempts == 0 {
		return
	}
	switch first := q.writes[0]; outcome {
	case "CONFIRMED":
		q.endFirst(nil)
	case "INVALID":
		q.endFirst(&CheckpointError{outcome, message})
	case "TOO_LARGE", "CLUSTER_FULL", "UPGRADE_NOT_FINALIZED":
		// A write that was applied is accepted again in its epoch, unless an operator has changed the checkpoints since.
		// The response contains them in that case.
		mayBeApplied := first.attempts > 1 && (hasCheckpoints || epoch != first.Epoch)
		q.endFirst(rejection(&CheckpointError{outcome, message}, mayBeApplied))
	case "", "NOT_HOLDER":
		if outcome == "" && epoch == first.Epoch {
			ignored := &CheckpointError{"REJECTED", "the node has ignored the write. Upgrade it first"}
			q.endFirst(rejection(ignored, first.attempts > 1))
		} else {
			q.endFirst(first.tooLate(first.attempts > 1))
		}
	default:
		q.endFirst(&CheckpointError{"OUTCOME_UNKNOWN", message})
	}
}

// rejected means that the latest check-in, which carried a write, was rejected as a whole.
func (q *checkpointQueue) rejected(message string) {
	q.renewsFirst = true
	if len(q.writes) > 0 {
		q.endFirst(rejection(&CheckpointError{"REJECTED", message}, q.writes[0].attempts > 1))
	}
}

// denied means that the primary has just lost its access. A proxy may have delivered a copy of the write before that.
func (q *checkpointQueue) denied(message string) {
	q.renewsFirst = true
	if len(q.writes) > 0 {
		q.endFirst(&CheckpointError{"OUTCOME_UNKNOWN", "access has ended during the write: " + message})
	}
}

func (q *checkpointQueue) leaseEnded() {
	for len(q.writes) > 0 {
		q.endFirst(q.writes[0].tooLate(q.writes[0].attempts > 0))
	}
}

func (q *checkpointQueue) endFirst(err *CheckpointError) {
	q.writes[0].result <- err
	q.writes = q.writes[1:]
}
