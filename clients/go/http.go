package coordinator

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	maxResponse = 1 << 20
	maxToken    = 8192
	maxIdle     = time.Minute // a node closes a connection after 75 s, and a firewall may forget it
)

type outcome struct {
	status     int
	retryAfter string
	body       []byte
	err        error
}

// errClosed means that a connection that had served earlier requests was closed without a response, as proxies do.
var errClosed = errors.New("the connection was closed")

type transport interface {
	send(ctx context.Context, r *request) outcome
	close()
}

// newTransport is a variable, so that fault runs can observe the requests.
var newTransport = func(m Member) transport { return &httpTransport{member: m} }

// httpTransport keeps one connection between requests.
type httpTransport struct {
	member Member

	turn sync.Mutex // a request that was cancelled may still be ending when the next one begins

	mutex  sync.Mutex
	idle   *connection
	closed bool
}

// send reads the files of credentials each time, so they can be replaced at any time.
func (t *httpTransport) send(ctx context.Context, r *request) (result outcome) {
	caller := ctx
	if r.wait > 0 {
		ctx = context.Background() // a long poll is recalled first
	}
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	t.turn.Lock()
	defer t.turn.Unlock()
	if err := caller.Err(); err != nil {
		return outcome{err: err}
	}
	call, err := t.member.post(ctx, r)
	if err != nil {
		return outcome{err: err}
	}
	link, err := t.take(r.node)
	if err != nil {
		return outcome{err: err}
	}
	var reused atomic.Bool
	var poll recall
	began := time.Now()
	trace := &httptrace.ClientTrace{
		GotConn: func(info httptrace.GotConnInfo) {
			if reused.Store(info.Reused); !info.Reused {
				link.recallWait = shorter(maxRecallWait, longer(minRecallWait, time.Since(began)))
			}
			poll.socket, poll.wait = info.Conn, link.recallWait
		},
		WroteRequest: func(httptrace.WroteRequestInfo) { poll.sent() },
	}
	if r.wait > 0 {
		go poll.watch(caller, ctx, cancel)
	}
	response, err := link.http.RoundTrip(call.WithContext(httptrace.WithClientTrace(ctx, trace)))
	if err == nil {
		result.status, result.retryAfter = response.StatusCode, response.Header.Get("Retry-After")
		result.body, err = io.ReadAll(io.LimitReader(response.Body, maxResponse))
		_ = response.Body.Close()
	}
	switch {
	case err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
		err = errors.New("no response in time")
	case reused.Load() && (response == nil || result.status == 408): // with 408, some proxies close an idle connection
		err = errClosed
	case err != nil:
		err = withSocketHint(r.node, explainWithheld(err, t.member.Certificate))
	}
	if !poll.end(response) || err != nil || result.status == 401 { // the certificate of this connection may have expired
		link.close()
	} else {
		t.keep(link)
	}
	result.err = err
	return result
}

// take returns the idle connection if it still fits, or else a new one.
func (t *httpTransport) take(node string) (*connection, error) {
	credentials, _, err := t.member.authorities()
	if err != nil {
		return nil, err
	}
	for _, file := range []string{t.member.Certificate, t.member.Key} {
		if file != "" {
			content, err := os.ReadFile(file)
			if err != nil {
				return nil, err
			}
			credentials += string(content)
		}
	}
	t.mutex.Lock()
	idle := t.idle
	t.idle = nil
	t.mutex.Unlock()
	if idle != nil && idle.node == node && idle.credentials == credentials && time.Since(idle.used) < maxIdle {
		return idle, nil
	}
	idle.close()
	config, err := t.member.tls()
	if err != nil {
		return nil, err
	}
	return newConnection(node, credentials, config), nil
}

func (t *httpTransport) keep(link *connection) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.closed || t.idle != nil {
		link.close()
	} else {
		t.idle, link.used = link, time.Now()
	}
}

func (t *httpTransport) close() {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.idle.close()
	t.idle, t.closed = nil, true
}

func (m Member) post(ctx context.Context, r *request) (*http.Request, error) {
	body, err := json.Marshal(r.body)
	if err != nil {
		return nil, err
	}
	origin := r.node
	if strings.HasPrefix(origin, unixPrefix) {
		origin = "http://localhost" // The connection dials the socket.
	}
	call, err := http.NewRequestWithContext(ctx, http.MethodPost, origin+r.path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	call.GetBody = nil // otherwise net/http may send it again, with the same seq
	call.Header.Set("Content-Type", "application/json")
	if m.TokenFile != "" {
		token, err := readToken(m.TokenFile)
		if err != nil {
			return nil, err
		}
		call.Header.Set("Authorization", "Bearer "+token)
	} else if m.connection != nil {
		file, err := m.connection.read()
		if err != nil {
			return nil, err
		}
		call.Header.Set("Authorization", "Bearer "+file.token)
	}
	return call, nil
}

// readToken returns errors without the token, because they are logged.
func readToken(file string) (string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	token := strings.TrimSpace(string(text))
	hidden := func(character rune) bool { return character <= ' ' || character >= 127 }
	if token == "" || len(text) > maxToken || strings.IndexFunc(token, hidden) >= 0 {
		return "", fmt.Errorf("%s: a token must have 1 to %d visible ASCII characters, without spaces", file, maxToken)
	}
	return token, nil
}

func (m Member) tls() (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	pem, name, err := m.authorities()
	if err != nil {
		return nil, err
	}
	if name != "" {
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM([]byte(pem)) {
			return nil, fmt.Errorf("%s contains no certificate", name)
		}
	}
	if m.Certificate != "" {
		pair, err := loadChain(m.Certificate, m.Key)
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}
