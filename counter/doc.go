// Package counter is a CRDT counter without I/O, for protocol authors;
// applications use [github.com/tenet-go/tenet/counter/group], which adds
// storage and networking.
//
// Every replica accepts updates, even while partitioned. Once replicas can
// communicate, they converge on a value that counts each update exactly once.
//
//	c := counter.New(counter.Replica{Node: 1, Incarnation: 3})
//	err := c.Add(5)
//	value, err := c.Value()
//	send(c.Delta()) // to peers, which call Merge
//
// [Counter] is an in-memory replica; the caller stores and sends its deltas.
// [Node] is a state machine (see package machine) that logs its updates and
// gossips with its peers. Its specification is spec/counter/Counter.tla.
//
// With the [Bounded] option the value never goes below zero, which suits stock,
// seats and quotas. A replica can decrement only by the rights that it holds,
// and replicas can transfer rights.
//
// # How it works
//
// Each replica owns a [Share], whose version increases with every change.
// Merging keeps the latest version of each share, so messages may be lost,
// duplicated or reordered (Shapiro et al., "Conflict-free Replicated Data
// Types", 2011; Almeida et al., "Delta State Replicated Data Types", 2018). A
// replica sends a [Digest] of the versions that it knows and receives a [Delta]
// with any later ones.
//
// A retiring replica closes its share and names an heir. In a single version,
// the heir adds the total to its own share and records the replica as retired.
// Any replica that has this version discards the retired share, however often
// it arrives. Retirement needs no clocks and no synchronous communication.
//
// # Limits
//
// Reads may be stale; for linearizable reads, use a replicated state machine.
// There is no access control. See docs/counter.md.
package counter
