// Package lemmas finds inductive invariants, for tenet spec prove --infer. It
// is not trusted: only package smt says that something is proved.
// docs/check/inference.md is the guide.
//
// [Infer] works in these steps:
//
//  1. It reads the formulas that the model names, and no others, as terms
//     (read.go). Type invariants give sorts, which are the constant sets over
//     which lemmas quantify, and the shapes of variables (shape.go).
//  2. It collects atoms: predicates from the types, guards and effects, with
//     parameters over sorts (atoms.go, guards.go, distinct.go).
//  3. It samples the reachable states of instances: the user's model, and some
//     with larger constants (reach.go, grow.go). A fact is an atom with values
//     for its parameters, and a row has the facts of a state (facts.go).
//  4. It finds counterexamples to induction by changing states at random
//     (counter.go, mutate.go).
//  5. For each, it looks for a short conjunction of facts, a cube, that is true
//     before the step and in no reachable row. A lemma is the negation of a
//     cube (exclude.go, cube.go, learn.go). Then it repeats step 4.
//  6. It keeps a minimal subset of the lemmas (minimal.go), and has the prover
//     try them. A failed proof leads back to step 3 or 4 (prove.go).
//
// The larger instances remove lemmas that hold only because a set is small. If
// the search fails, the model checker looks for a violation in 200,000 states
// of the user's model. Sampling is seeded, so runs give the same lemmas unless
// a prover reaches a time limit.
//
// The search keeps at most 2,000 predicates, 8 instances and 8,000
// counterexamples, and samples some thousands of states in each instance. The
// minimality of the result is judged with the model's replacements of
// definitions.
//
// A lemma has at most 6 predicates and 7 variables, which range over constant
// sets of at most 64 elements.
package lemmas
