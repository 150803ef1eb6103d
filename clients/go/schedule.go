package coordinator

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"
)

const (
	maxJobs   = 1000
	maxPeriod = 365 * 24 * time.Hour // of a delay, and to catch up
)

var jobPattern = regexp.MustCompile(`^[A-Za-z0-9._:-]{1,64}$`)

// Job is one run of a scheduled job. An error is logged and recorded, and costs no lease. A panic ends the process.
//
// Its context has the lease, and the values of the context of Run. It ends only at the job's time limit, at the request
// of the cluster or an operator, or with the lease. A handover and a shutdown wait for the job.
type Job func(ctx context.Context, due time.Time) error

// When is the schedule of a job: Cron or Delay.
type When struct {
	cron  string
	delay time.Duration
}

// Cron is a line as in a crontab that ends with its time zone, such as "0 3 * * * Europe/Berlin". It may begin with a
// field for seconds. Only a node can check it: if it is invalid, Run returns ErrRejected.
func Cron(line string) When { return When{cron: line} }

// Delay makes a job due this long after the end of its last run: whole seconds, up to 365 days. A new job is due at once.
func Delay(delay time.Duration) When { return When{delay: delay} }

// JobOption is CatchUp, RepeatInterrupted or TimeLimit.
type JobOption func(*scheduledJob) error

// CatchUp sets how long after its due time a run may still start: whole seconds, up to 365 days. The default is a day.
func CatchUp(limit time.Duration) JobOption {
	return func(job *scheduledJob) error {
		job.CatchUpMs = limit.Milliseconds()
		return checkPeriod("CatchUp of job "+job.Name, limit)
	}
}

// RepeatInterrupted starts an interrupted run again, at most twice. Without it, such a run is only reported.
func RepeatInterrupted() JobOption {
	return func(job *scheduledJob) error {
		job.RepeatInterrupted = true
		return nil
	}
}

// TimeLimit ends the context of a run after this time. The run then counts as failed.
func TimeLimit(limit time.Duration) JobOption {
	return func(job *scheduledJob) error {
		if limit < time.Millisecond || limit > maxPeriod {
			return invalid("TimeLimit of job "+job.Name, "from 1 ms to 365 days", limit)
		}
		job.TimeLimitMs = limit.Milliseconds()
		return nil
	}
}

// Schedule declares a job that the primary runs: each due run is done once, or reported. An invalid job returns
// ErrRejected, and so do Run and Start then.
//
// Run and Start copy the member. To add a job after that, use Membership.Schedule.
func (m *Member) Schedule(name string, when When, job Job, options ...JobOption) error {
	jobs, err := withJob(m.jobs, name, when, job, options)
	if err != nil {
		m.invalidJob = err
		return err
	}
	m.jobs = jobs
	if _, hasStarted := startedMembers.Load(m.key()); hasStarted {
		text := fmt.Sprintf("%s: job %s is not added to the instance that already runs. Use Membership.Schedule for that", m.Pool, name)
		m.writeLog(logLine{text: text, isWarning: true})
	}
	return nil
}

// startedMembers has the keys of the members that run in this process.
var startedMembers sync.Map

func (m Member) key() string { return m.Pool + " " + m.Instance }

// Schedule adds a job, as Member.Schedule does before the start. If a node rejects its cron line, the instance leaves the
// pool as at a shutdown, and Wait returns ErrRejected.
func (m *Membership) Schedule(name string, when When, job Job, options ...JobOption) error {
	err := errors.New("the instance has left its pool")
	m.change(func(now time.Duration) {
		machine := m.run.machine
		var jobs []*scheduledJob
		if jobs, err = withJob(machine.jobs, name, when, job, options); err == nil {
			machine.jobs = jobs
			machine.reportSoon(now)
		}
	})
	return err
}

// scheduledJob is a job as it was declared. It never changes. Its exported fields are sent.
type scheduledJob struct {
	Name              string `json:"name"`
	Cron              string `json:"cron,omitempty"`
	DelayMs           int64  `json:"delayMs,omitempty,string"`
	CatchUpMs         int64  `json:"catchUpMs,omitempty,string"`
	TimeLimitMs       int64  `json:"timeLimitMs,omitempty,string"`
	RepeatInterrupted bool   `json:"repeatInterrupted,omitempty"`
	Stoppable         bool   `json:"stoppable"`

	function Job
}

// withJob returns a longer copy of the list, which requests and copies of a Member may share.
func withJob(jobs []*scheduledJob, name string, when When, function Job, options []JobOption) ([]*scheduledJob, error) {
	switch {
	case !jobPattern.MatchString(name):
		return nil, invalid("the name of a job", "1 to 64 of [A-Za-z0-9._:-]", name)
	case len(jobs) == maxJobs:
		return nil, invalid("the number of jobs", "at most 1000", maxJobs+1)
	case function == nil:
		return nil, invalid("job "+name, "a function", nil)
	}
	for _, other := range jobs {
		if other.Name == name {
			return nil, invalid("the name of a job", "unique", name)
		}
	}
	if err := when.check(name); err != nil {
		return nil, err
	}
	job := &scheduledJob{Name: name, Cron: when.cron, DelayMs: when.delay.Milliseconds(), Stoppable: true, function: function}
	for _, option := range options {
		if err := option(job); err != nil {
			return nil, err
		}
	}
	return append(jobs[:len(jobs):len(jobs)], job), nil
}

func (w When) check(job string) error {
	if w.delay != 0 {
		return checkPeriod("Delay of job "+job, w.delay)
	}
	if strings.TrimSpace(w.cron) == "" || textLength(w.cron) > maxText {
		return invalid("the schedule of job "+job, "a Cron of 1 to 256 characters, or a Delay of at least 1 s", w.cron)
	}
	return nil
}

func checkPeriod(field string, period time.Duration) error {
	if period < time.Second || period > maxPeriod || period%time.Second != 0 {
		return invalid(field, "whole seconds, from 1 s to 365 days", period)
	}
	return nil
}
