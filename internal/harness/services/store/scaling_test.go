//go:build extended

package store

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var scalingNodes = flag.String("nodes", "3,4", "the cluster sizes of TestScaling, such as 3,10,30,100")

// The data and the load of each node.
const (
	keysPerNode = 32
	shardKeys   = 19 // above which a shard splits
	putPeriod   = 100 * time.Millisecond
	measuring   = 5 * time.Second
	// Time is coarse while the store grows. A coarse measurement would merge syncs.
	coarse, fine = 20 * time.Millisecond, 5 * time.Millisecond
)

// figure is the mean and the maximum over the nodes.
type figure struct{ mean, most float64 }

func (f figure) String() string { return fmt.Sprintf("%.0f / %.0f", f.mean, f.most) }

func (f *figure) add(v float64, nodes int) { f.mean, f.most = f.mean+v/float64(nodes), max(f.most, v) }

// rates are per node and second.
type rates struct{ messages, keepAlives, kilobytes, syncs figure }

func (r rates) frames() float64 { return r.messages.mean + r.keepAlives.mean }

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

func sameShards(a, b client.Layout) bool {
	return slices.EqualFunc(a.Shards, b.Shards, func(a, b client.Shard) bool { return a.Number == b.Number })
}

// rest waits until the map has been settled for longer than the placer holds back,
// and returns the number of keys in the shards that have appeared.
func (s *scale) rest() (copied int) {
	last, since, interval := s.layout(1), s.w.Elapsed(), s.w.Duration("election-timeout")
	for ; s.w.Elapsed()-since < 13*interval; s.w.Sleep(interval) {
		if l := s.layout(1); l.Handoffs > 0 || !sameShards(l, last) {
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
	for _, p := range shardsOf(s.c.Node(m.ID)).Replicas() {
		keys += float64(p.Keys)
	}
	return keys
}

func (s *scale) measure() (r rates) {
	s.w.Sleep(10 * coarse)
	s.w.Logf("a measurement begins")
	for _, m := range s.w.Machines {
		m.Usage = sim.Usage{}
	}
	s.w.Sleep(measuring)
	for _, m := range s.w.Machines {
		n, seconds := len(s.w.Machines), measuring.Seconds()
		r.messages.add(float64(m.Usage.Messages)/seconds, n)
		r.keepAlives.add(float64(m.Usage.KeepAlives)/seconds, n)
		r.kilobytes.add(float64(m.Usage.Sent)/1000/seconds, n)
		r.syncs.add(float64(m.Usage.Syncs)/seconds, n)
	}
	return r
}

// run loads three nodes, lets the store grow, adds the last node, and measures.
func (s *scale) run(nodes int) {
	s.w.Quantize(coarse)
	s.w.DelayIdle(coarse)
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
				_, err := shardsOf(n).Strong().Txn(ctx, txn)
				return err
			})
		})
	}
	if nodes > 4 {
		s.c.Grow(nodes - 4)
	}
	if s.rest(); nodes > 3 {
		s.c.Grow(1)
		s.copied = float64(s.rest()) / (3 * keysPerNode)
		s.gained = s.held(s.w.Machines[nodes-1]) / (3 * keysPerNode)
	}
	before := s.layout(1)
	s.shards, s.idle = len(before.Shards), s.measure()
	for _, m := range s.w.Machines {
		s.stored.add(s.held(m), nodes)
	}

	// A node's first write to a shard opens a connection and a session. This burst
	// is over before the measurement, which shows the steady state.
	putEverywhere := func(ctx context.Context, c *service.Client) error {
		var all sched.WaitGroup
		errs := make([]error, s.shards)
		for i, sh := range handleOf(c).shards.Layout().Shards {
			key := s.keys[slices.IndexFunc(s.keys, sh.Span.Contains)]
			all.Go(c.Scheduler, func() { _, errs[i] = handleOf(c).shards.Strong().Txn(ctx, kv.Txn{Then: []kv.Op{s.put(key)}}) })
		}
		all.Wait(c.Scheduler)
		return errors.Join(errs...)
	}
	warm := s.drive(s.c.Replicas(), putPeriod, putEverywhere)
	s.w.Sleep(putPeriod + 2*coarse)
	warm()
	putAnywhere := func(ctx context.Context, c *service.Client) error {
		_, err := handleOf(c).shards.Strong().Txn(ctx, kv.Txn{Then: []kv.Op{s.put(s.keys[c.Rand().IntN(len(s.keys))])}})
		return err
	}
	stop := s.drive(s.c.Replicas(), putPeriod, putAnywhere)
	s.w.Sleep(2 * time.Second)
	s.w.Quantize(fine)
	s.busy = s.measure()
	s.w.Quantize(coarse)
	s.w.Logf("the load ends")
	stop()
	if l := s.layout(1); l.Handoffs > 0 || !sameShards(l, before) {
		s.w.Failf("an even load moves no shard", "the map is %+v, expected %+v", l, before)
	}
}

// stop stops the directory's second leader while it first meets all nodes. The
// run ends by stopping the others in turn, which would take long for all.
func (s *scale) stop(nodes int) {
	for range 2 {
		m := s.w.Machines[max(s.c.Service().Leader(), 1)-1]
		m.Retire()
		m.Stop()
	}
	for _, m := range s.w.Machines[min(nodes, 10):] {
		m.Retire()
		m.Kill()
	}
}

func addLearners(ctx context.Context, c *service.Client, peers replicated.Peers) error {
	first := handleOf(c).shards.Nodes()[0]
	members := first.Members()
	for _, id := range peers.IDs()[len(members):] {
		members = append(members, replicated.Member{ID: id, Kind: replicated.Learner, Address: peers[id]})
	}
	return first.Change(ctx, members...)
}

func doNothing(context.Context, *service.Client) error { return nil }

// TestScaling prints the table of docs/internals/placement.md. It checks the
// busy means of each size against those of the first size, and against ceilings.
// Apart from opening connections and keeping idle ones, the costs are at most:
//
//   - A put: 6 messages, which are the entry, its acknowledgment and the commit
//     index for two followers, and 3 syncs. At a node that does not lead the
//     shard, it takes 2 more messages, and 3 for the connection's heartbeats.
//   - A shard that is not quiet, each second: 160 messages for Raft's
//     heartbeats, and 24 to compare results.
//   - A node, each second: 4 reports, and 3 keep-alives for each peer.
func TestScaling(t *testing.T) {
	t.Log("nodes | shards | keys | idle: messages, keep-alives | busy: messages, keep-alives, kB, syncs | added node: gained, copied")
	var first *scale
	for size := range strings.SplitSeq(*scalingNodes, ",") {
		nodes, err := strconv.Atoi(size)
		require.True(t, err == nil && nodes >= 3, "-nodes has %q, expected numbers from 3", size)
		s := new(scale)
		scenario(t, sample.Seed(t), "quiet=on election-timeout=500ms shard-bytes=6000 snapshot-bytes=1048576", func(r *placedRun) sim.Service {
			s.placedRun, r.mixed = r, false
			r.described.Workload = &service.Workload{Operate: doNothing, Check: func() {}, Observe: func(machine.NodeID, any) {}, Change: addLearners}
			return sim.Service{Node: r.c.Service().Node, Check: func() { s.run(nodes) }, Finish: func() { s.stop(nodes) }}
		})
		t.Logf("| %d | %d | %v | %v | %v | %v | %v | %v | %v | %.2f | %.2f |", nodes, s.shards, s.stored, s.idle.messages, s.idle.keepAlives,
			s.busy.messages, s.busy.keepAlives, s.busy.kilobytes, s.busy.syncs, s.gained, s.copied)
		assert.InDelta(t, 3*keysPerNode, s.stored.mean, 0.01)
		assert.Less(t, s.stored.most, s.stored.mean+shardKeys)
		if nodes > 3 {
			assert.InDelta(t, 1, s.gained, 0.2, "a shard is up to a fifth of the share")
			assert.Less(t, s.copied, 1.25)
		}

		puts, shards := float64(time.Second/putPeriod), float64(s.shards)/float64(nodes)
		assert.Less(t, s.busy.messages.mean, 11*puts+184*shards+4, "messages")
		assert.Less(t, s.busy.keepAlives.mean, 3*(6*shards+2), "keep-alives")
		first = cmp.Or(first, s)
		assert.Less(t, s.busy.frames(), 1.3*first.busy.frames(), "messages and keep-alives")
		assert.Less(t, s.busy.kilobytes.mean, 1.3*first.busy.kilobytes.mean, "bytes")
		assert.Less(t, s.busy.syncs.mean, 1.1*3*puts, "syncs") // three clients share more or fewer by chance
	}
}
