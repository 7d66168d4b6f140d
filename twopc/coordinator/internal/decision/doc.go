// Package decision has the decisions of package coordinator about one transaction,
// as deterministic code without I/O:
//
//   - [Owner] drives a transaction, and knows what its client may be told.
//   - [Apply] is what a record does to the log's entry for a transaction.
//   - [Evidence] is what recovery has found out, and what it does about that.
//   - [Order] is the order of the calls that prepare or commit the branches.
//
// The code is proved to follow spec/twopc/RecoveryRules.tla. See
// docs/check/code-proofs.md.
package decision
