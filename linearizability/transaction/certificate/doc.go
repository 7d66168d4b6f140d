// Package certificate verifies the proofs of the transaction checkers, for
// protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability/transaction]. It uses only the
// history, and shares no code with the packages that find the proofs, so a
// certified verdict does not depend on them.
//
// Holds verifies that a history satisfies a level of isolation:
//
//   - serializable: the transactions are executed in the proof's order, and
//     each must read the same values as in the history.
//   - snapshot isolation: the transactions begin and commit in the proof's
//     order. Each reads from the state in which it began, and the keys that it
//     commits must not have changed since then.
//   - the other levels: the proof is an order of commits. It must agree with
//     the order of sessions or of real time, with what transactions read from
//     each other, and with the lists that were read. For monotonic atomic view,
//     read atomic and causal, it must satisfy the axioms of Biswas and Enea
//     (OOPSLA 2019, §2.2). For parallel snapshot isolation, no transaction may
//     see another one that overwrote a version that it read (Adya's G-single,
//     for the order of versions that the order of commits gives).
//
// Violated verifies that a history does not satisfy a level. Either the
// operations of a finding are anomalous, or there is a cycle: the operations
// that each edge quotes must justify it, and the level must forbid such a
// cycle.
//
// Like the levels, the checks use assumptions about all histories. Values are
// written to a key at most once, which txn.Decode checks. All reads of a list
// are beginnings of one order of its elements, in which the elements of a
// transaction are in program order.
package certificate
