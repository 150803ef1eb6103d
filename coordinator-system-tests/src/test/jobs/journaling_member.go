// Instance with jobs, with the Go client. JobClient.java describes its arguments, and JobJournal.java its journal.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"coordinator"
)

type journal struct {
	file     *os.File
	instance string
}

func main() {
	if err := run(os.Args[1], os.Args[2], os.Args[3], os.Args[4], os.Args[5:]); err != nil {
		log.Fatal(err)
	}
}

func run(pool, instance, nodes, journalFile string, jobs []string) error {
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()
	file, err := os.OpenFile(journalFile, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	notes := journal{file, instance}

	member := coordinator.Member{Pool: pool, Instance: instance, Nodes: strings.Split(nodes, ",")}
	for _, description := range jobs {
		if err := schedule(&member, description, notes); err != nil {
			return err
		}
	}
	return member.Run(ctx, func(ctx context.Context, epoch uint64) error {
		notes.add("WORKING", epoch, "-", 0)
		<-ctx.Done()
		return nil
	})
}

func schedule(member *coordinator.Member, description string, notes journal) error {
	fields := strings.Split(description, ";")
	name, cron, millis, repeats := fields[0], fields[1], fields[2], fields[3]
	duration, err := time.ParseDuration(millis + "ms")
	if err != nil {
		return err
	}
	var options []coordinator.JobOption
	if repeats == "true" {
		options = append(options, coordinator.RepeatInterrupted())
	}
	return member.Schedule(name, coordinator.Cron(cron), func(ctx context.Context, due time.Time) error {
		epoch := coordinator.Epoch(ctx)
		notes.add("STARTED", epoch, name, due.Unix())
		select {
		case <-time.After(duration):
			notes.add("FINISHED", epoch, name, due.Unix())
		case <-ctx.Done():
			notes.add("ABORTED", epoch, name, due.Unix())
		}
		return nil
	}, options...)
}

func (j journal) add(step string, epoch uint64, job string, due int64) {
	if _, err := fmt.Fprintln(j.file, step, time.Now().UnixMilli(), j.instance, epoch, job, due); err != nil {
		log.Fatal(err)
	}
}
