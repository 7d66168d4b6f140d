// Package proof defines the proofs of transaction verdicts as plain data, for
// protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability/transaction]. Package certificate
// verifies them.
//
// Transactions are named by their index in txn.History.Txns, operations by
// their index in Txn.Ops.
package proof
