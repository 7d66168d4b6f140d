// Package coordinator commits a transaction at all of its resources or at none,
// for applications. It runs two-phase commit in the application, with a log in a
// local directory or replicated among the application's processes. Package
// twopc/sqltx has the resources for SQL databases; others implement [Resource].
//
//	c, err := coordinator.Open(ctx, coordinator.Config{
//		Dir: "data", Name: "shop", Resources: resources,
//	})
//	err = c.Run(ctx, func(ctx context.Context, tx *coordinator.Tx) error {
//		branch, err := tx.Branch("stock")
//		... // do the work under that branch ID
//	})
//
// # Recovery
//
// The coordinator scans its resources every second, and finishes the branches
// that a crash has left. A missing commit record is no reason to abort, because
// the data directory may be an old copy. Instead, the first branch of a
// transaction is prepared and committed before all others. While that branch is
// prepared, nothing was committed or acknowledged, and an abort is safe. A
// transaction with neither a record nor that evidence is [Unvouched], and waits
// for [Coordinator.Resolve].
//
// A branch that a resource does not list has not thereby committed. A commit
// record stays until Commit has succeeded at each resource. If one reports
// [ErrBranchLost], the transaction is [Damaged]. If one can only assume the
// commit, the decision is kept: see [ErrCommitAssumed].
//
// # Limits
//
// Transactions are atomic, but not isolated across resources. While the resource
// of a first branch is down, the other prepared branches keep their locks. Never
// run two copies of a data directory, or return to one that a copy has replaced.
// See [docs/internals/twopc.md].
//
// [docs/internals/twopc.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/twopc.md
package coordinator
