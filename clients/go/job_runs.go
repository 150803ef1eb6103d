package coordinator

import "time"

const (
	maxAskedJobs    = 100
	maxFailingParts = 8
	endPatience     = 20 * time.Second // for a node to record the end of a run; a majority serves again within that
	failuresInARow  = 3                // after which a job is a failing part
	problemPause    = time.Second      // before a question is repeated that a node couldn't answer
)

// jobRuns is what the jobs do in one term: when to ask a node about them, and which runs start, must stop or hold a move
// back. It has no clock, goroutines or network, and follows docs/reference/job-protocol.md.
type jobRuns struct {
	jobs    []*jobState
	running []*jobRun // oldest first

	leftover string // a process for which the term waits

	cursor      int           // the next question begins at this job, so that none starves
	pausedUntil time.Duration // no question before
	problem     string        // of the last question, which was logged
	revision    uint64        // of the operators' last change

	isDraining, givesWay bool
	holdUntil            time.Duration
	isMoving             bool
	startsNone           bool // the move has waited for its runs, and admits no other
}

type jobState struct {
	*scheduledJob
	run     *jobRun // nil between two runs
	lastRun *endedRun
	next    time.Time // when to ask again; zero: not for the clock
	askedAt time.Time // without a monotonic reading, so that it shows a wall clock that was set back

	needsPlan     bool // it is new in this term, or an operator has changed something
	isUnanswered  bool // a node may have recorded a start
	hasNewEnd     bool // no node has confirmed lastRun
	failures      int  // in a row
	latestFailure string
}

type jobRun struct {
	job             *jobState
	due             time.Time
	begin, deadline time.Duration
	interruption    string // why it must stop: TIMED_OUT, STOPPED or INTERRUPTED
	isAwaited       bool   // by the move
}

// include adds the jobs that this term doesn't have yet. The list only grows.
func (j *jobRuns) include(jobs []*scheduledJob) {
	for _, job := range jobs[len(j.jobs):] {
		j.jobs = append(j.jobs, &jobState{scheduledJob: job, needsPlan: true})
	}
}

// question returns the jobs about which to ask now. Without mayStart, these are only the ones that hold the lease.
func (j *jobRuns) question(now time.Duration, wall time.Time, mayStart bool) (asked []*jobState) {
	if now < j.pausedUntil {
		return nil
	}
	for i := 0; i < len(j.jobs) && len(asked) < maxAskedJobs; i++ {
		job := j.jobs[(j.cursor+i)%len(j.jobs)]
		isDue := job.needsPlan || wall.Before(job.askedAt) || !job.next.IsZero() && !wall.Before(job.next)
		if job.run == nil && (job.isUnanswered || job.hasNewEnd || isDue && mayStart) {
			asked = append(asked, job)
		}
	}
	return asked
}

// planned applies the answer about one job.
func (j *jobRuns) planned(now time.Duration, answer plannedJob) {
	for place, job := range j.jobs {
		if job.Name != answer.Name || !job.isUnanswered {
			continue
		}
		j.cursor = place + 1
		job.next, job.needsPlan, job.isUnanswered, job.hasNewEnd = answer.Next, false, false, false
		if !answer.Start.IsZero() {
			job.run = &jobRun{job: job, due: answer.Start, begin: now, deadline: never}
			if job.TimeLimitMs != 0 {
				job.run.deadline = now + time.Duration(job.TimeLimitMs)*time.Millisecond
			}
			j.running = append(j.running, job.run)
		}
	}
}

// follow applies what a response requests. The check-in was sent at the given time.
func (j *jobRuns) follow(sent time.Duration, requests jobRequests, isDraining bool) {
	j.isDraining, j.givesWay, j.holdUntil = isDraining, requests.GivesWay, 0
	if requests.HoldForMs != 0 {
		j.holdUntil = sent + time.Duration(requests.HoldForMs)*time.Millisecond
	}
	if requests.Revision != 0 && requests.Revision != j.revision {
		j.revision = requests.Revision
		for _, job := range j.jobs {
			job.needsPlan = true
		}
	}
	interrupts := requests.RunsAtStop == "RUNS_AT_STOP_INTERRUPT"
	for _, run := range j.running {
		for _, stop := range requests.Stops {
			if stop.Job == run.job.Name && stop.Due.Equal(run.due) {
				run.interrupt("STOPPED")
			}
		}
		if interrupts {
			run.interrupt("INTERRUPTED")
		}
	}
	j.startsNone = j.startsNone || interrupts
}

// interrupt keeps the first cause.
func (r *jobRun) interrupt(cause string) {
	if r.interruption == "" {
		r.interruption = cause
	}
}

// advance applies the time limits, and moves from one phase of a planned move to the next.
func (j *jobRuns) advance(now time.Duration) {
	wasMoving, waits := j.isMoving, false
	j.isMoving = j.isDraining || now < j.holdUntil
	for _, run := range j.running {
		if now >= run.deadline {
			run.interrupt("TIMED_OUT")
		}
		run.isAwaited = j.isMoving && (run.isAwaited || !wasMoving || j.givesWay)
		waits = waits || run.isAwaited
	}
	if j.givesWay && now >= j.pausedUntil { // The moment isn't quiet while an answer may start a run.
		_, isUnanswered := j.unsettled()
		waits = waits || isUnanswered
	}
	j.startsNone = j.isMoving && (j.startsNone || !waits)
}

// ended notes the end of a run for the next question, if it is to be reported.
func (j *jobRuns) ended(now time.Duration, run *jobRun, failure error, isReported bool) {
	job := run.job
	job.run = nil
	for place, other := range j.running {
		if other == run {
			j.running = append(j.running[:place], j.running[place+1:]...)
			break
		}
	}
	if !isReported {
		return
	}
	incident, end := run.interruption, &endedRun{Due: run.due, DurationMs: (now - run.begin).Milliseconds()}
	if incident == "" && failure != nil {
		incident, end.ErrorType = "FAILED", shortened(typeOf(failure))
	}
	switch incident {
	case "":
		job.failures = 0
	case "FAILED":
		job.failures, job.latestFailure = job.failures+1, end.ErrorType
	case "TIMED_OUT":
		job.failures, job.latestFailure = job.failures+1, "time limit"
	}
	if incident != "" {
		end.Incident = "JOB_INCIDENT_KIND_" + incident
	}
	job.lastRun, job.hasNewEnd = end, true
}

// unsettled tells what a node has yet to confirm.
func (j *jobRuns) unsettled() (hasNewEnd, isUnanswered bool) {
	for _, job := range j.jobs {
		hasNewEnd, isUnanswered = hasNewEnd || job.hasNewEnd, isUnanswered || job.isUnanswered
	}
	return hasNewEnd, isUnanswered
}

// awaitedJob names the oldest run while the primary drains, or else a process that is left over.
func (j *jobRuns) awaitedJob() string {
	switch {
	case !j.isDraining:
		return ""
	case len(j.running) == 0:
		return j.leftover
	}
	return j.running[0].job.Name
}

func (j *jobRuns) failingParts() (parts []failingPart) {
	for _, job := range j.jobs {
		if job.failures >= failuresInARow && len(parts) < maxFailingParts {
			parts = append(parts, failingPart{job.Name, job.latestFailure})
		}
	}
	return parts
}

// untilNext returns the time until the next job is due, a run reaches its limit, or a pause or hold ends.
func (j *jobRuns) untilNext(now time.Duration, wall time.Time) time.Duration {
	first := never
	consider := func(wait time.Duration) {
		if wait > 0 {
			first = shorter(first, wait)
		}
	}
	consider(j.pausedUntil - now)
	consider(j.holdUntil - now)
	for _, job := range j.jobs {
		if job.run != nil {
			consider(job.run.deadline - now)
		} else if !job.next.IsZero() {
			consider(job.next.Sub(wall))
		}
	}
	return first
}
