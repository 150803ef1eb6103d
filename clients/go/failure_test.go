package coordinator

import (
	"errors"
	"io"
	"log"
	"strings"
	"testing"
	"time"
)

func TestFailedWorkIsReportedBeforeTheInstanceLeaves(t *testing.T) {
	machine := newStateMachine(Member{}, []string{"http://n1"}, 5, log.New(io.Discard, "", 0))
	held := &grant{epoch: 7, end: time.Minute, stalls: never}
	machine.grant = held
	machine.workEnded(0, held, errors.New("no database"))
	machine.stopped(0, held)
	machine.leaveAfterReport(0)

	report := machine.nextRequest(0)
	if reason, _ := report.body["unelectableReason"].(string); report.body["release"] != true || !strings.Contains(reason, "no database") {
		t.Fatal(report.body)
	}
	machine.failed(0, report, io.EOF)
	if next := machine.nextRequest(time.Second); !next.leaves {
		t.Error(next.body)
	}
}

func TestNilPointerAsTheErrorOfTheWorkIsReported(t *testing.T) {
	machine := newStateMachine(Member{}, []string{"http://n1"}, 5, log.New(io.Discard, "", 0))
	var failure *CheckpointError
	machine.workEnded(0, &grant{epoch: 7, end: time.Minute, stalls: never}, failure)
	if !strings.HasSuffix(machine.unfit, "has failed after 0.0 s: <nil>") {
		t.Error(machine.unfit)
	}
}
