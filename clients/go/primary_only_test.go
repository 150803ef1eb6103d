package coordinator

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"
)

// jobCase is a case of clients/conformance/guarded-jobs.txt.
type jobCase struct {
	*testing.T
	membership *Membership
	cancel     func()
	steps      []string
}

func TestGuardedJobs(t *testing.T) {
	cases, err := os.ReadFile("../conformance/guarded-jobs.txt")
	if err != nil {
		t.Fatal(err)
	}
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if _, _ = io.ReadAll(r.Body); !strings.HasSuffix(r.URL.Path, ":leave") {
			<-r.Context().Done()
		}
	}))
	defer silent.Close()
	for _, line := range strings.Split(strings.TrimSpace(string(cases)), "\n")[1:] {
		name, text, _ := strings.Cut(line, ": ")
		t.Run(name, func(t *testing.T) {
			steps, url := strings.Fields(text), silent.URL
			if role, found := map[string]string{"grant": "ROLE_PRIMARY", "deny": "ROLE_STANDBY"}[steps[0]]; found {
				steps, url = steps[1:], startNode(t, "100000", role, nil).URL
			}
			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			membership, err := quiet(Member{Pool: "p", Instance: "a", Nodes: []string{url}}).Start(ctx, nil)
			if err != nil {
				t.Fatal(err)
			}
			each := jobCase{t, membership, cancel, steps}
			each.perform()
			cancel()
			each.expect(membership.Wait(), nil)
		})
	}
}

func TestInnerCallsOutlastTheWork(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	mayReturn := make(chan struct{})
	membership, err := quiet(Member{Pool: "p", Instance: "a", Standalone: true}).Start(ctx, func(context.Context, uint64) error {
		<-mayReturn
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	each := jobCase{t, membership, cancel, []string{"runs", "silence", "runs", "close"}}
	each.expect(membership.PrimaryOnly(func(ctx context.Context, _ uint64) error {
		close(mayReturn)
		<-ctx.Done()
		each.perform()
		return nil
	})(), nil)
	each.expect(membership.Wait(), nil)
}

func (c *jobCase) perform() {
	job := c.membership.PrimaryOnly(func(context.Context, uint64) error { return nil })
	for len(c.steps) > 0 {
		step := c.steps[0]
		c.steps = c.steps[1:]
		switch step {
		case "begin":
			c.expect(c.membership.PrimaryOnly(func(context.Context, uint64) error { c.perform(); return nil })(), nil)
		case "end":
			return
		case "runs":
			c.expect(job(), nil)
		case "skipped":
			c.expect(job(), ErrNotPrimary)
		case "skipped-elsewhere":
			result := make(chan error)
			go func() { result <- job() }()
			c.expect(<-result, ErrNotPrimary)
		case "role", "no-role":
			if known := c.membership.WaitForRole(); known != (step == "role") {
				c.Errorf("WaitForRole returned %v", known)
			}
		case "handover":
			c.membership.Unelectable("disk full")
		case "close":
			c.cancel()
		case "silence":
			c.advance(10 * time.Second)
		case "expire":
			c.advance(200 * time.Second)
		default:
			c.Fatal("unknown step", step)
		}
	}
}

func (c *jobCase) expect(actual, expected error) {
	if actual != expected {
		c.Errorf("before %v: got %v, expected %v", c.steps, actual, expected)
	}
}

func (c *jobCase) advance(duration time.Duration) {
	clock := c.membership.run.clock
	clock.mutex.Lock()
	defer clock.mutex.Unlock()
	clock.suspended += duration
}
