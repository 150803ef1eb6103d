// Instance of a fault run, with the Go client. RecordingClient.java describes its arguments and its output.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"syscall"
	"time"
	"unsafe"

	"coordinator"
)

// recorder is the work in one pool.
type recorder struct {
	pool    string
	writes  bool
	written int
}

func main() {
	coordinator.ObserveCheckIns(recordCheckIn)
	failures := make(chan error)
	for i, pool := range os.Args[5:] {
		member := coordinator.Member{Pool: pool, Instance: os.Args[1], Nodes: os.Args[2:3], CA: os.Args[3]}
		member.StateDir, member.EndsWithProcess = os.Args[4], os.Args[4] != ""
		r := &recorder{pool: pool, writes: i > 0}
		go func() { failures <- member.Run(context.Background(), r.work) }()
	}
	log.Fatal(<-failures)
}

func recordCheckIn(pool string) func(body []byte) {
	sent := monotonic()
	return func(body []byte) {
		received := monotonic()
		response := struct{ Epoch, LogIndex, LeaseValidMs string }{"0", "0", "0"}
		if body != nil {
			if err := json.Unmarshal(body, &response); err != nil {
				log.Fatal(err)
			}
		}
		fmt.Println(received, pool, response.Epoch, "checked-in", sent, response.LogIndex, response.LeaseValidMs)
	}
}

func (r *recorder) work(ctx context.Context, epoch uint64) error {
	began := "began"
	for name, value := range coordinator.ReadCheckpoints(ctx).Values {
		began += " " + name + "=" + value
	}
	r.record(monotonic(), epoch, began)
	done := make(chan struct{})
	go func() {
		r.write(ctx, epoch)
		close(done)
	}()
	pause := 200 * time.Millisecond
	if r.writes {
		pause = 20 * time.Millisecond
	}
	for now := monotonic(); ctx.Err() == nil; now = monotonic() {
		r.record(now, epoch, "held")
		time.Sleep(pause)
	}
	r.record(monotonic(), epoch, "ended")
	<-done
	return nil
}

func (r *recorder) write(ctx context.Context, epoch uint64) {
	for r.writes && ctx.Err() == nil {
		r.written++
		name, value := fmt.Sprintf("c%d", r.written%4), fmt.Sprintf("%d-%d", epoch, r.written)
		r.record(monotonic(), epoch, "sent "+name+"="+value)
		if err := coordinator.WriteCheckpoints(ctx, map[string]string{name: value}); err != nil {
			log.Print(err)
		} else {
			r.record(monotonic(), epoch, "confirmed "+name+"="+value)
		}
		time.Sleep(300 * time.Millisecond)
	}
}

func (r *recorder) record(nanos int64, epoch uint64, text string) {
	fmt.Println(nanos, r.pool, epoch, text)
}

// monotonic reads CLOCK_MONOTONIC. The package time shows only its differences.
func monotonic() int64 {
	const clockMonotonic = 1
	var now syscall.Timespec
	if _, _, err := syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockMonotonic, uintptr(unsafe.Pointer(&now)), 0); err != 0 {
		log.Fatal(err)
	}
	return now.Nano()
}
