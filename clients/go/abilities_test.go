package coordinator

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

const patience = 30 * time.Second

func quiet(member Member) Member {
	member.Logger = log.New(io.Discard, "", 0)
	return member
}

// start runs the member until the test ends.
func start(t *testing.T, member Member, work Work) *Membership {
	ctx, cancel := context.WithCancel(context.Background())
	membership, err := quiet(member).Start(ctx, work)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cancel()
		if err := membership.Wait(); err != nil {
			t.Error(err)
		}
		membership.Unelectable("has no effect after the end")
	})
	return membership
}

func until(t *testing.T, condition func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("not in time")
		}
	}
}

func idle(ctx context.Context, _ uint64) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestInvalidValuesFailAtOnce(t *testing.T) {
	for field, member := range map[string]Member{
		"Pool":             {Pool: "a b", Instance: "a"},
		"Instance":         {Pool: "a", Instance: "a\n"},
		"Address":          {Pool: "a", Instance: "a", Address: strings.Repeat("\U0001F600", 129)},
		"Priority":         {Pool: "a", Instance: "a", Priority: 1_000_001},
		"label":            {Pool: "a", Instance: "a", Labels: map[string]string{"": "x"}},
		"SignedTokensFor":  {Pool: "a", Instance: "a", SignedTokensFor: "a b"},
		"ProgressDeadline": {Pool: "a", Instance: "a", ProgressDeadline: -1},
	} {
		member.Standalone = true
		_, err := member.Start(context.Background(), idle)
		if !errors.Is(err, ErrRejected) || !strings.Contains(err.Error(), field) {
			t.Error(field, err)
		}
	}
}

func TestReasonsAreCleanedAndNeverRefused(t *testing.T) {
	if reason := shortened("a\r\n\tb\x00" + strings.Repeat("\U0001F600", 200)); !strings.HasPrefix(reason, "a b?") || textLength(reason) != 256 {
		t.Error(reason)
	}
	if shortened(" ") == "" {
		t.Error("a blank reason would mean electable")
	}
}

func TestStandaloneRetriesFailedWorkAndReplacesWorkThatHangs(t *testing.T) {
	member := Member{Pool: "a", Instance: "a", Standalone: true, Retry: true, ProgressDeadline: 200 * time.Millisecond}
	var repaired atomic.Bool // only after the test has seen the reason, which is shown just for the rest
	var hangs atomic.Uint64
	hang := make(chan struct{})
	membership := start(t, member, func(ctx context.Context, epoch uint64) error {
		if !repaired.Load() {
			return errors.New("no database")
		}
		hangs.Add(1)
		<-ctx.Done()
		<-hang
		return nil
	})
	func() {
		defer close(hang)
		until(t, func() bool { return strings.HasSuffix(membership.Status().UnelectableReason, ": *errors.errorString") })
		repaired.Store(true)
		until(t, func() bool { return hangs.Load() == 1 })
		until(t, func() bool { return membership.Status().UnelectableReason == "the work has made no progress for 0.2 s" })
	}()
	until(t, func() bool { return hangs.Load() >= 2 })
}

// RecipesIT sets the variable.
func TestAbilitiesWithARealNode(t *testing.T) {
	nodes := os.Getenv("COORDINATOR_URLS")
	if nodes == "" {
		t.Skip("needs COORDINATOR_URLS")
	}
	var token, notified atomic.Value
	member := Member{Pool: "go-abilities", Instance: "a", Address: "a:80", SignedTokensFor: "ledger", ProgressDeadline: time.Hour}
	first := start(t, member, func(ctx context.Context, epoch uint64) error {
		derived, cancel := context.WithCancel(ctx)
		defer cancel()
		Progress(derived)
		token.Store(SignedToken(derived))
		return idle(ctx, epoch)
	})
	until(t, func() bool { return token.Load() != nil })
	if strings.Count(token.Load().(string), ".") != 2 {
		t.Error("no signed token")
	}
	second := start(t, Member{Pool: member.Pool, Instance: "b", OnPrimaryChange: func(primary *Primary) {
		if primary != nil {
			notified.Store(primary.Address + primary.Labels["zone"])
		}
	}}, idle)
	until(t, func() bool { return notified.Load() == "a:80" })

	if second.SetPriority(-2_000_000) == nil || second.SetAddress("b:80") != nil || second.SetLabels(map[string]string{"zone": "/b"}) != nil {
		t.Error("only the priority is invalid")
	}
	first.Unelectable("the disk\nis full")
	until(t, func() bool { return notified.Load() == "b:80/b" && first.Status().Role == "UNELECTABLE" })
	first.Electable()
	until(t, func() bool { return first.Status().Role == "STANDBY" })
}

// net/http drops a connection if the goroutine that wrote the request is 50 ms behind the response. So this tries again.
func TestConnectionIsKeptUntilItIsClosedOrTheCredentialsChange(t *testing.T) {
	for attempt := 0; attempt < 10; attempt++ {
		if keepsConnections(t) {
			return
		}
	}
	t.Error("too many connections in every attempt")
}

// keepsConnections returns false if a request opens a connection needlessly. Any other deviation fails the test.
func keepsConnections(t *testing.T) bool {
	var opened, requests atomic.Int32
	node := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		var body struct{ Abort bool }
		if _ = json.NewDecoder(r.Body).Decode(&body); body.Abort {
			panic(http.ErrAbortHandler)
		}
		_, _ = w.Write([]byte("{}"))
	}))
	node.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			opened.Add(1)
		}
	}
	node.TLS = &tls.Config{MinVersion: tls.VersionTLS12}
	node.StartTLS()
	defer node.Close()
	ca := filepath.Join(t.TempDir(), "ca.crt")
	trust := func(comment string) {
		content := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw})
		if err := os.WriteFile(ca, append(content, comment...), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	sender := &httpTransport{member: Member{CA: ca}}
	defer sender.close()
	expect := func(abort bool, expected error, connections int32) bool {
		t.Helper()
		before := requests.Load()
		call := &request{node: node.URL, timeout: patience, body: map[string]any{"abort": abort}}
		err := sender.send(context.Background(), call).err
		if opened.Load() > connections {
			return false
		}
		if err != expected || opened.Load() != connections || requests.Load() != before+1 {
			t.Fatal(err, opened.Load(), requests.Load()-before)
		}
		return true
	}
	trust("")
	for request := 0; request < 2; request++ {
		if !expect(false, nil, 1) {
			return false
		}
	}
	trust("renewed\n")
	return expect(false, nil, 2) && expect(true, errClosed, 2) && expect(false, nil, 3)
}

func TestHandshakeEndsWithItsRequest(t *testing.T) {
	frozen, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer frozen.Close()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go (&httpTransport{}).send(ctx, &request{node: "https://" + frozen.Addr().String(), timeout: patience})
	socket, err := frozen.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	_ = socket.SetDeadline(time.Now().Add(patience))
	if _, err := socket.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	cancel()
	if _, err := io.Copy(io.Discard, socket); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("the connection is still open")
	}
}
