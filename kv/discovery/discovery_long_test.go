//go:build extended

package discovery_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestAKeyIsRegisteredAgainAfterItsLeaseIsLost(t *testing.T) {
	singleLog(t, func(t *testing.T, c *replicatedtest.Cluster, at func(machine.NodeID) *client.Store) {
		ctx, owner := within(t, time.Hour), c.Leader()
		next := pull(t, discovery.Follow[int](ctx, client.New(c.Dial()), "api/"))
		expect := func(want map[string]int) {
			t.Helper()
			got, err := next()
			require.NoError(t, err)
			require.Equal(t, want, got)
		}
		expect(map[string]int{})
		r, err := discovery.Register(within(t, time.Second), at(owner), "api/a", 1, 3*time.Second)
		require.NoError(t, err)
		expect(map[string]int{"a": 1})
		time.Sleep(time.Minute)
		require.NoError(t, r.Err())

		c.Isolate(owner)
		expect(map[string]int{})
		require.ErrorIs(t, r.Err(), client.ErrLost)
		time.Sleep(time.Minute)
		c.Rejoin(owner)
		expect(map[string]int{"a": 1})
		time.Sleep(time.Minute)
		require.NoError(t, r.Err())

		require.NoError(t, r.Close(ctx))
		_, err = kv.In[int](at(owner), "api/").Get(ctx, "a")
		require.ErrorIs(t, err, kv.ErrNotFound)
		require.Error(t, r.Err())
	})
}
