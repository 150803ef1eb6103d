package coordinator

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"
)

// The cases of clients/conformance, which every client of Coordinator must pass.
func TestConformance(t *testing.T) {
	text, err := os.ReadFile("../conformance/cases.json")
	if err != nil {
		t.Fatal(err)
	}
	var table struct {
		Response map[string]any
		Cases    []struct {
			Name                       string
			Steps                      []step
			ProgressDeadline, LeaseTTL float64
			EndsWithProcess            bool
			Supersedes                 []string
		}
		Spread []struct {
			Pool, Instance string
			Priority, Sent int
		}
	}
	if err := json.Unmarshal(text, &table); err != nil {
		t.Fatal(err)
	}
	for _, row := range table.Spread {
		sent := attributesOf(Member{Pool: row.Pool, Instance: row.Instance, Priority: row.Priority, Spread: true})["priority"]
		if sent != row.Sent {
			t.Errorf("%v: sent %v", row, sent)
		}
	}
	for _, each := range table.Cases {
		t.Run(each.Name, func(t *testing.T) {
			run := newScriptedRun(table.Response, seconds(each.ProgressDeadline), seconds(each.LeaseTTL))
			run.machine.supersedes = each.Supersedes
			if each.EndsWithProcess {
				run.machine.nodes, run.machine.first = []string{"unix:/agent"}, "unix:/agent"
				run.machine.declaration = processDeclaration{wanted: true, process: &processIdentity{7, 123, 45}}
			}
			run.poll()
			for number, step := range each.Steps {
				if err := run.check(step); err != nil {
					t.Fatalf("step %d: %v", number+1, err)
				}
			}
		})
	}
}

type step struct {
	Request    map[string]any
	Respond    map[string]any
	Body, Fail string
	Status     int
	RetryAfter string
	Works      *uint64
	Over, Only string

	Stopped, Leave, Hold                     bool
	Within, Pass, Silent, Suspend, SetUptime float64
	For                                      float64
	To, AtMost                               int

	Unelectable, Update  json.RawMessage
	Shows                map[string]any
	Failure, Error       string
	Progress, FirstFails bool

	Write   map[string]string
	Written []string
	Notices int

	Unwatched *int
	Stops     string
}

// scriptedRun is one case: the client with scripted nodes and clocks.
type scriptedRun struct {
	response          map[string]any
	member            Member
	monotonic, uptime time.Duration
	clock             *leaseClock
	machine           *stateMachine
	sent              []*request
	expected          int // number of requests that the case has named
	grants            []*grant
	writes            []<-chan *CheckpointError
	written           []string
	log               strings.Builder
}

func newScriptedRun(response map[string]any, progressDeadline, leaseTTL time.Duration) *scriptedRun {
	member := Member{Pool: "billing", Instance: "billing-1", ProgressDeadline: progressDeadline, LeaseTTL: leaseTTL}
	r := &scriptedRun{response: response, member: member, monotonic: 1000 * time.Second, uptime: 5000 * time.Second}
	r.clock = newLeaseClock(func() time.Duration { return r.monotonic }, func() time.Duration { return r.uptime })
	r.machine = newStateMachine(member, []string{"http://n1", "http://n2", "http://n3"}, 5, log.New(&r.log, "", 0))
	return r
}

func (r *scriptedRun) poll() {
	now := r.clock.now()
	if waiting := r.machine.inFlight; waiting != nil && now >= waiting.sent+waiting.timeout {
		r.machine.failed(now, waiting, errors.New("no response in time"))
	}
	if next := r.machine.nextRequest(now); next != nil {
		if next.body["seq"] != text(uint64(len(r.sent)+1)) || next.body["incarnation"] != "5" {
			panic(fmt.Sprint("seq must rise: ", next.body))
		}
		r.sent = append(r.sent, next)
	}
	if held := r.machine.grant; held != nil && (len(r.grants) == 0 || r.grants[len(r.grants)-1] != held) {
		r.grants = append(r.grants, held)
	}
}

func (r *scriptedRun) advance(duration time.Duration, untilRequest bool) {
	end := r.monotonic + duration
	r.poll()
	for r.monotonic < end && !(untilRequest && len(r.sent) > r.expected) {
		wake := r.machine.due
		if waiting := r.machine.inFlight; waiting != nil {
			wake = waiting.sent + waiting.timeout
		}
		// A machine that is due and sends nothing waits for its application.
		pause := end - r.monotonic
		if due := wake - r.clock.now(); due > 0 && due < pause {
			pause = due
		}
		r.monotonic += pause
		r.uptime += pause
		r.poll()
	}
}

func (r *scriptedRun) outcome(s step, to *request) {
	now := r.clock.now()
	switch {
	case s.FirstFails && to.node == r.sent[0].node:
		r.machine.failed(now, to, errors.New("connection refused"))
	case s.Respond != nil:
		body := map[string]any{"seq": to.body["seq"]}
		for _, fields := range []map[string]any{r.response, s.Respond} {
			for name, value := range fields {
				body[name] = value
			}
		}
		text, _ := json.Marshal(body)
		r.machine.answered(now, to, 200, "", text)
	case s.Body != "":
		r.machine.answered(now, to, 200, "", []byte(s.Body))
	case s.Status != 0:
		r.machine.answered(now, to, s.Status, s.RetryAfter, []byte(s.Error))
	case s.Fail == "closed":
		r.machine.failed(now, to, errClosed)
	default:
		r.machine.failed(now, to, errors.New(s.Fail))
	}
	r.poll()
}

func (r *scriptedRun) check(s step) error {
	switch {
	case s.Only == "stream":
	case s.Request != nil:
		if s.Within == 0 {
			s.Within = 0.1
		}
		r.advance(seconds(s.Within), true)
		if len(r.sent) == r.expected {
			return errors.New("no request")
		}
		r.expected++
		return r.compare(s.Request, r.sent[r.expected-1])
	case s.AtMost != 0:
		end, before := r.monotonic+seconds(s.For), len(r.sent)
		for r.monotonic < end {
			if r.expected = len(r.sent); r.expected-before > s.AtMost {
				return errors.New("too many requests")
			}
			r.outcome(s, r.sent[len(r.sent)-1])
			if s.FirstFails && r.machine.failure != "" {
				return errors.New(r.machine.failure)
			}
			r.advance(end-r.monotonic, true)
		}
		r.expected = len(r.sent)
	case s.Respond != nil || s.Body != "" || s.Status != 0 || s.Fail != "":
		if s.To == 0 {
			s.To = len(r.sent)
		}
		r.outcome(s, r.sent[s.To-1])
	case s.Works != nil:
		var working []uint64
		for _, held := range r.grants {
			if !held.mustStop(r.clock.now()) {
				working = append(working, held.epoch)
			}
		}
		if *s.Works == 0 && len(working) > 0 || *s.Works != 0 && (len(working) != 1 || working[0] != *s.Works) {
			return fmt.Errorf("works in %v instead of %d", working, *s.Works)
		}
	case s.Hold:
		r.advance(r.sent[len(r.sent)-1].wait, false)
	case s.Pass != 0:
		r.advance(seconds(s.Pass), false)
		r.expected = len(r.sent)
	case s.Silent != 0:
		if r.advance(seconds(s.Silent), false); len(r.sent) != r.expected {
			return fmt.Errorf("sent %v", r.sent[len(r.sent)-1].body)
		}
	case s.Suspend != 0 || s.SetUptime != 0:
		r.uptime += seconds(s.Suspend + s.SetUptime)
	case s.Unelectable != nil:
		var reason *string
		if err := json.Unmarshal(s.Unelectable, &reason); err != nil {
			return err
		}
		if reason == nil {
			r.machine.setUnelectable(r.clock.now(), "")
		} else {
			r.machine.setUnelectable(r.clock.now(), shortened(*reason))
		}
	case s.Update != nil:
		if err := json.Unmarshal(s.Update, &r.member); err != nil {
			return err
		}
		r.machine.update(r.clock.now(), r.member)
	case s.Progress:
		r.machine.progress(r.clock.now(), r.machine.grant)
	case s.Write != nil:
		r.writes = append(r.writes, r.machine.write(r.clock.now(), r.grants[0], s.Write))
		r.written = append(r.written, "PENDING")
		r.poll()
	case s.Written != nil:
		return r.compareWrites(s.Written)
	case s.Notices != 0:
		if strings.Count(r.log.String(), "stated lease")+strings.Count(r.log.String(), "are not stored") != s.Notices {
			return errors.New(r.log.String())
		}
	case s.Unwatched != nil:
		if strings.Count(r.log.String(), "no agent watches") != *s.Unwatched {
			return errors.New(r.log.String())
		}
	case s.Stops != "":
		if reason := r.grants[0].stopReason(r.clock.now()); reason != s.Stops {
			return fmt.Errorf("stops: %q", reason)
		}
	case s.Shows != nil:
		return r.shows(s.Shows)
	case s.Stopped:
		var failure error
		if s.Failure != "" {
			failure = errors.New(s.Failure)
		}
		r.machine.workEnded(r.clock.now(), r.machine.grant, failure)
		if r.machine.resumeWork(r.clock.now(), r.machine.grant); r.machine.grant.stop {
			r.machine.stopped(r.clock.now(), r.machine.grant)
		}
	case s.Leave:
		r.machine.leave(r.clock.now())
	default:
		if r.machine.over != s.Over {
			return fmt.Errorf("over: %q", r.machine.over)
		}
	}
	return nil
}

func (r *scriptedRun) compareWrites(expected []string) error {
	for place, result := range r.writes {
		select {
		case err := <-result:
			if r.written[place] = "CONFIRMED"; err != nil {
				r.written[place] = err.Reason
			}
		default:
		}
	}
	if !reflect.DeepEqual(r.written, expected) {
		return fmt.Errorf("written: %v", r.written)
	}
	return nil
}

func (r *scriptedRun) shows(expected map[string]any) error {
	status := r.machine.status(r.clock.now())
	shown := map[string]any{"role": status.Role, "reason": status.Reason, "fails": status.Failure != ""}
	if status.Primary != nil {
		shown["primary"] = status.Primary.Address
	}
	if r.machine.grant != nil {
		shown["signedToken"] = r.machine.grant.signedToken
		values := map[string]any{}
		for name, value := range r.machine.grant.checkpoints.Values {
			values[name] = value
		}
		shown["checkpoints"], shown["mayBeOld"] = values, r.machine.grant.checkpoints.MayBeOld
	}
	for name, value := range expected {
		if !reflect.DeepEqual(shown[name], value) {
			return fmt.Errorf("%s should be %v: %v", name, value, shown)
		}
	}
	return nil
}

func (r *scriptedRun) compare(expected map[string]any, sent *request) error {
	var body map[string]any
	if text, err := json.Marshal(sent.body); err != nil || json.Unmarshal(text, &body) != nil {
		return fmt.Errorf("no JSON: %v", sent.body)
	}
	for name, value := range expected {
		fine := reflect.DeepEqual(body[name], value)
		switch name {
		case "node":
			fine = (sent.node == r.sent[0].node) == (value == "same")
		case "reasonBegins":
			reason, _ := body["unelectableReason"].(string)
			fine = strings.HasPrefix(reason, value.(string)) && textLength(reason) <= maxText
		case "lacks":
			fine = !strings.Contains(fmt.Sprint(body), value.(string))
		case "failedEpoch":
			work, _ := body["work"].(map[string]any)
			failure, _ := work["failure"].(map[string]any)
			fine = failure["epoch"] == value
		case "leave":
			fine = sent.leaves == (value == true)
		case "wait":
			bounds := value.([]any)
			fine = seconds(bounds[0].(float64)) <= sent.wait && sent.wait <= seconds(bounds[1].(float64))
		}
		if !fine {
			return fmt.Errorf("%s should be %v: %v", name, value, sent.body)
		}
	}
	return nil
}

func seconds(number float64) time.Duration { return time.Duration(number * float64(time.Second)) }
