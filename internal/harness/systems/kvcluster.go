package systems

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/kv"
	kvcluster "github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
)

// KVCluster is package kv/cluster: the workload of Shard with leases and
// watches, and beside it causal and eventual keys on the same host. Each of
// those is written once. A node that was repaired must not start, so there is no
// corruption.
var KVCluster = &sim.System{
	Name:     "kv-cluster",
	Marks:    cluster.Marks("shard"),
	Settings: shardSettings,
	Faults:   []string{"transfer", "members", "wrong-setting"},
	New: func(w *sim.World) sim.Service {
		r, stores := newShardRun(w), map[*cluster.Node]*kvcluster.Store{}
		leased := &leasedKeys{shardRun: r}
		leaving := map[*sim.Machine]bool{}
		weak := []*weakKeys{{w: w, consistency: kv.Causal, leaving: leaving}, {w: w, consistency: kv.Eventual, leaving: leaving}}
		c := cluster.New(w, cluster.Application{
			Groups: len(r.splits) + 1,
			Start: func(n *cluster.Node, config replicated.Config) (func(context.Context) error, error) {
				store, err := kvcluster.Start(context.Background(), kvcluster.Config{Config: config, Splits: r.splits, TxnTimeout: w.Duration("txn-timeout")})
				if err != nil {
					return nil, err
				}
				n.Groups, r.stores[n], stores[n] = store.Shards().Nodes(), store.Shards(), store
				return func(ctx context.Context) error { return cluster.Closed(store.Close(ctx)) }, nil
			},
			Change: func(ctx context.Context, n *cluster.Node, after []replicated.Member) error {
				for _, m := range w.InUse() {
					leaving[m] = !slices.ContainsFunc(after, func(a replicated.Member) bool { return a.ID == m.ID })
				}
				return stores[n].Change(ctx, storeMembers(after)...)
			},
			Serve: func(n *cluster.Node) {
				n.Work(func(ctx context.Context) error { return r.do(ctx, n) })
				leased.work(n)
				for _, k := range weak {
					n.Work(func(ctx context.Context) error { return k.do(ctx, n.Process, stores[n].Weak(k.consistency)) })
				}
			},
		})
		return checking(c.Service(), func() {
			r.check(c)
			leased.check(c)
			if c.At(c.Replicas()[0], func(ctx context.Context, n *cluster.Node) error { return n.Groups[0].Backup(ctx, io.Discard) }) == nil {
				w.Failf(apiContract, "a backup of one shard passes for one of the store")
			}
			for _, id := range c.Replicas() {
				for _, k := range weak {
					w.Eventually(func() error {
						return c.At(id, func(ctx context.Context, n *cluster.Node) error { return k.check(ctx, stores[n].Weak(k.consistency)) })
					})
				}
			}
		})
	},
}

func storeMembers(all []replicated.Member) (members []kvcluster.Member) {
	for _, m := range all {
		members = append(members, kvcluster.Member{ID: m.ID, Address: m.Address})
	}
	return members
}

// weakKeys are the keys of one consistency.
type weakKeys struct {
	w           *sim.World
	consistency kv.Consistency
	writes      []*weakWrite
	leaving     map[*sim.Machine]bool
}

type weakWrite struct {
	key     string
	at      *sim.Machine
	done    bool
	refused error
	session kv.Session // the writer's
}

// kept reports whether a write must not be lost. One that only a removed node
// has may be.
func (k *weakKeys) kept(write *weakWrite) bool {
	return write.done && !(k.leaving[write.at] && (k.consistency == kv.Causal || k.w.Int("nodes") == 1))
}

// do writes a new key, or reads a recent one in its writer's session. That read
// must see an acknowledged write: eventual keys have majority quorums.
func (k *weakKeys) do(ctx context.Context, p *sim.Process, store kv.Weak) error {
	if k.leaving[p.Machine] {
		return replicated.ErrRemoved
	}
	if len(k.writes) == 0 || p.Rand().IntN(2) == 0 {
		write := &weakWrite{key: fmt.Sprint("key", len(k.writes)), at: p.Machine}
		k.writes = append(k.writes, write)
		err := store.Write(kv.WithSession(ctx, &write.session), kv.Write{Key: write.key, Value: k.consistency.String()})
		if write.done = err == nil; wasRefused(k.w, "Write", err) {
			write.refused = err
		}
		return err
	}
	write := k.writes[len(k.writes)-1-p.Rand().IntN(min(len(k.writes), 16))]
	done := k.kept(write)
	found, err := store.Read(kv.WithSession(ctx, &write.session), write.key)
	if err == nil && (done && k.kept(write) || len(found.Values) > 0) && !slices.Equal(found.Values, []string{k.consistency.String()}) {
		k.w.Failf("a read sees an acknowledged write", "%s reads %q from the %v %s", p.Name, found.Values, k.consistency, write.key)
	}
	return err
}

// check demands the keys that were acknowledged, and none that was refused.
func (k *weakKeys) check(ctx context.Context, store kv.Weak) error {
	keys, err := store.Keys(ctx, "")
	for _, write := range k.writes {
		if _, found := slices.BinarySearch(keys, write.key); found && write.refused != nil {
			k.w.Failf(notAppliedIsTrue, "the %v %s exists, but its write returned: %v", k.consistency, write.key, write.refused)
		} else if !found && k.kept(write) && err == nil {
			err = fmt.Errorf("the %v %s was acknowledged, but is missing", k.consistency, write.key)
		}
	}
	return err
}
