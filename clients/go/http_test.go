package coordinator

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestTheGRPCPortIsExplained(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.ReadAll(r.Body)
		if link, _, err := w.(http.Hijacker).Hijack(); err == nil {
			_, _ = link.Write([]byte{0, 0, 0, 4, 0, 0, 0, 0, 0}) // the SETTINGS frame of HTTP/2
			_ = link.Close()
		}
	}))
	defer node.Close()
	result := new(httpTransport).send(context.Background(), &request{node: node.URL, path: "/", timeout: patience})
	if result.err == nil || !strings.Contains(result.err.Error(), "use the HTTP port (7402)") {
		t.Error(result.err)
	}
}
