// Package eval compiles a TLA+ specification and its model to Go closures and
// evaluates them, for protocol authors who build their own checks. To load and
// check a model, use package tla.
//
// Compile translates the formulas that a model names (Init, Next, invariants,
// constraints, properties) once. The result contains no names: variables are
// positions in a State, and bound names are slots in a frame. Operators are
// expanded where they are used, and only recursive ones are called. Constant
// expressions are evaluated once. Arguments and LET definitions are evaluated
// when they are first needed, and only once. Because operators are expanded,
// instances, higher-order operators and primed parameters need no mechanism at
// run time.
//
// Next-state relations are compiled in continuation-passing style, by the rules
// of TLC. Conjuncts are evaluated from left to right: the first x' = e or x'
// \in S assigns a value, and later ones are tests. Disjunctions and existential
// quantifiers branch. After all variables have values, the remaining conjuncts
// are only tested. So the engine generates the same states as TLC, and each of
// them the same number of times.
//
// ENABLED in an instantiated module binds that module's primed variables before
// the INSTANCE substitutes for them, so fairness works under any refinement
// mapping. An expression that the engine cannot compute is an [Error] for which
// IsInconclusive is true; it says nothing about the specification.
//
// Four optimizations save most of the work. Results of large expressions are
// cached by the parts of the state that they read (recall.go, reading.go), and so
// are the assignments that parts of actions make (effect.go). The values of a
// successor are built only on demand, because most successors were seen before
// (deferred.go). Only those conjuncts of a predicate are evaluated again that
// read a changed variable (parts.go).
//
// Only one goroutine at a time may use an Evaluator. Several goroutines may
// share a Program.
//
// # For contributors: adding an operator
//
// Define an operator of a library module in TLA+ first, in tla/modules, where
// TLC can use it too (-DTLA-Library=tla/modules). If it is slow, add a Go
// implementation in native_<module>.go:
//
//	var _ = register("Bitwise", map[string]native{
//		"&": {binary: bitwise("&", func(x, y int64) int64 { return x & y })},
//	})
//
// The type native documents these fields. A user's module of the same name
// hides the library module and its Go code.
//
// Add a line to the table of expressions and values in the tests of
// tla/modules. These tests check the TLA+ definition with TLC, and the Go
// implementation with this engine.
package eval
