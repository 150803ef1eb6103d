package coordinator

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand"
	"net/url"
	"strconv"
	"strings"
	"time"
)

const (
	maxTimeout    = 20 * time.Second // for a request; a node may delay its response for most of it, until something changes
	maxLease      = 24 * time.Hour
	minPause      = 50 * time.Millisecond
	maxPause      = 5 * time.Second // between attempts while no node responds
	maxRetryAfter = 30 * time.Second
	standbyPause  = time.Second     // between two check-ins that wait at a node for news
	leavePatience = 5 * time.Second // enough for the nodes to elect a leader
	minWait       = 100 * time.Millisecond
	maxWait       = 16 * time.Second // of a long poll
	shortWaits    = time.Hour        // how long polls stay shorter after a proxy has ended one
)

// grant is one grant of the lease. Once it has ended it never returns.
type grant struct {
	epoch uint64
	end   time.Duration
	stop  bool // the work was asked to stop
}

func (g *grant) mustStop(now time.Duration) bool { return g.stop || now >= g.end }

type request struct {
	node, path    string
	body          map[string]any
	leaves        bool
	sent, timeout time.Duration
	wait          time.Duration // how long the node may delay its response
}

// stateMachine is one membership, without clock, goroutines or network. Times are those of the lease clock. It decides
// what to send and whether this instance is primary. One request is under way at a time.
//
// Call nextRequest when due, and report what became of each request. Report the end of the work with stopped.
//
// It follows the rules for clients in docs/concepts.md; clients/conformance tests them.
type stateMachine struct {
	grant    *grant   // kept until its work has stopped
	inFlight *request // replaced when a later report voids its response
	due      time.Duration
	over     string // "left" or "superseded"

	name, path  string
	nodes       []string
	incarnation uint64
	attributes  map[string]any
	logger      printer
	random      *rand.Rand // not the global one, which is the same in all processes before Go 1.20

	seq        uint64
	nonce      string
	challenges int
	known      bool   // whether it is known that no lease is held
	released   uint64 // epoch that was given up, until a node has confirmed it
	highest    uint64 // highest epoch that has been held
	failures   int
	leaving    bool
	givesUp    time.Duration   // when leaving; 0 before
	role       string          // last logged role
	logged     map[string]bool // failures logged since the last response

	prompt                bool          // whether the next response must not be delayed
	renewBy               time.Duration // when the next renewal must be confirmed
	shortWait, shortUntil time.Duration // limit of long polls after a proxy has ended one
}

func newStateMachine(m Member, nodes []string, incarnation uint64, logger printer) *stateMachine {
	attributes := map[string]any{}
	if m.Address != "" {
		attributes["address"] = m.Address
	}
	if m.Priority != 0 {
		attributes["priority"] = m.Priority
	}
	random := rand.New(rand.NewSource(int64(incarnation)))
	nodes = append([]string{}, nodes...)
	random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	return &stateMachine{
		name:        m.Pool + "/" + m.Instance,
		path:        "/v1/pools/" + url.PathEscape(m.Pool) + "/instances/" + url.PathEscape(m.Instance),
		nodes:       nodes,
		incarnation: incarnation,
		attributes:  attributes,
		logger:      logger,
		random:      random,
		logged:      map[string]bool{},
	}
}

// nextRequest returns the request that is due, if any. Nothing is sent between the end of a lease and that of its work.
func (m *stateMachine) nextRequest(now time.Duration) *request {
	m.expire(now)
	if m.over != "" || m.inFlight != nil || now < m.due || m.grant != nil && now >= m.grant.end {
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
		if m.givesUp == 0 {
			m.givesUp = now + leavePatience
		}
	} else {
		r.path, r.timeout = m.path+":checkIn", maxTimeout
		m.report(now, r)
	}
	if r.timeout < minPause {
		r.timeout = minPause
	}
	m.inFlight, m.prompt = r, false
	return r
}

func (m *stateMachine) report(now time.Duration, r *request) {
	for name, value := range m.attributes {
		r.body[name] = value
	}
	if m.nonce != "" {
		r.body["nonce"] = m.nonce
	}
	switch {
	case m.grant != nil:
		r.body["holdingEpoch"] = text(m.grant.epoch)
		if half := (m.grant.end - now) / 2; half < r.timeout {
			r.timeout = half // leaves time to try another node
		}
	case m.released != 0:
		r.body["holdingEpoch"], r.body["release"] = text(m.released), true
	case m.known:
		r.body["holdingEpoch"] = "0"
	}
	if r.body["holdingEpoch"] != nil && !m.prompt && (m.grant == nil || !m.grant.stop) {
		wait := shorter(m.waitLimit(now), r.timeout*8/10)
		if m.grant != nil { // a delayed renewal counts only when its response arrives
			wait = shorter(wait, m.renewBy-now)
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
		m.over, m.inFlight = "left", nil
		return
	}
	if lasted := now - r.sent; status == 504 && r.wait > time.Second && lasted >= time.Second && lasted < r.wait+time.Second {
		// A proxy has ended the long poll. The node isn't at fault.
		m.shortWait, m.shortUntil = r.wait/2, now+shortWaits
		if m.shortWait < time.Second {
			m.shortWait = time.Second
		}
		m.logger.Printf("%s: a request to %s was ended after %.0f s; long polls now last %.0f s",
			m.name, r.node, lasted.Seconds(), m.shortWait.Seconds())
		m.inFlight, m.due, m.prompt = nil, now, true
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
	if r == m.inFlight {
		m.retry(now, err.Error(), withoutDigits(err.Error()), 0)
	}
}

// stopped means that the work of this grant has stopped. It gives up the lease if nothing else has asked it to stop.
func (m *stateMachine) stopped(now time.Duration, g *grant) {
	m.expire(now)
	if g == m.grant {
		m.released = 0
		if !g.mustStop(now) {
			m.released = g.epoch
		}
		g.stop = true
		m.grant, m.known = nil, true
		m.sendNow(now)
	}
}

// leave asks the work to stop. Then the cluster is informed.
func (m *stateMachine) leave(now time.Duration) {
	m.leaving = true
	if m.grant != nil {
		m.grant.stop = true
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
		m.logger.Printf("%s: the lease has ended", m.name)
		m.grant.stop = true
	}
}

func (m *stateMachine) endLease(now time.Duration) {
	if m.grant != nil {
		m.grant.stop = true
		if now < m.grant.end {
			m.grant.end = now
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
	challenged := a.reason == "ROLE_REASON_PROVE_INCARNATION"
	if challenged {
		m.nonce = text(a.nonce)
		m.challenges++
	} else {
		m.nonce, m.challenges = "", 0
	}
	switch a.role {
	case "ROLE_SUPERSEDED":
		m.endLease(now)
		m.over = "superseded"
	case "ROLE_PRIMARY", "ROLE_DRAINING":
		m.applyPrimary(now, r, a)
	case "ROLE_STANDBY", "ROLE_UNELECTABLE":
		m.endLease(now)
		m.known = m.known || !challenged
		if m.challenges == 1 {
			m.due = now // proves at once that this run is alive
		} else if a.role == "ROLE_STANDBY" && !challenged && a.nextCheckIn > standbyPause {
			m.due = now + standbyPause
		}
	default: // a role of a later release grants nothing, and a lease that is held continues to its end
	}
}

func (m *stateMachine) applyPrimary(now time.Duration, r *request, a response) {
	draining, end := a.role == "ROLE_DRAINING", r.sent+a.valid
	switch {
	case m.grant != nil && m.grant.epoch == a.epoch:
		if now < m.grant.end && m.grant.end < end {
			m.grant.end = end
		}
		m.grant.stop = m.grant.stop || draining
	case a.epoch <= m.highest || draining || m.leaving: // ended here, or ends before it begins
		m.known = true
		if m.highest < a.epoch {
			m.endLease(now)
			m.highest = a.epoch
		}
		if r.body["holdingEpoch"] != "0" {
			m.due = now
		}
	case now < end:
		m.endLease(now) // the work of an older grant may still be stopping
		m.highest = a.epoch
		m.grant = &grant{epoch: a.epoch, end: end}
	case a.valid > 0:
		m.due = now + minPause // the response came too late
	}
	if m.grant != nil && m.grant.epoch == a.epoch {
		m.renewBy = m.due
		if wait := shorter(m.waitLimit(now), (m.due-r.sent)/2); wait >= minWait && !m.grant.stop {
			m.due -= wait // the next renewal is a long poll that ends when the interval does
		}
	}
}

// retry selects the next node.
func (m *stateMachine) retry(now time.Duration, why, kind string, delay time.Duration) {
	m.expire(now)
	leaves, node := m.inFlight.leaves, m.nodes[0]
	m.inFlight, m.prompt = nil, true
	m.nodes = append(m.nodes[1:], node)
	m.failures++
	if leaves {
		m.due = now
		if m.failures >= len(m.nodes) { // they may be electing a leader
			m.due += 250*time.Millisecond + time.Duration(m.random.Int63n(int64(250*time.Millisecond)))
		}
		if now >= m.givesUp {
			m.over = "left" // a lease that the cluster still knows ends at its deadline
		}
		return
	}
	if kind = node + " " + kind; !m.logged[kind] {
		m.logged[kind] = true
		m.logger.Printf("%s: no check-in at %s: %s", m.name, node, why)
	}
	pause := maxPause
	if m.failures < 7 {
		pause = minPause << m.failures
	}
	pause = pause/2 + time.Duration(m.random.Int63n(int64(pause/2)))
	if delay > maxRetryAfter {
		delay = maxRetryAfter
	}
	pause += delay
	if m.grant != nil && pause > (m.grant.end-now)/8 {
		pause = (m.grant.end - now) / 8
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
}

// parse reads the response to a check-in. Values out of range never grant a lease.
func parse(body []byte) (response, error) {
	var raw struct{ Role, Reason, Seq, Nonce, Epoch, LeaseValidMs, NextCheckInMs string }
	if err := json.Unmarshal(body, &raw); err != nil {
		return response{}, err
	}
	a := response{role: raw.Role, reason: raw.Reason}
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

func message(body []byte) string {
	said := struct{ Message string }{string(body)}
	_ = json.Unmarshal(body, &said) // any other text is logged unchanged
	return fmt.Sprintf("%.300s", said.Message)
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
