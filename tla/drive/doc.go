// Package drive tests Go code against a TLA+ spec, for applications: it calls a
// Go function for each action of the spec, and compares the states after each
// step.
//
//	drive.Driver[*Queue]{
//		Config:  "Queue.cfg",
//		New:     func() (*Queue, error) { return NewQueue(), nil },
//		Actions: drive.Actions{"Push": (*Queue).Push, "Pop": (*Queue).Pop},
//		State:   func(q *Queue) (any, error) { return map[string]any{"items": q.Items()}, nil },
//	}.Test(t)
//
// [Driver.Test] covers every edge of a small model, and walks at random in a
// large one. [Driver.Fuzz] lets go test -fuzz choose the steps. Both shrink a
// failure, and print its path for [Driver.Replay]. Shrinking takes at most about
// 2,000 runs, so the path is short, but not always the shortest.
//
// To cover the edges, each path starts on a fresh system, and repeatedly goes to
// the nearest uncovered edge. A step belongs to the outermost definition that is
// mapped to a function.
//
// # Nondeterminism
//
// If the spec allows several outcomes of a call, the system may produce any of
// them, and the path continues from there. Initial states are treated alike. If
// the projection does not distinguish some outcomes, the driver tracks all of
// them as one state, and makes only calls that are enabled in each.
//
// Outcomes that the system does not produce do not fail a test. To require all,
// compare [Result.Covered] with [Result.Edges].
//
// # Limits
//
// Actions run one at a time, on the calling goroutine, without a timeout. Only
// actions that the spec enables are called. The driver does not check the spec's
// invariants or liveness: use package tla for that. It obeys CONSTRAINT and
// ACTION_CONSTRAINT, and ignores VIEW and SYMMETRY. A step that consists of
// several mapped actions, as in A /\ B, calls only the first: map the enclosing
// definition instead. Do the same for I!A, J!A and I(n)!A, which all have the
// name A and only its arguments. The initial states, and the successors of one
// state, may number at most 100,000.
package drive
