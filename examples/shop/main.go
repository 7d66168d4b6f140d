// Command shop is an example for applications: it keeps strong stock, eventual
// carts and causal comments in one store. See [docs/build/consistency.md].
//
// To run three nodes:
//
//	go build -o /tmp/shop ./examples/shop
//	for i in 1 2 3; do
//		/tmp/shop -id $i -dir /tmp/shop-data/$i -http 127.0.0.1:808$i \
//			-peers 1=127.0.0.1:7001,2=127.0.0.1:7002,3=127.0.0.1:7003 &
//	done
//	sleep 3                                         # wait for leader elections
//	curl -X PUT 127.0.0.1:8081/stock/hat/1          # 1
//	curl -X PUT 127.0.0.1:8082/orders/7/hat         # sold
//	curl -X PUT 127.0.0.1:8083/orders/8/hat         # sold out
//	curl -i -X PUT 127.0.0.1:8081/comments/1/hello  # shows the Tenet-Session header
//	kill $(jobs -p)
//
// [docs/build/consistency.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/consistency.md
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"log"
	"log/slog"
	"net"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
)

func main() {
	node, listen := cluster.Flags(flag.CommandLine), flag.String("http", ":8080", "HTTP `address` to listen on")
	var naming replicated.Naming
	naming.Flags(flag.CommandLine)
	flag.Parse()
	config := node()
	config.Naming = naming
	config.Splits, config.Logger = []string{"p"}, slog.Default() // orders and stock are in two shards
	config.Eventual.ReadQuorum, config.Eventual.WriteQuorum, config.Eventual.Sloppy = 1, 1, true
	clients, err := net.Listen("tcp", *listen) // before the first start stores the members
	if err != nil {
		log.Fatal(err)
	}
	store, err := cluster.Start(context.Background(), config)
	if err != nil {
		log.Fatal(err)
	}
	union := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(append(a, b...)))) }
	stock, orders := kv.In[uint64](store, "stock/", kv.Strong), kv.In[kv.Ref[uint64]](store, "orders/", kv.Strong)
	carts := kv.In[[]string](store, "carts/", kv.Eventual).Merging(union)
	comments := kv.In[string](store, "comments/", kv.Causal)

	handle("PUT /stock/{key}/{value}", func(ctx context.Context, item, count string) (any, error) {
		n, err := strconv.ParseUint(count, 10, 64)
		if err != nil {
			return nil, err
		}
		return n, stock.Ref(item).Put(ctx, store, n)
	})
	handle("PUT /orders/{key}/{value}", func(ctx context.Context, order, item string) (any, error) {
		return "sold", store.Txn(ctx, func(t *kv.Txn) error {
			left, err := stock.Ref(item).Get(ctx, t)
			if err != nil || left == 0 {
				return cmp.Or(err, errors.New("sold out"))
			}
			_, err = orders.In(t).Create(ctx, order, stock.Ref(item))
			return cmp.Or(err, stock.Ref(item).Put(ctx, t, left-1))
		})
	})
	handle("PUT /carts/{key}/{value}", func(ctx context.Context, user, item string) (any, error) {
		cart, err := carts.Update(ctx, user, func(items []string) ([]string, error) { return union(items, []string{item}), nil })
		return cart.Value, err
	})
	handle("PUT /comments/{key}/{value}", func(ctx context.Context, id, text string) (any, error) {
		_, err := comments.Put(ctx, id, text)
		return text, err
	})
	serve(clients, store, map[string]handler{"stock": get(stock), "carts": get(carts), "comments": get(comments)})
}
