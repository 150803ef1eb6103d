//go:build !etcd

package main

import (
	"context"
	"io"
	"log"
	"strconv"

	"coordinator"
)

// start joins the pool, and returns the orderly shutdown.
func (i instance) start() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	member := coordinator.Member{
		Pool: i.pool, Instance: "instance-" + strconv.Itoa(i.number), Nodes: []string{"https://" + i.node},
		CA: i.ca, Certificate: i.certificate, Key: i.key, Logger: log.New(io.Discard, "", 0),
	}
	membership, err := member.Start(ctx, func(work context.Context, _ uint64) error {
		i.report("working", monotonicNanos())
		<-work.Done()
		return nil
	})
	must(err)
	go i.reportWhenJoined(ctx, func() bool { return membership.Status().Primary != nil })
	return func() {
		cancel()
		must(membership.Wait())
	}
}
