package group_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/causal/group"
)

// Two concurrent writes leave two values. A write with their
// context replaces both.
func Example() {
	check := func(err error) {
		if err != nil {
			log.Fatal(err)
		}
	}
	dir, err := os.MkdirTemp("", "causal")
	check(err)
	defer func() { check(os.RemoveAll(dir)) }()
	// With Listen and Peers, this is one node of several.
	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: dir, SegmentBytes: 1 << 20})
	check(err)
	defer func() { check(h.Close()) }()
	store, err := group.Start(h, group.Config{})
	check(err)

	ctx := kv.WithSession(context.Background(), &kv.Session{})
	check(store.Write(ctx, kv.Write{Key: "cart", Value: "milk"}))
	check(store.Write(ctx, kv.Write{Key: "cart", Value: "eggs"}))
	cart, err := store.Read(ctx, "cart")
	check(err)
	fmt.Printf("%q\n", cart.Values)

	check(store.Write(ctx, kv.Write{Key: "cart", Value: "milk, eggs", Context: cart.Context}))
	cart, err = store.Read(ctx, "cart")
	check(err)
	fmt.Printf("%q\n", cart.Values)
	// Output:
	// ["milk" "eggs"]
	// ["milk, eggs"]
}
