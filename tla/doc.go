// Package tla is a TLA+ model checker in Go, for protocol authors. It also
// checks the steps and recorded traces of Go programs against a specification.
// It needs no Java.
//
//	model, err := tla.Load(os.DirFS("spec"), "twopc/MCOneTransaction.cfg", tla.WithLibrary("abstract"))
//	result, err := model.Check(ctx, check.Options{})
//	err = check.Report(os.Stdout, result)
//
// A model is a TLC configuration file and its specification. [Model.Check]
// explores all states, and [Model.Simulate] takes random walks. [Model.Stepper]
// checks whether a pair of states is a step of an action, and [Model.CheckTrace]
// validates a recorded trace. Go programs describe their states with package
// [github.com/tenet-go/tenet/tla/value].
//
// States are compared by 64-bit fingerprints. An unsupported construct causes
// an error that names the construct. TLC is the reference implementation, and
// package [github.com/tenet-go/tenet/tla/tlc] runs it. [docs/check/tla.md] is
// the guide, and [docs/reference/tla-engine.md] lists the supported features and
// the differences from TLC.
//
// # What the engine refuses
//
//   - Unbounded quantifiers, CHOOSE without a set, temporal quantification,
//     real numbers, integers beyond 64 bits, and recursion deeper than 50,000
//     calls.
//   - Enumerating an infinite set, or holding more than 1,048,576 elements of a
//     set such as SUBSET S. RandomSubset and RandomElement draw from SUBSET S,
//     [S -> T], products and sets of records without enumerating them.
//   - A value that exceeds the limit of
//     [github.com/tenet-go/tenet/tla/datum.SetMemoryLimit], if one is set.
//   - More than 8,388,608 bindings of \A in an action or an initial predicate,
//     while a variable still has no value.
//   - Filters, unions, intersections and differences of infinite sets, such as
//     {n \in Nat : n > 5}, as values of variables. Membership tests on such
//     sets work. Comparing such a set or taking its size is refused unless the
//     result follows from the form of the expression: the engine knows that Nat
//     \ {0} is infinite, but not that {n \in Nat : n < 3} is finite.
//   - Comparing infinite sets of different forms, whether by = or as elements
//     of a set.
//   - TLCGet("spec"), "revision" and "action"; TLCExt!Trace and CounterExample.
//   - A use of AssertError whose expression fails with a message other than the
//     expected one, because the engine's messages differ from TLC's.
//   - \cdot in an instance, unless the instance only renames variables and the
//     \cdot is not inside an ENABLED.
//   - A module with a Java override: see [IgnoreJava].
//   - Liveness with SYMMETRY: see [WithoutSymmetry].
//   - A configuration with brackets that are nested more than 1,001 deep.
//
// # Limits of temporal formulas
//
//   - Each conjunct of a property has at most 63 [] and <>.
//   - A RECURSIVE operator may define a temporal formula, if an IF or a CASE
//     with constant conditions ends the recursion. A model may have 1,000 such
//     calls in all.
//   - An operator without temporal operators in its body, such as Neg(F) == ~F,
//     cannot take a temporal argument.
//   - ENABLED and fairness need an action that assigns the variables of its
//     subscript.
//   - With one worker, TLCGet("queue") is the number of states that were in the
//     queue just after the search expanded the current state. Other keys of
//     TLCGet are undefined in a liveness property.
//
// [docs/check/tla.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/tla.md
// [docs/reference/tla-engine.md]: https://github.com/tenet-go/tenet/blob/main/docs/reference/tla-engine.md
package tla
