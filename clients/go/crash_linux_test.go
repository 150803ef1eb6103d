package coordinator

import (
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestStateDirSupersedesOnlyDeadProcesses(t *testing.T) {
	member, warnings := Member{Pool: "p", Instance: "a", StateDir: t.TempDir()}, 0
	lock := func(incarnation uint64, expected string) *stateDir {
		state, err := lockStateDir(member, incarnation, func(string) { warnings++ })
		if err != nil || strings.Join(state.deadRuns, " ") != expected {
			t.Fatal(state, err)
		}
		return state
	}
	lock(1, "").unlock()
	live := lock(2, "1")
	defer live.unlock()
	if _, err := lockStateDir(member, 3, nil); !errors.Is(err, ErrStateDirLocked) {
		t.Fatal(err)
	}
	if err := os.Remove(live.lock.Name()); err != nil {
		t.Fatal(err)
	}
	if lock(4, "").unlock(); warnings != 1 {
		t.Error(warnings)
	}
}

func TestCheckInOnAUnixSocketDeclaresTheProcess(t *testing.T) {
	listener, err := net.Listen("unix", filepath.Join(t.TempDir(), "s"))
	if err != nil {
		t.Fatal(err)
	}
	bodies := make(chan string, 100)
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- string(body)
		w.WriteHeader(http.StatusForbidden)
	})}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	start(t, Member{Pool: "p", Instance: "a", Nodes: []string{"unix://" + listener.Addr().String()}, EndsWithProcess: true}, nil)
	var sent struct{ EndsWithProcess processIdentity }
	if err := json.Unmarshal([]byte(<-bodies), &sent); err != nil || sent.EndsWithProcess.Pid != os.Getpid() {
		t.Error(sent, err)
	}
}

func TestTheSocketOfAnAgentIsTriedFirst(t *testing.T) {
	for incarnation := uint64(1); incarnation <= 20; incarnation++ {
		nodes := []string{"http://n1", "http://n2", "unix:/agent", "http://n3"}
		if first := newStateMachine(Member{}, nodes, incarnation, nil).first; first != "unix:/agent" {
			t.Errorf("run %d begins at %s", incarnation, first)
		}
	}
}
