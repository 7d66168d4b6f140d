// Package causal is a key-value store in which each node answers reads and
// writes by itself, and never shows a write without those that came before it
// (causal+: Lloyd et al., "Don't Settle for Eventual", 2011). It is a pure
// machine. Package group runs it on a host, and docs/causal.md is the manual.
//
// Each write is an [Update], named by a dot. What a node shows is a [Replica]: a
// version vector, and the values that no update of that vector has replaced. So
// two nodes with the same vector have the same values, and a deleted value needs
// no tombstone: the vector has its dot, and the values do not (Bieniusa et al.,
// "An Optimized Conflict-free Replicated Set", 2012). A session is a vector too.
// A node serves it only if it shows all of it.
//
// Updates travel in three ways:
//
//   - A node pushes its own to all peers, as soon as they are durable. With
//     [Config.SkipSilent] it leaves out those that have been silent for long.
//   - A node sends a [Digest] to each peer in turn. The peer answers with what is
//     missing, whoever wrote it, from a log of recent updates (Petersen et al.,
//     "Flexible Update Propagation for Weakly Consistent Replication", 1997).
//   - If the log does not go back that far, the peer sends an image of all its
//     values. The image comes in parts, and is shown when the last is durable.
//
// # Files, in reading order
//
//   - update.go, message.go, op.go: the data; decode.go: all of it from bytes
//   - replica.go: what is durable; table.go: its values; log.go: its log
//   - protocol.go, node.go: the configuration, and the state of a node
//   - serve.go: reads and writes; exchange.go: updates; transfer.go: images
//   - silence.go: silent peers; observer.go: reads from other goroutines
//
// Each handler names its action in spec/causal/Causal.tla.
//
// # Not covered
//
// Every node has all keys, in memory. A write has one key. Nodes trust each
// other: a peer that lies can change any value.
package causal
