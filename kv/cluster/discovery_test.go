package cluster

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// The example of package discovery, on three nodes that each run a server.
func TestAPoolDropsAServerThatDies(t *testing.T) {
	simulate(t, 4, placed, func(t *testing.T, w *world) {
		ctx, pool := within(t, time.Hour), balance.New(nil, balance.RoundRobin)
		servers := map[machine.NodeID]*discovery.Registration{}
		defer func() {
			for _, r := range servers {
				_ = r.Close(ctx) // one node is dead
			}
		}()
		for id := machine.NodeID(1); id <= 3; id++ {
			r, err := discovery.Register(ctx, w.at(id), "api/"+name(id), balance.Backend{Address: name(id)}, 5*time.Second)
			require.NoError(t, err)
			servers[id] = r
		}
		stop, err := discovery.Feed(ctx, w.at(1), "api/", pool, func(err error) { assert.NoError(t, err) })
		require.NoError(t, err)
		defer stop()
		has := func(want ...string) func() bool {
			return func() bool {
				return slices.EqualFunc(pool.Status(), want, func(s balance.Status, address string) bool { return s.Address == address })
			}
		}
		require.True(t, has("node1", "node2", "node3")())
		require.NoError(t, w.at(1).Shards().Split(ctx, "api/node2"))

		w.net.Isolate(name(2))
		until(t, "a partitioned server is dropped", has("node1", "node3"))
		w.net.Rejoin(name(2))
		until(t, "it registers again", has("node1", "node2", "node3"))
		w.crash(3)
		until(t, "a dead server is dropped", has("node1", "node2"))
		require.ErrorIs(t, servers[3].Err(), replicated.ErrClosed)
		require.NoError(t, servers[2].Close(ctx))
		until(t, "a server deregisters", has("node1"))
	})
}
