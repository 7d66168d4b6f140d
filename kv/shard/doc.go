// Package shard implements strictly serializable transactions across the shards
// of a key-value store. Transactions take effect atomically, in an order that
// respects real time.
//
// Package [github.com/tenet-go/tenet/kv/shard/client] runs the store (error
// checks omitted):
//
//	import (
//		"github.com/tenet-go/tenet/kv"
//		"github.com/tenet-go/tenet/kv/shard/client"
//		"github.com/tenet-go/tenet/replicated"
//	)
//
//	// One node. In a cluster, Peers lists the addresses of all nodes.
//	peers := replicated.Peers{1: "127.0.0.1:0"}
//	config := replicated.Config{ID: 1, Dir: dir, Peers: peers}
//	server, err := replicated.Open(config)
//	// Two shards: the keys before "m", and the others.
//	shards := client.Config{Splits: []string{"m"}}
//	store, err := client.Start(ctx, server, shards)
//
//	// Both keys are written, or neither.
//	err = store.Txn(ctx, func(t *kv.Txn) error {
//		if err := t.Put("ann", "30"); err != nil {
//			return err
//		}
//		return t.Put("zoe", "70")
//	})
//	fmt.Println("committed:", err == nil)
//	err = store.Shutdown(ctx)
//	err = server.Close()
//
// The complete program is [ExampleStart].
//
// # The core
//
// This package holds the state machines of the transactions, for protocol
// authors.
//
// A shard is a key range with its own replicated log. [State] is the replicated
// state of one shard, and [Driver] runs the client side of one transaction.
// Both are deterministic and read no clock.
//
// # Commit
//
// An attempt reads without locks, and each read revalidates the earlier ones.
// If all its keys are in one shard, a single [Commit] validates and writes.
// Otherwise the first shard that it writes is the transaction's home. The other
// shards [Prepare]: they validate, lock and vote. The home then validates,
// decides and writes in one Commit. Each state embeds a coordinator and a
// participant from package twopc. Any node can deliver their messages; see
// [Errand].
//
// # Contention
//
// After a failed attempt, a transaction claims its keys. Claims are ordered by
// wound-wait; see [Claimed].
//
// # Eras
//
// After a failed attempt, a read-only transaction (a view) reads a snapshot.
// Snapshots are defined by eras. Each shard has a current era, and a
// transaction belongs to the latest era in which any of its parts was admitted.
// The view advances all shards to the next era and reads the writes of earlier
// eras.
//
// No transaction depends on a transaction of a later era, or begins after one
// has ended. Two rules ensure this: a commit advances its shards to its era
// before it releases its locks, and a driver advances all shards to an era
// before it exposes any result from that era.
//
// See [docs/build/shard.md].
//
// [docs/build/shard.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/shard.md
// [ExampleStart]: https://github.com/tenet-go/tenet/blob/main/kv/shard/client/example_start_test.go
package shard
