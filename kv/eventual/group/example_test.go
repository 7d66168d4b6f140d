package group_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual/group"
)

// Two concurrent writes leave siblings. A write with the
// context of a read replaces all that the read has returned.
func Example() {
	check := func(err error) {
		if err != nil {
			log.Panic(err)
		}
	}
	dir, err := os.MkdirTemp("", "carts")
	check(err)
	defer func() { check(os.RemoveAll(dir)) }()
	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: dir})
	check(err)
	defer func() { check(h.Close()) }()
	store, err := group.Start(h, group.Config{})
	check(err)

	ctx := context.Background()
	check(store.Write(ctx, kv.Write{Key: "carts/ann", Value: "milk"}))
	check(store.Write(ctx, kv.Write{Key: "carts/ann", Value: "tea"}))
	cart, err := store.Read(ctx, "carts/ann")
	check(err)
	fmt.Println(cart.Values)

	check(store.Write(ctx, kv.Write{Key: "carts/ann", Value: "milk, tea", Context: cart.Context}))
	cart, err = store.Read(ctx, "carts/ann")
	check(err)
	fmt.Println(cart.Values)
	// Output:
	// [milk tea]
	// [milk, tea]
}
