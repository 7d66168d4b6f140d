package systems

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction"
	"github.com/tenet-go/tenet/linearizability/transaction/explain"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
	"github.com/tenet-go/tenet/replicated"
)

// Shard is transactions across shards. They read lists and append to them, and
// package transaction checks that the history is strictly serializable.
var Shard = &sim.System{
	Name:     "shard",
	Marks:    cluster.Marks("shard"),
	Settings: shardSettings,
	Faults:   []string{"transfer", "corruption", "wrong-setting"},
	New: func(w *sim.World) sim.Service {
		r := newShardRun(w)
		c := cluster.New(w, cluster.Application{
			Groups: len(r.splits) + 1,
			Start: func(n *cluster.Node, config replicated.Config) (func(context.Context) error, error) {
				server, err := replicated.Open(config)
				if err != nil {
					return nil, err
				}
				store, err := client.Start(context.Background(), server, client.Config{Splits: r.splits, Timeout: w.Duration("txn-timeout")})
				if err != nil {
					return nil, errors.Join(err, server.Close())
				}
				n.Groups, r.stores[n] = store.Nodes(), store
				return func(ctx context.Context) error { return errors.Join(cluster.Closed(store.Close(ctx)), server.Close()) }, nil
			},
			Serve: func(n *cluster.Node) { n.Work(func(ctx context.Context) error { return r.do(ctx, n) }) },
		})
		return checking(c.Service(), func() { r.check(c) })
	},
}

var shardSettings = append(
	slices.DeleteFunc(slices.Clone(cluster.Settings), func(s sim.Setting) bool { return s.Name == "remote-clients" }),
	sim.Choice("nodes", "3 3 3 3 3 3 1 2 4 5"),               // more are slow, with a group for each shard
	sim.Choice("shards", "2 3"), sim.Choice("keys", "1 2 2"), // in each shard
	sim.Choice("txn-timeout", "2s 500ms"),
	sim.Choice("pause", "2ms 20ms 300ms"), // at most, between the steps of a function
)

type shardRun struct {
	w            *sim.World
	splits, keys []string
	stores       map[*cluster.Node]*client.Store
	known        map[string]string // a recent list of each key
	operations   []*history.Operation
	// events orders calls and returns, and numbers the elements of lists.
	events int64
}

func newShardRun(w *sim.World) *shardRun {
	r := &shardRun{w: w, splits: []string{"b", "c"}[:w.Int("shards")-1], known: map[string]string{}, stores: map[*cluster.Node]*client.Store{}}
	for i := range w.Int("shards") * w.Int("keys") {
		r.keys = append(r.keys, fmt.Sprintf("%c%d", 'a'+i/w.Int("keys"), i))
	}
	return r
}

func (r *shardRun) event() int64 {
	r.events++
	return r.events
}

func microOp(verb, key string, v history.Value) history.Value {
	return history.List(history.Keyword(verb), history.String(key), v)
}

// listIn returns the list of a key, as text and as a read.
func (r *shardRun) listIn(pairs []kv.Pair, key string) (text string, read history.Value) {
	if at := slices.IndexFunc(pairs, func(p kv.Pair) bool { return p.Key == key }); at >= 0 {
		text = pairs[at].Value
		r.known[key] = text
	}
	var list []history.Value
	for field := range strings.FieldsSeq(text) {
		n, _ := strconv.ParseInt(field, 10, 64) // 0 was never appended
		list = append(list, history.Int(n))
	}
	return text, microOp("r", key, history.List(list...))
}

// record adds a transaction of unknown outcome, and returns what completes it.
func (r *shardRun) record(p *sim.Process, call int64, steps []history.Value) (complete func(history.Status)) {
	op := &history.Operation{
		Process: int64(len(r.operations)), F: "txn", Input: history.List(steps...), Output: history.List(steps...),
		Call: call, Return: history.Never, CallTime: history.NoTime, ReturnTime: history.NoTime, Status: history.Info,
	}
	r.operations = append(r.operations, op)
	return func(s history.Status) {
		r.w.Logf("%s: process %d, from event %d to %d: %v %v", p.Name, op.Process, call, r.events+1, s, op.Input)
		if s != history.Info {
			op.Status, op.Return = s, r.event()
		}
	}
}

var errDeclined = errors.New("the function declines")

func (r *shardRun) status(err error) history.Status {
	switch {
	case err == nil:
		return history.OK
	case errors.Is(err, errDeclined) || wasRefused(r.w, "a transaction", err):
		return history.Fail
	}
	return history.Info
}

func (r *shardRun) do(ctx context.Context, n *cluster.Node) error {
	store, random, keys := r.stores[n], n.Rand(), slices.Clone(r.keys)
	random.Shuffle(len(keys), func(i, j int) { keys[i], keys[j] = keys[j], keys[i] })
	switch choice := random.IntN(32); {
	case choice == 0: // so that snapshots are compacted
		err := store.Resize(ctx, kv.Limits{Total: kv.DefaultLimits.Total, History: 1 << (8 + random.IntN(12))})
		wasRefused(r.w, "Resize", err)
		return err
	case choice < 6:
		return r.run(ctx, n.Process, store.View, keys, 0)
	case choice < 12: // a writer makes the view read a snapshot, and races with that
		var writer sched.WaitGroup
		writer.Go(n.Scheduler, func() { _ = r.appends(ctx, n, 12) })
		err := r.run(ctx, n.Process, store.View, keys, 0)
		writer.Wait(n.Scheduler)
		return err
	case choice < 22:
		return r.run(ctx, n.Process, store.Txn, keys[:1+random.IntN(min(len(keys), 3))], 1+random.IntN(7))
	case choice < 28:
		return r.appends(ctx, n, 1+random.IntN(2))
	}
	return r.get(ctx, n, kv.Span{Key: keys[0]})
}

// get reads outside of a function.
func (r *shardRun) get(ctx context.Context, n *cluster.Node, span kv.Span) error {
	call := r.event()
	a, err := r.stores[n].Strong().Get(ctx, kv.Get(span), 0)
	if err != nil {
		return err
	}
	var reads []history.Value
	for _, key := range r.keys {
		if _, read := r.listIn(a.Results[0].Pairs, key); span.Contains(key) {
			reads = append(reads, read)
		}
	}
	r.record(n.Process, call, reads)(history.OK)
	return nil
}

// appends makes conditional writes one after the other, with no read before
// them.
func (r *shardRun) appends(ctx context.Context, n *cluster.Node, count int) (err error) {
	for ; count > 0 && err == nil; count-- {
		call, key := r.event(), r.keys[n.Rand().IntN(len(r.keys))]
		unchanged := kv.Condition{Span: kv.Span{Key: key}, Target: kv.Value, Relation: kv.Equal, Text: r.known[key]}
		if unchanged.Text == "" {
			unchanged = kv.Missing(key)
		}
		complete := r.record(n.Process, call, []history.Value{microOp("append", key, history.Int(call))})
		get := kv.Get(kv.Span{Key: key})
		var a kv.Answer
		a, err = r.stores[n].Strong().Txn(ctx, kv.Txn{
			If: []kv.Condition{unchanged}, Then: []kv.Op{kv.Put(key, fmt.Sprint(r.known[key], " ", call)), get}, Else: []kv.Op{get},
		})
		status := r.status(err)
		if err == nil {
			if r.listIn(a.Results[len(a.Results)-1].Pairs, key); a.Outcome == kv.Otherwise {
				status = history.Fail
			}
		}
		complete(status)
	}
	return err
}

// run reads keys in a function, and appends to those whose bit is set in
// writes. The reads of each run of the function count as a transaction of their
// own, since they must be of one state also if the run fails.
func (r *shardRun) run(ctx context.Context, p *sim.Process, run func(context.Context, func(*kv.Txn) error) error, keys []string, writes int) error {
	call, complete := r.event(), func(history.Status) {}
	err := run(ctx, func(t *kv.Txn) (err error) {
		complete(history.Fail) // only a run without effect is repeated
		complete = func(history.Status) {}
		var reads, appends []history.Value
		for i := 0; i < len(keys) && err == nil; i++ {
			span := kv.Span{Key: keys[i]}
			if p.Rand().IntN(8) == 0 {
				span = allKeys
			}
			var pairs []kv.Pair
			if pairs, err = t.Read(ctx, span); err != nil {
				break
			}
			text, read := r.listIn(pairs, keys[i])
			if reads = append(reads, read); writes>>i&1 != 0 {
				n := r.event()
				appends, err = append(appends, microOp("append", keys[i], history.Int(n))), t.Put(keys[i], fmt.Sprint(text, " ", n))
			}
			if p.Rand().IntN(2) == 0 {
				linger(ctx, p, r.w.Duration("pause"))
			}
		}
		if len(reads) > 0 {
			r.record(p, call, reads)(history.OK)
		}
		if err == nil && len(appends) > 0 {
			if complete = r.record(p, call, slices.Concat(reads, appends)); p.Rand().IntN(16) == 0 {
				return errDeclined
			}
		}
		return err
	})
	complete(r.status(err))
	return err
}

// check reads all keys at each node, and checks the history.
func (r *shardRun) check(c *cluster.Cluster) {
	for _, id := range c.Replicas() {
		r.w.Eventually(func() error {
			return c.At(id, func(ctx context.Context, n *cluster.Node) error { return r.get(ctx, n, allKeys) })
		})
	}
	h := &history.History{Name: "simulation"}
	for _, op := range r.operations {
		h.Operations = append(h.Operations, *op)
	}
	slices.SortStableFunc(h.Operations, func(a, b history.Operation) int { return int(a.Call - b.Call) })
	v, err := transaction.Check(context.Background(), h, transaction.Options{Model: transaction.ListAppend, OnlyLevel: true})
	if err != nil {
		panic(err)
	}
	if v.Outcome != engine.Valid {
		var why strings.Builder
		if len(v.Findings) > 0 {
			err = explain.Text(&why, v.History, []proof.Finding{v.Findings[0].Finding}, 0)
		}
		r.w.Failf("strict serializability", "%v: %s%v", v.Outcome, v.Why, errors.Join(errors.New(why.String()), err))
	}
}
