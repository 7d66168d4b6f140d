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
//
// The levels are divided as follows:
//
//   - dependency finds named cycles. That decides read uncommitted, read
//     committed, and most levels of lists.
//   - saturate derives the forced order, in polynomial time. That decides
//     monotonic atomic view, read atomic and causal.
//   - solve searches over orders, for snapshot isolation and serializability of
//     registers.
//
// # For contributors: adding a level or an anomaly
//
//  1. Write the definition in internal/oracle, as a search over all orders, and
//     cite its source.
//  2. Add the name to package isolation, with what it implies or excludes.
//  3. Make an engine decide it and return a proof, and make package certificate
//     verify that proof from the history alone. The differential test compares
//     engine, proof and definition.
//  4. For an anomaly, add a generator to package generate, an explanation to
//     package explain, and an example to [docs/check/anomalies.md], which a
//     test finds by name.
//  5. Inject bugs in mutants/transaction.
//
// [docs/check/anomalies.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/anomalies.md
package transaction
