package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/replicated"
)

// Money moves between two shards. The cluster has one node here; each further one
// does the same with its own ID.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "shard")
	check(err)
	defer func() { check(os.RemoveAll(dir)) }()
	server, err := replicated.Open(replicated.Config{ID: 1, Dir: dir, Peers: replicated.Peers{1: "127.0.0.1:0"}, ElectionTimeout: 100 * time.Millisecond})
	check(err)
	defer func() { check(server.Close()) }()
	store, err := client.Start(ctx, server, client.Config{Splits: []string{"accounts/m"}})
	check(err)
	defer func() { check(store.Close(ctx)) }()

	accounts := kv.In[int](store.Strong(), "accounts/")
	_, err = accounts.Put(ctx, "ann", 100)
	check(err)

	transfer := func(t *kv.Txn) error {
		ann, err := accounts.In(t).Get(ctx, "ann")
		if err != nil {
			return err
		}
		if ann.Value < 70 {
			return errors.New("ann has too little")
		}
		if _, err := accounts.In(t).Put(ctx, "ann", ann.Value-70); err != nil {
			return err
		}
		_, err = accounts.In(t).Update(ctx, "zoe", func(n int) (int, error) { return n + 70, nil })
		return err
	}
	fmt.Println(store.Txn(ctx, transfer))
	fmt.Println(store.Txn(ctx, transfer))

	all, _, err := accounts.All(ctx)
	check(err)
	for _, e := range all {
		fmt.Println(e.Key, e.Value)
	}
	// Output:
	// <nil>
	// ann has too little
	// ann 30
	// zoe 70
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
