package tenet_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tenet-go/tenet"
	countergroup "github.com/tenet-go/tenet/counter/group"
	namedgroup "github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/kv"
	causalgroup "github.com/tenet-go/tenet/kv/causal/group"
	eventualgroup "github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/lock"
	lockclient "github.com/tenet-go/tenet/lock/client"
	paxosgroup "github.com/tenet-go/tenet/paxos/group"
)

func ExampleStartKV_typed() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, Peers lists the addresses of all nodes.
	peers := tenet.Peers{1: "127.0.0.1:0"}
	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
	store, err := tenet.StartKV(ctx, config)
	if err != nil {
		log.Panic(err)
	}

	stock := kv.In[int](store, "stock/") // the keys under a prefix
	_, err = stock.Put(ctx, "hat", 3)
	if err != nil {
		log.Panic(err)
	}
	hats, err := stock.Get(ctx, "hat")
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(hats.Value) // 3
	err = store.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: 3
}

// The fencing token protects a resource from a holder that has lost the lock.
func ExampleStartLocks_fencing() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, Peers lists the addresses of all nodes.
	peers := tenet.Peers{1: "127.0.0.1:0"}
	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
	locks, err := tenet.StartLocks(ctx, config, lockclient.Config{})
	if err != nil {
		log.Panic(err)
	}

	held, err := locks.Lock(ctx, "nightly-report") // waits for its turn
	if err != nil {
		log.Panic(err)
	}
	// A paused holder can lose the lock, so the resource checks the token.
	var guard lock.Guard
	write := func(context.Context) error {
		fmt.Println("writing the report")
		return nil
	}
	err = held.Run(ctx, func(ctx context.Context) error { // unlocks at its end
		return guard.DoContext(ctx, held.Token(), write)
	})
	if err != nil {
		log.Panic(err)
	}
	err = locks.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: writing the report
}

func ExampleStartCounter() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, Peers lists the addresses of all nodes.
	peers := tenet.Peers{1: "127.0.0.1:0"}
	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
	likes, err := tenet.StartCounter(ctx, config, countergroup.Config{})
	if err != nil {
		log.Panic(err)
	}

	err = likes.Add(ctx, 2) // needs no other node
	if err != nil {
		log.Panic(err)
	}
	n, err := likes.Value(ctx)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(n) // 2
	err = likes.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: 2
}

func ExampleStartCounters() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, Peers lists the addresses of all nodes.
	peers := tenet.Peers{1: "127.0.0.1:0"}
	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
	counters, err := tenet.StartCounters(ctx, config, namedgroup.Config{})
	if err != nil {
		log.Panic(err)
	}

	// A counter needs no declaration, and starts at 0.
	views, err := counters.Add(ctx, namedgroup.Key{Name: "views/home"}, 1)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(views)
	err = counters.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: 1
}

// Any node can update the value, without a leader.
func ExampleStartRegister() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, Peers lists the addresses of all nodes.
	peers := tenet.Peers{1: "127.0.0.1:0"}
	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
	stock, err := tenet.StartRegister[int](ctx, config, paxosgroup.Config{})
	if err != nil {
		log.Panic(err)
	}
	err = stock.Join(ctx) // once on each node, when the cluster is created
	if err != nil {
		log.Panic(err)
	}

	err = stock.Update(ctx, func(n int) (int, error) { return n + 3, nil })
	if err != nil {
		log.Panic(err)
	}
	n, err := stock.Read(ctx)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(n) // 3
	err = stock.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: 3
}

func ExampleStartCausal() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, Peers lists the addresses of all nodes.
	peers := tenet.Peers{1: "127.0.0.1:0"}
	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
	store, err := tenet.StartCausal(ctx, config, causalgroup.Config{})
	if err != nil {
		log.Panic(err)
	}

	// A session sees its own writes, at any node.
	ctx = kv.WithSession(ctx, &kv.Session{})
	err = store.Write(ctx, kv.Write{Key: "cart", Value: "milk"})
	if err != nil {
		log.Panic(err)
	}
	cart, err := store.Read(ctx, "cart")
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(cart.Values) // [milk]
	err = store.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: [milk]
}

func ExampleStartEventual() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, Peers lists the addresses of all nodes.
	peers := tenet.Peers{1: "127.0.0.1:0"}
	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
	store, err := tenet.StartEventual(ctx, config, eventualgroup.Config{})
	if err != nil {
		log.Panic(err)
	}

	// Neither write has the context of a read, so the store keeps both.
	err = store.Write(ctx, kv.Write{Key: "cart", Value: "milk"})
	if err != nil {
		log.Panic(err)
	}
	err = store.Write(ctx, kv.Write{Key: "cart", Value: "tea"})
	if err != nil {
		log.Panic(err)
	}
	cart, err := store.Read(ctx, "cart")
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(cart.Values) // [milk tea]
	err = store.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: [milk tea]
}
