package coordinator

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
	"time"
)

// servePolls responds with the number of the connection. After the recall of a long poll it sends the given headers, or
// nothing if there are none.
func servePolls(t *testing.T, afterRecall string, polled chan<- struct{}) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	serve := func(socket net.Conn, number int) {
		defer socket.Close()
		for input := bufio.NewReader(socket); ; {
			call, err := http.ReadRequest(input)
			if err != nil {
				return
			}
			_, _ = io.ReadAll(call.Body)
			headers := ""
			if call.URL.Path == "/poll" {
				close(polled)
				if _, err := input.Discard(len(recallText)); err != nil || afterRecall == "" {
					_, _ = io.ReadAll(input)
					return
				}
				headers = afterRecall + "\r\n"
			}
			_, _ = fmt.Fprintf(socket, "HTTP/1.1 200 OK\r\n%sContent-Length: 1\r\n\r\n%d", headers, number)
		}
	}
	go func() {
		for number := 1; ; number++ {
			socket, err := listener.Accept()
			if err != nil {
				return
			}
			go serve(socket, number)
		}
	}()
	return "http://" + listener.Addr().String()
}

func TestALeaveAfterALongPollKeepsTheConnectionOnlyToANode(t *testing.T) {
	for _, each := range []struct {
		peer, afterRecall string
		wait              time.Duration
		connection        string
	}{
		{"node", "Long-Poll: recalled", patience, "1"},
		{"proxy whose response comes by chance", "Via: proxy", patience, "2"},
		{"older node", "", minRecallWait, "2"},
	} {
		polled := make(chan struct{})
		node, transport := servePolls(t, each.afterRecall, polled), new(httpTransport)
		transport.send(context.Background(), &request{node: node, path: "/", timeout: patience})
		transport.idle.recallWait = each.wait
		caller, hangUp := context.WithCancel(context.Background())
		go transport.send(caller, &request{node: node, path: "/poll", timeout: time.Hour, wait: time.Hour})
		<-polled

		hangUp()
		leave := transport.send(context.Background(), &request{node: node, path: "/", timeout: patience})

		if string(leave.body) != each.connection {
			t.Errorf("%s: the leave had connection %q, error %v", each.peer, leave.body, leave.err)
		}
		transport.close()
	}
}
