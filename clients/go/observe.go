//go:build faults

package coordinator

import "context"

// ObserveCheckIns exists only for the fault runs of this project. It calls begin before each check-in of the members that
// start later. What begin returns receives the response before the member does: nil if the check-in has failed.
func ObserveCheckIns(begin func(pool string) func(response []byte)) {
	plain := newTransport
	newTransport = func(m Member) transport { return observedTransport{plain(m), m.Pool, begin} }
}

type observedTransport struct {
	transport
	pool  string
	begin func(pool string) func(response []byte)
}

func (t observedTransport) send(ctx context.Context, r *request) outcome {
	if r.leaves {
		return t.transport.send(ctx, r)
	}
	end := t.begin(t.pool)
	result := t.transport.send(ctx, r)
	if result.err == nil && result.status == 200 {
		end(result.body)
	} else {
		end(nil)
	}
	return result
}
