// Package syntax generates mutants of a Go package from its syntax tree, for
// Tenet's own tests.
//
// [Load] type-checks a package, and [Package.Mutants] lists its mutants, whose
// kinds are in [Kinds]. Each mutant changes one place in one file. Changes that
// do not compile are only counted. Names do not depend on line numbers:
// participant.go:Participant.prepare:guard-dropped:2 removes the second guard
// of that function.
//
// These places are not mutated, because a mistake there cannot break a
// protocol:
//
//   - the functions String, GoString, Error, Format and Describe, which print
//     for people
//   - arguments of panic, errors.New, fmt.Errorf, fmt.Sprintf, fmt.Sprint, and
//     methods called Fail: the texts of errors and of broken invariants
//   - declarations outside functions: types, constants, and variables such as
//     tables of names
//   - the capacities and lengths in make, which affect only the use of memory
//     if the code is right
//   - comparisons of an error with nil are not flipped; the guards that they
//     make are dropped
//   - numbers and constants that are returned together with an error
//   - the number of a batch in a call of Persist or Acknowledge: package
//     machine panics if it is wrong
//   - test files
//
// Deprecated: This package exists only to test Tenet itself. To run the
// mutants, use the command tenet mutants.
package syntax
