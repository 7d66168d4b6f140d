// Package prooftest runs the theorems of a code proof as compiled code, for
// Tenet's own tests.
//
// A theorem with false hypotheses proves nothing, and the verifier cannot tell
// whether those of a package fit together. So a test follows the explorer's
// steps with the theorems, and evaluates all that they assume and assert:
// invariants, preconditions, and the guards of the rules. The TLA+ engine
// evaluates the formulas, and shares no code with the verifier's translation.
//
// paxos/proof_test.go is an example.
package prooftest
