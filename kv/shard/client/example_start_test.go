package client_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/replicated"
)

func ExampleStart() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, Peers lists the addresses of all nodes.
	peers := replicated.Peers{1: "127.0.0.1:0"}
	config := replicated.Config{ID: 1, Dir: dir, Peers: peers}
	server, err := replicated.Open(config)
	if err != nil {
		log.Panic(err)
	}
	// Two shards: the keys before "m", and the others.
	shards := client.Config{Splits: []string{"m"}}
	store, err := client.Start(ctx, server, shards)
	if err != nil {
		log.Panic(err)
	}

	// Both keys are written, or neither.
	err = store.Txn(ctx, func(t *kv.Txn) error {
		if err := t.Put("ann", "30"); err != nil {
			return err
		}
		return t.Put("zoe", "70")
	})
	fmt.Println("committed:", err == nil)
	err = store.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	err = server.Close()
	if err != nil {
		log.Panic(err)
	}
	// Output: committed: true
}
