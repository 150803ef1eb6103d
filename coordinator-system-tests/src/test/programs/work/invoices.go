// Program of the contract for work, with the Go client: WAY POOL URL [VARIANT]. ../README.md describes it.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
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

func takesOrder(order string) bool { return os.Remove(order) == nil }

func isVariant(name string) bool { return len(os.Args) > 4 && os.Args[4] == name }

func runJob(ctx context.Context, _ time.Time) error {
	event("began")
	for i := 0; i < maxSteps && !isOrdered("finish") && !takesOrder("finish-once"); i++ {
		if isOrdered("fail") || takesOrder("fail-once") {
			return errors.New("no access with Tr0ub4dor")
		}
		if ctx.Err() != nil {
			event("interrupted")
			if isVariant("throws") {
				return errors.New("no access with Tr0ub4dor")
			}
			return nil
		}
		time.Sleep(pause)
	}
	event("finished")
	return nil
}

func leaveChild(context.Context, time.Time) error {
	child := exec.Command("sh", "child")
	child.Stdout = os.Stdout
	return child.Start()
}

func schedule(member *coordinator.Member) error {
	switch {
	case isVariant("child"):
		return member.Schedule("invoices", coordinator.Delay(time.Hour), leaveChild)
	case isVariant("rarely"):
		return member.Schedule("invoices", coordinator.Cron("0 0 1 1 * UTC"), runJob)
	default:
		return member.Schedule("invoices", coordinator.Delay(time.Second), runJob)
	}
}

func main() {
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	member := coordinator.Member{Pool: os.Args[2], Instance: "a", Nodes: os.Args[3:4]}
	if os.Args[1] == "run" {
		log.Print(member.Run(ctx, sendInvoices))
		return
	}
	if err := schedule(&member); err != nil {
		log.Fatal(err)
	}
	log.Print(member.Run(ctx, nil))
}
