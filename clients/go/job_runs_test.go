package coordinator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"strings"
	"testing"
	"time"
)

type fields = map[string]any

var midnight = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func doNothing(context.Context, time.Time) error { return nil }

// scriptedTerm is a primary of epoch 7 with jobs. The test is its node, its clocks and its supervisor.
type scriptedTerm struct {
	*testing.T
	machine   *stateMachine
	grant     *grant
	now, jump time.Duration // jump: of the wall clock
	sent      *request
	log       strings.Builder
}

func newScriptedTerm(t *testing.T, names string, options ...JobOption) *scriptedTerm {
	member := Member{Pool: "p", Instance: "a"}
	for _, name := range strings.Fields(names) {
		if err := member.Schedule(name, Delay(time.Hour), doNothing, options...); err != nil {
			t.Fatal(err)
		}
	}
	s := &scriptedTerm{T: t, now: time.Second}
	s.machine = newStateMachine(member, []string{"http://n1"}, 5, log.New(&s.log, "", 0))
	s.machine.wall = func() time.Time { return midnight.Add(s.now + s.jump) }
	s.send()
	s.respond(nil)
	s.grant = s.machine.grant
	s.grant.hasBegun = true
	return s
}

// send returns the body of the request that is due now, or "".
func (s *scriptedTerm) send() string {
	r := s.machine.nextRequest(s.now)
	if r == nil {
		return ""
	}
	s.sent = r
	body, _ := json.Marshal(r.body)
	return string(body)
}

// await lets time pass until the next request.
func (s *scriptedTerm) await() string {
	s.now = longer(s.now, s.machine.due)
	return s.send()
}

func (s *scriptedTerm) respond(parts ...fields) {
	response := fields{
		"role": "ROLE_PRIMARY", "epoch": "7", "nonce": "0", "seq": s.sent.body["seq"], "checkpoints": fields{},
		"leaseValidMs": "108000", "nextCheckInMs": "30000", "jobReportRevision": fmt.Sprint(len(s.machine.jobs)),
	}
	for _, part := range parts {
		for name, value := range part {
			response[name] = value
		}
	}
	body, _ := json.Marshal(response)
	s.machine.answered(s.now, s.sent, 200, "", body)
}

// plan answers the question: the named jobs start, and the others are due in ten seconds.
func (s *scriptedTerm) plan(starts string) fields {
	var plan jobPlan
	for _, asked := range s.sent.body["planJobs"].(*planJobs).Jobs {
		answer := plannedJob{Name: asked.Job.Name, Next: s.machine.wall().Add(10 * time.Second)}
		if strings.Contains(" "+starts+" ", " "+answer.Name+" ") {
			answer = plannedJob{Name: answer.Name, Start: s.machine.wall()}
		}
		plan.Jobs = append(plan.Jobs, answer)
	}
	return fields{"jobPlan": plan}
}

// asks compares the question that is due now. A job with startNone has a minus sign.
func (s *scriptedTerm) asks(expected string) string {
	s.Helper()
	body, names := s.send(), []string{}
	if question, found := s.sent.body["planJobs"].(*planJobs); found && body != "" {
		for _, asked := range question.Jobs {
			if asked.StartNone {
				names = append(names, "-"+asked.Job.Name)
			} else {
				names = append(names, asked.Job.Name)
			}
		}
	}
	if actual := strings.Join(names, " "); actual != expected {
		s.Fatalf("asks about %q instead of %q", actual, expected)
	}
	return body
}

func (s *scriptedTerm) runOf(name string) *jobRun {
	for _, run := range s.grant.runs.running {
		if run.job.Name == name {
			return run
		}
	}
	s.Fatal(name, "doesn't run")
	return nil
}

func (s *scriptedTerm) end(name string, failure error) {
	s.machine.runEnded(s.now, s.grant, s.runOf(name), failure)
}

func (s *scriptedTerm) expect(holds bool, what string) {
	s.Helper()
	if !holds {
		s.Fatal("expected: ", what, "\n", s.log.String())
	}
}

func (s *scriptedTerm) contains(body, part string) {
	s.Helper()
	s.expect(strings.Contains(body, part), part+" in "+body)
}

func draining(requests fields) fields {
	return fields{"role": "ROLE_DRAINING", "jobRequests": requests}
}

func TestDueJobRecallsTheLongPollWhichThenOpensAgain(t *testing.T) {
	s := newScriptedTerm(t, "a")
	s.expect(!strings.Contains(s.asks("a"), `"jobReport":{"jobs"`), "no list after the cluster has stored it")
	s.respond(s.plan(""))
	asked := s.now
	s.await()
	s.expect(s.now-asked <= minPause && s.sent.wait >= 14*time.Second, "a long poll at once")

	s.now += s.grant.runs.untilNext(s.now, s.machine.wall())
	s.asks("a")
	s.expect(s.now == asked+10*time.Second && s.sent.wait == 0, "a question at the due time")
}

func TestJumpOfTheWallClockAndAnOperatorCauseAQuestion(t *testing.T) {
	s := newScriptedTerm(t, "a")
	s.asks("a")
	s.respond(s.plan(""))
	s.jump = time.Hour
	s.asks("a")
	changed := fields{"jobRequests": fields{"revision": "3"}}
	s.respond(s.plan(""), changed)
	s.asks("a")
	s.respond(s.plan(""), changed)
	s.asks("")
}

func TestWallClockThatIsSetBackCausesOneQuestion(t *testing.T) {
	s := newScriptedTerm(t, "a")
	s.asks("a")
	s.respond(s.plan(""))
	s.jump = -time.Hour
	s.asks("a")
	s.respond(s.plan(""))
	s.asks("")
}

func TestIdleJobsCauseNoRequests(t *testing.T) {
	requestsInAnHour := func(names string) (count int) {
		s := newScriptedTerm(t, names)
		if s.send() != "" {
			s.jump = 2 * time.Hour // only for the answer, whose times are then far ahead
			s.respond(s.plan(""))
			s.jump = 0
		}
		for ; s.now < time.Hour; count++ {
			s.await()
			s.now += s.sent.wait
			s.respond(fields{"nextCheckInMs": fmt.Sprint((30*time.Second - s.sent.wait).Milliseconds())})
		}
		return count
	}
	if with, without := requestsInAnHour("a b c"), requestsInAnHour(""); with > without+1 {
		t.Error(with, without)
	}
}

func TestQuestionIsRepeatedUntilItHasAnAnswerAlsoAtAShutdown(t *testing.T) {
	s := newScriptedTerm(t, "a b")
	s.asks("a b")
	s.machine.failed(s.now, s.sent, errors.New("connection reset"))
	s.machine.leave(s.now)
	s.expect(!s.grant.hasSettledJobs(s.now, s.now), "the lease is held")
	s.now = s.machine.due
	s.asks("-a -b")
	s.respond(fields{"jobPlan": fields{"problem": "no leader"}})
	s.asks("")
	s.now += time.Second
	s.asks("-a -b")
	s.respond(fields{"jobPlan": fields{"jobs": []fields{{"name": "a", "start": midnight}}}})
	s.asks("-b")
	s.expect(s.grant.runStopReason(s.now, s.runOf("a")) == "", "the start that was lost runs")
}

func TestManyJobsAreAskedInTurn(t *testing.T) {
	names := ""
	for i := 0; i < 150; i++ {
		names += fmt.Sprint(" j", i)
	}
	s := newScriptedTerm(t, names)
	s.send()
	s.respond(s.plan(""))
	s.jump = time.Hour
	s.send()
	asked := s.sent.body["planJobs"].(*planJobs).Jobs
	s.expect(len(asked) == 100 && asked[0].Job.Name == "j100", "the jobs that were left out come first")
}

func TestWritesAndQuestionsTakeTurns(t *testing.T) {
	s := newScriptedTerm(t, "a")
	for i := 0; i < 3; i++ {
		s.machine.write(s.now, s.grant, map[string]string{"offset": "1"})
	}
	for i := 0; i < 2; i++ {
		s.contains(s.asks(""), "checkpointWrite")
		s.machine.failed(s.now, s.sent, errors.New("connection reset"))
		s.contains(s.await(), "checkpointWrite")
		s.respond(fields{"checkpointWrite": fields{"outcome": "CHECKPOINT_OUTCOME_CONFIRMED"}})
		s.expect(!strings.Contains(s.asks("a"), "checkpointWrite"), "no write beside a question")
		s.respond(s.plan(""))
		s.jump += time.Hour
	}
}

func TestRejectedQuestionCostsNoRenewal(t *testing.T) {
	s := newScriptedTerm(t, "a")
	s.asks("a")
	s.machine.answered(s.now, s.sent, 400, "", []byte("unknown field"))
	s.contains(s.asks(""), `"holdingEpoch":"7"`)
	s.contains(s.log.String(), "no job can start: 400: unknown field")
}

func TestMoveWaitsForItsRunsAndThenForTheRest(t *testing.T) {
	s := newScriptedTerm(t, "long short")
	s.asks("long short")
	s.respond(s.plan("long"), draining(nil))
	s.contains(s.await(), `"awaitedJob":"long"`)
	s.respond(draining(nil))
	s.now += 10 * time.Second
	s.asks("short")
	s.respond(s.plan("short"), draining(nil))
	s.expect(!s.grant.mustStop(s.now), "the work continues")

	s.end("long", nil)
	s.expect(s.grant.stopReason(s.now) == "STEP_DOWN", "the work stops, although another job overlaps")
	s.contains(s.asks("-long"), `"awaitedJob":"short"`)
	s.respond(s.plan(""), draining(nil))
	s.now += 10 * time.Second
	s.asks("")
	s.expect(s.grant.runStopReason(s.now, s.runOf("short")) == "", "no run is interrupted")

	s.await()
	s.respond()
	s.machine.resumeWork(s.now, s.grant)
	s.expect(!s.grant.mustStop(s.now), "the work continues after the cancellation")
	s.asks("long")
}

func TestPrimaryThatGivesWayWaitsForAQuietMoment(t *testing.T) {
	s := newScriptedTerm(t, "a b")
	givesWay := draining(fields{"givesWay": true})
	s.asks("a b")
	s.respond(s.plan("a"), givesWay)
	s.now += 10 * time.Second
	s.asks("b")
	s.end("a", nil)
	s.respond(s.plan("b"), givesWay)
	s.asks("a")
	s.respond(s.plan(""), givesWay)
	s.expect(!s.grant.mustStop(s.now), "nothing is held back")
	s.end("b", nil)
	s.expect(s.grant.mustStop(s.now), "the quiet moment is used")
}

func TestHoldStopsNoWorkAndPasses(t *testing.T) {
	s := newScriptedTerm(t, "a")
	s.asks("a")
	s.respond(s.plan(""), fields{"jobRequests": fields{"holdForMs": "12000"}})
	s.now += 11 * time.Second
	s.asks("")
	s.expect(!s.grant.mustStop(s.now), "the work continues")
	s.now += time.Second
	s.asks("a")
}

func TestInterruptedRunIsReportedAndItsErrorKeepsTheLease(t *testing.T) {
	stop := func(due time.Time) fields { return fields{"stops": []fields{{"job": "a", "due": due}}} }
	for cause, requests := range map[string]fields{
		"TIMED_OUT":   stop(midnight), // of another run
		"STOPPED":     stop(midnight.Add(time.Second)),
		"INTERRUPTED": {"runsAtStop": "RUNS_AT_STOP_INTERRUPT"},
	} {
		for _, failure := range []error{nil, context.Canceled} {
			s := newScriptedTerm(t, "a", TimeLimit(time.Minute))
			s.asks("a")
			s.respond(s.plan("a"))
			s.await()
			s.respond(fields{"jobRequests": requests})
			s.now += time.Minute
			s.machine.leave(s.now)
			s.end("a", failure)
			s.contains(s.asks("-a"), `"incident":"JOB_INCIDENT_KIND_`+cause)
			s.respond(s.plan(""))
			s.machine.stopped(s.now, s.grant)
			s.send()
			s.expect(s.sent.leaves == (failure == nil), "a leave only after a clean end")
			s.expect(failure == nil || s.machine.over == "left", "the shutdown doesn't wait for the lease")
		}
	}
}

func TestRunThatOutlastsTheLeaseIsNotReported(t *testing.T) {
	s := newScriptedTerm(t, "a")
	s.asks("a")
	s.respond(s.plan("a"))
	s.now += 108 * time.Second
	s.expect(s.grant.runStopReason(s.now, s.runOf("a")) == "LEASE_ENDED", "an interrupt")
	s.end("a", context.Canceled)
	s.machine.stopped(s.now, s.grant)
	s.contains(s.asks(""), `"holdingEpoch":"0"`)
}

func TestWorkThatFailsWhileItStopsLetsTheLeaseExpire(t *testing.T) {
	s := newScriptedTerm(t, "")
	s.await()
	s.respond(draining(nil))
	s.machine.workEnded(s.now, s.grant, errors.New("the flush has failed"))
	s.machine.stopped(s.now, s.grant)
	s.now += 107 * time.Second
	s.expect(s.send() == "", "silence")
	s.now += time.Second
	s.contains(s.send(), `"holdingEpoch":"0"`)
}

func TestWorkThatFailsLetsARunFinish(t *testing.T) {
	s := newScriptedTerm(t, "a")
	s.asks("a")
	s.respond(s.plan("a"))
	s.machine.workEnded(s.now, s.grant, errors.New("no database"))
	body := s.await()
	s.contains(body, `"work":{"failure"`)
	s.expect(!strings.Contains(body, "electable"), "the cluster has no reason to interrupt the run")
}

func TestThreeFailuresInARowAreAFailingPartUntilARunSucceeds(t *testing.T) {
	s := newScriptedTerm(t, "a")
	s.asks("a")
	failure := errors.New("no access with Tr0ub4dor")
	for number, result := range []error{failure, failure, nil, failure, failure, failure, failure, nil} {
		s.respond(s.plan("a"))
		s.end("a", result)
		body := s.asks("a")
		isReported := strings.Contains(body, `"failingParts":[{"job":"a","reason":"*errors.errorString"}]`)
		s.expect(isReported == (number == 5 || number == 6) && !strings.Contains(body, "Tr0ub4dor"), body)
	}
	s.contains(s.log.String(), "Tr0ub4dor")
}

func TestJobThatANodeRejectsLaterEndsTheMembershipWithoutCuttingARun(t *testing.T) {
	s := newScriptedTerm(t, "a")
	s.asks("a")
	s.respond(s.plan("a"))
	s.machine.jobs, _ = withJob(s.machine.jobs, "b", Cron("at dawn"), doNothing, nil)
	s.contains(s.await(), "at dawn")
	s.machine.answered(s.now, s.sent, 400, "", []byte(`{"reason": "INVALID_FIELD", "message": "five fields"}`))
	s.contains(s.send(), `"jobReport":{"revision":"1"`)
	s.expect(s.machine.leaving && s.machine.rejection == "five fields", "the message of the node")
	s.expect(s.grant.runStopReason(s.now, s.runOf("a")) == "", "the run continues")
}

func TestGrantOfAnEarlierEpochIsLoggedOnce(t *testing.T) {
	s := newScriptedTerm(t, "")
	s.machine.workEnded(s.now, s.grant, nil)
	s.machine.stopped(s.now, s.grant)
	for _, epoch := range []string{"7", "1", "2"} {
		s.await()
		s.respond(fields{"epoch": epoch})
	}
	s.expect(s.machine.grant == nil && strings.Count(s.log.String(), "starts no work") == 1, "one warning")
	s.contains(s.log.String(), "in epoch 1, because it has had epoch 7")
}
