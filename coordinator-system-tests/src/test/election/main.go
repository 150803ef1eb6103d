// Instances of the election benchmark, with a Go client. GoInstances.java describes the arguments, the input and the output.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

// instance is one candidate, with a connection of its own.
type instance struct {
	pool, node           string
	number               int // counts the instances of the pool, from 1
	ca, certificate, key string
}

func (i instance) report(event string, nanos int64) {
	fmt.Println(event, i.pool, i.number, nanos)
}

// reportWhenJoined waits for a standby. A primary has joined when it works.
func (i instance) reportWhenJoined(ctx context.Context, hasJoined func() bool) {
	for i.number > 1 && ctx.Err() == nil {
		time.Sleep(20 * time.Millisecond)
		if hasJoined() {
			i.report("joined", monotonicNanos())
			return
		}
	}
}

func main() {
	stops := map[string]func(){}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		words := strings.Fields(input.Text())
		number, err := strconv.Atoi(words[2])
		must(err)
		i := instance{pool: words[1], number: number, ca: os.Args[1], certificate: os.Args[2], key: os.Args[3]}
		name, begin := words[1]+" "+words[2], monotonicNanos()
		if words[0] == "start" {
			i.node = words[3]
			stops[name] = i.start()
			i.report("started", begin)
		} else {
			stops[name]()
			delete(stops, name)
			i.report("stopped", begin)
		}
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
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
