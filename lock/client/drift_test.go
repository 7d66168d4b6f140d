//go:build extended

package client

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// TestClocksThatDriftMoreThanIsStated cuts a holder off whose clock is slow. If
// the drift is stated as it is, its context ends before another one has the lock.
// If it is not, only the guard helps.
func TestClocksThatDriftMoreThanIsStated(t *testing.T) {
	for stated, both := range map[float64]bool{0.4: false, 0.01: true} {
		cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
			slow := outside(t, c, Config{Drift: stated, clock: newProcess(0.6)})
			old := must(t, slow, "a")
			other := at(t, c, 1, Config{Drift: stated})
			c.Network.Isolate("client")
			newer := must(t, other, "a")
			require.Equal(t, both, old.Context().Err() == nil, "drift stated as %v", stated)
			var guard lock.Guard
			nothing := func() error { return nil }
			require.NoError(t, guard.Do(newer.Token(), nothing))
			require.ErrorIs(t, guard.Do(old.Token(), nothing), lock.ErrOldToken)
			<-old.Context().Done()
			require.ErrorIs(t, context.Cause(old.Context()), ErrLost)
		})
	}
}

// TestClocksAsSlowAsIsStated partitions a holder whose clock is at the drift bound,
// at each phase of its renewals and of the ticks. Its timer must fire before a waiter
// with an exact clock gets the lock.
func TestClocksAsSlowAsIsStated(t *testing.T) {
	for _, drift := range []float64{defaultDrift, 0.2, maxDrift} {
		cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
			config := Config{TTL: 4 * time.Second, Drift: drift}
			waiter := at(t, c, 1, config)
			config.clock = newProcess(1 - drift)
			slow := outside(t, c, config)
			for held := time.Duration(0); held < config.TTL; held += 370 * time.Millisecond {
				old := must(t, slow, "a")
				derived, cancel := context.WithCancel(old.Context())
				time.Sleep(held) // virtual
				require.NoError(t, derived.Err(), "drift %v, held for %v", drift, held)
				c.Network.Isolate("client")
				newer := must(t, waiter, "a")
				require.ErrorIs(t, context.Cause(derived), ErrLost, "drift %v, held for %v", drift, held)
				require.Greater(t, newer.Token(), old.Token())
				cancel()
				c.Network.Rejoin("client")
				require.NoError(t, newer.Unlock(t.Context()))
			}
		})
	}
}
