// Package matrix runs each check on each mutant and reports which checks catch
// it, for Tenet's own tests.
//
// A [Mutant] is a set of changed files. The source is not modified: Go files
// reach the go command through -overlay, and other files are changed in a copy.
// A [Rung] is one check, such as a set of tests. [Run] runs the checks and
// returns a [Report]. A mutant that survives all checks needs a justification;
// see [Survivor].
//
// Deprecated: This package exists only to test Tenet itself. To run the
// mutants, use the command tenet mutants.
package matrix
