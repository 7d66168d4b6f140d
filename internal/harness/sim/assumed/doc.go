// Package assumed checks the assumptions of the code proofs while real services run
// in the simulator, for Tenet's own tests. See docs/reference/simulator-checks.md.
//
// A [Run] gets the events of package tap, and evaluates a [Check] at each of them.
// [Table] says which checks stand for which assumption. A check can be false in two
// ways:
//
//   - A service has broken a duty, such as to give its reads different IDs. That is
//     a violation: the run fails at its end.
//   - The run has left the scope of a proof, for example because a node was repaired.
//     The run goes on, and its [Tally] counts it as outside that proof.
//
// No check waits or draws a random number, so a run is the same with and without them.
package assumed
