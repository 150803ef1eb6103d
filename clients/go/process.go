package coordinator

import (
	"errors"
	"os"
	"strconv"
	"strings"
)

const unixPrefix = "unix:"

func isSocket(node string) bool {
	return strings.HasPrefix(node, unixPrefix)
}

// processIdentity is this process as it sees itself. The agent compares it with the peer of its socket.
type processIdentity struct {
	Pid          int    `json:"pid"`
	StartTicks   uint64 `json:"startTicks,string"`
	FirstMountID uint64 `json:"firstMountId"` // differs between containers
}

// currentProcess returns nil on a system without /proc.
func currentProcess() *processIdentity {
	self, isAlive := readStat(os.Getpid(), "/proc/self/stat")
	if !isAlive {
		return nil
	}
	mounts, _ := os.ReadFile("/proc/self/mountinfo")
	firstMountID, err := strconv.ParseUint(strings.SplitN(string(mounts), " ", 2)[0], 10, 32)
	if err != nil {
		return nil
	}
	return &processIdentity{self.pid, self.startTicks, firstMountID}
}

// processDeclaration is the state of Member.EndsWithProcess.
type processDeclaration struct {
	wanted, warned, watched bool
	process                 *processIdentity
}

type processWatch struct {
	Watching bool
	Problem  string
}

func (m *stateMachine) declareProcess(r *request) {
	switch {
	case !m.declaration.wanted:
	case m.declaration.process == nil:
		m.notWatched("this system has no /proc, by which an agent could identify the process")
	case !isSocket(r.node):
		m.notWatched(r.node + " is not the socket of an agent, such as unix:/run/coordinator-agent/http.sock")
	default:
		r.body["endsWithProcess"] = m.declaration.process
	}
}

func (m *stateMachine) applyProcessWatch(r *request, watch *processWatch) {
	switch {
	case r.body["endsWithProcess"] == nil:
	case watch == nil:
		m.notWatched("the socket doesn't belong to an agent that watches processes")
	case !watch.Watching:
		m.notWatched(watch.Problem)
	default:
		m.declaration.watched = true
	}
}

func (m *stateMachine) notWatched(problem string) {
	m.declaration.watched = false
	if !m.declaration.warned {
		m.declaration.warned = true
		warnf(m.logger, "%s: no agent watches this process, so after a crash its lease has to run out: %s", m.name, problem)
	}
}

// withSocketHint explains the response of an agent's socket for gRPC.
func withSocketHint(node string, err error) error {
	if isSocket(node) && (strings.HasSuffix(node, "/api.sock") || strings.Contains(err.Error(), "malformed HTTP")) {
		return errors.New(err.Error() + " (the Go client needs the agent's socket for HTTP, http.sock)")
	}
	if strings.Contains(err.Error(), "malformed HTTP") {
		return errors.New("the response is not HTTP/1.1. If this is the gRPC port (7400 by default), use the HTTP port (7402)")
	}
	return err
}
