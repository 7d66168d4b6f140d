// Package smt proves that the invariants of a TLA+ specification are inductive,
// for protocol authors. Unlike model checking, a proof covers constants of any
// size.
//
// [Prove] takes an ordinary model. It infers types from the ASSUMEs and from
// invariants such as TypeOK, translates the specification to first-order logic,
// and has each obligation decided by a [Solver] (Z3 or cvc5) or by a prover in Go,
// whose [Certificates] a small checker verifies. [Weaken] shows that the proof needs
// each guard. The guide, [docs/check/proofs.md], says what is trusted.
// [docs/reference/spec-proofs.md] lists the types and operators that a proof accepts,
// and what it may assume.
//
// [Induction] is the lower level: the caller gives the types in Go, and gets a
// [Theory] with the queries of the proof.
//
// # Soundness of the translation
//
// A set such as Node is a predicate on a sort, which may have more elements. A
// sort of numbers stands for all integers, of which a script states the order,
// the literals and the successor. Sums, cardinalities and sets as values are
// symbols with axioms that are true of them. So each behavior of the specification
// gives a model of the formulas, and "unsat" holds for all of them.
//
// The converse is false. So "sat" makes an obligation fail only if the formulas
// have none of these approximations, or are still true when the model is
// completed to the integers and to all subsets. Otherwise a Solver tries again
// with its theory of integers, and if that does not decide the obligation, it is
// undecided.
//
// An ill-defined expression, such as a function applied outside its domain, has
// an arbitrary value, and the lemmas must be inductive whichever it is. Further
// obligations show that no such expression is evaluated in a state that satisfies
// the lemmas, in the order in which the model checker evaluates.
//
// CHOOSE is a function of the free names of its predicate, whose value satisfies
// the predicate if any element does.
//
// The symbols of a variable hold only values of its type's shape, so each
// assignment has an obligation that its value fits, unless the text shows it. In an
// action, a formula without a translation may be true or false.
//
// [Theory.Compare] and [CompareOnWalks] check the translation against the engine
// of package tla. Before a proof, [Prove] checks that the translation allows the
// steps that the engine takes in the model.
//
// [docs/check/proofs.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/proofs.md
// [docs/reference/spec-proofs.md]: https://github.com/tenet-go/tenet/blob/main/docs/reference/spec-proofs.md
package smt
