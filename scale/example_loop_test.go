package scale_test

import (
	"context"
	"fmt"
	"log"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	kv "github.com/tenet-go/tenet/kv/client"
	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/scale"
)

// The lock service, the store and the replicas are in memory here.
func ExampleLoop() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	lockService, kvService := lock.NewService(), kv.NewService()
	lockNode, kvNode := startInMemory(lockService), startInMemory(kvService)
	defer func() { _ = lockNode.Close(ctx) }()
	defer func() { _ = kvNode.Close(ctx) }()
	locks, err := lock.New(lockService.At(lockNode), lock.Config{})
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = locks.Close(ctx) }()
	store := kv.New(kvService.At(kvNode))
	platform := &memoryPlatform{}
	requestsPerSecond := func(context.Context) (float64, error) { return 250, nil }

	loop := scale.Loop{
		Name:     "api",
		Policy:   scale.New(100, 1, 50), // 100 requests per second per replica, 1 to 50 replicas
		Load:     requestsPerSecond,     // func(context.Context) (float64, error)
		Platform: platform,
		Election: scale.ElectedBy(locks), // of lock/client
		Store:    store,                  // of kv/client, or Strong() of kv/cluster
		OnDecision: func(_ scale.Sample, d scale.Decision) {
			fmt.Println(d.Why)
			stop() // one round is enough for the example
		},
	}
	err = loop.Run(ctx) // until ctx ends
	if err != nil {
		log.Panic(err)
	}
	// Output: Go from 0 to 3, because a load of 250 needs that many at 100 per replica.
}

// memoryPlatform has replicas that are ready at once, and serve no requests.
type memoryPlatform struct{ names sync.Map }

func (p *memoryPlatform) Replicas(context.Context) (replicas []scale.Replica, err error) {
	for name := range p.names.Range {
		replicas = append(replicas, scale.Replica{Name: name.(string), Ready: true})
	}
	return replicas, nil
}

func (p *memoryPlatform) Start(_ context.Context, name string) error {
	p.names.Store(name, true)
	return nil
}

func (*memoryPlatform) Drain(context.Context, string) error { return nil }

func (p *memoryPlatform) Stop(_ context.Context, name string) error {
	p.names.Delete(name)
	return nil
}

func startInMemory(service rsm.StateMachine) *replicated.Node {
	node, err := replicated.Start(context.Background(), service, replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "one:7000"}, ElectionTimeout: 100 * time.Millisecond,
		Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("one"),
	})
	if err != nil {
		log.Panic(err)
	}
	return node
}
