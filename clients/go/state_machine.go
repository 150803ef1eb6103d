package coordinator

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand"
	"net/url"
	"reflect"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"time"
)

const (
	maxTimeout    = 20 * time.Second // for a request; a node may delay its response for most of it, until something changes
	maxLease      = 24 * time.Hour
	minPause      = 50 * time.Millisecond
	maxPause      = 5 * time.Second // between attempts while no node responds
	startAttempts = 21              // with pauses below a second, so that the wait for the role misses no node that starts in time
	maxRetryAfter = 30 * time.Second
	standbyPause  = time.Second     // between two long polls that a node doesn't hold
	maxHasty      = 3               // such long polls in a row need no pause
	leavePatience = 5 * time.Second // enough for the nodes to elect a leader
	minWait       = 100 * time.Millisecond
	maxWait       = 16 * time.Second // of a long poll
	shortWaits    = time.Hour        // how long polls stay shorter after a proxy has ended one
	quickWork     = time.Second      // work that returns earlier needs a rest
	steadyWork    = time.Minute      // work that lasts longer resets the rests
	maxRest       = 15 * time.Second
	minReturn     = 2 * time.Minute // until the first node is tried again
	maxReturn     = 10 * time.Minute
	socketReturn  = time.Second // the same for the socket of an agent
	returnTimeout = 2 * time.Second
	maxNotices    = 100
	never         = time.Duration(1 << 62)
)

// grant is one grant of the lease. Once it has ended it never returns.
type grant struct {
	epoch  uint64
	end    time.Duration
	stop   bool   // the work was asked to stop
	reason string // why; see StopReason

	isEnding  bool          // the stop can't be taken back, and no run starts
	endReason string        // why the cluster has ended the lease, if it has
	valid     time.Duration // the longest that a response has granted
	keptUntil time.Duration // no release before, because something may still run

	begin       time.Duration // of the work
	stalls      time.Duration // unless the work reports progress
	signedToken string
	unfit       string // why the instance rests after this term

	hasBegun     bool // nothing of an earlier grant runs any more
	runs         jobRuns
	isTurnOfJobs bool // if a write waits too

	checkpoints Checkpoints
	queue       checkpointQueue
	stopped     bool          // the work, the runs and their processes have ended
	releases    bool          // the work has ended without having been asked to
	replacedEnd time.Duration // end before another run replaced this one; the cluster still accepts its writes
}

func (g *grant) writesEnd() time.Duration { return longer(g.end, g.replacedEnd) }

func (g *grant) mustStop(now time.Duration) bool { return g.stop || now >= g.end || now >= g.stalls }

// mayEnd is false after a move was cancelled.
func (g *grant) mayEnd(now time.Duration) bool {
	return g.isEnding || now >= g.end || g.runs.isDraining && g.runs.startsNone
}

// awaitsNews tells whether long polls are useful. A node never delays its response to a primary that drains.
func (g *grant) awaitsNews() bool {
	return !g.runs.isDraining && (!g.isEnding || len(g.runs.running) > 0)
}

type request struct {
	node, path    string
	body          map[string]any
	leaves        bool
	sent, timeout time.Duration
	wait          time.Duration // how long the node may delay its response
	returns       bool          // an extra check-in that tries the first node again
	describedJobs int
	awaitedJob    string
}

// stateMachine is one membership, without clock, goroutines or network. Times are those of the lease clock. It decides
// what to send and whether this instance is primary. One request is under way at a time.
//
// Call nextRequest when due, and report what became of each request. Report the end of the work with workEnded, and
// that of the whole term with stopped.
//
// It follows the rules in docs/reference/client-rules.md; clients/conformance tests them.
type stateMachine struct {
	grant    *grant   // kept until its work has stopped and its writes have ended
	inFlight *request // replaced when a later report voids its response
	due      time.Duration
	over     string // "left", "superseded" or "rejected"
	failure  string // of the latest check-in

	jobs         []*scheduledJob
	acceptedJobs int              // a node has accepted so many of them
	rejection    string           // what the cluster can never accept
	wall         func() time.Time // by which jobs are due

	isStandalone      bool
	silentUntil       time.Duration // lets a lease expire
	hasWarnedOfEpochs bool

	name, path  string
	nodes       []string
	incarnation uint64
	attributes  map[string]any
	logger      printer
	random      *rand.Rand // not the global one, which is the same in all processes before Go 1.20

	seq         uint64
	nonce       string
	challenges  int
	known       bool   // whether it is known that no lease is held
	released    uint64 // epoch that was given up, until a node has confirmed it
	highest     uint64 // highest epoch that has been held
	failures    int
	leaving     bool
	workFailure map[string]string // for a leave, until a node has confirmed the release
	givesUp     time.Duration     // when leaving; 0 before
	role        string            // last logged role
	logged      map[string]bool   // failures logged since the last response

	prompt                bool          // whether the next response must not be delayed
	renewBy               time.Duration // when the next renewal must be confirmed
	shortWait, shortUntil time.Duration // limit of long polls after a proxy has ended one
	cuts                  int           // long polls in a row that ended early without a response
	hasty                 int           // long polls in a row whose response came at once, without news
	listenAt              time.Duration // when the next long poll begins
	last                  response
	interval              time.Duration // between check-ins, by the last response

	declaration processDeclaration
	supersedes  []string      // dead runs, until the cluster has registered this one
	registered  chan struct{} // closed then, if there were any

	superseded    bool
	notices       map[string]bool // that were logged
	clusterIsFull bool

	first     string // node that was chosen at random
	patience  nodePatience
	returnAt  time.Duration // when to try it again
	returning bool          // whether the next request may do that

	progressDeadline time.Duration
	unelectable      string // reason of the application
	unfit            string // reason of this client: the work has stalled, failed or returned at once
	fitAt            time.Duration
	rest             time.Duration // the latest one in a row
}

func attributesOf(m Member) map[string]any {
	attributes := map[string]any{}
	if m.Address != "" {
		attributes["address"] = m.Address
	}
	if priority := m.sentPriority(); priority != 0 {
		attributes["priority"] = priority
	}
	if m.LeaseTTL != 0 {
		attributes["leaseTtlMs"] = text(uint64(m.LeaseTTL.Milliseconds()))
	}
	if len(m.Labels) > 0 {
		attributes["labels"] = m.Labels
	}
	if m.SignedTokensFor != "" {
		attributes["fencingAudience"] = m.SignedTokensFor
	}
	return attributes
}

func newStateMachine(m Member, nodes []string, incarnation uint64, logger printer) *stateMachine {
	if m.ProgressDeadline == 0 || m.ProgressDeadline > never/2 {
		m.ProgressDeadline = never / 2
	}
	random := rand.New(rand.NewSource(int64(incarnation)))
	nodes = append([]string{}, nodes...)
	random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	sort.SliceStable(nodes, func(i, j int) bool { return m.nearNodes[nodes[i]] && !m.nearNodes[nodes[j]] })
	// Only an agent can watch the process.
	sort.SliceStable(nodes, func(i, j int) bool { return isSocket(nodes[i]) && !isSocket(nodes[j]) })
	return &stateMachine{
		name:        m.Pool + "/" + m.Instance,
		path:        "/v1/pools/" + url.PathEscape(m.Pool) + "/instances/" + url.PathEscape(m.Instance),
		nodes:       nodes,
		incarnation: incarnation,
		attributes:  attributesOf(m),
		logger:      logger,
		random:      random,
		logged:      map[string]bool{},

		jobs:             m.jobs,
		wall:             time.Now,
		isStandalone:     m.Standalone,
		declaration:      processDeclaration{wanted: m.EndsWithProcess && !m.Standalone, process: currentProcess()},
		registered:       make(chan struct{}),
		notices:          map[string]bool{},
		first:            nodes[0],
		returnAt:         never,
		patience:         nodePatience{statedLease: m.LeaseTTL},
		progressDeadline: m.ProgressDeadline,
		fitAt:            never,
	}
}

// nextRequest returns the request that is due, if any. Only writes and the ends of runs are sent between the end of a lease
// and that of its work.
func (m *stateMachine) nextRequest(now time.Duration) *request {
	m.expire(now)
	if now < m.silentUntil {
		if m.leaving {
			m.left()
		}
		return nil
	}
	wall := m.wall()
	question := m.question(now, wall)
	if len(question) > 0 && m.maySendNow() {
		m.sendNow(now)
	}
	isUrgent := m.isWriting() || len(question) > 0
	if m.over != "" || m.inFlight != nil || now < m.due || m.grant != nil && now >= m.grant.end && !isUrgent {
		return nil
	}
	m.seq++ // for every attempt, also a retry
	r := &request{
		node:   m.nodes[0],
		body:   map[string]any{"incarnation": text(m.incarnation), "seq": text(m.seq)},
		leaves: m.leaving && m.grant == nil,
		sent:   now,
	}
	if r.leaves {
		r.path, r.timeout = m.path+":leave", 2*time.Second
		if m.workFailure != nil {
			r.body["work"] = map[string]any{"failure": m.workFailure}
		}
		if m.givesUp == 0 {
			m.givesUp = now + leavePatience
		}
	} else {
		r.path, r.timeout = m.path+":checkIn", maxTimeout
		m.prompt = m.prompt || isUrgent
		if m.returning && !m.prompt && !m.leaving {
			r.node, r.returns, r.timeout = m.first, true, shorter(returnTimeout, m.interval/4)
		}
		m.report(now, r)
		if m.grant != nil {
			m.grant.askOrWrite(now, wall, r, question)
		}
	}
	if r.timeout < minPause {
		r.timeout = minPause
	}
	m.inFlight, m.prompt, m.returning = r, false, false
	return r
}

func (m *stateMachine) report(now time.Duration, r *request) {
	for name, value := range m.attributes {
		r.body[name] = value
	}
	if reason := m.unelectableReason(); reason != "" {
		r.body["electable"], r.body["unelectableReason"] = false, reason
	}
	m.declareProcess(r)
	m.describeJobs(r)
	if len(m.supersedes) > 0 {
		r.body["supersedes"] = m.supersedes
	}
	if m.nonce != "" {
		r.body["nonce"] = m.nonce
	}
	switch {
	case m.grant != nil:
		r.body["holdingEpoch"] = text(m.grant.epoch)
		m.reportWork(r)
		if half := (m.grant.writesEnd() - now) / 2; half < r.timeout {
			r.timeout = half // leaves time to try another node
		}
	case m.released != 0:
		r.body["holdingEpoch"], r.body["release"] = text(m.released), true
	case m.known:
		r.body["holdingEpoch"] = "0"
	}
	longPoll := r.body["holdingEpoch"] != nil && !m.prompt && !r.returns && (m.grant == nil || m.grant.awaitsNews())
	r.timeout = shorter(r.timeout, m.patience.timeout(longPoll, m.failures))
	if longPoll {
		wait := shorter(m.waitLimit(now), r.timeout*8/10)
		if m.grant != nil { // a delayed renewal counts only when its response arrives
			wait = shorter(wait, shorter(m.renewBy-now, m.interval/2))
		} else {
			wait = shorter(wait, m.fitAt-now)
		}
		if wait >= minWait {
			r.wait = wait
			r.path += fmt.Sprintf("?wait=%dms", wait.Milliseconds())
		}
	}
}

func (m *stateMachine) waitLimit(now time.Duration) time.Duration {
	if now < m.shortUntil {
		return m.shortWait
	}
	return maxWait
}

func shorter(a, b time.Duration) time.Duration {
	if a < b {
		return a
	}
	return b
}

func longer(a, b time.Duration) time.Duration {
	if a > b {
		return a
	}
	return b
}

// between returns a random time.
func (m *stateMachine) between(from, to time.Duration) time.Duration {
	return from + time.Duration(m.random.Float64()*float64(to-from))
}

// answered handles the response of a node.
func (m *stateMachine) answered(now time.Duration, r *request, status int, retryAfter string, body []byte) {
	if r != m.inFlight {
		return
	}
	transient := false
	switch status {
	case 408, 429, 500, 502, 503, 504:
		transient = true
	}
	if r.leaves && !transient { // also if it is rejected
		m.left()
		return
	}
	isInvalid := status == 400 && strings.Contains(string(body), `"INVALID_FIELD"`)
	if isInvalid && m.last.seq == 0 {
		m.over, m.inFlight, m.failure, m.rejection = "rejected", nil, message(body), message(body)
		warnf(m.logger, "%s: the cluster can never accept this instance: %s", m.name, m.failure)
		return
	}
	if isInvalid && r.describedJobs > m.acceptedJobs {
		m.rejectNewJobs(now, message(body))
		return
	}
	if m.grant != nil && r.body["planJobs"] != nil && status != 200 && status < 500 && !transient {
		m.postponeQuestion(now, fmt.Sprintf("%d: %s", status, message(body)))
		m.repeat(now, true)
		return
	}
	if status == 400 && r.body["checkpointWrite"] != nil && strings.Contains(string(body), `"STALE_SEQUENCE"`) {
		// A proxy may have sent the request twice, and the first copy was applied.
		m.retry(now, fmt.Sprintf("%d: %s", status, message(body)), strconv.Itoa(status), 0)
		return
	}
	if m.grant != nil && r.body["checkpointWrite"] != nil && (status == 401 || status == 403) {
		m.grant.queue.denied(fmt.Sprintf("%d: %s", status, message(body)))
		m.repeat(now, true)
		return
	}
	if m.grant != nil && r.body["checkpointWrite"] != nil && status != 200 && status < 500 && !transient {
		m.grant.queue.rejected(fmt.Sprintf("%d: %s", status, message(body)))
		m.repeat(now, true)
		return
	}
	if (status == 502 || status == 504) && m.shortensWaits(now, r, status == 504) {
		m.repeat(now, true)
		return
	}
	if status != 200 {
		delay := maxPause // most errors need a correction by the operator
		if transient {
			seconds, _ := strconv.ParseUint(retryAfter, 10, 16)
			delay = time.Duration(seconds) * time.Second
		}
		m.retry(now, fmt.Sprintf("%d: %s", status, message(body)), strconv.Itoa(status), delay)
		return
	}
	response, err := parse(body)
	if err == nil && response.seq != m.seq {
		err = errors.New("it belongs to another check-in")
	}
	if err != nil {
		m.retry(now, "unusable response: "+err.Error(), "unusable", 0)
		return
	}
	m.apply(now, r, response)
}

// failed means that there was no response.
func (m *stateMachine) failed(now time.Duration, r *request, err error) {
	switch {
	case r != m.inFlight:
	case m.shortensWaits(now, r, false):
		m.repeat(now, true)
	case err != errClosed:
		m.retry(now, err.Error(), withoutDigits(err.Error()), 0)
		if r.leaves && m.last.seq == 0 && m.failures >= len(m.nodes) {
			m.left() // there is nothing to leave
		}
	case now-r.sent < time.Second: // while it was idle
		m.repeat(now, m.prompt || r.wait == 0)
	default: // the node may have failed, for all of its clients
		m.repeat(now+m.spread(now), true)
	}
}

// shortensWaits halves the long polls if a proxy has ended this one. A node that fails looks the same, but only once.
func (m *stateMachine) shortensWaits(now time.Duration, r *request, certain bool) bool {
	lasted := now - r.sent
	if r.wait <= time.Second || lasted < time.Second || lasted >= shorter(r.wait+time.Second, r.timeout) {
		return false
	}
	if m.cuts++; !certain && m.cuts < 2 {
		return false
	}
	m.shortWait, m.shortUntil, m.cuts = longer(time.Second, r.wait/2), now+shortWaits, 0
	m.logger.Printf("%s: a request to %s was ended after %.0f s; long polls now last %.0f s",
		m.name, r.node, lasted.Seconds(), m.shortWait.Seconds())
	return true
}

// repeat sends the next request to the current node, which isn't at fault. Nothing is logged.
func (m *stateMachine) repeat(due time.Duration, prompt bool) {
	m.inFlight, m.due, m.prompt = nil, due, prompt
}

// spread is the pause before a new connection, so that the clients of a failed node don't arrive at once. Primaries first.
func (m *stateMachine) spread(now time.Duration) time.Duration {
	unit := shorter(time.Second, m.interval/15)
	switch {
	case m.grant != nil:
		return m.between(0, longer(0, shorter(unit, (m.grant.end-now)/8)))
	case m.leaving:
		return 0
	case m.released != 0:
		return m.between(0, unit)
	}
	return m.between(unit, 5*unit)
}

// progress begins the deadline of this grant again, unless it has passed or the work has ended.
func (m *stateMachine) progress(now time.Duration, g *grant) {
	if now < g.stalls && g.stalls != never {
		g.stalls = now + m.progressDeadline
	}
}

// workEnded comes before stopped. After work that fails or returns at once, the instance rests. Otherwise the lease would
// move all the time.
func (m *stateMachine) workEnded(now time.Duration, g *grant, failure error) {
	m.expire(now)
	asked, lasted := g.mustStop(now), now-g.begin
	how, why := "ended", ""
	if failure != nil {
		how, why = "failed", fmt.Sprintf(": %v", failure) // survives an Error method that panics
	} else if asked {
		how = "stopped"
	}
	end := fmt.Sprintf("the work of epoch %d has %s after %.1f s", g.epoch, how, lasted.Seconds())
	line := end + why
	rests := !asked && (failure != nil || lasted < quickWork)
	if lasted >= steadyWork || !asked && !rests {
		m.rest = 0
	}
	if rests {
		m.rest = shorter(maxRest, longer(time.Second, 2*m.rest))
		g.unfit = end
		if failure != nil {
			g.unfit = shortened(end + ": " + typeOf(failure))
			m.workFailure = map[string]string{"epoch": text(g.epoch), "reason": g.unfit}
		}
		if m.rest > time.Second {
			line += fmt.Sprintf("; unelectable for %.0f s. The lease is held only while the work runs", m.rest.Seconds())
		}
	}
	if failure != nil {
		warnf(m.logger, "%s: %s", m.name, line)
	} else {
		m.logger.Printf("%s: %s", m.name, line)
	}
	if asked && failure != nil {
		m.keepLease(now, g)
	}
	if g.releases = !asked; !asked || failure != nil {
		g.askToStop(now, "RELEASED")
	}
	if now < g.stalls {
		g.stalls = never
	}
}

// resumeWork takes the stop of a cancelled move back. The work that was asked to stop must have ended.
func (m *stateMachine) resumeWork(now time.Duration, g *grant) {
	if g.stop && !g.mayEnd(now) {
		g.stop, g.reason, g.begin, g.stalls = false, "", now, now+m.progressDeadline
		m.logger.Printf("%s: the move was cancelled, and epoch %d continues", m.name, g.epoch)
	}
}

// keepLease follows a process that is left over, or an error after a request to stop. That request may have ended only the
// wait for a statement on a server.
func (m *stateMachine) keepLease(now time.Duration, g *grant) {
	if !m.isStandalone {
		g.keptUntil = now + g.valid
	}
}

// update reports the attributes of this member.
func (m *stateMachine) update(now time.Duration, member Member) {
	if changed := attributesOf(member); !reflect.DeepEqual(changed, m.attributes) {
		m.attributes = changed
		m.reportSoon(now)
	}
}

// setUnelectable asks the work to stop, and reports the reason. Without a reason, the instance is electable again.
func (m *stateMachine) setUnelectable(now time.Duration, reason string) {
	if reason == m.unelectable {
		return
	}
	m.unelectable = reason
	m.reportSoon(now)
	if reason == "" {
		m.logger.Printf("%s: electable", m.name)
		return
	}
	if m.grant != nil {
		m.grant.askToStop(now, "UNELECTABLE")
	}
	warnf(m.logger, "%s: unelectable: %s", m.name, reason)
}

func (m *stateMachine) unelectableReason() string {
	if m.unelectable != "" {
		return m.unelectable
	}
	return m.unfit
}

// reportSoon ends only a long poll for a changed report. So frequent changes can't prevent all renewals.
func (m *stateMachine) reportSoon(now time.Duration) {
	m.prompt = true
	if m.maySendNow() {
		m.sendNow(now)
	}
}

func (m *stateMachine) maySendNow() bool {
	return m.inFlight != nil && m.inFlight.wait > 0 || m.inFlight == nil && m.failures == 0
}

// stopped means that the work of this grant, its runs and their processes have ended. It gives up the lease.
func (m *stateMachine) stopped(now time.Duration, g *grant) {
	m.expire(now)
	if g == m.grant {
		if m.unfit != "" && m.fitAt == never { // it has stalled
			m.fitAt = now + time.Second
		}
		if g.unfit != "" {
			m.unfit, m.fitAt = g.unfit, now+m.rest
		}
		if now >= g.writesEnd() {
			g.keptUntil = 0
		}
		g.askToStop(now, "RELEASED")
		g.stopped = true
		g.end = shorter(g.end, now+leavePatience) // for writes that still wait
		g.replacedEnd = shorter(g.replacedEnd, now+leavePatience)
		m.expire(now)
	}
}

// write sends a write of checkpoints after the earlier ones, if its grant is held. The result is nil if it is confirmed.
func (m *stateMachine) write(now time.Duration, g *grant, values map[string]string) <-chan *CheckpointError {
	m.expire(now)
	w := &write{Epoch: g.epoch, Values: copied(values), result: make(chan *CheckpointError, 1)}
	if _, err := afterWrite(nil, values); err != nil {
		w.result <- err
	} else if g != m.grant || g.stopped || now >= g.writesEnd() {
		w.result <- w.tooLate(false)
	} else if g.queue.add(w); len(g.queue.writes) == 1 {
		m.reportSoon(now)
	}
	return w.result
}

func (m *stateMachine) isWriting() bool { return m.grant != nil && len(m.grant.queue.writes) > 0 }

func (m *stateMachine) left() {
	m.over, m.inFlight = "left", nil
	if m.superseded {
		m.over = "superseded"
	}
}

func (m *stateMachine) notice(text string) {
	if text != "" && !m.notices[text] && len(m.notices) < maxNotices {
		m.notices[text] = true
		warnf(m.logger, "%s: the stated lease is not used: %s", m.name, text)
	}
}

// leave asks the work to stop. Then the cluster is informed.
func (m *stateMachine) leave(now time.Duration) {
	if m.leaving {
		return
	}
	m.leaving = true
	if m.grant != nil {
		m.grant.askToStop(now, "CLOSED")
	} else {
		m.sendNow(now)
	}
}

func (m *stateMachine) sendNow(now time.Duration) {
	m.inFlight = nil // its response is void from now on
	m.due, m.failures, m.prompt = now, 0, true
}

func (m *stateMachine) expire(now time.Duration) {
	if m.grant != nil && now >= m.grant.end && !m.grant.stop {
		warnf(m.logger, "%s: the lease has ended", m.name)
		m.grant.stop, m.grant.isEnding = true, true
	}
	if m.grant != nil {
		if m.grant.runs.advance(now); m.grant.runs.isDraining && m.grant.runs.startsNone {
			m.grant.askToStop(now, "STEP_DOWN")
		}
	}
	if m.grant != nil && now >= m.grant.writesEnd() {
		m.grant.queue.leaseEnded()
	}
	if m.grant != nil && m.grant.stopped && !m.isWriting() {
		if m.released = 0; m.grant.releases {
			m.released = m.grant.epoch
		}
		if m.silentUntil = m.grant.keptUntil; now < m.silentUntil {
			warnf(m.logger, "%s: lets the lease of epoch %d expire, because the work or a job hasn't stopped cleanly. "+
				"What it has started may still run", m.name, m.grant.epoch)
		}
		m.grant, m.known = nil, true
		m.sendNow(now)
	}
	if m.grant != nil && m.grant.stalls <= now && now < m.grant.end && m.unfit == "" && !m.grant.stopped {
		m.grant.stop, m.grant.isEnding = true, true
		m.unfit = fmt.Sprintf("the work has made no progress for %g s", m.progressDeadline.Seconds())
		m.reportSoon(now)
		warnf(m.logger, "%s: %s, and must stop", m.name, m.unfit)
	}
	if now >= m.fitAt && m.released == 0 { // the release carries the error of failed work
		m.unfit, m.fitAt, m.prompt = "", never, true
	}
}

func (m *stateMachine) endLease(now time.Duration, reason string) {
	if m.grant != nil {
		m.grant.askToStop(now, reason)
		if now < m.grant.end {
			m.grant.end, m.grant.endReason = now, reason
		}
		if now >= m.grant.writesEnd() {
			m.grant.queue.leaseEnded()
		}
	}
}

func (m *stateMachine) apply(now time.Duration, r *request, a response) {
	m.expire(now)
	if len(m.logged) > 0 {
		m.logger.Printf("%s: %s responds", m.name, r.node)
		m.logged = map[string]bool{}
	}
	if a.role != m.role {
		role, reason := strings.TrimPrefix(a.role, "ROLE_"), strings.TrimPrefix(a.reason, "ROLE_REASON_")
		m.logger.Printf("%s: %s (%s)", m.name, role, reason)
		m.role = a.role
	}
	m.inFlight, m.failures, m.released = nil, 0, 0
	m.due = now + a.nextCheckIn
	m.patience.record(a.nextCheckIn, r.wait, now-r.sent)
	hasMoved := a.primary.Epoch != m.last.primary.Epoch
	m.planLongPoll(now, r, hasMoved || a.role != m.last.role || a.reason != m.last.reason)
	m.last, m.failure, m.interval = a, "", m.due-r.sent
	if r.wait > 0 && now-r.sent >= r.wait {
		m.cuts = 0
	}
	challenged := a.reason == "ROLE_REASON_PROVE_INCARNATION"
	if challenged {
		m.nonce = text(a.nonce)
		m.challenges++
	} else {
		m.nonce, m.challenges = "", 0
	}
	m.notice(a.notice)
	if a.budgetNotice != "" && !m.clusterIsFull { // only when it begins, because its numbers keep changing
		warnf(m.logger, "%s: new labels, info or jobs are not stored: %s", m.name, a.budgetNotice)
	}
	m.clusterIsFull = a.budgetNotice != ""
	if m.grant == nil || !m.grant.releases {
		m.workFailure = nil
	}
	m.acceptedJobs = r.describedJobs
	m.applyProcessWatch(r, a.processWatch)
	if len(m.supersedes) > 0 && !challenged && a.role != "ROLE_SUPERSEDED" {
		m.supersedes = nil
		close(m.registered)
	}
	if m.grant != nil {
		m.grant.queue.answered(a.epoch, a.writeOutcome, a.writeMessage, a.checkpoints != nil)
		m.applyPlan(now, r, a.jobPlan)
	}
	switch a.role {
	case "ROLE_SUPERSEDED":
		if m.grant != nil && a.reason == "ROLE_REASON_REPLACED" {
			m.grant.replacedEnd = m.grant.writesEnd()
			if a.checkpoints != nil {
				m.grant.checkpoints = *a.checkpoints
			}
		}
		m.endLease(now, "SUPERSEDED")
		m.superseded = true
		m.leave(now) // so that the next run needn't wait for the end of this run's lease
	case "ROLE_PRIMARY", "ROLE_DRAINING":
		m.applyPrimary(now, r, a)
	case "ROLE_STANDBY", "ROLE_UNELECTABLE":
		m.endLease(now, "EPOCH_ENDED")
		m.known = m.known || !challenged
		if m.challenges == 1 {
			m.due = now // proves at once that this run is alive
		} else if !challenged && hasMoved {
			m.due = now
		} else if !challenged {
			m.due = shorter(m.due, m.listenAt)
		}
	default: // a role of a later release grants nothing, and a lease that is held continues to its end
	}
	m.planReturn(now, r)
	if m.prompt || m.returning { // prompt: the report has changed meanwhile
		m.due = shorter(m.due, now+minPause)
	}
	if m.isWriting() || m.leaving && m.grant == nil {
		m.due = now
	}
	m.expire(now) // the release may have waited for this response
}

// planLongPoll lets a long poll follow each response, because only an open one lets the cluster reach this instance.
func (m *stateMachine) planLongPoll(now time.Duration, r *request, hasNews bool) {
	if r.wait == 0 {
		m.listenAt = now + minPause // saves a recall if another write follows
		return
	}
	m.listenAt = now
	if hasNews || now-r.sent >= shorter(r.wait, standbyPause) {
		m.hasty = 0
	} else if m.hasty++; m.hasty > maxHasty {
		m.listenAt = r.sent + standbyPause
	}
}

// planReturn tries the first node again after some minutes, so that a restarted node gets its share of the clients back.
func (m *stateMachine) planReturn(now time.Duration, r *request) {
	if r.node == m.first {
		for m.nodes[0] != m.first {
			m.nodes = append(m.nodes[1:], m.nodes[0])
		}
		m.returnAt = never
	} else if m.returnAt == never || now >= m.returnAt {
		m.returning = now >= m.returnAt
		m.returnAt = now + m.between(minReturn, maxReturn)
		if isSocket(m.first) { // until then, no agent watches the process
			m.returnAt = now + socketReturn
		}
	}
}

func (m *stateMachine) applyPrimary(now time.Duration, r *request, a response) {
	draining, end := a.role == "ROLE_DRAINING", r.sent+a.valid
	switch {
	case m.grant != nil && m.grant.epoch == a.epoch:
		if now < m.grant.end && m.grant.end < end && !m.grant.stopped {
			m.grant.end = end
		}
		m.grant.runs.follow(r.sent, a.jobRequests, draining)
	case a.epoch <= m.highest || draining || m.leaving || m.unelectableReason() != "": // ended here, or ends before it begins
		m.known = true
		m.warnOfEarlierEpoch(a.epoch)
		if m.highest < a.epoch {
			m.endLease(now, "EPOCH_ENDED")
			m.highest = a.epoch
		}
		if r.body["holdingEpoch"] != "0" {
			m.due = now
		}
	case now < end:
		m.endLease(now, "EPOCH_ENDED") // the work of an older grant may still be stopping
		m.highest, m.hasWarnedOfEpochs = a.epoch, false
		m.grant = &grant{epoch: a.epoch, end: end, begin: now, stalls: now + m.progressDeadline}
		m.grant.runs.follow(r.sent, a.jobRequests, false)
		if a.checkpoints == nil {
			m.grant.checkpoints.MayBeOld = true
			warnf(m.logger, "%s: the agent or node at %s has delivered no checkpoints. Upgrade it first", m.name, r.node)
		}
	case a.valid > 0:
		m.due = now + minPause // the response came too late
	}
	if m.grant != nil && m.grant.epoch == a.epoch {
		if a.signedToken != "" {
			m.grant.signedToken = a.signedToken
		}
		if a.checkpoints != nil {
			m.grant.checkpoints = *a.checkpoints
		}
		m.grant.valid = longer(m.grant.valid, a.valid)
		m.prompt = m.prompt || m.grant.runs.awaitedJob() != r.awaitedJob
		m.renewBy = m.due
		if wait := shorter(m.waitLimit(now), (m.due-r.sent)/2); wait >= minWait && m.grant.awaitsNews() {
			// A long poll takes half an interval, so that the following one ends with the interval.
			m.due = longer(now, shorter(m.due-wait, m.listenAt))
			m.renewBy = shorter(m.renewBy, m.due+wait)
		}
	}
}

// warnOfEarlierEpoch explains why a pool stands still after its cluster has lost its data.
func (m *stateMachine) warnOfEarlierEpoch(epoch uint64) {
	if 0 < epoch && epoch < m.highest && !m.hasWarnedOfEpochs {
		m.hasWarnedOfEpochs = true
		warnf(m.logger, "%s: starts no work in epoch %d, because it has had epoch %d already. The cluster has probably been "+
			"installed again without its data. Restore a backup, or restart this process and reset the epochs that your "+
			"resources remember", m.name, epoch, m.highest)
	}
}

// retry selects the next node.
func (m *stateMachine) retry(now time.Duration, why, kind string, delay time.Duration) {
	r := m.inFlight
	if r.returns {
		m.repeat(now, true)
		return
	}
	m.expire(now)
	leaves, node := r.leaves, m.nodes[0]
	m.inFlight, m.prompt = nil, true
	m.nodes = append(m.nodes[1:], node)
	m.failures++
	if leaves {
		m.due = now
		if m.failures >= len(m.nodes) { // they may be electing a leader
			m.due += 250*time.Millisecond + time.Duration(m.random.Int63n(int64(250*time.Millisecond)))
		}
		if now >= m.givesUp {
			m.left() // a lease that the cluster still knows ends at its deadline
		}
		return
	}
	m.failure = fmt.Sprintf("no check-in at %s: %s", node, why)
	if kind = node + " " + kind; !m.logged[kind] {
		m.logged[kind] = true
		warnf(m.logger, "%s: %s", m.name, m.failure)
	}
	pause := maxPause
	if m.last.seq == 0 && 4 < m.failures && m.failures <= startAttempts {
		pause = minPause << 4
	} else if m.failures < 7 {
		pause = minPause << m.failures
	}
	pause = pause/2 + time.Duration(m.random.Int63n(int64(pause/2)))
	if m.failures == 1 && now < r.sent+r.timeout { // timeouts are spread already
		pause = longer(pause, m.spread(now))
	}
	if delay > maxRetryAfter {
		delay = maxRetryAfter
	}
	pause += delay
	if m.grant != nil && m.declaration.watched { // a restarted agent watches nothing until the next check-in
		pause = shorter(pause, time.Second+delay)
	}
	if m.grant != nil && pause > (m.grant.writesEnd()-now)/8 {
		pause = (m.grant.writesEnd() - now) / 8
	}
	if pause < minPause/2 {
		pause = minPause / 2
	}
	m.due = now + pause
}

type response struct {
	role, reason       string
	seq, nonce, epoch  uint64
	valid, nextCheckIn time.Duration
	signedToken        string
	primary            Primary // zero if there is none
	nextInLine         []string
	paused             bool

	checkpoints                        *Checkpoints // nil: no change
	processWatch                       *processWatch
	writeOutcome, writeMessage, notice string
	budgetNotice                       string

	jobPlan           *jobPlan
	jobRequests       jobRequests
	jobReportRevision uint64
}

// parse reads the response to a check-in. Values out of range never grant a lease.
func parse(body []byte) (response, error) {
	var raw struct {
		Role, Reason, Seq, Nonce, Epoch, LeaseValidMs, NextCheckInMs, SignedFencingToken string

		NextInLine []string
		Paused     bool
		Primary    struct {
			InstanceID, Epoch, Address string
			Labels                     map[string]string
		}

		Checkpoints     *Checkpoints
		CheckpointWrite struct{ Outcome, Message string }
		LeaseTTLNotice  string
		BudgetNotice    string
		ProcessWatch    *processWatch

		JobPlan           *jobPlan
		JobRequests       jobRequests
		JobReportRevision uint64 `json:",string"`
	}
	if err := json.Unmarshal(body, &raw); err != nil {
		return response{}, err
	}
	a := response{role: raw.Role, reason: raw.Reason, signedToken: raw.SignedFencingToken}
	a.nextInLine, a.paused, a.processWatch = raw.NextInLine, raw.Paused, raw.ProcessWatch
	a.jobPlan, a.jobRequests, a.jobReportRevision = raw.JobPlan, raw.JobRequests, raw.JobReportRevision
	a.checkpoints, a.notice = raw.Checkpoints, raw.LeaseTTLNotice
	a.writeOutcome = strings.TrimPrefix(raw.CheckpointWrite.Outcome, "CHECKPOINT_OUTCOME_")
	a.writeMessage, a.budgetNotice = raw.CheckpointWrite.Message, raw.BudgetNotice
	if epoch, err := strconv.ParseUint(raw.Primary.Epoch, 10, 64); err == nil {
		a.primary = Primary{raw.Primary.InstanceID, epoch, raw.Primary.Address, raw.Primary.Labels}
	}
	var valid, next uint64
	for number, text := range map[*uint64]string{
		&a.seq: raw.Seq, &a.nonce: raw.Nonce, &a.epoch: raw.Epoch, &valid: raw.LeaseValidMs, &next: raw.NextCheckInMs,
	} {
		var err error
		if *number, err = strconv.ParseUint(text, 10, 64); err != nil {
			return response{}, err
		}
	}
	if a.epoch >= 1<<53 {
		a.epoch = 0
	}
	if valid <= uint64(maxLease.Milliseconds()) {
		a.valid = time.Duration(valid) * time.Millisecond
	}
	a.nextCheckIn = 2 * time.Hour
	if next < uint64(a.nextCheckIn.Milliseconds()) {
		a.nextCheckIn = time.Duration(next) * time.Millisecond
	}
	if a.nextCheckIn < minPause {
		a.nextCheckIn = minPause
	}
	return a, nil
}

var pageTitle = regexp.MustCompile(`<(?:title|h1)>([^<]*)`)

func message(body []byte) string {
	said := struct{ Message string }{string(body)}
	if json.Unmarshal(body, &said) != nil {
		if title := pageTitle.FindSubmatch(body); title != nil { // the page of a proxy
			said.Message = string(title[1])
		}
	}
	return fmt.Sprintf("%.300s", strings.Join(strings.Fields(said.Message), " "))
}

// withoutDigits makes errors equal that differ only in a port or a time.
func withoutDigits(text string) string {
	return strings.Map(func(character rune) rune {
		if '0' <= character && character <= '9' {
			return -1
		}
		return character
	}, text)
}

func text(number uint64) string { return strconv.FormatUint(number, 10) }
