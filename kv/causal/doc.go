// Package causal implements a causally consistent key-value store, which stays
// available during partitions. Each node serves reads and writes locally, and
// makes a write visible only after the writes it depends on.
//
// Start a node of the store, then write and read a key (error checks omitted):
//
//	import (
//		"github.com/tenet-go/tenet"
//		"github.com/tenet-go/tenet/kv"
//		causalgroup "github.com/tenet-go/tenet/kv/causal/group"
//	)
//
//	// One node. In a cluster, Peers lists the addresses of all nodes.
//	peers := tenet.Peers{1: "127.0.0.1:0"}
//	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
//	store, err := tenet.StartCausal(ctx, config, causalgroup.Config{})
//
//	// A session sees its own writes, at any node.
//	ctx = kv.WithSession(ctx, &kv.Session{})
//	err = store.Write(ctx, kv.Write{Key: "cart", Value: "milk"})
//	cart, err := store.Read(ctx, "cart")
//	fmt.Println(cart.Values) // [milk]
//	err = store.Shutdown(ctx)
//
// The complete program is [ExampleStartCausal].
//
// Package [github.com/tenet-go/tenet/kv/causal/group] documents the calls. For
// causal and strong keys in one store, use
// [github.com/tenet-go/tenet/kv/cluster].
//
// # The core
//
// This package is the state machine of the store, for protocol authors. It
// provides causal+ consistency (Lloyd et al., "Don't Settle for Eventual",
// 2011).
//
// Each write is an [Update], identified by a dot. A node's visible state is a
// [Replica]: a version vector and the values that no update in that vector has
// replaced. Two nodes with the same vector therefore have the same values.
// Deletions need no tombstones, because a value is deleted if the vector
// contains its dot and the replica lacks it (Bieniusa et al., "An Optimized
// Conflict-free Replicated Set", 2012). A session is also a vector; a node
// serves it only when its own vector covers it.
//
// Updates spread in three ways:
//
//   - A node pushes its own updates to all peers once they are durable. With
//     [Config.SkipSilent] it skips unresponsive peers.
//   - A node sends a [Digest] to each peer in turn. The peer responds with the
//     missing updates of any node, from its log of recent updates (Petersen et
//     al., "Flexible Update Propagation for Weakly Consistent Replication",
//     1997).
//   - If the log does not reach back far enough, the peer sends an image: a
//     snapshot of all its values, in parts. The image becomes visible when its
//     last part is durable.
//
// # Limits
//
// Every node holds all keys in memory. A write affects one key. Nodes trust
// each other, so a malicious peer can change any value.
//
// See [docs/internals/causal.md]. Each handler names its action in
// spec/causal/Causal.tla.
//
// [docs/internals/causal.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/causal.md
// [ExampleStartCausal]: https://github.com/tenet-go/tenet/blob/main/example_services_test.go
package causal
