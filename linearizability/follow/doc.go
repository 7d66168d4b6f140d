// Package follow checks a history for linearizability while it is recorded, for
// applications under a long-running test. A [Checker] takes one event at a
// time, and reports a violation soon after the event that completes it.
// [Follow] feeds it from a reader, and [Tail] reads a growing file.
//
// Each key has its own search (frontier.Stream). An event waits until all
// earlier operations on its key have completed. If too many events wait for one
// operation, that operation is treated as having an unknown outcome.
//
// Memory holds the open operations, the waiting events and, for each key, the
// search state and the latest operations. It grows with the number of keys and
// of operations with an unknown outcome, but not with the other operations.
// An ambiguous history needs this memory for each of at most 16 readings.
//
// A valid verdict has no certificate. A violation comes with the latest
// operations only, and these prove it only if they are all operations on the
// key.
//
// If another initial state may remove a violation, the checker leaves the decision
// to linearizability.Check, with the events that it has kept. The key is not checked
// further, so a longer history is then undecided.
//
// # Readings
//
// A Checker keeps the first [Options.Infer] events, and within those compares
// readings only at a violation and at the end. After that it forks the check
// when a question arises, and runs the readings side by side, each with its own
// time. It does not wait for the others once the default reading has a
// violation.
//
// A late result can change the meaning of earlier operations, and the outcome
// is then undecided. Examples are a first 1 after updates that returned 0, and
// the first sign that updates return previous values or sums.
package follow
