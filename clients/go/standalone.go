package coordinator

import (
	"context"
	"encoding/json"
	"sync"
	"time"
)

// standaloneNode replaces the cluster: it grants the lease whenever the instance is electable, and plans the jobs that
// have a delay. Epochs follow the wall clock in microseconds, so that a fence accepts them after a restart.
type standaloneNode struct {
	instance string

	mutex       sync.Mutex // a request whose response is void may still be served
	epoch       uint64
	checkpoints map[string]string
	jobs        map[string]*standaloneJob
}

type standaloneJob struct {
	started time.Time // due time of the run that hasn't ended; zero: none
	next    time.Time
}

func (n *standaloneNode) send(_ context.Context, r *request) outcome {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	releases, electable := r.body["release"] == true, r.body["electable"] != false
	holds := r.body["holdingEpoch"] != nil && r.body["holdingEpoch"] != "0" && !releases
	response := map[string]any{"seq": r.body["seq"], "nonce": "0", "epoch": "0", "leaseValidMs": "0", "nextCheckInMs": "30000"}
	switch {
	case !holds && !electable:
		response["role"], response["reason"] = "ROLE_UNELECTABLE", "ROLE_REASON_REPORTED_UNELECTABLE"
	case releases:
		response["role"], response["reason"] = "ROLE_STANDBY", "ROLE_REASON_YIELDED"
	default:
		response["role"], response["reason"] = "ROLE_PRIMARY", "ROLE_REASON_RENEWED"
		epoch := r.body["holdingEpoch"]
		if !holds {
			n.epoch++
			if clock := uint64(time.Now().UnixMicro()); n.epoch < clock {
				n.epoch = clock
			}
			epoch, response["reason"] = text(n.epoch), "ROLE_REASON_GRANTED"
		}
		response["epoch"], response["leaseValidMs"] = epoch, text(uint64(maxLease.Milliseconds()))
		if w, found := r.body["checkpointWrite"].(*write); found {
			response["checkpointWrite"] = n.write(w.Values)
		}
		if question, found := r.body["planJobs"].(*planJobs); found {
			response["jobPlan"] = n.plan(question)
		}
		response["checkpoints"] = map[string]any{"values": n.checkpoints}
		response["primary"] = map[string]any{
			"instanceId": n.instance, "epoch": epoch, "address": r.body["address"], "labels": r.body["labels"],
		}
	}
	body, err := json.Marshal(response)
	return outcome{status: 200, body: body, err: err}
}

func (n *standaloneNode) write(changes map[string]string) map[string]string {
	values, err := afterWrite(n.checkpoints, changes)
	if err != nil {
		return map[string]string{"outcome": "CHECKPOINT_OUTCOME_" + err.Reason, "message": err.Message}
	}
	n.checkpoints = values
	return map[string]string{"outcome": "CHECKPOINT_OUTCOME_CONFIRMED"}
}

func (n *standaloneNode) plan(question *planJobs) (plan jobPlan) {
	for _, asked := range question.Jobs {
		answer := plannedJob{Name: asked.Job.Name}
		job, isKnown := n.jobs[answer.Name]
		if !isKnown {
			job = &standaloneJob{next: question.Now}
			n.jobs[answer.Name] = job
		}
		if asked.Job.Cron == "" {
			answer.Start, answer.Next = job.plan(asked, question.Now)
		} else if !isKnown {
			answer.Warnings = []string{"never runs in standalone mode. A cron line needs a node: `coordinator-server dev`"}
		}
		plan.Jobs = append(plan.Jobs, answer)
	}
	return plan
}

func (j *standaloneJob) plan(asked jobToPlan, now time.Time) (start, next time.Time) {
	if asked.LastRun != nil && asked.LastRun.Due.Equal(j.started) {
		j.started, j.next = time.Time{}, now.Add(time.Duration(asked.Job.DelayMs)*time.Millisecond)
	}
	if j.started.IsZero() && !asked.StartNone && !now.Before(j.next) {
		j.started = j.next.Truncate(time.Second)
	}
	return j.started, j.next
}

func (n *standaloneNode) close() {}
