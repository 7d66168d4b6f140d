// Package check is an explicit-state model checker for compiled TLA+
// specifications, for protocol authors. Package tla loads a model and runs it.
//
// [Run] visits all reachable states, level by level, and checks them by the
// rules of TLC:
//
//   - Each state that Init or Next yields counts as generated, repetitions
//     included. It counts as distinct once, if all CONSTRAINT and
//     ACTION_CONSTRAINT formulas hold. Only then are its successors generated.
//   - Invariants, and properties []P, are checked for each distinct state. They
//     are also checked for each generated state that a constraint excludes.
//   - [][A]_v is checked for each step that Next yields, even if its end state
//     was seen before or is excluded by a constraint.
//   - A state is a deadlock if Next yields nothing for it. Successors that
//     constraints exclude still count as successors.
//   - Two states count as one if their VIEW is equal, or if a permutation in
//     SYMMETRY maps one to the other. States are compared by 64-bit
//     fingerprints. [Collision] estimates how likely it is that two different
//     states had the same fingerprint.
//   - Each ASSUME is evaluated first, and each POSTCONDITION last, after a
//     search that found no error. One that is beyond the engine's limits is
//     [SpecFailed], not a violation.
//
// Unlike TLC, a run passes only if it has checked all that the model asks for, on
// at least one state. Otherwise its verdict is [Undecided], and
// Result.Unchecked says what is missing: see unchecked.go.
//
// Counterexamples are as short as possible. With one worker the search is a
// queue, as in TLC with -workers 1, and all its results depend only on the
// specification. With several workers this is still true of the counts of a
// complete search.
//
// [Simulate] takes random walks instead. Both return a [Result], which [Report]
// prints in the format of TLC.
//
// TLCGet("level") in a constraint, an invariant or a view is the level of the
// state that is checked, and one more under a prime. The level of an initial
// state is 1. TLC 2.18 gives one less there; later versions agree with this
// package.
//
// Files: search.go and worker.go are the search, and deferred.go passes over
// states that were seen before. seen.go, archive.go, history.go, frontier.go and
// queue.go are the memory of the search, which memory.go divides among them.
// checkpoint.go, snapshot.go and header.go save and restore it. trace.go makes
// counterexamples. temporal.go has [RunTemporal], which checks properties about
// whole behaviors too, on the graph of graph.go and recorder.go. partial.go checks
// them before the search is complete. view.go replays the counterexamples that
// are found with a VIEW. walkgraph.go checks such properties on random walks.
// dump.go writes the states to a file.
package check
