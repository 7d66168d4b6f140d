// Package tla defines the mutants of the TLA+ engine and the checks that must
// catch them, for Tenet's own tests. tenet mutants tla runs them in a few
// minutes.
//
// Deprecated: This package exists only to test Tenet itself. To run the
// mutants, use the command tenet mutants.
package tla
