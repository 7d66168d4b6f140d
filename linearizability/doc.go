// Package linearizability checks recorded histories of concurrent systems, for
// applications and their tests. A history is linearizable if every operation
// appears to take effect at one instant between its call and its return
// (Herlihy and Wing 1990).
//
//	h, _, err := format.Open(ctx, "history.edn", format.Options{})
//	m, err := model.New("cas-register", model.Options{})
//	verdict, err := linearizability.Check(ctx, m, h, linearizability.Options{})
//
// [Check] splits the history into independent objects and runs the engines that
// suit the model. Package certificate, which shares no code with the engines,
// then verifies the result. [CheckPorcupine] does the same for an existing
// Porcupine model.
//
// The problem is NP-complete, so a check can end undecided when it reaches its
// time or memory limit. A valid verdict covers only the recorded operations,
// and holds under [Verdict.Assumptions].
//
// The subpackages for applications are:
//
//   - history: values, operations, and a Recorder for live systems.
//   - format: readers and writers of history files.
//   - model: sequential specifications, such as register and queue.
//   - tlamodel: sequential specifications written in TLA+.
//   - transaction: isolation levels, causal consistency and session guarantees.
//   - workload: the checks of Jepsen's and Maelstrom's workloads.
//   - follow: online checking of a growing history.
//   - page: a timeline of a violation, as text or HTML.
//   - generate: random histories.
package linearizability
