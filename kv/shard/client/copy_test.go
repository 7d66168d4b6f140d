//go:build extended

package client

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

var manualPlacement = Placement{ReplicationFactor: 3, ShardBytes: -1}

// runHandoffs runs f on three nodes whose shards split and merge only on request.
func runHandoffs(t *testing.T, f func(ctx context.Context, t *testing.T, c *cluster)) {
	t.Helper()
	run(t, replicated.Raft, func(ctx context.Context, t *testing.T, c *cluster) {
		c.config.Placement = manualPlacement
		for _, id := range nodes {
			c.stop(id)
			c.start(id)
		}
		for _, key := range []string{"a", "h", "p"} {
			require.NoError(t, c.stores[1].Move(ctx, key, nodes...))
		}
		f(limited(t, 5*time.Minute), t, c)
	})
}

func execute(ctx context.Context, s *Store, ops ...kv.Op) error {
	_, err := s.Strong().Txn(ctx, kv.Txn{Then: ops})
	return err
}

// during calls step again and again while a handoff runs, and once afterwards.
func during(t testing.TB, handoff func() error, step func()) {
	t.Helper()
	done := make(chan error, 1)
	go func() { done <- handoff() }()
	for len(done) == 0 {
		step()
	}
	step()
	require.NoError(t, <-done)
}

func TestALeaseExpiresWhileItsShardSplits(t *testing.T) {
	runHandoffs(t, func(ctx context.Context, t *testing.T, c *cluster) {
		s, leased := c.stores[1], kv.Put("a", "1")
		leased.Lease = 7
		const ttl = 4 * time.Second
		began := time.Now()
		for _, command := range []shard.Command{
			shard.Maintain{Action: kv.Grant{Lease: leased.Lease, TTL: 8}},
			shard.Commit{Part: shard.Part{Txn: kv.Txn{Then: []kv.Op{leased}}}},
		} {
			contents(ctx, t, s) // waits until the shard has thawed
			_, err := s.send(ctx, shard.Request{Shard: s.Layout().Shards[0].Number, Command: command})
			require.NoError(t, err)
		}
		for i := 99; len(contents(ctx, t, s)) > 0; i-- {
			require.Less(t, time.Since(began), 3*ttl)
			require.NoError(t, s.Split(ctx, "b"+strconv.Itoa(i)))
			time.Sleep(time.Second)
		}
		require.Greater(t, time.Since(began), ttl)
	})
}

func TestARetiredShardIsForgottenWithoutItsMajority(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		number, survivor := c.leader.Layout().Shards[1].Number, c.stores[c.voters[1]]
		require.NoError(t, c.leader.Move(ctx, "z", c.voters...))
		eventually(t, func() bool {
			return slices.ContainsFunc(survivor.Replicas(), func(r Replica) bool { return r.Shard == number && r.Phase == shard.Retired })
		})
		for _, id := range c.learners {
			c.crash(id)
		}
		eventually(t, func() bool { return survivor.table.Load().Gone(number) })
	})
}

// A source that cannot freeze has learned nothing about its links. A longer timeout
// would only make it wait longer for a dead target.
func TestAFailedFreezeDoesNotExtendTimeouts(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		number, s := c.leader.Layout().Shards[1].Number, c.stores[c.voters[1]]
		eventually(t, func() bool { return s.replicaOf(number) != nil })
		for _, id := range c.learners {
			c.crash(id)
		}
		copies := &copier{node: s.node, source: s.replicaOf(number)}
		eventually(t, func() bool { return !s.node.leads(copies.source) })
		id, err := s.node.first.direct(ctx, directory.Begin{From: []int{number}, To: [][]machine.NodeID{slices.Sorted(slices.Values(c.voters))}})
		require.NoError(t, err)
		begun, err := s.tableWhen(ctx, func(t *table) bool { return t.HandoffOf(number) != nil })
		require.NoError(t, err)
		require.Equal(t, directory.Abort{Handoff: id}, copies.handOff(begun.HandoffOf(number)))
		require.Equal(t, s.node.patience(), copies.timeout(0))
	})
}

// BenchmarkHandoffPause splits and merges 32 MiB while one client writes without
// a break. The three nodes share a process and a disk, and use TCP. The pause of a
// handoff is its slowest write.
func BenchmarkHandoffPause(b *testing.B) {
	ctx, s := b.Context(), startOnLoopback(b)
	require.NoError(b, s.Move(ctx, "k", nodes...))
	const pairs, batch = 32 << 10, 64
	key := func(i int) string { return fmt.Sprintf("k%07d", i%pairs) }
	value := strings.Repeat("x", 1024-int(kv.Pair{Key: key(0)}.Size()))
	for i := 0; i < pairs; i += batch {
		var puts []kv.Op
		for j := range batch {
			puts = append(puts, kv.Put(key(i+j), value))
		}
		require.NoError(b, execute(ctx, s, puts...))
	}
	writes := 0
	pause := func(handoff func(context.Context, string) error) (longest time.Duration) {
		during(b, func() error { return handoff(ctx, key(pairs/2)) }, func() {
			began := time.Now()
			require.NoError(b, execute(ctx, s, kv.Put(key(writes*7919), value)))
			writes, longest = writes+1, max(longest, time.Since(began))
		})
		_, err := s.tableWhen(ctx, func(t *table) bool { return len(t.Retired) == 0 })
		require.NoError(b, err)
		return longest
	}
	var splits, merges []time.Duration
	for b.Loop() {
		splits, merges = append(splits, pause(s.Split)), append(merges, pause(s.Merge))
	}
	b.ReportMetric(0, "ns/op")
	for name, pauses := range map[string][]time.Duration{"split": splits, "merge": merges} {
		slices.Sort(pauses)
		b.ReportMetric(pauses[len(pauses)/2].Seconds()*1000, name+"-median-ms")
		b.ReportMetric(slices.Max(pauses).Seconds()*1000, name+"-max-ms")
	}
}

// startOnLoopback starts three nodes with real disks, and returns one.
func startOnLoopback(b *testing.B) (last *Store) {
	peers := replicated.Peers{}
	for _, id := range nodes {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(b, err)
		peers[id] = l.Addr().String()
		require.NoError(b, l.Close())
	}
	for _, id := range nodes {
		server, err := replicated.Open(replicated.Config{ID: id, Peers: peers, Dir: b.TempDir()})
		require.NoError(b, err)
		s, err := Start(b.Context(), server, Config{Placement: manualPlacement})
		require.NoError(b, err)
		b.Cleanup(func() {
			_ = s.Close(b.Context()) // which has ended, so nothing is handed over
			require.NoError(b, server.Close())
		})
		last = s
	}
	return last
}

// The value needs longer than a step may take. The other source is empty, and must not freeze early.
func TestSourcesServeWhileALargeValueIsCopied(t *testing.T) {
	runHandoffs(t, func(ctx context.Context, t *testing.T, c *cluster) {
		s, large := c.stores[1], strings.Repeat("x", 3<<20)
		require.NoError(t, execute(ctx, s, kv.Put("a", large)))
		began := time.Now()
		c.limitBandwidth(300_000)
		var frozen time.Duration
		during(t, func() error { return s.Merge(ctx, "h") }, func() {
			const period = 50 * time.Millisecond
			time.Sleep(period)
			if slices.ContainsFunc(s.Replicas(), func(r Replica) bool { return r.Phase == shard.Frozen }) {
				frozen += period
			}
		})
		require.Greater(t, time.Since(began), s.node.patience())
		require.Less(t, frozen, s.node.patience()/2)
		require.True(t, contents(ctx, t, s)["a"] == large) //nolint:testifylint // Equal would print megabytes
	})
}

func TestALargeValueIsCopiedInOneHopAndBlocksNoWrite(t *testing.T) {
	runHandoffs(t, func(ctx context.Context, t *testing.T, c *cluster) {
		const rate, hop = 70_000, 10 * time.Second
		s := c.stores[1]
		c.limitBandwidth(rate)
		require.NoError(t, execute(ctx, s, kv.Put("a", strings.Repeat("x", rate*int(hop.Seconds())))))
		for _, key := range []string{"e", "d"} { // the first leaders of the targets differ
			began := time.Now()
			during(t, func() error { return s.Split(ctx, key) }, func() {
				require.NoError(t, execute(limited(t, 2*time.Second), s, kv.Put("b", "small")))
				time.Sleep(200 * time.Millisecond)
			})
			require.Less(t, time.Since(began), hop*3/2)
		}
	})
}

// A handoff commits when a majority has the copy. The third replica needs 45 s more.
func TestANodeServesWhileItsReplicaAwaitsTheCopy(t *testing.T) {
	runHandoffs(t, func(ctx context.Context, t *testing.T, c *cluster) {
		require.NoError(t, execute(ctx, c.stores[1], kv.Put("a", strings.Repeat("x", 3<<20))))
		for _, id := range nodes {
			contents(ctx, t, c.stores[id]) // waits until the node has the value
		}
		source := c.stores[1].replicaOf(c.stores[1].Layout().Shards[0].Number)
		leader, _ := source.node.Leader()
		follower := nodes[slices.IndexFunc(nodes, func(id machine.NodeID) bool { return id != leader })]
		for _, from := range nodes {
			c.network.Slow(replicatedtest.Host(from), replicatedtest.Host(follower), 70_000)
		}
		s := c.stores[follower]
		watched := make(chan error, 1)
		go func() {
			for _, err := range s.Strong().Watch(ctx, kv.Span{Key: "b"}, 0) {
				watched <- err
				return
			}
		}()
		require.NoError(t, s.Split(ctx, "e"))

		soon := limited(t, 10*time.Second)
		require.NoError(t, execute(soon, s, kv.Put("b", "small")))
		a, err := s.Strong().Get(soon, kv.Get(kv.Span{Key: "b"}), 0)
		require.NoError(t, err)
		require.Equal(t, "small", a.Results[0].Pairs[0].Value)
		require.NoError(t, <-watched)

		target := s.Layout().Shards[0].Number
		require.False(t, s.replicaOf(target).thawed.Load(), "the copy has arrived, so the test shows nothing")
		c.limitBandwidth(0)
		eventually(t, func() bool { return s.table.Load().routes[target].local() != nil })
	})
}
