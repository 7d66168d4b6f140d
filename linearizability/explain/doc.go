// Package explain reduces a linearizability violation to a few operations and
// one sentence, for protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability]. [Explain] combines [Earliest],
// which finds the first operation that no order explains, and [Shrink], which
// finds a small failing part. [Extract] turns that part into a history.
//
// Shrinking removes only operations whose removal cannot introduce a violation:
// those after a cut (open calls stay pending), reads, and what model.LeaveOut
// permits. A violation in the part therefore proves one in the whole history.
// The part is a certificate.Witness, which certificate.CheckWitness verifies.
//
// A transaction that writes can seldom be removed, so the part of a bank's history
// stays large. Explain then looks for two transactions in it that form a known
// [Anomaly], such as a lost update. That changes only the description.
//
// The model of a problem must decode the operations of its history. For a part
// made by engine.Problem.Split, pass the problem from before its actions were
// translated.
package explain
