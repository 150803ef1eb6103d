package coordinator

import (
	"context"
	"net"
	"net/http"
	"sync/atomic"
	"time"
)

const (
	recallText    = "\r\n\r\n\r\n" // for a node, the start of another request, which ends the wait of a long poll
	minRecallWait = 5 * time.Millisecond
	maxRecallWait = 100 * time.Millisecond
)

// recall asks a node to end a long poll whose response is void, so that the next request needs no new connection.
//
// A proxy or an older node doesn't respond to that. So it waits about as long as a new connection would need.
type recall struct {
	socket net.Conn
	wait   time.Duration
	state  atomic.Int32
}

const (
	pollIsSent int32 = iota + 1
	pollIsRecalled
	pollHasEnded
)

// sent means that the request was written to the socket.
func (r *recall) sent() { r.state.CompareAndSwap(0, pollIsSent) }

// watch recalls the poll when its caller has gone, and hangs up unless the request then ends in time.
func (r *recall) watch(caller, request context.Context, hangUp func()) {
	select {
	case <-request.Done():
	case <-caller.Done():
		if !r.state.CompareAndSwap(pollIsSent, pollIsRecalled) {
			hangUp()
			return
		}
		time.AfterFunc(r.wait, hangUp)
		_, _ = r.socket.Write([]byte(recallText)) // a failure ends the request too
	}
}

// end returns whether the connection may serve again. After a recall, only a node is known to accept the empty lines.
func (r *recall) end(response *http.Response) bool {
	return r.state.Swap(pollHasEnded) != pollIsRecalled || response != nil && response.Header.Get("Long-Poll") == "recalled"
}
