// Programs for the Go client: PROGRAM POOL URL. README.md describes them.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"sync"
	"time"

	"coordinator"
)

var begin = time.Now()

func event(format string, values ...any) {
	fmt.Printf("EVENT %d %s\n", time.Since(begin).Milliseconds(), fmt.Sprintf(format, values...))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// severalJobs has jobs that each last until all have begun.
func severalJobs(shop *coordinator.Membership) {
	names := []string{"invoices", "reminders", "cleanup"}
	var allBegan sync.WaitGroup
	allBegan.Add(len(names))
	for _, name := range names {
		name := name
		check(shop.Schedule(name, coordinator.Delay(24*time.Hour), func(context.Context, time.Time) error {
			event("ran %s", name)
			allBegan.Done()
			allBegan.Wait()
			return nil
		}))
		event("called %s", name)
	}
	allBegan.Wait()
}

func ticks(shop *coordinator.Membership) {
	check(shop.Schedule("tick", coordinator.Cron("* * * * * *"), func(_ context.Context, due time.Time) error {
		event("tick %d", due.Unix())
		return nil
	}))
	check(shop.Wait())
}

func main() {
	programs := map[string]func(*coordinator.Membership){"several-jobs": severalJobs, "ticks": ticks}
	ctx, cancel := context.WithCancel(context.Background())
	shop, err := coordinator.Member{Pool: os.Args[2], Nodes: os.Args[3:]}.Start(ctx, nil)
	check(err)
	programs[os.Args[1]](shop)
	cancel()
	check(shop.Wait())
	event("closed")
}
