package systems

import (
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/sim"
	"github.com/tenet-go/tenet/internal/sim/cluster"
	"github.com/tenet-go/tenet/kv"
	kvcluster "github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
)

// KVCluster is package kv/cluster: the workload of Shard, and beside it causal and
// eventual keys on the same host. Each of those is written once. A node that was
// repaired must not start, so there is no corruption.
var KVCluster = &sim.System{
	Name:     "kv-cluster",
	Settings: shardSettings,
	Faults:   []string{"transfer", "wrong-setting"},
	New: func(w *sim.World) sim.Service {
		r, stores := newShardRun(w), map[*cluster.Node]*kvcluster.Store{}
		weak := []*weakKeys{{w: w, consistency: kv.Causal}, {w: w, consistency: kv.Eventual}}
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
			Serve: func(n *cluster.Node) {
				n.Work(func(ctx context.Context) error { return r.do(ctx, n) })
				for _, k := range weak {
					n.Work(func(ctx context.Context) error { return k.do(ctx, n.Process, stores[n].Weak(k.consistency)) })
				}
			},
		})
		return checking(c.Service(), func() {
			r.check(c)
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

// weakKeys are the keys of one consistency.
type weakKeys struct {
	w           *sim.World
	consistency kv.Consistency
	writes      []*weakWrite
}

type weakWrite struct {
	key     string
	done    bool
	refused error
	session kv.Session // the writer's
}

// do writes a new key, or reads a recent one in its writer's session. That read
// must see an acknowledged write: eventual keys have majority quorums.
func (k *weakKeys) do(ctx context.Context, p *sim.Process, store kv.Weak) error {
	if len(k.writes) == 0 || p.Rand().IntN(2) == 0 {
		write := &weakWrite{key: fmt.Sprint("key", len(k.writes))}
		k.writes = append(k.writes, write)
		err := store.Write(kv.WithSession(ctx, &write.session), kv.Write{Key: write.key, Value: k.consistency.String()})
		if write.done = err == nil; wasRefused(k.w, "Write", err) {
			write.refused = err
		}
		return err
	}
	write := k.writes[len(k.writes)-1-p.Rand().IntN(min(len(k.writes), 16))]
	done := write.done
	found, err := store.Read(kv.WithSession(ctx, &write.session), write.key)
	if err == nil && (done || len(found.Values) > 0) && !slices.Equal(found.Values, []string{k.consistency.String()}) {
		k.w.Failf("a read sees an acknowledged write", "%s reads %q from the %v %s", p.Name, found.Values, k.consistency, write.key)
	}
	return err
}

// check demands the keys that were acknowledged, and none that was refused.
func (k *weakKeys) check(ctx context.Context, store kv.Weak) error {
	keys, err := store.Keys(ctx, "")
	for _, write := range k.writes {
		if _, found := slices.BinarySearch(keys, write.key); found && write.refused != nil {
			k.w.Failf(notAppliedIsTrue, "the %v %s exists, but its writer was told: %v", k.consistency, write.key, write.refused)
		} else if !found && write.done && err == nil {
			err = fmt.Errorf("the %v %s was acknowledged, but is missing", k.consistency, write.key)
		}
	}
	return err
}
