// Package group runs a leaderless, eventually consistent key-value store in the
// style of Dynamo, for applications.
//
//	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: "data", Listen: ":7001", Peers: peers, TLS: tls})
//	store, err := group.Start(h, group.Config{})
//	cart, err := store.Read(ctx, "carts/ann")
//	err = store.Write(ctx, kv.Write{Key: "carts/ann", Value: "milk", Context: cart.Context})
//	err = h.Close()
//
// [Store] implements [kv.Weak]. With the default quorums, a read sees every
// write that was acknowledged before it began, but operations are not
// linearizable: concurrent writes leave a key with several values, called
// siblings. With Config.Sloppy and quorums of 1, a partitioned node keeps
// accepting writes.
//
// All data is held in memory. For typed access, use package kv/cluster. See
// [docs/internals/eventual.md].
//
// [docs/internals/eventual.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/eventual.md
package group
