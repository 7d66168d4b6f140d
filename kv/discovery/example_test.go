package discovery_test

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/replicated"
)

// A cluster of one node, on a simulated disk. With Dir instead of Folder and
// Network, the same code runs on a real one.
func Example() {
	ctx := context.Background()
	store, err := cluster.Start(ctx, cluster.Config{Config: replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "one:7000"}, ElectionTimeout: 100 * time.Millisecond,
		Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("one"),
	}})
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = store.Close(ctx) }()

	// In each server:
	server, err := discovery.Register(ctx, store, "api/a", balance.Backend{Address: "10.0.0.1:80"}, 10*time.Second)
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = server.Close(ctx) }()

	// In each client:
	pool := balance.New(nil, balance.RoundRobin)
	stop, err := discovery.Feed(ctx, store, "api/", pool, func(err error) { log.Print(err) })
	if err != nil {
		log.Panic(err)
	}
	defer stop()
	backend, done := pool.Pick(ctx)
	fmt.Println("calling", backend.Address)
	done(nil)

	// Configuration:
	type Limits struct{ Rate int }
	if _, err := kv.In[Limits](store, "config/").Put(ctx, "limits", Limits{Rate: 100}); err != nil {
		log.Panic(err)
	}
	for limits, err := range discovery.FollowValue[Limits](ctx, store, "config/limits") {
		if err != nil {
			log.Print(err) // and keep the last valid limits
			continue
		}
		fmt.Println("rate:", limits.Rate)
		break
	}
	// Output:
	// calling 10.0.0.1:80
	// rate: 100
}

// Clients keep using a server for five minutes after its registration has expired,
// as long as it responds. A server that deregisters leaves at once.
func ExampleRegisterWithGrace() {
	ctx := context.Background()
	store, err := cluster.Start(ctx, cluster.Config{Config: replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "one:7000"}, ElectionTimeout: 100 * time.Millisecond,
		Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("one"),
	}})
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = store.Close(ctx) }()

	// In each server:
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer api.Close()
	backend := balance.Backend{Address: api.URL}
	server, err := discovery.RegisterWithGrace(ctx, store, "api/a", backend, 10*time.Second, 5*time.Minute)
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = server.Close(ctx) }()

	// In each client:
	pool := balance.New(nil, balance.RoundRobin)
	stop, err := discovery.FeedWithProbe(ctx, store, "api/", pool, balance.HTTPProbe(nil, "/healthz"), func(err error) { log.Print(err) })
	if err != nil {
		log.Panic(err)
	}
	defer stop()
	fmt.Println(len(pool.Status()), "server")
	// Output: 1 server
}
