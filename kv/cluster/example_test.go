package cluster_test

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
)

// A cluster of one node, on a simulated disk. With Dir instead of Folder and
// Network, the same code runs on a real one.
func Example() {
	if err := shop(context.Background()); err != nil {
		fmt.Println(err)
	}
	// Output:
	// cart: [hat]
	// hats left: 2
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

func shop(ctx context.Context) error {
	config := replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "one:7000"}, ElectionTimeout: 100 * time.Millisecond,
		Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("one"),
	}
	store, err := cluster.Start(ctx, cluster.Config{Config: config, Splits: []string{"p"}})
	if err != nil {
		return err
	}
	defer func() { _ = store.Close(ctx) }()

	stock := kv.In[int](store, "stock/", kv.Strong)
	comments := kv.In[string](store, "comments/", kv.Causal)
	carts := kv.In[[]string](store, "carts/", kv.Eventual).Merging(union)

	cart, err := carts.Update(ctx, "ann", func(items []string) ([]string, error) {
		return union(items, []string{"hat"}), nil
	})
	if err != nil {
		return err
	}
	fmt.Println("cart:", cart.Value)
	if _, err := comments.Put(ctx, "1", "nice hat"); err != nil {
		return err
	}
	if _, err := stock.Put(ctx, "hat", 3); err != nil {
		return err
	}

	type Order struct{ Item kv.Ref[int] } // stored as {"Item":"stock/hat"}
	orders := kv.In[Order](store, "orders/")
	err = store.Txn(ctx, func(t *kv.Txn) error {
		order := Order{Item: stock.Ref("hat")}
		if _, err := orders.In(t).Create(ctx, "7", order); err != nil {
			return err
		}
		_, err := order.Item.Update(ctx, t, func(n int) (int, error) { return n - 1, nil })
		return err
	})
	if err != nil {
		return err
	}
	hats, err := stock.Get(ctx, "hat")
	fmt.Println("hats left:", hats.Value)
	return err
}
