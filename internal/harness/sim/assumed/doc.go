// Package assumed checks the assumptions of the code proofs while real services run
// in the simulator, for Tenet's own tests. Each run of Tenet's own systems evaluates
// those of the proved code that it executes, also in the scenarios.
//
// A [Run] gets the events of package tap, and evaluates a [Check] at each of them.
// [Table] says which checks stand for which assumption. A check can be false in two
// ways:
//
//   - A service has broken a duty, such as to give its reads different IDs. That is
//     a violation: the run fails at its end.
//   - The run has left the scope of a proof, for example because a node was repaired.
//     The run goes on, and its [Tally] counts it as outside that proof.
//
// "tenet simulate cluster" counts those runs for each proof, and --json has the
// counts in the field proofs.
//
// No check waits or draws a random number, so a run is the same with and without them.
//
// Tests show that runs evaluate each check, and that made-up events make each
// one false. The assumptions that no run checks are mostly assumed contracts,
// axioms, claims about memory or the proved code itself, and all that only the
// counters' bound needs.
//
// # Runs outside a proof
//
// These leave the proof of Raft:
//
//   - Leases and witnesses, which are off by default. The setting leases has
//     the former, and planned faults may add a witness.
//   - Repair, a restore and Survive, in the scenarios repairs and restore, and
//     under planned faults.
//   - A node ID that returns with an empty, old or foreign disk, in the
//     scenario wrong-disk and the fault old-disk of named nodes. Named nodes
//     that are added, removed, replaced or wiped keep the assumptions about
//     disks, because an empty disk gets a new node ID.
//
// With log=multipaxos, the same runs leave the proof of Multi-Paxos, except for
// witnesses. So do a node that joins and a change of the members, also in the
// scenarios operators and turmoil.
//
// Two clusters with one name and the same node IDs leave the proofs of both
// logs, of rsm and of the register. That happens in the scenarios wrong-disk,
// neighbor and named-neighbor.
//
// No service is inside the proof of twopc, even at default settings. The
// sharded stores call Adopt, pass records and messages that no machine has
// made, enlist a second time, and use an output that is not reset. The
// coordinator passes messages that no machine has sent.
//
// Resolve, and a database that loses a prepared branch, leave the proof of the
// coordinator's decisions. That happens after a restore or such a loss.
package assumed
