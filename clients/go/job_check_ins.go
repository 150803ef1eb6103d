package coordinator

import (
	"fmt"
	"time"
)

// The part of the state machine by which jobs travel with its check-ins.

// question returns the jobs about which the next check-in should ask.
func (m *stateMachine) question(now time.Duration, wall time.Time) []*jobState {
	g := m.grant
	if g == nil || !g.hasBegun || g.stopped || now >= g.writesEnd() {
		return nil
	}
	g.runs.include(m.jobs[:m.acceptedJobs])
	return g.runs.question(now, wall, g.mayStartRun(now))
}

func (g *grant) mayStartRun(now time.Duration) bool {
	return !g.isEnding && now < g.end && !g.runs.startsNone
}

// describeJobs sends the list until the cluster has stored it. Jobs are only added, so their number is its revision.
func (m *stateMachine) describeJobs(r *request) {
	if r.describedJobs = len(m.jobs); len(m.jobs) == 0 {
		return
	}
	report := jobReport{Revision: len(m.jobs), OmitRecords: true}
	if m.last.jobReportRevision != uint64(len(m.jobs)) {
		report.Jobs = m.jobs
	}
	r.body["jobReport"] = report
}

// askOrWrite adds the question or the first write. They take turns, but a write is repeated until it has a result.
func (g *grant) askOrWrite(now time.Duration, wall time.Time, r *request, question []*jobState) {
	if len(question) == 0 || len(g.queue.writes) > 0 && !g.isTurnOfJobs {
		g.queue.attachTo(r.body)
		g.isTurnOfJobs = false
		return
	}
	plan := &planJobs{Epoch: g.epoch, Now: wall.UTC()}
	for _, job := range question {
		job.isUnanswered, job.askedAt = true, wall.Round(0)
		plan.Jobs = append(plan.Jobs, jobToPlan{job.scheduledJob, job.lastRun, !g.mayStartRun(now)})
	}
	r.body["planJobs"] = plan
}

// reportWork names what keeps failing, and what a move waits for.
func (m *stateMachine) reportWork(r *request) {
	work := map[string]any{}
	if r.awaitedJob = m.grant.runs.awaitedJob(); r.awaitedJob != "" {
		work["awaitedJob"] = r.awaitedJob
	}
	if parts := m.grant.runs.failingParts(); len(parts) > 0 {
		work["failingParts"] = parts
	}
	if m.workFailure != nil && len(m.grant.runs.running) > 0 { // The release has to wait.
		work["failure"] = m.workFailure
	}
	if len(work) > 0 {
		r.body["work"] = work
	}
}

// applyPlan follows the part of a response that answers the question of its check-in.
func (m *stateMachine) applyPlan(now time.Duration, r *request, plan *jobPlan) {
	g := m.grant
	g.isTurnOfJobs = r.body["planJobs"] == nil
	switch {
	case r.body["planJobs"] == nil:
	case plan != nil && plan.Problem != "":
		m.postponeQuestion(now, plan.Problem)
	case plan == nil || len(plan.Jobs) == 0:
		m.postponeQuestion(now, "the agent or node at "+r.node+" has ignored the request. Upgrade it first")
	default:
		g.runs.problem = ""
		for _, answer := range plan.Jobs {
			for _, warning := range answer.Warnings {
				warnf(m.logger, "%s: job %s: %s", m.name, answer.Name, warning)
			}
			g.runs.planned(now, answer)
		}
	}
}

func (m *stateMachine) postponeQuestion(now time.Duration, problem string) {
	runs := &m.grant.runs
	if runs.pausedUntil = now + problemPause; runs.problem != withoutDigits(problem) {
		runs.problem = withoutDigits(problem)
		warnf(m.logger, "%s: no job can start: %s", m.name, problem)
	}
}

// rejectNewJobs ends the membership in order. The check-ins continue without these jobs, so that other runs can finish.
func (m *stateMachine) rejectNewJobs(now time.Duration, message string) {
	m.jobs, m.rejection = m.jobs[:m.acceptedJobs], message
	warnf(m.logger, "%s: leaves the pool, because the cluster can never accept a job: %s", m.name, message)
	m.repeat(now, true)
	m.leave(now)
}

// runEnded means that the function of a job has returned.
func (m *stateMachine) runEnded(now time.Duration, g *grant, run *jobRun, failure error) {
	m.expire(now)
	cause := g.runStopReason(now, run)
	subject := fmt.Sprintf("%s: the run of job %s for %s", m.name, run.job.Name, run.due.Format(time.RFC3339))
	switch {
	case cause != "" && failure != nil:
		warnf(m.logger, "%s was interrupted (%s): %+v", subject, cause, failure)
		m.keepLease(now, g)
	case cause != "":
		warnf(m.logger, "%s was interrupted (%s)", subject, cause)
	case failure != nil:
		warnf(m.logger, "%s has failed: %+v", subject, failure)
	}
	g.runs.ended(now, run, failure, now < g.end)
	m.expire(now)
}

// hasSettledJobs tells whether the jobs of a term without runs let its lease go. The end of a run is worth a long wait,
// because the run would count as interrupted.
func (g *grant) hasSettledJobs(now, idleSince time.Duration) bool {
	hasNewEnd, isUnanswered := g.runs.unsettled()
	switch {
	case now >= g.writesEnd():
		return true
	case hasNewEnd:
		return now >= idleSince+endPatience
	case isUnanswered:
		return now >= idleSince+leavePatience
	}
	return true
}
