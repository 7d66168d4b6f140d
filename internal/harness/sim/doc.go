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
package sim
