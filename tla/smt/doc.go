// Package smt proves that the invariants of a TLA+ specification are inductive,
// for protocol authors. Unlike model checking, a proof covers constants of any
// size.
//
// [Prove] takes an ordinary model. It infers types from the ASSUMEs and from
// invariants such as TypeOK, translates the specification to first-order logic,
// and has each obligation decided by a [Solver] (Z3 or cvc5) or by a prover in Go,
// whose [Certificates] a small checker verifies. [Weaken] shows that the proof needs
// each guard. The guide, docs/check/proofs.md, lists what is translated and trusted.
//
// [Induction] is the lower level: the caller gives the types in Go, and gets a
// [Theory] with the queries of the proof.
//
// # Soundness of the translation
//
// A set such as Node is a predicate on a sort, which may have more elements. A
// sort of numbers stands for all integers, of which the solver knows the order,
// the literals and the successor. So each behavior of the specification gives a
// model of the formulas, and "unsat" holds for all of them. The converse is
// false: a proof that needs more arithmetic fails.
//
// Theories do not know the domains of functions, and [S -> T] only says which
// values they have. [Prove] refuses a function whose domain is not written as in
// its type. A specification must not apply a function outside of its domain,
// have a CASE without OTHER in which no arm fits, or leave a variable without a
// value in a step. The engines report these on reachable states.
//
// CHOOSE is translated in the initial predicate and in actions only, as "there
// is such an element, and". This allows more than TLA+, which always means the
// same element. It would be wrong if there were none, so a further query asks
// for a proof that the element exists. Solvers do not know that a finite set of
// numbers has a greatest element: [Induction.Given] can tell them.
//
// [Theory.Compare] and [CompareOnWalks] check the translation against the engine
// of package tla.
package smt
