// Instance in many pools, with the Go client. SwitchoverTimes.java describes its arguments and its output.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"coordinator"
)

func main() {
	ended := make(chan error)
	for _, pool := range os.Args[3:] {
		go func(pool string) { ended <- run(pool, os.Args[1], strings.Split(os.Args[2], ",")) }(pool)
	}
	log.Fatal(<-ended)
}

func run(pool, instance string, nodes []string) error {
	member := coordinator.Member{Pool: pool, Instance: instance, Nodes: nodes}
	member.OnPrimaryChange = func(primary *coordinator.Primary) {
		if primary != nil && primary.Instance != instance {
			fmt.Println("knows", pool)
		}
	}
	return member.Run(context.Background(), func(ctx context.Context, _ uint64) error {
		fmt.Println("works", pool)
		for ctx.Err() == nil {
			if strings.HasSuffix(pool, "-writing") {
				if err := coordinator.WriteCheckpoints(ctx, map[string]string{"offset": time.Now().String()}); err != nil {
					return err
				}
			}
			select {
			case <-time.After(10 * time.Second):
			case <-ctx.Done():
			}
		}
		return nil
	})
}
