// Prints when this instance is primary.
//
//	COORDINATOR_URLS=http://n1:7402,http://n2:7402,http://n3:7402 go run member.go POOL INSTANCE
//
// Uses the module in clients/go. Guide: docs/guide/go.md
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"coordinator"
)

func main() {
	if len(os.Args) != 3 || os.Args[1] == "" || os.Args[2] == "" {
		fmt.Fprintln(os.Stderr, "usage: COORDINATOR_URLS=http://n1:7402,http://n2:7402 member POOL INSTANCE")
		os.Exit(2)
	}
	pool, instance := os.Args[1], os.Args[2]

	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()
	member := coordinator.Member{Pool: pool, Instance: instance}
	err := member.Run(ctx, work) // whenever this instance is primary
	if err != nil {
		log.Fatal(err)
	}
}

func work(ctx context.Context, epoch uint64) error {
	fmt.Printf("primary epoch=%d\n", epoch)
	defer fmt.Println("standby")
	for ctx.Err() == nil {
		select { // do a part of the work here, and pass the epoch to everything that it writes
		case <-ctx.Done():
		case <-time.After(10 * time.Second):
		}
	}
	return nil
}
