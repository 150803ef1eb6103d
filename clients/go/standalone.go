package coordinator

import (
	"context"
	"encoding/json"
	"sync"
)

// standaloneNode replaces the cluster: it grants the lease whenever the instance is electable. Epochs begin at 1.
type standaloneNode struct {
	instance string

	mutex       sync.Mutex // a request whose response is void may still be served
	epoch       uint64
	checkpoints map[string]string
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
			epoch, response["reason"] = text(n.epoch), "ROLE_REASON_GRANTED"
		}
		response["epoch"], response["leaseValidMs"] = epoch, text(uint64(maxLease.Milliseconds()))
		if w, found := r.body["checkpointWrite"].(*write); found {
			response["checkpointWrite"] = n.write(w.Values)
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

func (n *standaloneNode) close() {}
