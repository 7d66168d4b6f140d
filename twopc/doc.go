// Package twopc is the core of two-phase commit, for protocol authors;
// applications use [github.com/tenet-go/tenet/twopc/coordinator] or
// [github.com/tenet-go/tenet/twopc/paxoscommit/group], which share its errors.
//
// A transaction takes effect at all of its participants or at none. The
// protocol is presumed abort with read-only votes (Mohan, Lindsay and
// Obermarck, "Transaction Management in the R* Distributed Database Management
// System", 1986). With cooperative termination, a participant in doubt also
// queries the other participants (Bernstein, Hadzilacos and Goodman,
// "Concurrency Control and Recovery in Database Systems", 1987, section 7.4).
// [Protocol] creates the two pure state machines, [Coordinator] and
// [Participant].
//
// # Transactions
//
// A client submits [Begin] to a coordinator, and gets a [Txn]. It submits
// [Enlist] to each participant, with the work of that participant's branch, and
// then [Commit] to the coordinator. Each participant stores what it needs to
// commit, and votes. If all vote yes, the coordinator writes the commit record,
// which commits the transaction. Otherwise the participants abort.
//
// The application at each participant receives [CommitBranch] or [AbortBranch].
// After a crash it receives [RestoreBranch] for each branch in doubt, and must
// reacquire that branch's locks.
//
// # Limits
//
// Concurrency control is up to the application: this package does not prevent
// write skew, lost updates or deadlocks. Timers abort deadlocked transactions.
// A transaction's participants are fixed at Commit. While the coordinator is
// down, a participant in doubt keeps its locks, unless a peer knows the
// outcome. Byzantine faults are not tolerated.
//
// # Source
//
// Start with coordinator.go and participant.go. Each handler is named after its
// action in spec/twopc/TwoPhaseCommit.tla, and package twopctest checks the
// code against that spec.
package twopc
