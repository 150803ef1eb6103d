package coordinator

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestNextEpochReceivesTheCheckpoints(t *testing.T) {
	expect := func(ctx context.Context, values map[string]string, prefix string) {
		t.Helper()
		var failed *CheckpointError
		err := WriteCheckpoints(ctx, values)
		if prefix == "" && err != nil || prefix != "" && (!errors.As(err, &failed) || !strings.HasPrefix(err.Error(), prefix)) {
			t.Errorf("expected %q, got %v", prefix, err)
		}
	}
	ctx, leave := context.WithTimeout(context.Background(), patience)
	defer leave()
	var first context.Context
	var received Checkpoints

	err := quiet(Member{Pool: "billing", Instance: "a", Standalone: true}).Run(ctx, func(ctx context.Context, _ uint64) error {
		if first != nil {
			expect(first, map[string]string{"offset": "late"}, "NOT_PRIMARY")
			received = ReadCheckpoints(ctx)
			leave()
			expect(ctx, map[string]string{"offset": "3"}, "")
			return nil
		}
		first = ctx
		expect(ctx, map[string]string{"offset": "1", "big": strings.Repeat("é", 2000)}, "")
		expect(ctx, map[string]string{"more": strings.Repeat("x", 100)},
			"TOO_LARGE: checkpoints may have at most 4096 bytes, would have 4114")
		expect(ctx, map[string]string{"a b": "1"}, "INVALID")
		expect(ctx, map[string]string{"a": "\xff"}, "INVALID")
		expect(ctx, map[string]string{"offset": "2", "big": ""}, "")
		return nil
	})

	if err != nil || !reflect.DeepEqual(received, Checkpoints{Values: map[string]string{"offset": "2"}}) {
		t.Error(err, received)
	}
}

func TestInvalidLeaseOrSpreadFailsAtOnce(t *testing.T) {
	for _, member := range []Member{{LeaseTTL: 20}, {LeaseTTL: 4 * time.Hour}, {Spread: true, Priority: 1000}} {
		member.Pool, member.Instance = "billing", "a"
		if err := member.validate(); !errors.Is(err, ErrRejected) {
			t.Error(member, err)
		}
	}
}
