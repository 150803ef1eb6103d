// Server whose standbys forward requests to the primary.
//
//	COORDINATOR_URLS=http://n1:7402,http://n2:7402,http://n3:7402 go run . HOST:PORT
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"coordinator"
)

// forwarded marks a request that must not be forwarded again: during a handover, two instances may name each other.
const forwarded = "Forwarded-To-Primary"

// orders takes orders while its instance is primary.
type orders struct {
	mutex sync.RWMutex
	lease context.Context // nil on a standby
	epoch uint64
}

// serve is the work of the primary. It returns, and so frees the lease, when the orders under way have ended.
func (o *orders) serve(ctx context.Context, epoch uint64) error {
	o.mutex.Lock()
	o.lease, o.epoch = ctx, epoch
	o.mutex.Unlock()
	<-ctx.Done()
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.lease = nil
	return nil
}

// take returns false on a standby.
func (o *orders) take(w http.ResponseWriter, address string) bool {
	o.mutex.RLock()
	defer o.mutex.RUnlock()
	if o.lease == nil || o.lease.Err() != nil {
		return false
	}
	fmt.Fprintf(w, "taken by %s in epoch %d\n", address, o.epoch) // write with this epoch
	return true
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: forward HOST:PORT")
	}
	address := os.Args[1]
	listener, err := net.Listen("tcp", address)
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()

	var shop orders
	member := coordinator.Member{Pool: "orders-api", Instance: address, Address: address}
	membership, err := member.Start(ctx, shop.serve)
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("/orders", func(w http.ResponseWriter, r *http.Request) {
		if shop.take(w, address) {
			return
		}
		primary := membership.Status().Primary
		if primary == nil || primary.Address == address || r.Header.Get(forwarded) != "" {
			w.Header().Set("Retry-After", "1")
			http.Error(w, "no primary", http.StatusServiceUnavailable)
			return
		}
		r.Header.Set(forwarded, "true")
		httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: primary.Address}).ServeHTTP(w, r)
	})

	server := &http.Server{ReadHeaderTimeout: 10 * time.Second}
	go func() {
		log.Print(server.Serve(listener))
		cancel()
	}()
	if err := membership.Wait(); err != nil {
		log.Fatal(err)
	}
	last, done := context.WithTimeout(context.Background(), 5*time.Second)
	defer done()
	if err := server.Shutdown(last); err != nil {
		log.Print(err)
	}
}
