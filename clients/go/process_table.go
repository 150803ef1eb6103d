package coordinator

import (
	"os"
	"strconv"
	"strings"
)

// processID identifies a process, although its pid may be used again.
type processID struct {
	pid        int
	startTicks uint64 // since the boot
}

type processEntry struct {
	processID
	name          string
	parent, group int
}

// processTable has live processes by their pid.
type processTable map[int]processEntry

// readProcesses returns none on a system without /proc.
func readProcesses() processTable {
	table := processTable{}
	files, _ := os.ReadDir("/proc")
	for _, file := range files {
		if pid, err := strconv.Atoi(file.Name()); err == nil {
			if process, isAlive := readProcess(pid); isAlive {
				table[pid] = process
			}
		}
	}
	return table
}

func readProcess(pid int) (process processEntry, isAlive bool) {
	return readStat(pid, "/proc/"+strconv.Itoa(pid)+"/stat")
}

func readStat(pid int, file string) (process processEntry, isAlive bool) {
	const stateField, parentField, groupField, threadsField, startField = 0, 1, 2, 17, 19 // counted after the name
	content, _ := os.ReadFile(file)
	// The name of the command is in parentheses, and may itself contain spaces and parentheses.
	stat := string(content)
	nameEnd := strings.LastIndex(stat, ")")
	fields := strings.Fields(stat[nameEnd+1:])
	if nameEnd < 0 || len(fields) <= startField {
		return processEntry{}, false
	}
	startTicks, err := strconv.ParseUint(fields[startField], 10, 64)
	process.processID = processID{pid, startTicks}
	_, process.name, _ = strings.Cut(stat[:nameEnd], "(")
	process.parent, _ = strconv.Atoi(fields[parentField])
	process.group, _ = strconv.Atoi(fields[groupField])
	threads, _ := strconv.Atoi(fields[threadsField])
	return process, err == nil && (fields[stateField] != "Z" || threads > 1)
}

// childrenOfThisProcess reads the table only if there is a child.
func childrenOfThisProcess() processTable {
	children := processTable{}
	if hasChildren() {
		for pid, process := range readProcesses() {
			if process.parent == os.Getpid() {
				children[pid] = process
			}
		}
	}
	return children
}

func (t processTable) has(process processEntry) bool {
	return t[process.pid].processID == process.processID
}

// hasGroupOf tells whether a process of the table is in the same process group, and that isn't the given one.
func (t processTable) hasGroupOf(process processEntry, except int) bool {
	for _, member := range t {
		if member.group == process.group && member.group != except {
			return true
		}
	}
	return false
}

// tree returns a process and its descendants.
func (t processTable) tree(root int) []int {
	tree := []int{root}
	for next := 0; next < len(tree); next++ {
		for pid, process := range t {
			if process.parent == tree[next] && pid != root {
				tree = append(tree, pid)
			}
		}
	}
	return tree
}

func (t processTable) removeTree(root int) {
	for _, pid := range t.tree(root) {
		delete(t, pid)
	}
}
