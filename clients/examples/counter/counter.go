// Counts the primaries of a pool in a checkpoint.
//
//	COORDINATOR_URLS=http://n1:7402,http://n2:7402,http://n3:7402 go run counter.go POOL INSTANCE
//
// Guide: docs/guide/checkpoints.md
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"coordinator"
)

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: counter POOL INSTANCE")
	}
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()
	member := coordinator.Member{Pool: os.Args[1], Instance: os.Args[2], LeaseTTL: 20 * time.Second, Spread: true}
	if err := member.Run(ctx, work); err != nil {
		log.Fatal(err)
	}
}

func work(ctx context.Context, _ uint64) error {
	count, _ := strconv.Atoi(coordinator.ReadCheckpoints(ctx).Values["count"]) // 0 if there is none
	err := coordinator.WriteCheckpoints(ctx, map[string]string{"count": strconv.Itoa(count + 1)})
	if err != nil {
		return err
	}
	fmt.Println("primary number", count+1)
	<-ctx.Done()
	return nil
}
