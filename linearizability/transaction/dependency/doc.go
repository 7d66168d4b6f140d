// Package dependency finds and classifies dependency cycles between
// transactions, for protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability/transaction]. It follows Adya (PhD
// thesis, MIT 1999) and Elle (Kingsbury and Alvaro, VLDB 2020).
//
// Analyze uses the dependencies that are known. For lists, these are all
// dependencies except those between elements of one list that were not read.
// For registers, these are the dependencies of reads on writes, and, since the
// initial version is the first, those between the readers of the initial
// version and all writers of the key. The cycles that it finds rule out levels
// for certain. If all dependencies are known, the other levels that cycles
// define hold. Otherwise Analysis.Holds tries an order of the versions, and the
// level stays undecided if that fails.
//
// The graph is linear in the size of the history: real-time order, and
// dependencies of many readers on many writers, lead through relays. Everything
// is decided in linear time except one question: whether there is a cycle with
// exactly one rw edge in a component that has a cycle without adjacent rw
// edges. That takes reachability inside of the component, for which there is a
// budget.
package dependency
