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
//
// A valid verdict has no certificate. A violation comes with the latest
// operations only, and these prove it only if they are all operations on the
// key.
//
// A Checker asks the same questions as linearizability.Check. It keeps the first
// [Options.Infer] events. If another initial state may remove a violation, it leaves
// the decision to Check, with those events. The key is not checked further, so a
// longer history is then undecided.
//
// With the readings results and replies, a late result can change the meaning of
// earlier ones, and the outcome is then undecided. An example is the first "OK" of a
// conditional put, which shows that nil stood for a refusal.
package follow
