package coordinator

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

func panickingWork(context.Context, uint64) error { panic("no database") }

func TestPanicIsReportedAndThenEndsTheProcess(t *testing.T) {
	const variable = "NODE_OF_PANICKING_WORK"
	if url := os.Getenv(variable); url != "" {
		_ = Member{Pool: "p", Instance: "a", Nodes: []string{url}, Retry: true}.Run(context.Background(), panickingWork)
		os.Exit(0)
	}
	node, requests := startNode(t, "100000", "ROLE_PRIMARY", nil), make(chan string, 1000)
	recorder := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		requests <- r.URL.Path + string(body)
		r.Body = io.NopCloser(strings.NewReader(string(body)))
		node.ServeHTTP(w, r)
	}))
	process := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=1m")
	process.Env = append(os.Environ(), variable+"="+recorder.URL)
	output, err := process.CombinedOutput()
	recorder.Close()
	if err == nil || !strings.Contains(string(output), "coordinator.panickingWork") {
		t.Error(err, string(output))
	}
	received := ""
	for len(requests) > 0 {
		received += <-requests
	}
	if !strings.Contains(received, "s: panic") || strings.Contains(received, "no database") || !strings.Contains(received, ":leave") {
		t.Error(received)
	}
}

// joinedError is errors.Join of a cancellation and another error, which Go 1.19 lacks.
type joinedError struct{ other error }

func (e joinedError) Error() string        { return e.other.Error() }
func (e joinedError) Unwrap() error        { return e.other }
func (e joinedError) Is(target error) bool { return target == context.Canceled }

func TestErrorsOfTheLastStop(t *testing.T) {
	flush, checkpoint := errors.New("the flush has failed"), joinedError{&CheckpointError{"TOO_LARGE", "5000 bytes"}}
	for _, each := range []struct {
		returnsStopErrors bool
		ofWork, ofRun     error
	}{
		{false, flush, nil},
		{true, flush, flush},
		{true, context.Canceled, nil},
		{false, checkpoint, checkpoint},
	} {
		ctx, cancel := context.WithCancel(context.Background())
		member := Member{Pool: "p", Instance: "a", Standalone: true, ReturnStopErrors: each.returnsStopErrors}
		if err := member.Run(ctx, func(context.Context, uint64) error { cancel(); return each.ofWork }); err != each.ofRun {
			t.Error(each, err)
		}
		cancel()
	}
}

func TestTimeoutIsAnErrorOnlyOnRequest(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 0)
	defer cancel()
	for returnsStopErrors, expected := range map[bool]error{false: nil, true: context.DeadlineExceeded} {
		member := Member{Pool: "p", Instance: "a", Standalone: true, ReturnStopErrors: returnsStopErrors}
		if err := member.Run(ctx, nil); err != expected {
			t.Error(returnsStopErrors, err)
		}
	}
}

func TestProgressDeadlineNeedsWork(t *testing.T) {
	member := Member{Pool: "p", Instance: "a", Standalone: true, ProgressDeadline: time.Minute}
	if _, err := member.Start(context.Background(), nil); !errors.Is(err, ErrRejected) {
		t.Error(err)
	}
}
