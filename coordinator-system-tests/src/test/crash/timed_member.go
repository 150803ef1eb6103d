// Instance of the crash benchmark, with the Go client. CrashClient.java describes its arguments and its output.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"syscall"
	"unsafe"

	"coordinator"
)

func main() {
	pool, instance, nodes, authority, state := os.Args[1], os.Args[2], os.Args[3:4], os.Args[4], os.Args[5]
	input := bufio.NewScanner(os.Stdin)
	fmt.Println("ready")
	if !input.Scan() {
		return
	}

	joining := monotonicNanos()
	member := coordinator.Member{
		Pool: pool, Instance: instance, Nodes: nodes, CA: authority, EndsWithProcess: state == "", StateDir: state,
	}
	_, err := member.Start(context.Background(), func(ctx context.Context, epoch uint64) error {
		fmt.Println("working", monotonicNanos(), joining, epoch)
		<-ctx.Done()
		fmt.Println("stopped")
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
	input.Scan()
}

// monotonicNanos reads CLOCK_MONOTONIC, which the package time doesn't expose.
func monotonicNanos() int64 {
	const clockMonotonic = 1
	var now syscall.Timespec
	if _, _, err := syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockMonotonic, uintptr(unsafe.Pointer(&now)), 0); err != 0 {
		log.Fatal(err)
	}
	return now.Nano()
}
