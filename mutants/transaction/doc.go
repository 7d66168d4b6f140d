// Package transaction defines the mutants of the transaction checkers and the
// checks that must catch them, for Tenet's own tests. tenet mutants
// transactions runs them in about 20 minutes.
//
// Deprecated: This package exists only to test Tenet itself. To run the
// mutants, use the command tenet mutants.
package transaction
