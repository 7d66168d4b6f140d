// Package timeline is the interface between engine revisions and the model of a
// store that numbers its changes, and reports the numbers in its responses.
package timeline

// Timeline is what the responses of a problem imply for each of its
// linearizations. Its methods take positions in the list of actions.
// State is model.State, which this package cannot import.
type Timeline[State any] interface {
	// Revision returns the revision of the store after action i, if every
	// linearization has that action with the same revision.
	Revision(i int32) (revision int64, ok bool)
	// Inert reports whether action i changes no state that allows it.
	Inert(i int32) bool
	// Equivalent reports whether no response can tell two actions of unknown
	// outcome apart.
	Equivalent(i, j int32) bool
	// Step is State.Step for action i, but also rejects a step that leads to a
	// revision above limit, that another response contradicts, or that has an
	// unknown outcome and no effect.
	Step(s State, i int32, limit int64) (State, bool)
}
