// Package coordinator is a client of Coordinator, which keeps exactly one primary among the instances of an application.
package coordinator

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"log"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"
)

// check is the longest wait, because timers stop while the machine is suspended.
const check = time.Second

// ErrSuperseded means that another run has replaced this instance, or an operator has evicted it. This run must not join
// again.
var ErrSuperseded = errors.New("another process has replaced this instance, or an operator has evicted it")

// ErrRejected means that the cluster can never accept a value, such as the name of the pool. Test for it with errors.Is.
var ErrRejected = errors.New("invalid member")

// Member is an instance of a pool. Only Pool is required.
type Member struct {
	Pool     string
	Instance string            // its id; default: the host name and a random suffix
	Nodes    []string          // URLs of the cluster; default: the variable COORDINATOR_URLS
	Address  string            // of the application, shown to others
	Priority int               // instances with a higher priority are preferred
	Labels   map[string]string // shown to others; "site" defaults to COORDINATOR_SITE, or that of ConnectionFile

	// Paths of PEM files, and of a file with an access token. They are read again for every request.
	CA, Certificate, Key, TokenFile string

	Logger *log.Logger // default: log.Default()
	Slog   LevelLogger // replaces Logger: a *slog.Logger, which receives problems as warnings

	// UnelectableReason makes the instance unelectable from its start until Membership.Electable.
	UnelectableReason string
	// SignedTokensFor names a resource that verifies signed fencing tokens; see SignedToken.
	SignedTokensFor string
	// ProgressDeadline stops work that doesn't call Progress for so long. The instance is unelectable until it has stopped.
	ProgressDeadline time.Duration
	// Retry keeps the instance in the pool when its work fails. The work runs again after a rest, or on another instance.
	Retry bool
	// ReturnStopErrors makes Run return every error of the work's last stop, and context.DeadlineExceeded after a timeout.
	ReturnStopErrors bool
	// LeaseTTL is the lease that the application wants for its pool, from 1 s to 3 h. An operator's settings win.
	LeaseTTL time.Duration
	// Spread makes each pool prefer another instance, so that primaries spread. A higher Priority, from -999 to 999, still wins.
	Spread bool
	// Standalone is for development: there is no cluster, and every instance is primary.
	Standalone bool
	// EndsWithProcess lets the agent end the lease when this process has exited. It needs the agent's socket in Nodes, such as
	// unix:/run/coordinator-agent/http.sock. Don't set it if child processes do the work.
	EndsWithProcess bool
	// StateDir is a local directory by which a restarted process ends the lease of its dead predecessor; see ErrStateDirLocked.
	// It needs an Instance. Don't set it if child processes do the work.
	StateDir string
	// OnPrimaryChange is called in a goroutine of its own whenever Status.Primary has changed. A slow one skips changes.
	OnPrimaryChange func(primary *Primary)
	// ConnectionFile is the path or the content of a file of `coordctl setup`, with the nodes, the CA and a token; Nodes, CA
	// and TokenFile replace its parts. Default: the variable COORDINATOR_CONNECTION_FILE, unless other nodes are named.
	ConnectionFile string

	connection  *connectionSource // ConnectionFile, once it is opened
	defaultSite string
	nearNodes   map[string]bool // the nodes in its site
	jobs        []*scheduledJob
	invalidJob  error
}

// Work is what only the primary does. It must return soon after ctx is done. Pass the epoch, the fencing token, to
// everything that it writes. Between two steps, ctx.Err() checks the lease by the clock, without network.
type Work func(ctx context.Context, epoch uint64) error

// Run runs the work and the jobs whenever this instance is primary, until ctx is done. Then it stops the work, waits for the
// jobs, releases the lease and returns nil, or the *CheckpointError that the stopping work has returned. The work may be nil.
//
// The instance holds the lease for as long as the work runs. If the work returns early, another instance takes over. If
// it returns an error while it needn't stop, the instance leaves the pool, and Run returns that error; see Retry.
func (m Member) Run(ctx context.Context, work Work) error {
	membership, err := m.Start(ctx, work)
	if err != nil {
		return err
	}
	return membership.Wait()
}

// Start is Run in the background. Call Wait before the process ends, so that the lease is released.
func (m Member) Start(ctx context.Context, work Work) (*Membership, error) {
	if m.invalidJob != nil {
		return nil, m.invalidJob
	}
	key := m.key()
	m, err := m.withInstanceID()
	if err != nil {
		return nil, err
	}
	if m, err = m.withConnectionFile(); err != nil {
		return nil, err
	}
	if m, err = m.withSite(); err != nil {
		return nil, err
	}
	list := strings.Join(m.Nodes, " ")
	if list == "" {
		list = os.Getenv("COORDINATOR_URLS")
	}
	if list == "" {
		list = "localhost:7402"
	}
	scheme := "http"
	if m.CA != "" || m.connection != nil || m.Certificate != "" || m.Key != "" {
		scheme = "https"
	}
	nodes, err := nodeURLs(list, scheme)
	if err != nil {
		return nil, err
	}
	if m.Pool == "" || len(nodes) == 0 {
		return nil, errors.New("a member needs a pool and the URL of a node")
	}
	if err := m.validate(); err != nil {
		return nil, err
	}
	if work == nil && m.ProgressDeadline != 0 {
		return nil, invalid("ProgressDeadline", "0 for a member without work, which can't report progress", m.ProgressDeadline)
	}
	m.Labels = copied(m.Labels)
	var random [8]byte
	if _, err := rand.Read(random[:]); err != nil {
		return nil, err
	}
	incarnation := binary.BigEndian.Uint64(random[:])>>1 | 1 // identifies this run
	logger := newAsyncLog(m.writeLog)
	var state *stateDir
	if m.StateDir != "" && !m.Standalone {
		state, err = lockStateDir(m, incarnation, func(warning string) { warnf(logger, "%s/%s: %s", m.Pool, m.Instance, warning) })
		if err != nil {
			close(logger)
			return nil, fmt.Errorf("can't use StateDir: %w", err)
		}
	}
	r := &run{
		member:  m,
		clock:   newLeaseClock(monotonic, uptime),
		machine: newStateMachine(m, nodes, incarnation, logger),
		wake:    make(chan struct{}, 1),
		changed: make(chan struct{}, 1),
		ctx:     ctx,
		work:    work,

		earlierProcesses: childrenOfThisProcess(),
	}
	r.joined = r.clock.now()
	if m.Standalone {
		warnf(logger, "%s/%s: standalone: there is no cluster, and every instance is primary", m.Pool, m.Instance)
		r.transport = &standaloneNode{instance: m.Instance, jobs: map[string]*standaloneJob{}}
	} else {
		logger.Printf("%s/%s: checking in at %s", m.Pool, m.Instance, strings.Join(nodes, ", "))
		r.transport = newTransport(m)
	}
	if m.UnelectableReason != "" {
		r.machine.setUnelectable(r.clock.now(), shortened(m.UnelectableReason))
	}
	membership := &Membership{run: r, done: make(chan struct{})}
	ended, unlocked := make(chan struct{}), make(chan struct{})
	if state == nil {
		close(unlocked)
	} else {
		r.machine.supersedes = state.deadRuns
		go func() {
			defer close(unlocked)
			state.keepUntil(ended, r.machine.registered, incarnation)
		}()
	}
	startedMembers.Store(key, true)
	go func() {
		membership.err = r.loop()
		startedMembers.Delete(key)
		continuePanic(membership.err)
		close(ended)
		<-unlocked
		r.transport.close()
		close(logger)
		close(membership.done)
	}()
	if m.OnPrimaryChange != nil {
		go membership.notify(m)
	}
	return membership, nil
}

// run is one call of Member.Run.
type run struct {
	clock     *leaseClock
	transport transport
	wake      chan struct{} // the application has changed something
	changed   chan struct{} // the status may have changed

	ctx              context.Context
	work             Work // may be nil
	joined           time.Duration
	earlierProcesses processTable

	mutex   sync.Mutex // guards the member, the state machine, its grants and the term
	member  Member
	machine *stateMachine
	term    *term // nil unless something may run
	failure error // of the work, for Run
}

func (r *run) loop() error {
	r.mutex.Lock() // released only while this waits
	defer r.mutex.Unlock()
	var (
		calling  *request
		hangUp   = func() {}
		answered chan outcome
		leave    = r.ctx.Done()
	)
	for {
		now, wall := r.clock.now(), r.machine.wall()
		r.noticeShutdown(now)
		r.machine.expire(now)
		r.supervise(now)
		if next := r.machine.nextRequest(now); next != nil {
			hangUp()
			var call context.Context
			call, hangUp = context.WithCancel(context.Background())
			calling, answered = next, make(chan outcome, 1)
			go func(answered chan<- outcome) { answered <- r.transport.send(call, next) }(answered)
		}
		if r.machine.inFlight == nil {
			hangUp() // ends a long poll whose response is void
		}
		if r.term == nil && r.machine.over != "" {
			hangUp()
			return r.result()
		}

		signal(r.changed)
		pause := time.NewTimer(r.pause(now, wall))
		r.mutex.Unlock()
		select {
		case <-pause.C:
			r.mutex.Lock()
		case <-r.wake:
			r.mutex.Lock()
		case <-leave:
			r.mutex.Lock()
			leave = nil
		case result := <-answered:
			r.mutex.Lock()
			hangUp()
			answered = nil
			if result.err != nil {
				r.machine.failed(r.clock.now(), calling, result.err)
			} else {
				r.machine.answered(r.clock.now(), calling, result.status, result.retryAfter, result.body)
			}
		}
		pause.Stop()
	}
}

func (r *run) noticeShutdown(now time.Duration) {
	if r.ctx.Err() != nil {
		r.machine.leave(now)
	}
}

func (r *run) result() error {
	switch {
	case r.failure != nil:
		return r.failure
	case r.machine.rejection != "":
		return fmt.Errorf("%w: %s", ErrRejected, r.machine.rejection)
	case r.machine.over == "superseded":
		return ErrSuperseded
	case r.member.ReturnStopErrors && errors.Is(r.ctx.Err(), context.DeadlineExceeded):
		return r.ctx.Err()
	}
	return nil
}

// pause returns the time until the next request or job is due, or something must stop.
func (r *run) pause(now time.Duration, wall time.Time) time.Duration {
	pause := check
	if due := r.machine.due - now; due > 0 && due < pause {
		pause = due
	}
	if held := r.machine.grant; held != nil && now < held.end && held.end-now < pause {
		pause = held.end - now
	}
	if held := r.machine.grant; held != nil && now < held.stalls {
		pause = shorter(pause, held.stalls-now)
	}
	if held := r.machine.grant; held != nil {
		pause = shorter(pause, held.runs.untilNext(now, wall))
	}
	return pause
}

// nodeURLs parses a list of URLs, separated by commas or spaces. The scheme may be omitted; https admits no other.
func nodeURLs(text, scheme string) (urls []string, err error) {
	for _, each := range strings.Fields(strings.NewReplacer(",", " ", `"`, " ", "'", " ").Replace(text)) {
		if strings.HasPrefix(each, unixPrefix+"/") {
			urls = append(urls, unixPrefix+"/"+strings.TrimLeft(each[len(unixPrefix):], "/"))
		} else if strings.HasPrefix(each, unixPrefix) && strings.Trim(each[len(unixPrefix):], "0123456789/") != "" { // not host:port
			return nil, fmt.Errorf("the path of a socket must begin with /, was %s", each)
		} else if each = strings.TrimRight(each, "/"); each != "" {
			if !strings.Contains(each, "://") {
				each = scheme + "://" + each
			}
			node, err := url.Parse(each)
			if err != nil || node.Scheme != "https" && node.Scheme != scheme || node.Host == "" || node.User != nil {
				each = each[strings.LastIndex(each, "@")+1:] // without a password, because URLs are logged
				return nil, fmt.Errorf("the URL of a node is %s://HOST:PORT, not %s", scheme, each)
			}
			urls = append(urls, each)
		}
	}
	return urls, nil
}
