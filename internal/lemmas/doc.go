// Package lemmas finds inductive invariants, for tenet spec prove --infer.
package lemmas
