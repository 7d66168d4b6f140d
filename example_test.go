package tenet_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"

	"github.com/tenet-go/tenet"
	counter "github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/kv"
	lock "github.com/tenet-go/tenet/lock/client"
)

// oneNode returns the configuration of a cluster of one node, with a temporary
// data directory and any free port.
func oneNode() (config tenet.Config, remove func()) {
	dir, err := os.MkdirTemp("", "tenet")
	if err != nil {
		log.Fatal(err)
	}
	return tenet.Config{ID: 1, Dir: dir, Peers: tenet.Peers{1: "127.0.0.1:0"}}, func() { _ = os.RemoveAll(dir) }
}

func ExampleStartKV() {
	ctx := context.Background()
	config, remove := oneNode()
	store, err := tenet.StartKV(ctx, config)
	if err != nil {
		log.Fatal(err)
	}
	stock := kv.In[int](store, "stock/")
	if _, err := stock.Put(ctx, "hat", 3); err != nil {
		log.Fatal(err)
	}
	hats, err := stock.Get(ctx, "hat")
	fmt.Println(hats.Value, err)

	fmt.Println(store.Shutdown(ctx))
	_, err = stock.Put(ctx, "hat", 2)
	fmt.Println(errors.Is(err, tenet.ErrNotApplied), errors.Is(err, tenet.ErrClosed))
	remove()
	// Output:
	// 3 <nil>
	// <nil>
	// true true
}

func ExampleStartLocks() {
	ctx := context.Background()
	config, remove := oneNode()
	locks, err := tenet.StartLocks(ctx, config, lock.Config{})
	if err != nil {
		log.Fatal(err)
	}
	held, err := locks.Lock(ctx, "nightly-report")
	if err != nil {
		log.Fatal(err)
	}
	err = held.Run(ctx, func(ctx context.Context) error {
		// Work until ctx ends, and send held.Token() with every write.
		_, err := locks.TryLock(ctx, "nightly-report")
		fmt.Println(errors.Is(err, lock.ErrBusy))
		return nil
	})
	fmt.Println(err, locks.Shutdown(ctx))
	remove()
	// Output:
	// true
	// <nil> <nil>
}

func ExampleWait() {
	ctx, stop := context.WithCancel(context.Background()) // in main: signal.NotifyContext
	config, remove := oneNode()
	likes, err := tenet.StartCounter(ctx, config, counter.Config{})
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		defer stop()
		fmt.Println(likes.Add(ctx, 2))
		fmt.Println(likes.Value(ctx))
	}()
	fmt.Println(tenet.Wait(ctx, likes))
	remove()
	// Output:
	// <nil>
	// 2 <nil>
	// <nil>
}
