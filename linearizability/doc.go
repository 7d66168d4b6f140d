// Package linearizability checks recorded histories of concurrent systems, for
// applications and their tests. A history is linearizable if every operation
// appears to take effect at one instant between its call and its return
// (Herlihy and Wing 1990).
//
// Record what the clients saw, and check it against a model (error checks
// omitted):
//
//	import (
//		"github.com/tenet-go/tenet/linearizability"
//		"github.com/tenet-go/tenet/linearizability/history"
//		"github.com/tenet-go/tenet/linearizability/model"
//	)
//
//	r := history.NewRecorder()
//	a, b := r.Client(), r.Client()
//	a.Invoke("write", history.Nil, history.Int(1))
//	a.OK(history.Nil)
//	b.Invoke("read", history.Nil, history.Nil)
//	b.OK(history.Nil) // a stale read
//
//	m, err := model.New("register", model.Options{})
//	v, err := linearizability.Check(context.Background(), m, r.History(),
//		linearizability.Options{})
//	fmt.Println(v.Outcome, v.Certified) // invalid true
//	fmt.Println(v.Explanation.Sentence) // names the read and the write
//
// The complete program is [ExampleCheck].
//
// To check a file, such as a history of Jepsen, read it with
// [github.com/tenet-go/tenet/linearizability/format.Open].
//
// # How it checks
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
// A check guesses nothing. If a result has two meanings, or if only a store that
// was already in use explains the history, it is undecided. [Verdict.Questions]
// then has the answers to choose from, for History.Readings.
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
//
// [ExampleCheck]: https://github.com/tenet-go/tenet/blob/main/linearizability/check_test.go
package linearizability
