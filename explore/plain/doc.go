// Package plain model-checks a protocol that is written with plain Go structs,
// for protocol authors. [docs/check/own-protocol.md] begins with a complete
// example.
//
// A node is a struct with the methods of [Node], and a message is any Go value.
// [System] turns them into an ordinary explore.System, for [Check] or any other
// driver. Nodes have no storage and no clients: for those, implement
// machine.Machine.
//
// # States and messages
//
// States and messages are cloned, compared and printed by reflection, including
// unexported fields, maps, pointers and interfaces. Nil differs from empty. A
// message is copied when it is sent and when it is received.
//
// A state or message with any of the following violates explore.Contract, and
// the error names the field:
//
//   - a function, channel or unsafe.Pointer that is not nil
//   - a cycle, or two pointers, slices or maps that share memory
//   - NaN
//   - a pointer that is an error or a time zone
//
// Addresses and slice capacities are not part of a state. A pointer to a global
// variable points to a copy of that variable in the next step.
//
// Handlers must be deterministic: no clocks, random numbers, goroutines,
// mutable global variables, or dependence on the iteration order of a map.
// [Check] tests that.
//
// [docs/check/own-protocol.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/own-protocol.md
package plain
