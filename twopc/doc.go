// Package twopc implements two-phase commit, which makes a transaction take
// effect at several databases or other resources, or at none of them.
//
// Package [github.com/tenet-go/tenet/twopc/coordinator] commits such
// transactions from your process (error checks omitted):
//
//	import "github.com/tenet-go/tenet/twopc/coordinator"
//
//	// Each resource can prepare, commit and abort its part of the work.
//	resources := map[string]coordinator.Resource{
//		"invoices": invoices,
//		"labels":   labels,
//	}
//	c, err := coordinator.Open(ctx, coordinator.Config{
//		Dir: dataDir, Name: "shop", Resources: resources,
//	})
//
//	// Both take effect, or neither. write gets its branch from tx.Branch.
//	err = c.Run(ctx, func(_ context.Context, tx *coordinator.Tx) error {
//		if err := write(tx, "invoices", "$20"); err != nil {
//			return err
//		}
//		return write(tx, "labels", "1 Main Street")
//	})
//	fmt.Println("committed:", err == nil)
//	err = c.Shutdown(ctx)
//
// The complete program is [ExampleOpen].
//
// For SQL databases, [github.com/tenet-go/tenet/twopc/sqltx] provides the
// resources. To finish transactions while their coordinator is down, use
// [github.com/tenet-go/tenet/twopc/paxoscommit/group].
//
// # The core
//
// This package is the core of the protocol, for protocol authors. The packages
// above share its errors. Package coordinator makes its decisions in code of its
// own, because a database cannot query its coordinator. It uses this core only
// to number transactions and to remember their outcomes.
//
// The core uses presumed abort with read-only votes (Mohan, Lindsay and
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
//
// [ExampleOpen]: https://github.com/tenet-go/tenet/blob/main/twopc/coordinator/example_start_test.go
package twopc
