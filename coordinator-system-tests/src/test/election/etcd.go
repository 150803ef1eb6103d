//go:build etcd

package main

import (
	"context"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
	"go.etcd.io/etcd/pkg/transport"
)

const leaseSeconds = 120

// start campaigns with etcd's own client, and returns the orderly shutdown.
func (i instance) start() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	tls, err := transport.TLSInfo{TrustedCAFile: i.ca, CertFile: i.certificate, KeyFile: i.key}.ClientConfig()
	must(err)
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{"https://" + i.node}, TLS: tls})
	must(err)
	session, err := concurrency.NewSession(client, concurrency.WithTTL(leaseSeconds))
	must(err)
	election := concurrency.NewElection(session, i.pool)
	campaign := make(chan error, 1)
	go func() {
		err := election.Campaign(ctx, "")
		if err == nil {
			i.report("working", monotonicNanos())
		}
		campaign <- err
	}()
	go i.reportWhenJoined(ctx, func() bool {
		candidates, err := client.Get(ctx, i.pool+"/", clientv3.WithPrefix(), clientv3.WithCountOnly())
		return err == nil && candidates.Count >= int64(i.number)
	})
	return func() {
		cancel()
		if <-campaign == nil {
			must(election.Resign(context.Background()))
		}
		session.Orphan()
		_ = client.Close() // reports only that it has cancelled its own context
	}
}
