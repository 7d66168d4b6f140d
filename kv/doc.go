// Package kv is the API of Tenet's replicated key-value stores, for
// applications. It follows etcd's semantics: ordered keys, conditional
// transactions, revisions, watches, leases and compaction.
//
// Start a node of a store, then write and read a key (error checks omitted):
//
//	import (
//		"github.com/tenet-go/tenet"
//		"github.com/tenet-go/tenet/kv"
//	)
//
//	// One node. In a cluster, Peers lists the addresses of all nodes.
//	peers := tenet.Peers{1: "127.0.0.1:0"}
//	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
//	store, err := tenet.StartKV(ctx, config)
//
//	stock := kv.In[int](store, "stock/") // the keys under a prefix
//	_, err = stock.Put(ctx, "hat", 3)
//	hats, err := stock.Get(ctx, "hat")
//	fmt.Println(hats.Value) // 3
//	err = store.Shutdown(ctx)
//
// The complete program is [ExampleStartKV_typed].
//
// These packages run a store:
//
//   - [github.com/tenet-go/tenet/kv/client]: one replicated log, with watches
//     and leases.
//   - [github.com/tenet-go/tenet/kv/cluster]: strong, causal and eventual keys,
//     and transactions across shards.
//   - [github.com/tenet-go/tenet/kv/server]: a server for etcd's gRPC API.
//
// # Typed keys
//
// This package holds the typed API and the data model that the stores share.
// [In] gives typed access to the keys under a prefix, for values of any type:
//
//	users := kv.In[User](store, "users/")
//	revision, err := users.Put(ctx, "ann", User{Name: "Ann"})
//	ann, err := users.Get(ctx, "ann")
//
// Reads and writes are linearizable unless you choose a weaker [Consistency] or
// a read with bounded staleness. The size of a store is bounded by [Limits].
// kv/server keeps the data on disk, and the other stores keep it in memory.
//
// [State] is the deterministic state machine behind a store. Applications
// rarely use it directly.
//
// See [docs/build/kv.md] and [docs/build/consistency.md].
//
// [docs/build/kv.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/kv.md
// [docs/build/consistency.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/consistency.md
// [ExampleStartKV_typed]: https://github.com/tenet-go/tenet/blob/main/example_services_test.go
package kv
