// Package sim runs a whole cluster and its clients deterministically, for
// Tenet's own tests. The real host, write-ahead log and transport run on
// simulated disks and a simulated network, under the scheduler of package
// sched. See docs/check/simulation.md.
//
//	seed → System.Draw → Plan → Run → Result → Shrink → Plan, saved as JSON
//
// A [Plan] has the settings and the faults of one run. A run starts the nodes,
// injects the faults, and heals them. Then each client must get a response in
// bounded time, the service checks its final state, and the nodes must stop
// without leaving a goroutine.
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
// docs/reference/simulator-checks.md lists what holds for every service, and
// what is not checked. In Tenet's own systems, an idle node must also have
// given back all slots, budgets, holds and unfinished files (sched.Resource).
// So a leak on an error path shows after its first occurrence. The comment of
// each system's package has its further checks.
package sim
