// Package kv is the typed API and data model of Tenet's key-value stores, for
// applications. It follows etcd's semantics: ordered keys, conditional
// transactions, revisions, watches, leases and compaction.
//
// To run a store, use one of these packages:
//
//   - [github.com/tenet-go/tenet/kv/client]: one replicated log, with watches
//     and leases.
//   - [github.com/tenet-go/tenet/kv/cluster]: strong, causal and eventual keys,
//     and transactions across shards.
//   - [github.com/tenet-go/tenet/kv/server]: a server for etcd's gRPC API.
//
// [In] gives typed access to the keys under a prefix:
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
package kv
