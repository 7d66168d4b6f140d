// Package transaction defines the mutants of the transaction checkers and the
// checks that must catch them, for Tenet's own tests. tenet mutants
// transactions runs them in about 20 minutes.
package transaction
