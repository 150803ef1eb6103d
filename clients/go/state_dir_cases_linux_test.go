package coordinator

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

func TestStateDirCases(t *testing.T) {
	content, err := os.ReadFile("../conformance/state-directory.txt")
	cases := strings.Split(string(content), "\ncase ")[1:]
	if err != nil || len(cases) == 0 {
		t.Fatal("no cases", err)
	}
	for _, each := range cases {
		lines := strings.Split(strings.TrimSpace(each), "\n")
		t.Run(lines[0], func(t *testing.T) {
			t.Parallel()
			host := newStateHost(t)
			for _, step := range lines[1:] {
				action, expected, _ := strings.Cut(step, " -> ")
				verb, argument, _ := strings.Cut(action, " ")
				if outcome := host.execute(verb, argument); outcome != expected {
					t.Fatalf("%s, but: %s", step, outcome)
				}
			}
		})
	}
}

func TestChildProcessDoesNotKeepTheStateDirLocked(t *testing.T) {
	host := newStateHost(t)
	host.start("1")
	child := exec.Command("sleep", "600")
	host.must(child.Start())
	defer func() { _, _ = child.Process.Kill(), child.Wait() }()
	host.execute("end", "1")
	if outcome := host.start("2"); outcome != "supersedes 1" {
		t.Error(outcome)
	}
}

// stateHost executes the steps of one case.
type stateHost struct {
	t         *testing.T
	root      string
	kernel    kernelFiles
	processes map[string]*stateDir
}

func newStateHost(t *testing.T) *stateHost {
	folder := t.TempDir()
	h := &stateHost{t, folder + "/state", kernelFiles{folder + "/boot", folder + "/mounts"}, map[string]*stateDir{}}
	h.execute("boot", "first")
	h.execute("mounts", "ext4")
	return h
}

func (h *stateHost) execute(verb, argument string) string {
	files := filepath.Join(h.root, "p.d", "a@go")
	switch verb {
	case "start":
		return h.start(argument)
	case "register":
		_ = h.processes[argument].record([]string{argument}) // Like keepUntil.
	case "end":
		if state := h.processes[argument]; state != nil {
			state.unlock()
		}
	case "copy":
		h.must(exec.Command("cp", "-a", h.root, h.root+"-copy").Run())
		h.root += "-copy"
	case "record":
		h.damage(files+".state", argument)
	case "lock":
		h.must(os.Remove(files + ".lock"))
		if argument == "copied" {
			h.write(files+".lock", nil)
		}
	case "block":
		if argument == "directory" {
			h.write(h.root, nil)
		} else {
			h.must(os.MkdirAll(files+map[string]string{"lock": ".lock", "record": ".state.new"}[argument], 0o700))
		}
	case "boot":
		h.write(h.kernel.bootID, []byte(argument))
	case "mounts":
		h.mount(strings.Fields(argument))
	case "subvolume":
		h.write(h.kernel.mountTable, regexp.MustCompile(` \d+:\d+ `).ReplaceAll(h.read(h.kernel.mountTable), []byte(" 999:2 ")))
	default:
		h.t.Fatal("unknown step", verb)
	}
	return ""
}

func (h *stateHost) start(number string) string {
	incarnation, err := strconv.ParseUint(number, 10, 64)
	h.must(err)
	dead, warns := "none", ""
	member := Member{Pool: "p", Instance: "a", StateDir: h.root}
	state, err := h.kernel.lockStateDir(member, incarnation, func(string) { warns = ", warns" })
	if errors.Is(err, ErrStateDirLocked) {
		return "fails"
	}
	h.must(err)
	if state != nil {
		h.processes[number] = state
		h.t.Cleanup(state.unlock)
		if len(state.deadRuns) > 0 {
			dead = strings.Join(state.deadRuns, " ")
		}
	}
	return "supersedes " + dead + warns
}

func (h *stateHost) damage(record, how string) {
	whole := h.read(record)
	h.must(os.Remove(record))
	if how == "directory" {
		h.must(os.Mkdir(record, 0o700))
		return
	}
	h.write(record, map[string][]byte{
		"empty": nil, "truncated": whole[:len(whole)-2], "zeros": make([]byte, len(whole)),
		"changed": bytes.Replace(whole, []byte("runs 1"), []byte("runs 3"), 1),
	}[how])
}

func (h *stateHost) mount(types []string) {
	var table bytes.Buffer
	for _, line := range strings.Split(strings.TrimSpace(string(h.read("/proc/self/mountinfo"))), "\n") {
		fields := strings.Split(line, " ")
		for _, lower := range types[:len(types)-1] {
			fmt.Fprintf(&table, "9999%s %s 999:1 / %s rw - %s none rw\n", fields[0], fields[1], fields[4], lower)
		}
		fmt.Fprintf(&table, "%s rw - %s none rw\n", strings.Join(fields[:5], " "), types[len(types)-1])
	}
	h.write(h.kernel.mountTable, table.Bytes())
}

func (h *stateHost) read(path string) []byte {
	content, err := os.ReadFile(path)
	h.must(err)
	return content
}

func (h *stateHost) write(path string, content []byte) { h.must(os.WriteFile(path, content, 0o600)) }

func (h *stateHost) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}
