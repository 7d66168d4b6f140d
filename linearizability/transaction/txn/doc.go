// Package txn is the decoded form of a transaction history, for protocol
// authors; applications use
// [github.com/tenet-go/tenet/linearizability/transaction]. A transaction is a
// list of reads, writes and appends on numbered keys and versions.
//
// [Decode] converts a history.History. It does not check isolation, and also
// decodes histories that no correct database can produce.
package txn
