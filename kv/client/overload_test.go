package client

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// overloadedLog rejects every command that has a deadline.
type overloadedLog struct{ *replicated.Client }

func (l overloadedLog) Do(ctx context.Context, command string) (string, error) {
	if _, ok := ctx.Deadline(); ok {
		return "", fmt.Errorf("%w: %w", replicated.ErrNotApplied, replicated.ErrOverloaded)
	}
	return l.Client.Do(ctx, command)
}

func TestLeaseSurvivesOverload(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		lease, err := New(overloadedLog{c.Dial()}).Lease(t.Context(), 3*time.Second)
		require.NoError(t, err)
		time.Sleep(6 * time.Second) // virtual
		require.NoError(t, context.Cause(lease.Context()))
	})
}

func TestALeaseOutlastsAQueueThatIsLongerThanItsTTL(t *testing.T) {
	const ttl = 3 * time.Second
	config := replicatedtest.Config{
		App: func() rsm.StateMachine { return NewService() },
		Change: func(c *replicated.Config) {
			c.Limits = replicated.DefaultLimits
			c.Limits.Outstanding = 2 // with the delay below, 20 commands a second
		},
	}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		for _, node := range []string{"node1", "node2", "node3"} {
			c.Network.Delay("client", node, 100*time.Millisecond, 100*time.Millisecond)
		}
		c.Leader()
		store := New(c.Dial())
		lease, err := store.Lease(t.Context(), ttl)
		require.NoError(t, err)

		began := time.Now()
		var burst sync.WaitGroup
		for range 200 {
			burst.Go(func() {
				_, err := store.Do(t.Context(), &kv.Txn{Then: []kv.Op{kv.Put("a", "1")}})
				assert.NoError(t, err)
			})
		}
		burst.Wait()
		require.Greater(t, time.Since(began), 2*ttl, "the virtual time of the burst")
		require.NoError(t, context.Cause(lease.Context()))
	})
}

// slowLessor takes the listed times for its first calls, and none for later ones.
type slowLessor struct{ delays []time.Duration }

func (s *slowLessor) Do(ctx context.Context, _ kv.Action) (kv.Answer, error) {
	if len(s.delays) > 0 {
		select {
		case <-time.After(s.delays[0]): // virtual
		case <-ctx.Done():
		}
		s.delays = s.delays[1:]
	}
	return kv.Answer{}, ctx.Err()
}

func TestALeaseIsRenewedInTimeAfterASlowCall(t *testing.T) {
	const ttl = 10 * time.Second
	// The first call is the grant.
	for name, delays := range map[string][]time.Duration{
		"a slow grant":      {8 * time.Second},
		"two slow renewals": {0, 6 * time.Second, 3 * time.Second},
		"every call slow":   slices.Repeat([]time.Duration{4 * time.Second}, 10),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				lease, err := NewLease(t.Context(), &slowLessor{delays}, ttl)
				require.NoError(t, err)
				for range 600 {
					time.Sleep(ttl / 100) // virtual
					require.NoError(t, lease.Context().Err())
				}
			})
		})
	}
}
