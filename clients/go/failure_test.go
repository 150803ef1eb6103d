package coordinator

import (
	"fmt"
	"io"
	"log"
	"net/url"
	"strings"
	"testing"
	"time"
)

func TestClusterLearnsTheTypeOfAWrappedError(t *testing.T) {
	failure := fmt.Errorf("export: %w", &url.Error{URL: "db://shop:Tr0ub4dor@db", Err: io.EOF})
	if name := typeOf(failure); name != "*url.Error" {
		t.Error(name)
	}
}

func TestNilPointerAsTheErrorOfTheWorkIsReported(t *testing.T) {
	machine := newStateMachine(Member{}, []string{"http://n1"}, 5, log.New(io.Discard, "", 0))
	var failure *CheckpointError
	held := &grant{epoch: 7, end: time.Minute, stalls: never}
	machine.workEnded(0, held, failure)
	if !strings.HasSuffix(held.unfit, "has failed after 0.0 s: *coordinator.CheckpointError") {
		t.Error(held.unfit)
	}
}
