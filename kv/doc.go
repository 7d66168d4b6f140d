// Package kv is a key-value store on a replicated log, with the semantics of
// etcd: ordered keys, transactions under conditions, revisions, watches, leases
// and compaction.
//
// Users reach it by package kv/client, and by [In] for values of a Go type.
//
// A [State] is the replicated state, an rsm.StateMachine. It depends on the
// commands alone: time, too, comes with them.
//
// Package kv/cluster has a store with the same typed calls in which each use
// chooses its [Consistency], and functions run as transactions across shards.
//
// docs/kv.md and docs/consistency.md are the manuals.
//
// # Files, in reading order
//
//   - pair.go, txn.go: [Pair], [Span] and [Txn], what users read and write;
//     check.go: which transactions are refused
//   - command.go, answer.go, question.go: what clients say to a state, and hear
//   - state.go, lease.go: [State]; snapshot.go: its snapshots
//   - index.go, history.go: the keys in their order, each with its versions;
//     versions.go: what transactions across shards need to know of them
//   - store.go, weak.go, consistency.go: [Store], [Weak], and [Mixed], which
//     has both; session.go: [Session], for keys that are [Causal]
//   - transaction.go: a [Txn] that a function reads and writes through
//   - typed.go, ref.go: [In] and [Ref], for values of a Go type; keeper.go: how
//     they reach each kind of store
package kv
