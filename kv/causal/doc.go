// Package causal is the state machine of a causally consistent key-value store,
// for protocol authors; applications use
// [github.com/tenet-go/tenet/kv/causal/group] or
// [github.com/tenet-go/tenet/kv/cluster].
//
// Each node serves reads and writes locally, and makes a write visible only
// after the writes it depends on (causal+ consistency: Lloyd et al., "Don't
// Settle for Eventual", 2011).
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
package causal
