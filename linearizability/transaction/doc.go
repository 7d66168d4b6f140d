// Package transaction checks recorded transactions against isolation levels,
// for applications and their tests. It reports the levels that hold, and the
// anomalies that violate the others.
//
//	h, info, err := format.Open(ctx, "history.edn", format.Options{})
//	verdict, err := transaction.Check(ctx, h, transaction.Options{Model: transaction.ListAppend})
//
// [CheckOperations] checks single reads and writes for causal consistency and
// session guarantees.
//
// A level that holds comes with an order of the transactions, and a violated
// one with an anomaly such as a dependency cycle. Package certificate verifies
// both, and shares no code with the packages that find them.
//
// No value may be written to a key twice. For registers, snapshot isolation and
// serializability are NP-complete, and may stay undecided.
//
// A history passes through the subpackages in this order: txn decodes it,
// execution finds what transactions observed, version orders the versions, and
// dependency, saturate and solve decide the levels. Packages explain and page
// present the findings.
package transaction
