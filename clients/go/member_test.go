package coordinator

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// shortLeaseMs is still valid if the machine pauses before the response arrives.
const shortLeaseMs = "4000"

// scriptedNode grants one lease to each run, and then leaves its check-ins unanswered until they are cut off.
type scriptedNode struct {
	*httptest.Server
	leaseMs, role string

	mutex    sync.Mutex
	requests map[int]*http.Request // by seq, because a request that was cut off may arrive after the next one
}

func startNode(t *testing.T, leaseMs, role string, secure *tls.Config) *scriptedNode {
	n := &scriptedNode{leaseMs: leaseMs, role: role, requests: map[int]*http.Request{}}
	n.Server = httptest.NewUnstartedServer(n)
	if n.TLS = secure; secure == nil {
		n.Start()
	} else {
		n.StartTLS()
	}
	t.Cleanup(n.Close)
	return n
}

func (n *scriptedNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var body struct {
		Seq, HoldingEpoch string
		Release           bool
	}
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		panic(err)
	}
	seq, _ := strconv.Atoi(body.Seq)
	n.mutex.Lock()
	n.requests[seq] = r
	n.mutex.Unlock()
	if body.HoldingEpoch != "" && !body.Release {
		<-r.Context().Done()
		return
	}
	_ = json.NewEncoder(w).Encode(map[string]any{
		"role": n.role, "reason": "ROLE_REASON_GRANTED", "epoch": "7", "nonce": "0", "seq": body.Seq, "checkpoints": struct{}{},
		"leaseValidMs": n.leaseMs, "nextCheckInMs": "50",
	})
}

// received returns the requests in the order in which they were sent.
func (n *scriptedNode) received() (requests []*http.Request) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	var seqs []int
	for seq := range n.requests {
		seqs = append(seqs, seq)
	}
	sort.Ints(seqs)
	for _, seq := range seqs {
		requests = append(requests, n.requests[seq])
	}
	return requests
}

func (n *scriptedNode) last() *http.Request {
	requests := n.received()
	return requests[len(requests)-1]
}

func (n *scriptedNode) member() Member {
	return Member{Pool: "billing", Instance: "a/b", Nodes: []string{n.URL}, Logger: log.New(io.Discard, "", 0)}
}

func TestContextIsDoneInTimeWhileTheNodeIsSilent(t *testing.T) {
	node := startNode(t, shortLeaseMs, "ROLE_PRIMARY", nil)
	ctx, cancel := context.WithCancel(context.Background())
	err := node.member().Run(ctx, func(inner context.Context, epoch uint64) error {
		defer cancel()
		if epoch != 7 || inner.Err() != nil {
			t.Errorf("epoch %d, %v", epoch, inner.Err())
		}
		child, release := context.WithTimeout(inner, 30*time.Second)
		defer release()
		<-child.Done()
		return child.Err()
	})
	if err != nil {
		t.Error(err)
	}
	last := node.last()
	if last.URL.EscapedPath() != "/v1/pools/billing/instances/a%2Fb:leave" {
		t.Error(last.URL)
	}
}

// blockedWriter counts the writes, which last until it is closed.
type blockedWriter struct {
	closed chan struct{}
	writes atomic.Int32
}

func (w *blockedWriter) Write(line []byte) (int, error) {
	w.writes.Add(1)
	select {
	case <-w.closed:
	case <-time.After(patience):
	}
	return len(line), nil
}

func TestWorkStopsWhileTheLogIsBlocked(t *testing.T) {
	node, output := startNode(t, shortLeaseMs, "ROLE_PRIMARY", nil), &blockedWriter{closed: make(chan struct{})}
	defer close(output.closed)
	member := node.member()
	member.Logger = log.New(output, "", 0)
	ctx, cancel := context.WithCancel(context.Background())
	err := member.Run(ctx, func(inner context.Context, _ uint64) error {
		defer cancel()
		<-inner.Done()
		return inner.Err()
	})
	if writes := output.writes.Load(); err != nil || writes != 1 {
		t.Error(err, writes)
	}
}

func TestURLsOfNodes(t *testing.T) {
	for _, wrong := range []string{"htps://n1:7402", "http://user:SECRET@n1:7402", "http://user:SECRET@n1:port"} {
		err := Member{Pool: "billing", Instance: "a", Nodes: []string{wrong}}.Run(context.Background(), nil)
		if err == nil || strings.Contains(err.Error(), "SECRET") {
			t.Error(err)
		}
	}
	if _, err := nodeURLs("http://n1:7402", "https"); err == nil {
		t.Error("http with options for TLS")
	}
}

func TestWithoutAnUptimeTheWallClockCountsSuspensions(t *testing.T) {
	defer func(readable *os.File) { uptimeFile = readable }(uptimeFile)
	for _, name := range []string{"/proc/no-uptime", "/"} {
		uptimeFile, _ = os.Open(name)
		if late := time.Since(time.Unix(0, int64(uptime()))); late < 0 || late > time.Minute {
			t.Error(name, late)
		}
	}
}

func TestInvalidTokenIsNotLogged(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	for _, text := range []string{"SECRET\nSECRET", "SECRET\u00e4", strings.Repeat("SECRET", 2000), " "} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		call := &request{node: "http://127.0.0.1:1", timeout: time.Second}
		said := fmt.Sprint((&httpTransport{member: Member{TokenFile: file}}).send(context.Background(), call).err)
		if !strings.Contains(said, file) || strings.Contains(said, "SECRET") {
			t.Error(said)
		}
	}
}

func TestWorkThatFailsLeavesThePool(t *testing.T) {
	node, gone := startNode(t, "100000", "ROLE_PRIMARY", nil), errors.New("the database is gone")
	err := node.member().Run(context.Background(), func(context.Context, uint64) error { return gone })
	if err != gone || !strings.HasSuffix(node.last().URL.Path, ":leave") {
		t.Error(err, node.received())
	}
}

func TestWorkThatEndsWithItsContextIsNoFailure(t *testing.T) {
	node := startNode(t, "100000", "ROLE_PRIMARY", nil)
	for i := 0; i < 10; i++ { // Run may notice either first
		ctx, cancel := context.WithCancel(context.Background())
		err := node.member().Run(ctx, func(inner context.Context, _ uint64) error {
			busy := &inner.(*leaseContext).run.mutex // as while a log is slow
			busy.Lock()
			time.AfterFunc(100*time.Millisecond, busy.Unlock)
			time.Sleep(70 * time.Millisecond) // the next check-in is due
			cancel()
			return ctx.Err()
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestWorkThatEndsItsGoroutineLeavesThePool(t *testing.T) {
	node := startNode(t, "100000", "ROLE_PRIMARY", nil)
	err := node.member().Run(context.Background(), func(context.Context, uint64) error {
		runtime.Goexit()
		return nil
	})
	if err == nil || !strings.HasSuffix(node.last().URL.Path, ":leave") {
		t.Error(err, node.received())
	}
}

func TestFailuresThatDifferOnlyInAPortAreLoggedOnce(t *testing.T) {
	var logged strings.Builder
	machine := newStateMachine(Member{}, []string{"http://n1"}, 5, log.New(&logged, "", 0))
	for port, now := 50000, time.Duration(0); port < 50010; port, now = port+1, now+time.Minute {
		machine.failed(now, machine.nextRequest(now), fmt.Errorf("read tcp 10.0.0.1:%d->10.0.0.2:7402: reset", port))
	}
	if lines := strings.Count(logged.String(), "\n"); lines != 1 {
		t.Error(logged.String())
	}
}

func TestInstancesBeginAtDifferentNodes(t *testing.T) {
	first := map[string]bool{}
	for incarnation := uint64(1); incarnation < 100; incarnation++ {
		machine := newStateMachine(Member{}, []string{"http://n1", "http://n2", "http://n3"}, incarnation, nil)
		first[machine.nextRequest(0).node] = true
	}
	if len(first) != 3 {
		t.Error(first)
	}
}

func TestRunsDifferInTheirPauses(t *testing.T) {
	pauses := func(incarnation uint64) (all []time.Duration) {
		machine := newStateMachine(Member{}, []string{"http://n1"}, incarnation, log.New(io.Discard, "", 0))
		for now := time.Duration(0); len(all) < 9; now = machine.due {
			machine.failed(now, machine.nextRequest(now), io.EOF)
			all = append(all, machine.due-now)
		}
		return all
	}
	if first := pauses(5); !reflect.DeepEqual(first, pauses(5)) || reflect.DeepEqual(first, pauses(6)) {
		t.Error("the pauses don't follow from the incarnation")
	}
}

// patientTransport never gives a request up, so a pause of the machine causes no repetition.
type patientTransport struct{ transport }

func (p patientTransport) send(ctx context.Context, r *request) outcome {
	unhurried := *r
	unhurried.timeout = time.Hour
	return p.transport.send(ctx, &unhurried)
}

func TestSupersededRunEnds(t *testing.T) {
	node := startNode(t, "0", "ROLE_SUPERSEDED", nil)
	defer func(real func(Member) transport) { newTransport = real }(newTransport)
	newTransport = func(m Member) transport { return patientTransport{&httpTransport{member: m}} }
	err := node.member().Run(context.Background(), nil)
	verbs := ""
	for _, each := range node.received() {
		verbs += each.URL.Path[strings.LastIndex(each.URL.Path, ":"):]
	}
	if err != ErrSuperseded || verbs != ":checkIn:leave" {
		t.Error(err, verbs)
	}
}

func TestTLSWithAClientCertificateAndATokenThatIsReplaced(t *testing.T) {
	sample := httptest.NewTLSServer(nil) // has a certificate for 127.0.0.1
	pair := sample.TLS.Certificates[0]
	sample.Close()
	trusted := x509.NewCertPool()
	trusted.AddCert(sample.Certificate())
	node := startNode(t, "100000", "ROLE_PRIMARY", &tls.Config{ClientAuth: tls.RequireAnyClientCert, ClientCAs: trusted})

	member, folder := node.member(), t.TempDir()
	member.Nodes = []string{strings.TrimPrefix(node.URL, "https://")}
	write := func(name string, content []byte) string {
		file := filepath.Join(folder, name)
		if err := os.WriteFile(file, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	member.Certificate = write("tls.crt", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate[0]}))
	member.Key = write("tls.key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	member.CA = member.Certificate
	member.TokenFile = write("token", []byte("first\n"))
	ctx, cancel := context.WithCancel(context.Background())
	err = member.Run(ctx, func(context.Context, uint64) error {
		write("token", []byte("second\n"))
		cancel()
		return nil
	})
	first, last := node.received()[0], node.last()
	tokens := first.Header.Get("Authorization") + ", " + last.Header.Get("Authorization")
	if err != nil || tokens != "Bearer first, Bearer second" {
		t.Error(err, tokens)
	}
	if len(first.TLS.PeerCertificates) != 1 {
		t.Error("no client certificate")
	}
}
