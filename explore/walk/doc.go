// Package walk simulates an explore.System in virtual time under random faults,
// for protocol authors.
//
//	totals, err := walk.Many(ctx, newSystem, walk.Options{Runs: 1000})
//
// [Run] is one simulation, with network and disk latencies, client requests at
// random times, and faults. The seed determines all random choices, so a seed
// gives the same run on every computer. [Many] runs many seeds and stops at the
// first violation, and [Shrink] shortens its schedule.
//
// # Faults
//
// Each run enables a random subset of the kinds of [Fault], at random rates,
// because some faults hide others: constant crashes, for example, hide bugs
// that need a long uptime. [Result.Faults] counts the faults of a run.
//
// A crash keeps a prefix of the records in flight and loses the rest, like a
// log that drops its torn tail. Corruption within a record is not simulated,
// because the storage engine handles it.
//
// # Two phases
//
// Faults occur in the first phase. Then the cluster is healed: the network
// delivers, disks work, all nodes recover and clocks stop drifting. Clients
// continue for a while and then stop. Each liveness property must become true
// within [Options.Bound]. In both phases, steps are checked against the safety
// properties, the contract of state machines, and the spec if there is one.
//
// # Clocks
//
// Timers have the resolution of virtual time. The clocks that machines read
// (see [explore.Clocks]) advance in units. Each node's clock drifts with its
// timers, and keeps running while the node is paused or down.
//
// # Relation to package explore
//
// Each simulated run is also a run of the system without its bounds, which
// [Unbounded] returns: [explore.System.Do] accepts each of its events.
// [Options.Crashes] limits the crashes, and the system's guard is ignored.
// Inboxes hold the same messages as in a search, which on an unreliable network
// are all that were ever sent. A simulation updates one global state in place,
// so properties must not retain it.
package walk
