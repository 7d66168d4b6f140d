package systems

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/sim"
	"github.com/tenet-go/tenet/internal/sim/cluster"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/replicated"
)

var scalingNodes = flag.String("nodes", "", "the cluster sizes of TestScaling, such as 3,10,30,100")

// The data and the load of each node.
const (
	keysPerNode = 32
	shardKeys   = 25 // above which a shard splits
	putPeriod   = 100 * time.Millisecond
	measuring   = time.Second
	// Time is coarse while the store grows, and nearly exact while it is measured.
	coarse, fine = 20 * time.Millisecond, 500 * time.Microsecond
)

// figure is the mean and the maximum over the nodes.
type figure struct{ mean, most float64 }

func (f figure) String() string { return fmt.Sprintf("%.0f / %.0f", f.mean, f.most) }

func (f *figure) add(v float64, nodes int) { f.mean, f.most = f.mean+v/float64(nodes), max(f.most, v) }

// rates are per node and second.
type rates struct{ writes, keepAlives, kilobytes, syncs figure }

type scale struct {
	*placedRun
	keys       []string
	shards     int
	stored     figure // keys
	idle, busy rates
	// gained are the keys of an added node, and copied those of all handoffs that it
	// causes, relative to a node's share.
	gained, copied float64
}

func (s *scale) put(key string) kv.Op { return kv.Put(key, strings.Repeat("v", 100)) }

// rest waits until the map has been settled for longer than the placer holds back,
// and returns the number of keys in the shards that have appeared.
func (s *scale) rest() (copied int) {
	last, since, interval := s.layout(1), s.w.Elapsed(), s.w.Duration("election-timeout")
	for ; s.w.Elapsed()-since < 13*interval; s.w.Sleep(interval) {
		if l := s.layout(1); l.Handoffs > 0 || !slices.EqualFunc(l.Shards, last.Shards, func(a, b client.Shard) bool { return a.Number == b.Number }) {
			for _, sh := range l.Shards {
				if !slices.ContainsFunc(last.Shards, func(old client.Shard) bool { return old.Number == sh.Number }) {
					copied += len(slices.DeleteFunc(slices.Clone(s.keys), func(key string) bool { return !sh.Span.Contains(key) }))
				}
			}
			last, since = l, s.w.Elapsed()
			s.w.Logf("the map has %d shards and %d handoffs", len(l.Shards), l.Handoffs)
		}
		if s.w.Elapsed() > 20*time.Minute {
			s.w.Failf("liveness", "the map keeps changing")
		}
	}
	s.w.Eventually(s.settled)
	return copied
}

func (s *scale) held(m *sim.Machine) (keys float64) {
	for _, p := range s.stores[s.c.Node(m.ID)].Replicas() {
		keys += float64(p.Keys)
	}
	return keys
}

func (s *scale) measure() (r rates) {
	s.w.Quantize(fine)
	defer s.w.Quantize(coarse)
	s.w.Sleep(10 * coarse)
	for _, m := range s.w.Machines {
		m.Usage = sim.Usage{}
	}
	s.w.Sleep(measuring)
	for _, m := range s.w.Machines {
		n, seconds := len(s.w.Machines), measuring.Seconds()
		r.writes.add(float64(m.Usage.Writes)/seconds, n)
		r.keepAlives.add(float64(m.Usage.KeepAlives)/seconds, n)
		r.kilobytes.add(float64(m.Usage.Sent)/1000/seconds, n)
		r.syncs.add(float64(m.Usage.Syncs)/seconds, n)
	}
	return r
}

// run loads three nodes, lets the store grow, measures it, and adds one more node.
func (s *scale) run(nodes int) {
	s.w.Quantize(coarse)
	s.w.Eventually(s.settled)
	for i := range nodes * keysPerNode {
		s.keys = append(s.keys, fmt.Sprintf("k%05d", i))
	}
	for batch := range slices.Chunk(s.keys, 1000) {
		var txn kv.Txn
		for _, key := range batch {
			txn.Then = append(txn.Then, s.put(key))
		}
		s.w.Eventually(func() error {
			return s.c.At(1, func(ctx context.Context, n *cluster.Node) error {
				_, err := s.stores[n].Strong().Txn(ctx, txn)
				return err
			})
		})
	}
	if nodes > 3 {
		s.c.Grow(nodes - 3)
	}
	s.rest()
	s.shards, s.idle = len(s.layout(1).Shards), s.measure()
	for _, m := range s.w.Machines {
		s.stored.add(s.held(m), nodes)
	}

	// A node's first write to a shard opens a connection and a session.
	s.op = func(ctx context.Context, n *cluster.Node) error {
		var all sched.WaitGroup
		errs := make([]error, s.shards)
		for i, sh := range s.stores[n].Layout().Shards {
			key := s.keys[slices.IndexFunc(s.keys, sh.Span.Contains)]
			all.Go(n.Scheduler, func() { _, errs[i] = s.stores[n].Strong().Txn(ctx, kv.Txn{Then: []kv.Op{s.put(key)}}) })
		}
		all.Wait(n.Scheduler)
		return errors.Join(errs...)
	}
	warm := s.drive(s.c.Replicas(), putPeriod)
	s.w.Sleep(putPeriod + 2*coarse)
	warm()
	s.op = func(ctx context.Context, n *cluster.Node) error {
		_, err := s.stores[n].Strong().Txn(ctx, kv.Txn{Then: []kv.Op{s.put(s.keys[n.Rand().IntN(len(s.keys))])}})
		return err
	}
	stop := s.drive(s.c.Replicas(), putPeriod)
	s.busy = s.measure()
	stop()

	s.op = doNothing
	share := float64(3*len(s.keys)) / float64(nodes+1)
	s.rest() // the load may have moved shards
	s.c.Grow(1)
	s.copied = float64(s.rest()) / share
	s.gained = s.held(s.w.Machines[nodes]) / share
}

// startShards starts a node without the causal and eventual keys.
func (s *scale) startShards(n *cluster.Node, config replicated.Config) (func(context.Context) error, error) {
	server, err := replicated.Open(config)
	if err != nil {
		return nil, err
	}
	placement := client.Placement{ReplicationFactor: s.factor, ShardBytes: int64(s.w.Int("shard-bytes"))}
	store, err := client.Start(context.Background(), server, client.Config{Placement: placement})
	if err != nil {
		return nil, errors.Join(err, server.Close())
	}
	n.Groups, s.stores[n] = store.Nodes()[:1], store
	return func(ctx context.Context) error { return errors.Join(cluster.Closed(store.Close(ctx)), server.Close()) }, nil
}

func addLearners(ctx context.Context, n *cluster.Node, after []replicated.Member) error {
	members := n.Groups[0].Members()
	for _, m := range after[len(members):] {
		members = append(members, replicated.Member{ID: m.ID, Kind: replicated.Learner, Address: m.Address})
	}
	return n.Groups[0].Change(ctx, members...)
}

func doNothing(context.Context, *cluster.Node) error { return nil }

// TestScaling prints the table of docs/placement.md. It checks each size against
// fixed, loose bounds, and does not compare the sizes with each other.
func TestScaling(t *testing.T) {
	sizes := *scalingNodes
	if sizes == "" {
		if sizes = "3"; sample.Full() {
			sizes = "3,10,30"
		}
	}
	t.Log("nodes | shards | keys | idle: writes, keep-alives, kB | busy: writes, kB, syncs | added node: gained, copied")
	for size := range strings.SplitSeq(sizes, ",") {
		nodes, err := strconv.Atoi(size)
		require.True(t, err == nil && nodes >= 3, "-nodes has %q, expected numbers from 3", size)
		var s scale
		scenario(t, sample.Seed(t), "quiet=on election-timeout=500ms shard-bytes=6000 snapshot-bytes=1048576", func(r *placedRun) sim.Service {
			s.placedRun, r.op, r.open, r.change = r, doNothing, s.startShards, addLearners
			return sim.Service{Node: r.c.Service().Node, Check: func() { s.run(nodes) }}
		})
		t.Logf("| %d | %d | %v | %v | %v | %v | %v | %v | %v | %.2f | %.2f |", nodes, s.shards, s.stored,
			s.idle.writes, s.idle.keepAlives, s.idle.kilobytes, s.busy.writes, s.busy.kilobytes, s.busy.syncs, s.gained, s.copied)
		require.InDelta(t, 3*keysPerNode, s.stored.mean, 0.01)
		require.Less(t, s.stored.most, s.stored.mean+shardKeys)
		require.Less(t, s.busy.syncs.mean, 5*float64(time.Second/putPeriod), "syncs")
		require.Less(t, s.busy.writes.mean, 100*float64(time.Second/putPeriod), "writes")
		require.InDelta(t, 1, s.gained, 0.35, "a shard is up to a quarter of the share")
		require.Less(t, s.copied, 2.0, "a node that has given up a shard may get a smaller one")
	}
}
