// Package named is the deterministic core of counters by name, for package
// counter/named/group. spec/counter/NamedPackets.tla specifies its steps, and
// docs/internals/counters.md explains why it is safe.
//
// A counter is a state-based CRDT (entry.go). Each start of a node writes under
// a random identity, so that it never overwrites what its disk has forgotten.
// Nodes stream their changed counters to each other (stream.go). After a start
// or a change of the members (roster.go), they finalize an epoch (epoch.go). That
// lets them fold the cells of past writers into one, and inherit their rights
// to decrement (rights.go). Rights also spread out by themselves (spread.go).
package named
