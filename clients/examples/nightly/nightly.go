// Runs a job each night, on one of the instances of a pool.
//
//	COORDINATOR_URLS=http://n1:7402,http://n2:7402,http://n3:7402 go run nightly.go
//
// Guide: docs/guide/go.md
package main

import (
	"context"
	"fmt"
	"log"
	"os/signal"
	"syscall"
	"time"

	"coordinator"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()
	member := coordinator.Member{Pool: "billing"}
	member.Schedule("invoices", coordinator.Cron("0 3 * * * Europe/Berlin"), sendInvoices)
	return member.Run(ctx, nil) // also returns an error of Schedule
}

func sendInvoices(ctx context.Context, due time.Time) error {
	fmt.Printf("invoices for %s epoch=%d\n", due.Format(time.RFC3339), coordinator.Epoch(ctx))
	return nil
}
