package cluster

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/causal"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var _ discovery.Store = (*Client)(nil)

func (w *world) client(tls *replicated.TLS, nodes ...machine.NodeID) *Client {
	var addresses []string
	for _, id := range nodes {
		addresses = append(addresses, address(id))
	}
	c, err := Dial(within(w.t, time.Minute), addresses, replicated.ClientConfig{Network: w.net.Host("client"), TLS: tls})
	require.NoError(w.t, err)
	w.t.Cleanup(func() { require.NoError(w.t, c.Close(w.t.Context())) })
	return c
}

func siblings(ctx context.Context, t *testing.T, s kv.Mixed, level kv.Consistency, key string) []string {
	t.Helper()
	found, err := s.Weak(level).Read(ctx, key)
	require.NoError(t, err)
	return found.Values
}

func TestAClientLeavesANodeThatTimesOut(t *testing.T) {
	simulate(t, 1, small, func(t *testing.T, w *world) {
		c := w.client(nil, 1)
		_, err := kv.In[int](c, "").Put(within(t, time.Minute), "k", 1) // now it knows the members
		require.NoError(t, err)
		w.net.Isolate(name(1))
		w.net.Heal("client", name(1))
		w.net.Heal(name(1), "client")
		keys, write := c.Weak(kv.Eventual), kv.Write{Key: "k", Value: "v"}
		require.ErrorIs(t, keys.Write(within(t, time.Second), write), context.DeadlineExceeded)
		require.NoError(t, keys.Write(within(t, time.Second), write))
	})
}

func TestAClientKeepsItsSessionAcrossNodes(t *testing.T) {
	simulate(t, 1, small, func(t *testing.T, w *world) {
		ctx, c := kv.WithSession(within(t, time.Hour), new(kv.Session)), w.client(nil, 1)
		for _, level := range []kv.Consistency{kv.Strong, kv.Causal, kv.Eventual} {
			_, err := kv.In[int](c, "n/", level).LastWriteWins().Update(ctx, "k", func(int) (int, error) { return int(level) + 1, nil })
			require.NoError(t, err)
			all, _, err := kv.In[int](c, "n/", level).All(ctx)
			require.NoError(t, err)
			require.Equal(t, int(level)+1, all[0].Value)
		}
		keys := c.Weak(kv.Causal)
		require.ErrorIs(t, keys.Write(ctx, kv.Write{Key: "k", Value: strings.Repeat("x", 9<<20)}), causal.ErrTooLarge)
		require.ErrorIs(t, c.Split(ctx, "m"), shard.ErrStatic)

		// Only node 1 has the write, and only the client reaches that node.
		w.net.Isolate(name(1))
		w.net.Heal("client", name(1))
		w.net.Heal(name(1), "client")
		require.NoError(t, keys.Write(ctx, kv.Write{Key: "k", Value: "mine"}))
		w.crash(1)
		_, err := keys.Read(kv.WithSession(within(t, 10*time.Second), kv.SessionOf(ctx)), "k")
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorIs(t, err, replicated.ErrNotApplied)
		require.Empty(t, siblings(within(t, time.Minute), t, c, kv.Causal, "k"), "without a session, another node responds")
		w.start(1)
		require.Equal(t, []string{"mine"}, siblings(ctx, t, c, kv.Causal, "k"), "the client goes back to node 1")
		require.Equal(t, []string{"mine"}, siblings(ctx, t, w.client(nil, 1), kv.Causal, "k"), "Dial needs no majority")

		// The response to a write is lost.
		w.net.Cut(name(1), "client")
		require.ErrorIs(t, keys.Write(ctx, kv.Write{Key: "once", Value: "v"}), replicated.ErrUnknown)
		w.net.Rejoin(name(1))
		time.Sleep(10 * time.Second)
		require.Equal(t, []string{"v"}, siblings(ctx, t, w.at(2), kv.Causal, "once"))

		log, err := replicated.Dial(ctx, []string{address(2)}, replicated.ClientConfig{Network: w.net.Host("client")})
		require.NoError(t, err)
		defer func() { require.NoError(t, log.Close()) }()
		_, err = kv.In[int](kvclient.New(log), "").Put(ctx, "k", 1)
		require.ErrorContains(t, err, "cluster.Dial")
	})
}

func TestOnlyMembersOfTheRingTakeRemoteWrites(t *testing.T) {
	simulate(t, 3, small, func(t *testing.T, w *world) {
		ctx := within(t, time.Hour)
		takes := func(id machine.NodeID) bool {
			c := w.client(nil, id)
			require.NoError(t, c.Weak(kv.Causal).Write(ctx, kv.Write{Key: "k"}))
			return *c.address.Load() == address(id)
		}
		w.start(4)
		require.NoError(t, w.at(1).first.Add(ctx, replicated.Member{ID: 4, Address: address(4)}))
		require.False(t, takes(4))
		require.NoError(t, w.at(1).eventual.Change(ctx, ringOf(members(1, 2, 4)))) // a Change that is interrupted
		w.crash(3)
		w.start(3)
		require.False(t, takes(3))
		require.True(t, takes(4))
		require.NoError(t, w.at(1).Change(ctx, members(1, 2, 3)...))
		require.True(t, takes(3))
	})
}
