package tenet_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	lock "github.com/tenet-go/tenet/lock/client"
)

// For a unit test: the real store, without files or sockets.
func ExampleStartKV_inMemory() {
	ctx := context.Background()
	store, err := tenet.StartKV(ctx, tenet.Config{
		ID: 1, Peers: tenet.Peers{1: "test:1"},
		Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("test"),
	})
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = store.Shutdown(ctx) }()

	stock := kv.In[int](store, "stock/")
	if _, err := stock.Put(ctx, "hat", 3); err != nil {
		log.Panic(err)
	}
	hats, err := stock.Get(ctx, "hat")
	fmt.Println(hats.Value, err)
	// Output: 3 <nil>
}

// For a unit test: the real lock service, without files or sockets.
func ExampleStartLocks_inMemory() {
	ctx := context.Background()
	locks, err := tenet.StartLocks(ctx, tenet.Config{
		ID: 1, Peers: tenet.Peers{1: "test:1"},
		Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("test"),
	}, lock.Config{})
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = locks.Shutdown(ctx) }()

	held, err := locks.Lock(ctx, "report")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = held.Unlock(ctx) }() // Shutdown would wait for this
	_, err = locks.TryLock(ctx, "report")
	fmt.Println("busy:", errors.Is(err, lock.ErrBusy))
	// Output: busy: true
}
