package group_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
)

// connected returns the register at each node, after shape has changed each link.
func connected(c *cluster, shape func(from, to string)) (registers []*group.Register[string]) {
	for id := machine.NodeID(1); id <= 3; id++ {
		registers = append(registers, register[string](c, id))
		require.NoError(c.t, registers[id-1].Join(c.t.Context()))
		for other := range peers {
			shape(fmt.Sprint("node", id), fmt.Sprint("node", other))
		}
	}
	time.Sleep(5 * time.Second)
	return registers
}

// set stores a value that takes some time to compute.
func set(r *group.Register[string], value string, cost, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return r.Update(ctx, func(string) (string, error) {
		time.Sleep(cost)
		return value, nil
	})
}

func TestNodesTakeTurnsOverSlowLinks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		var all sync.WaitGroup
		for _, r := range connected(c, func(from, to string) { c.network.Delay(from, to, 30*time.Millisecond, 40*time.Millisecond) }) {
			all.Go(func() {
				for range 30 {
					assert.NoError(t, set(r, "v", 0, 2*time.Second))
				}
			})
		}
		all.Wait()
	})
}

func TestALargeValueCrossesASlowLinkOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		registers, value := connected(c, func(from, to string) { c.network.Slow(from, to, 50_000) }), strings.Repeat("x", 200_000)
		require.NoError(t, set(registers[0], value, 0, time.Minute))
		time.Sleep(10 * time.Second)
		for _, r := range registers {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second) // half the time of a copy
			got, err := r.Read(ctx)
			cancel()
			require.NoError(t, err)
			require.Equal(t, value, got)
		}
	})
}

func TestOverload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		r := connected(c, func(string, string) {})[0]
		offer := func(calls int, gap time.Duration) int {
			var served atomic.Int32
			var all sync.WaitGroup
			for range calls {
				all.Go(func() {
					if set(r, "v", 50*time.Millisecond, 2*time.Second) == nil {
						served.Add(1)
					}
				})
				time.Sleep(gap)
			}
			all.Wait()
			return int(served.Load())
		}
		require.Equal(t, 38, offer(38, 0), "a burst that fits into its deadlines")
		require.Greater(t, offer(1000, 5*time.Millisecond), 90, "100 calls fit into these 5 s")
	})
}
