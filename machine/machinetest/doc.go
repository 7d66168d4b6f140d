// Package machinetest checks that machines and hosts follow the contract of
// package machine, for protocol authors and for users of a bare protocol core.
//
// # Machines
//
// Call [Run] once per protocol. It runs random schedules, and checks at every
// step:
//
//   - Determinism: clones behave identically, and so do machines with equal
//     encodings, apart from absolute batch numbers.
//   - An input has the same effect by value and by a pointer whose memory is
//     reused.
//   - Clones share no mutable state, and the machine retains no argument.
//   - A refused input changes nothing and has no effects.
//   - Batch numbers are consecutive, and effects wait only for batches in
//     flight.
//   - The node recovers from its storage plus any prefix of the records in
//     flight.
//   - Different data has different encodings and strings, and timers are
//     comparable.
//   - Every message and record survives encoding and decoding. Corrupt bytes
//     decode to an error or another value, and never cause a panic.
//
// A failure is reported as a violation of the property "contract", with a
// shrunk schedule and its transcript.
//
// # Hosts
//
// Call [CheckHost] for a host of your own. It runs the host on real files, with
// slow syncs and crashes, and names the first duty that the host breaks.
package machinetest
