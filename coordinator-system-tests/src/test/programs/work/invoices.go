// Program of the contract for work, with the Go client: WAY POOL URL. ../README.md describes it.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"coordinator"
)

const (
	maxSteps = 6000
	pause    = 50 * time.Millisecond
)

var begin = time.Now()

func event(text string) { fmt.Printf("EVENT %d %s\n", time.Since(begin).Milliseconds(), text) }

func isOrdered(order string) bool {
	_, err := os.Stat(order)
	return err == nil
}

func sendInvoices(ctx context.Context, _ uint64) error {
	event("began")
	wasAsked := false
	for i := 0; i < maxSteps && !isOrdered("finish"); i++ {
		if isOrdered("fail") {
			return errors.New("no access with Tr0ub4dor")
		}
		if !wasAsked && ctx.Err() != nil {
			wasAsked = true
			event("asked")
		}
		time.Sleep(pause)
	}
	event("finished")
	return nil
}

// schedule calls the job until it isn't skipped.
func schedule(job coordinator.Job) {
	err := job()
	for i := 0; i < maxSteps && errors.Is(err, coordinator.ErrNotPrimary); i++ {
		event("caller skipped")
		time.Sleep(pause)
		err = job()
	}
	if err != nil {
		event("caller failed")
	} else {
		event("caller ran")
	}
}

func main() {
	member := coordinator.Member{Pool: os.Args[2], Instance: "a", Nodes: os.Args[3:]}
	if os.Args[1] == "run" {
		log.Fatal(member.Run(context.Background(), sendInvoices))
	}
	shop, err := member.Start(context.Background(), nil)
	if err != nil {
		log.Fatal(err)
	}
	schedule(shop.PrimaryOnly(sendInvoices))
	log.Fatal(shop.Wait())
}
