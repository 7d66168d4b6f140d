// Package tla defines the mutants of the TLA+ engine and the checks that must
// catch them, for Tenet's own tests. tenet mutants tla runs them in a few
// minutes.
package tla
