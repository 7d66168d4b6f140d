// Package oracle decides the isolation levels of a small history by brute force,
// for Tenet's own tests. For each level, it uses the definition that differs
// most from the method of the checkers:
//
//   - serializable: the transactions, executed one after the other, read the
//     values that the history shows.
//   - snapshot isolation: they begin and commit in some order; each reads from
//     a snapshot taken when it begins, and no two that write a key are active
//     at once (Berenson et al., SIGMOD 1995).
//   - monotonic atomic view, read atomic, causal: the axioms of Biswas and Enea
//     (OOPSLA 2019, §2.2) for all commit orders that do not contradict the
//     lists that were read.
//   - read uncommitted, read committed, parallel snapshot isolation: Adya's
//     relations (thesis, 1999, §4) for all orders of versions, transitively
//     closed.
//
// Histories of lists have one more rule, at all levels: the elements of each
// key are in one order in which those of each transaction are in program order,
// and every list that was read is a prefix of it. This is what makes lists show
// the order of versions (Kingsbury and Alvaro, VLDB 2020, §4).
package oracle
