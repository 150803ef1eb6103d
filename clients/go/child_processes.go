package coordinator

import (
	"fmt"
	"math"
	"os"
	"sort"
	"sync"
	"time"
)

// maxUnseenSpans may end before the processes are read, although this process has no child.
const maxUnseenSpans = 100

// ignoredProcesses has the processID of each argument of IgnoreProcess that may be alive.
var ignoredProcesses sync.Map

// IgnoreProcess declares that a child process belongs to no work and no job, so that it and its descendants hold no lease.
//
// Go can't tell which goroutine has started a process. So each one that begins while the work or a job runs counts as
// theirs. If it still runs 10 s after them, the lease isn't released, but expires.
func IgnoreProcess(child *os.Process) {
	ignoredProcesses.Range(func(id, _ any) bool {
		if process, _ := readProcess(id.(processID).pid); process.processID != id {
			ignoredProcesses.Delete(id)
		}
		return true
	})
	if process, isAlive := readProcess(child.Pid); isAlive {
		ignoredProcesses.Store(process.processID, true)
	}
}

// childProcesses are the processes that the work and the jobs of a term may have started, with their descendants. Any
// goroutine may use it.
type childProcesses struct {
	earlier processTable // before the membership; a clock tick is too long to tell them from those of its first term

	reading sync.Mutex // held while the processes are read, which must not block the check-ins

	mutex       sync.Mutex
	spans       map[*processSpan]bool // until they have ended, and so have their processes
	unseenSpans int
	isLooking   bool
}

// processSpan is the time in which the work or one run has run, in clock ticks, with the processes that began in it.
type processSpan struct {
	from, to  uint64
	processes processTable
}

func (c *childProcesses) begin() *processSpan {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.spans == nil {
		c.spans = map[*processSpan]bool{}
	}
	span := &processSpan{from: ticksSinceBoot(), to: math.MaxUint64}
	c.spans[span] = true
	return span
}

// end may block. Call it before the context ends, which can kill a process and so hide its children.
func (c *childProcesses) end(span *processSpan) {
	c.mutex.Lock()
	span.to = ticksSinceBoot()
	c.unseenSpans++
	hasManySpans := c.unseenSpans >= maxUnseenSpans
	c.mutex.Unlock()
	if hasManySpans || hasChildren() {
		c.note()
	}
}

// note reads the processes, and forgets the spans that have left none.
func (c *childProcesses) note() {
	c.reading.Lock()
	defer c.reading.Unlock()
	before := map[*processSpan]processSpan{}
	c.mutex.Lock()
	for span := range c.spans {
		before[span] = *span
	}
	c.unseenSpans = 0
	c.mutex.Unlock()

	table := readProcesses()
	for pid, process := range table {
		if _, isIgnored := ignoredProcesses.Load(process.processID); isIgnored || c.earlier.has(process) {
			table.removeTree(pid)
		}
	}
	for span, state := range before {
		processes := state.find(table, os.Getpid())
		c.mutex.Lock()
		if span.processes = processes; len(processes) == 0 && state.to != math.MaxUint64 {
			delete(c.spans, span)
		}
		c.mutex.Unlock()
	}
}

// find returns the processes of this span that are alive. One whose parent has ended is found only if it is known, or if
// its process group is led by this process or by one of the span.
func (s processSpan) find(table processTable, self int) processTable {
	found := processTable{}
	for pid, process := range table {
		if found.has(process) {
			continue
		}
		isOrphan := process.group == self && pid != self && process.parent != self && table[process.parent].group != self
		isNew := (process.parent == self || isOrphan) && s.from <= process.startTicks && process.startTicks <= s.to
		if isNew || s.processes.has(process) || s.processes.hasGroupOf(process, table[self].group) {
			for _, member := range table.tree(pid) {
				found[member] = table[member]
			}
		}
	}
	return found
}

// noteInBackground calls note, unless it does so already. If a process is left, it signals only after the pause.
func (c *childProcesses) noteInBackground(pause time.Duration, noted chan<- struct{}) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.isLooking {
		return
	}
	c.isLooking = true
	go func() {
		if c.note(); len(c.names()) > 0 {
			time.Sleep(pause)
		}
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.isLooking = false
		signal(noted)
	}()
}

// holds tells whether a process of this span may be alive. It accepts nil.
func (c *childProcesses) holds(span *processSpan) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.spans[span]
}

func (c *childProcesses) holdsAny() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return len(c.spans) > 0
}

// names returns the processes that were alive at the last reading.
func (c *childProcesses) names() (names []string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	seen := map[int]bool{}
	for span := range c.spans {
		for pid, process := range span.processes {
			if !seen[pid] {
				seen[pid] = true
				names = append(names, fmt.Sprintf("process %d (%s)", pid, process.name))
			}
		}
	}
	sort.Strings(names)
	return names
}
