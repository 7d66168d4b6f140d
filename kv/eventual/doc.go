// Package eventual implements a leaderless, eventually consistent key-value
// store in the style of Dynamo (DeCandia et al., 2007). Any node accepts
// writes, and the store keeps all values that were written concurrently.
//
// Start a node of the store, then write and read a key (error checks omitted):
//
//	import (
//		"github.com/tenet-go/tenet"
//		"github.com/tenet-go/tenet/kv"
//		eventualgroup "github.com/tenet-go/tenet/kv/eventual/group"
//	)
//
//	// One node. In a cluster, Peers lists the addresses of all nodes.
//	peers := tenet.Peers{1: "127.0.0.1:0"}
//	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
//	store, err := tenet.StartEventual(ctx, config, eventualgroup.Config{})
//
//	// Neither write has the context of a read, so the store keeps both.
//	err = store.Write(ctx, kv.Write{Key: "cart", Value: "milk"})
//	err = store.Write(ctx, kv.Write{Key: "cart", Value: "tea"})
//	cart, err := store.Read(ctx, "cart")
//	fmt.Println(cart.Values) // [milk tea]
//	err = store.Shutdown(ctx)
//
// The complete program is [ExampleStartEventual].
//
// Package [github.com/tenet-go/tenet/kv/eventual/group] documents the calls.
// For eventual and strong keys in one store, use
// [github.com/tenet-go/tenet/kv/cluster].
//
// # The core
//
// This package is the state machine of the store, for protocol authors.
//
// Each key has N owners. A write waits for W of them and a read for R.
// Concurrent writes leave siblings, which a read returns together with a
// context. A write with that context replaces them.
//
// # Dots and tombstones
//
// A write is identified by a dot: its node and that node's write count in the
// partition. An [Entry] is a dotted version vector set (Almeida et al., 2014):
// the siblings and the set of known writes. A known write that is not a sibling
// has been replaced.
//
// A partition covers a write if it reflects that write's effect. Entries omit
// covered dots, and a tombstone whose dots are all covered is removed
// (Gonçalves et al., "DottedDB: Anti-Entropy without Merkle Trees, Deletes
// without Tombstones", 2017). This loses no information: a late copy of a
// deleted value has a covered dot, and a newer write does not.
//
// # Sweeps
//
// All background data transfer uses one mechanism, a [Sweep] through the Merkle
// tree of a partition. Sweeps perform anti-entropy between owners, hand off
// hints and a former owner's data, and populate new owners.
//
// # Limits
//
// All data is held in memory. A node that has lost its storage must rejoin with
// a new node ID.
//
// See [docs/internals/eventual.md], and the specification in
// spec/eventual/Eventual.tla.
//
// [docs/internals/eventual.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/eventual.md
// [ExampleStartEventual]: https://github.com/tenet-go/tenet/blob/main/example_services_test.go
package eventual
