// Package clock provides version vectors, dotted version vectors and hybrid
// logical clocks, for applications that order events across nodes.
//
//   - [Vector] is a version vector. It detects whether one state precedes
//     another or the two are concurrent. [Dot] identifies one event.
//   - [Siblings] holds the concurrent values of a key. [Dotted] is the version
//     of a single value.
//   - [Hybrid] issues timestamps that stay close to physical time and respect
//     causality.
//
// For example, a write replaces only the values that its client has read:
//
//	var cart clock.Siblings[string]
//	cart.Put(1, clock.Vector{}, "milk")
//	read := cart.Context()
//	cart.Put(1, read, "milk, eggs")  // replaces "milk"
//	cart.Put(1, read, "milk, bread") // concurrent: the cart has two values
//
// The package reads no clock; physical time is an argument. Each encoding is
// canonical. Methods that run for every event do not allocate.
//
// Vectors detect concurrency, and timestamps do not. One of two concurrent
// events always has the lower timestamp, so "last write wins" discards it. An
// encoded vector takes about 4 bytes for each node, a dot 4, and a timestamp 12.
//
// # Limits
//
// A node must persist its event count. After losing its data, it must use a new
// node ID, or two events would get the same dot.
//
// Vectors are never pruned, because a pruned vector can appear older than one
// that it follows. The types are not safe for concurrent use.
package clock
