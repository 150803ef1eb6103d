package coordinator

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"
)

// connection is the connection to one node. If it was closed while idle, the next request opens it again.
//
// It owns its socket, because net/http continues a dial and a TLS handshake after their request has ended.
type connection struct {
	node, credentials string // the content of the files for TLS
	used              time.Time
	http              *http.Transport
	recallWait        time.Duration // by the time that it needed to open

	open   context.Context
	cancel context.CancelFunc
	mutex  sync.Mutex
	socket net.Conn
}

func newConnection(node, credentials string, config *tls.Config) *connection {
	c := &connection{node: node, credentials: credentials}
	c.open, c.cancel = context.WithCancel(context.Background())
	c.http = &http.Transport{TLSClientConfig: config, DialContext: c.dial, MaxConnsPerHost: 1}
	return c
}

func (c *connection) dial(_ context.Context, network, address string) (net.Conn, error) {
	dialer := net.Dialer{KeepAlive: -1} // each request has a timeout
	if strings.HasPrefix(c.node, unixPrefix) {
		network, address = "unix", c.node[len(unixPrefix):]
	}
	socket, err := dialer.DialContext(c.open, network, address)
	if err != nil {
		return nil, err
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if err := c.open.Err(); err != nil {
		_ = socket.Close()
		return nil, err
	}
	c.socket = socket
	return socket, nil
}

// close accepts nil.
func (c *connection) close() {
	if c == nil {
		return
	}
	c.cancel()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.socket != nil {
		_ = c.socket.Close()
	}
}
