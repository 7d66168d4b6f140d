//go:build extended

package remedies

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

var (
	onStore       = service{name: "store", start: startStore(0), change: changeStore}
	onPlacedStore = service{name: "placed-store", start: startStore(3), change: changeStore}
	onNamedStore  = service{name: "named-store", named: true, start: startStore(0), change: changeByName}

	stores = []service{onStore, onPlacedStore}
)

type kvNode struct {
	replica
	keys *kv.Map[int]
}

func startKV(ctx context.Context, _ *world, c replicated.Config) (node, error) {
	store, err := tenet.StartKV(ctx, c)
	if err != nil {
		return nil, err
	}
	return kvNode{replica{store.Node()}, kv.In[int](store, "")}, nil
}

func (k kvNode) write(ctx context.Context, n int) error {
	_, err := k.keys.Put(ctx, strconv.Itoa(n), n)
	return err
}

func (k kvNode) read(ctx context.Context) ([]int, error) { return readValues(ctx, k.keys) }

func readValues(ctx context.Context, keys *kv.Map[int]) ([]int, error) {
	entries, _, err := keys.All(ctx)
	var numbers []int
	for _, e := range entries {
		numbers = append(numbers, e.Value)
	}
	return numbers, err
}

// storeNode writes each number with all three consistencies.
type storeNode struct{ *cluster.Store }

func (w *world) storeConfig(c replicated.Config, factor int) cluster.Config {
	splits := w.splits
	if splits == nil {
		splits = []string{"3"} // each shard gets some of the numbers
	}
	return cluster.Config{Config: c, Splits: splits, ReplicationFactor: factor}
}

func startStore(factor int) func(context.Context, *world, replicated.Config) (node, error) {
	return func(ctx context.Context, w *world, c replicated.Config) (node, error) {
		store, err := cluster.Start(ctx, w.storeConfig(c, factor))
		return storeNode{store}, err
	}
}

func (s storeNode) write(ctx context.Context, n int) error {
	if _, err := kv.In[int](s.Store, "").Put(ctx, strconv.Itoa(n), n); err != nil {
		return err
	}
	return errors.Join(writeWeak(ctx, s.Weak(kv.Causal), n), writeWeak(ctx, s.Weak(kv.Eventual), n))
}

// read returns the numbers that all three kinds of keys have.
func (s storeNode) read(ctx context.Context) ([]int, error) {
	numbers, err := readValues(ctx, kv.In[int](s.Store, ""))
	if err != nil {
		return nil, err
	}
	for _, consistency := range []kv.Consistency{kv.Causal, kv.Eventual} {
		weak, err := readWeak(ctx, s.Weak(consistency))
		if err != nil {
			return nil, err
		}
		numbers = slices.DeleteFunc(numbers, func(n int) bool { return !slices.Contains(weak, n) })
	}
	return numbers, nil
}

func (s storeNode) problems(ctx context.Context) []string { return s.Health(ctx).Problems }

func writeWeak(ctx context.Context, store kv.Weak, n int) error {
	return store.Write(ctx, kv.Write{Key: strconv.Itoa(n), Value: "written"})
}

func readWeak(ctx context.Context, store kv.Weak) ([]int, error) {
	keys, err := store.Keys(ctx, "")
	var numbers []int
	for _, key := range keys {
		n, _ := strconv.Atoi(key) // only writeWeak creates keys
		numbers = append(numbers, n)
	}
	return numbers, err
}

// changeStore is "tenet node add --replace": one change, to the nodes that run.
func changeStore(w *world, _ []nodeID, added nodeID) {
	w.t.Helper()
	w.start(added)
	w.must(w.changeStoreTo(w.running()...))
}

func (w *world) changeStoreTo(ids ...nodeID) error {
	var members []cluster.Member
	for _, id := range ids {
		members = append(members, cluster.Member{ID: id, Address: w.address(id)})
	}
	return w.node(ids[0]).(storeNode).Change(w.ctx(), members...)
}

// tokens has the fencing token of each write to a lock service, as a resource would.
type tokens struct {
	mu      sync.Mutex
	ofWrite map[int]uint64
}

// lockNode writes by taking a lock. The service has kept a write as long as it
// issues only higher tokens.
type lockNode struct {
	replica
	locks  *tenet.Locks
	tokens *tokens
}

func startLocks(ctx context.Context, w *world, c replicated.Config) (node, error) {
	locks, err := tenet.StartLocks(ctx, c, lock.Config{})
	if err != nil {
		return nil, err
	}
	return lockNode{replica{locks.Node()}, locks, &w.tokens}, nil
}

func (l lockNode) Shutdown(ctx context.Context) error { return l.locks.Shutdown(ctx) }

func (l lockNode) nextToken(ctx context.Context) (uint64, error) {
	held, err := l.locks.Lock(ctx, "the lock")
	if err != nil {
		return 0, err
	}
	return uint64(held.Token()), held.Unlock(ctx)
}

func (l lockNode) write(ctx context.Context, n int) error {
	token, err := l.nextToken(ctx)
	if err != nil {
		return err
	}
	l.tokens.mu.Lock()
	defer l.tokens.mu.Unlock()
	if l.tokens.ofWrite == nil {
		l.tokens.ofWrite = map[int]uint64{}
	}
	for _, earlier := range l.tokens.ofWrite {
		if token <= earlier {
			return errors.New("the service has issued a token that is not its highest")
		}
	}
	l.tokens.ofWrite[n] = token
	return nil
}

func (l lockNode) read(ctx context.Context) ([]int, error) {
	token, err := l.nextToken(ctx)
	l.tokens.mu.Lock()
	defer l.tokens.mu.Unlock()
	numbers := slices.Sorted(maps.Keys(l.tokens.ofWrite))
	return slices.DeleteFunc(numbers, func(n int) bool { return l.tokens.ofWrite[n] >= token }), err
}
