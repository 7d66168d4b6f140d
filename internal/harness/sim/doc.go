// Package sim runs a whole cluster and its clients deterministically, for
// Tenet's own tests. The real host, write-ahead log and transport run on
// simulated disks and a simulated network, under the scheduler of package
// sched. See docs/check/simulation.md.
//
//	seed → System.Draw → Plan → Run → Result → Shrink → Plan, saved as JSON
//
// A [Plan] has the settings and the faults of one run. A run starts the nodes,
// injects the faults, and heals them. Then comes the check of the end
// (service.End), and the nodes must stop without leaving a goroutine.
//
// A [System] says how to start the nodes of one service, what its clients do, and
// what must hold. Package cluster is the part that all services on package
// replicated share, package ledger checks any state machine, and package systems
// lists all systems.
//
// # Checks
//
// A run with planned faults has two kinds of check besides those of the
// clients' results:
//
//   - A step rule compares each step of a protocol with what its node has
//     received and stored. It fails as soon as the rule is broken, whether or
//     not a client is harmed.
//   - A drill sets up a rare situation after the faults, and demands an exact
//     outcome or a time bound.
//
// The scenarios of package contract have the same clients and result checks,
// but no step rules, and only the drill of the lock service.
//
// Every run checks the following:
//
//   - No node panics, or stops without a fault that explains its error.
//   - A restart recovers exactly the acknowledged records, and possibly some
//     later ones.
//   - Within 90 s after the faults, every node and every client is served
//     again.
//   - That holds again after timers have run out, a node was added and another
//     has restarted. All nodes then have the same state, and report no problem.
//   - A closed node leaks no goroutines.
//
// In Tenet's own systems, an idle node must also have given back all slots,
// budgets, holds and unfinished files (sched.Resource). So a leak on an error
// path shows after its first occurrence. Package assumed evaluates the
// assumptions of the code proofs in those systems.
//
// The comment of each system's package has its further checks. The systems
// named, neighbors and host are in the subpackages named and bare. The others
// are in internal/harness/services, under their own names or these:
//
//	replicated, persistent          ledger
//	shard, placement, kv-cluster    store
//	causal, eventual                weak
//
// # Not checked
//
//   - Options that package replicated does not offer, such as flexible quorums,
//     are left to the explorer.
//   - No run has a Tracer, TolerateDivergence, ShardLoad, zones, the detector's
//     Relays or AckTimeout, or a restore that changes Limits. None reaches
//     lock/fence, the lock table's limit of sessions, or kv.MaxAnswer.
//   - No results exceed replicated.MaxResult, so none of a shared entry is
//     fetched by itself.
//   - After a restore, or once a session has expired, a call without a deadline
//     may return ErrUnknown.
//   - Renewals and ticks need not be on time while a process is starved.
//   - Phi accrual has no upper time bound, and the length of ticks is not
//     checked after a restore.
//   - In groups that an application creates at run time, step rules check each
//     node by itself.
//   - The systems counters and gossip have no step rules.
//   - With planned faults, the end adds a node only to a service on package
//     replicated. The other services get theirs in the scenarios.
//   - The scripts of replicatedtest.Fuzz and SimulateUpgrade end with checks of
//     their own.
package sim
