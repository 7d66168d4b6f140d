package systems

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	kvcluster "github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Placement is package kv/cluster with a replication factor: the workload of
// Shard, on nodes and in other processes, while shards split, merge and move.
var Placement = &sim.System{
	Name:  "placement",
	Marks: cluster.Marks("shard"),
	Settings: append(
		slices.DeleteFunc(slices.Clone(shardSettings), func(s sim.Setting) bool {
			return slices.Contains([]string{"log", "nodes", "shards", "keys", "quiet"}, s.Name)
		}),
		sim.Choice("log", "raft raft multipaxos"), sim.Choice("nodes", "3 3 4 4 4 5 1 2"),
		sim.Choice("shards", "1 2"), sim.Choice("keys", "2 2 3"), sim.Choice("remote-clients", "0 1"),
		sim.Choice("quiet", "off on on"), // heartbeats take most of the time of a run
		sim.Choice("factor", "3 3 3 3 1 2"),
		sim.Choice("static", "off off off on"), // at first
		sim.Choice("regions", "1 1 3"),
		sim.Choice("shard-bytes", "1024 512 65536"),
		sim.Choice("dead-after", "5m 2s 2s"),
		sim.Choice("rearrange", "3s 3s 1s 1h"), // at most, between two manual handoffs
		sim.Choice("abort", "off on"),
	),
	Faults: []string{"transfer", "members", "wrong-setting", "death", "factor", "region", "all-but-one"},
	New: func(w *sim.World) sim.Service {
		r := newPlacedRun(w)
		r.leased = &leasedKeys{shardRun: r.shardRun}
		return checking(r.service(), func() { r.leased.check(r.c) })
	},
}

type placedRun struct {
	*shardRun
	c     *cluster.Cluster
	nodes map[*cluster.Node]*kvcluster.Store
	// factor is what nodes start with, and lowest the least that it has been.
	factor, lowest int
	// op is what clients do.
	op func(context.Context, *cluster.Node) error
	// leased is nil in runs without leases and watches.
	leased *leasedKeys
	// open starts a node, and change changes the members.
	open   func(*cluster.Node, replicated.Config) (func(context.Context) error, error)
	change func(context.Context, *cluster.Node, []replicated.Member) error
}

func newPlacedRun(w *sim.World) *placedRun {
	r := &placedRun{shardRun: newShardRun(w), nodes: map[*cluster.Node]*kvcluster.Store{}, lowest: w.Int("factor")}
	if r.op = r.do; !w.Bool("static") {
		r.factor = w.Int("factor")
	}
	work := func(n *cluster.Node) {
		n.Work(func(ctx context.Context) error { return r.op(ctx, n) })
		if r.leased != nil {
			r.leased.work(n)
		}
	}
	r.open, r.change = r.start, func(ctx context.Context, n *cluster.Node, after []replicated.Member) error {
		return r.nodes[n].Change(ctx, storeMembers(after)...)
	}
	r.c = cluster.New(w, cluster.Application{
		Groups: 1, Serve: work, MinMembers: func() int { return cmp.Or(r.factor, w.Int("factor")) },
		Start:  func(n *cluster.Node, c replicated.Config) (func(context.Context) error, error) { return r.open(n, c) },
		Placed: func(n *cluster.Node) []*replicated.Node { return r.stores[n].Nodes() },
		Change: func(ctx context.Context, n *cluster.Node, after []replicated.Member) error {
			return r.change(ctx, n, after)
		},
		Remote: func(p *sim.Process, _ []*replicated.Client) {
			n := &cluster.Node{Process: p}
			for r.stores[n] == nil {
				var addresses []string
				for _, m := range w.InUse() {
					addresses = append(addresses, m.Address)
				}
				ctx, cancel := p.WithTimeout(context.Background(), 10*time.Second)
				r.stores[n], _ = client.Dial(ctx, addresses, replicated.ClientConfig{Network: p.Network})
				cancel()
				p.Sleep(100 * time.Millisecond)
			}
			work(n)
		},
	})
	return r
}

func (r *placedRun) region(id machine.NodeID) string {
	return fmt.Sprint("region", int(id-1)%r.w.Int("regions"))
}

func (r *placedRun) start(n *cluster.Node, config replicated.Config) (func(context.Context) error, error) {
	if r.factor > 0 {
		config.ReplaceDead = r.w.Duration("dead-after")
	}
	store, err := kvcluster.Start(context.Background(), kvcluster.Config{
		Config: config, Splits: r.splits, TxnTimeout: r.w.Duration("txn-timeout"), ReplicationFactor: r.factor,
		Region: r.region(n.Machine.ID), LeaderRegion: r.region(1), ShardBytes: int64(r.w.Int("shard-bytes")),
	})
	if err != nil {
		return nil, err
	}
	n.Groups, r.stores[n], r.nodes[n] = store.Shards().Nodes()[:1], store.Shards(), store
	return func(ctx context.Context) error { return cluster.Closed(store.Close(ctx)) }, nil
}

func (r *placedRun) service() sim.Service {
	w, s := r.w, r.c.Service()
	s.Faults["death"] = r.c.Alone(func(f sim.Fault, m *sim.Machine) bool { return r.lowest >= 3 && r.c.Destroy(f, m) })
	s.Faults["factor"] = r.c.Alone(func(f sim.Fault, _ *sim.Machine) bool { return r.setFactor(1 + int(f.Seed%5)) })
	s.Faults["region"] = func(f sim.Fault, m *sim.Machine) bool {
		defer r.powerOff(r.region(m.ID))()
		w.Sleep(f.For)
		return true
	}
	s.Faults["all-but-one"] = func(f sim.Fault, m *sim.Machine) bool {
		defer r.powerOffIf(func(other *sim.Machine) bool { return other != m })()
		w.Sleep(f.For)
		return len(w.InUse()) > 1
	}
	if w.Bool("abort") {
		w.Go(r.abort)
	}
	if r.factor == 0 {
		w.AfterFunc(w.Jitter(5*time.Second), func() { r.setFactor(w.Int("factor")) })
	}
	w.Go(func() {
		for w.Sleep(w.Jitter(w.Duration("rearrange"))); !w.Healing(); w.Sleep(w.Jitter(w.Duration("rearrange"))) {
			w.Go(func() { w.Logf("operator: rearrange: %v", r.rearrange()) })
		}
	})
	check := s.Check
	s.Check = func() {
		w.Eventually(r.settled)
		check()
		r.check(r.c)
	}
	return s
}

// setFactor restarts the nodes with a replication factor, one after the other.
func (r *placedRun) setFactor(factor int) bool {
	r.w.Logf("operator: set the factor to %d", factor)
	r.factor, r.lowest = factor, min(r.lowest, factor)
	for _, m := range r.w.InUse() {
		m.Stop()
		r.w.Sleep(r.w.Jitter(r.w.Duration("election-timeout")))
	}
	return true
}

// abort starts a handoff. When a source is frozen, all nodes except its leader
// lose power until a step has timed out. That node's Abort then competes with the
// next leader's copy. The plan's faults are rarely long enough for that.
func (r *placedRun) abort() {
	w := r.w
	if w.Sleep(time.Second + w.Jitter(4*time.Second)); w.Healing() {
		return
	}
	step := 5*w.Duration("election-timeout") + 2*w.Duration("txn-timeout")
	w.ArmAt("shard: a source is frozen", sim.Fault{Kind: "all-but-one", For: step + w.Jitter(step/2), Seed: uint64(w.Rand().Uint32())})
	w.Logf("operator: rearrange: %v", r.rearrange())
}

// powerOff takes a region down until release is called.
func (r *placedRun) powerOff(region string) (release func()) {
	return r.powerOffIf(func(m *sim.Machine) bool { return r.region(m.ID) == region })
}

func (r *placedRun) powerOffIf(chosen func(*sim.Machine) bool) (release func()) {
	var held []func()
	for _, m := range r.w.InUse() {
		if chosen(m) {
			held = append(held, m.Hold())
			m.PowerOff()
		}
	}
	return func() {
		for _, release := range held {
			release()
		}
	}
}

// rearrange tries one split, merge or move.
func (r *placedRun) rearrange() error {
	random, ids := r.w.Rand(), r.c.Replicas()
	random.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	key, kind := r.keys[random.IntN(len(r.keys))], random.IntN(3)
	return r.c.At(ids[random.IntN(len(ids))], func(ctx context.Context, n *cluster.Node) (err error) {
		store := r.stores[n]
		switch l := store.Layout(); {
		case kind == 0:
			err = store.Split(ctx, key)
		case kind == 1 && len(l.Shards) > 1:
			err = store.Merge(ctx, l.Shards[1+n.Rand().IntN(len(l.Shards)-1)].Span.Key)
		default:
			err = store.Move(ctx, key, ids[:min(l.ReplicationFactor, len(ids))]...)
		}
		wasRefused(r.w, "Split, Merge or Move", err)
		return err
	})
}

// settled returns an error unless all members that are not down have the same
// map, without handoffs, in which each shard has the right number of replicas
// among them, and unless each holds its shards and nothing else.
func (r *placedRun) settled() error {
	live := slices.DeleteFunc(r.c.Replicas(), func(id machine.NodeID) bool { return r.c.Node(id) == nil })
	if len(live) == 0 {
		return sim.ErrKilled
	}
	l := r.stores[r.c.Node(live[0])].Layout()
	if l.Version == 0 || l.ReplicationFactor != r.factor || l.Handoffs+l.Retired > 0 {
		return fmt.Errorf("the map is %+v, expected the factor %d and no handoffs", l, r.factor)
	}
	for _, sh := range l.Shards {
		if len(sh.Nodes) != min(r.factor, len(live)) || slices.ContainsFunc(sh.Nodes, func(id machine.NodeID) bool { return !slices.Contains(live, id) }) {
			return fmt.Errorf("shard %d is on the nodes %v, expected %d of %v", sh.Number, sh.Nodes, r.factor, live)
		}
	}
	sizes := map[int]uint64{}
	for _, id := range live {
		store := r.stores[r.c.Node(id)]
		want, have := []int{0}, []int(nil)
		for _, sh := range l.Shards {
			if slices.Contains(sh.Nodes, id) {
				want = append(want, sh.Number)
			}
		}
		for _, p := range store.Replicas() {
			size, known := sizes[p.Shard]
			if p.Shard == 0 && p.Keys > 0 || p.Shard > 0 && p.Phase != shard.Serving || known && size != p.Bytes || p.Keys > 1 && p.Bytes > uint64(r.w.Int("shard-bytes")) {
				return fmt.Errorf("node %d has shard %d, %v, with %d keys in %d bytes; others have %d bytes", id, p.Shard, p.Phase, p.Keys, p.Bytes, size)
			}
			have, sizes[p.Shard] = append(have, p.Shard), p.Bytes
		}
		if slices.Sort(want); !slices.Equal(have, want) || store.Layout().Version != l.Version {
			return fmt.Errorf("node %d has the shards %v in version %d, expected %v in version %d", id, have, store.Layout().Version, want, l.Version)
		}
		if err := onlySnapshotsOf(want, r.w.Machines[id-1]); err != nil {
			return err
		}
	}
	return nil
}

// onlySnapshotsOf returns an error if a disk has a snapshot of any other shard.
func onlySnapshotsOf(shards []int, m *sim.Machine) error {
	root := m.Disk.Folder()
	names, err := root.Subs()
	for _, name := range names {
		var group int
		if n, _ := fmt.Sscanf(name, "blobs-%d", &group); n == 0 || group > shard.MaxNumber || slices.Contains(shards, group-1) {
			continue
		}
		dir, err := root.Sub(name)
		if err != nil {
			return err
		}
		if files, err := dir.Names(); err != nil || len(files) > 0 {
			return fmt.Errorf("node %d has the files %q of the destroyed shard %d (%v)", m.ID, files, group-1, err) //nolint:errorlint // it may be nil
		}
	}
	return err
}
