// Programs with wrapped jobs for the Go client: PROGRAM POOL URL. README.md describes them.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"coordinator"
)

var (
	begin = time.Now()
	shop  *coordinator.Membership
)

func event(format string, values ...any) {
	fmt.Printf("EVENT %d %s\n", time.Since(begin).Milliseconds(), fmt.Sprintf(format, values...))
}

// wrap passes the number of each run to the job, because a Job has no parameter.
func wrap(job func(run int)) coordinator.Job {
	var runs atomic.Int32
	return shop.PrimaryOnly(func(context.Context, uint64) error {
		job(int(runs.Add(1)) - 1)
		return nil
	})
}

// together calls each number in a goroutine of its own, as a scheduler does, and waits for all.
func together(count int, call func(number int)) {
	var calls sync.WaitGroup
	calls.Add(count)
	for i := 0; i < count; i++ {
		go func(number int) {
			defer calls.Done()
			call(number)
		}(i)
	}
	calls.Wait()
}

func severalJobs() {
	names := []string{"invoices", "reminders", "cleanup"}
	next := wrap(func(run int) { event("ran %s", names[run]) })
	together(len(names), func(number int) {
		event("called %s", names[number])
		next.Run()
	})
}

func besideLongJob() {
	began, mayEnd := make(chan bool, 2), make(chan struct{})
	var hasLongReturned atomic.Bool
	job := wrap(func(run int) {
		if run > 0 || hasLongReturned.Load() {
			event("ran short")
			return
		}
		event("ran long")
		began <- true
		<-mayEnd
	})
	event("called long")
	go func() {
		job.Run()
		hasLongReturned.Store(true)
		began <- false
	}()
	<-began
	job.Run()
	close(mayEnd)
}

func ticks() {
	job := wrap(func(run int) {
		event("began %d", run)
		time.Sleep(500 * time.Millisecond)
		event("ended %d", run)
	})
	together(2, func(tick int) {
		time.Sleep(time.Duration(tick) * 4 * time.Second)
		event("called %d", tick)
		job.Run()
	})
}

func drain(context.Context, uint64) error {
	shop.Unelectable("maintenance")
	step := wrap(func(int) { time.Sleep(250 * time.Millisecond) })
	for steps := 0; steps < 60; steps++ {
		if step() != nil {
			event("loop refused")
			return nil
		}
	}
	event("loop gave up")
	return nil
}

func endlessLoop() {
	for i := 0; i < 1200 && shop.PrimaryOnly(drain)() != nil; i++ {
		time.Sleep(50 * time.Millisecond)
	}
}

func main() {
	programs := map[string]func(){
		"several-jobs": severalJobs, "beside-long-job": besideLongJob, "ticks": ticks, "endless-loop": endlessLoop,
	}
	ctx, cancel := context.WithCancel(context.Background())
	var err error
	if shop, err = (coordinator.Member{Pool: os.Args[2], Instance: "a", Nodes: os.Args[3:]}).Start(ctx, nil); err != nil {
		log.Fatal(err)
	}
	programs[os.Args[1]]()
	cancel()
	if err := shop.Wait(); err != nil {
		log.Fatal(err)
	}
	event("closed")
}
