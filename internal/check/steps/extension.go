package steps

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
)

// This file is for liveness properties that hold only in passing, such as "node
// 2 has the token" in a ring that forwards the token at once.
//
// The calm phase checks the properties after it has delivered the messages in
// flight, so it can miss such a property every time. A check after every event
// would be too weak: a property may hold for a moment on the way into a stall.
// So a property that has come true in passing must hold again, in an extension
// of the phase.

// extension is a second period with the bounds of the first, in which the
// properties are checked after every event.
type extension struct {
	granted bool
	// after is the number of timeouts before it.
	after int
}

// deservesExtension reports whether the phase would fail only for properties
// that have come true in passing.
func (r *run) deservesExtension() bool {
	return !r.calm.extension.granted && len(r.calm.owed) > 0 && r.firstNeverTrue() < 0
}

func (r *run) extend() {
	r.calm.extension = extension{granted: true, after: r.calm.timeouts}
	r.limit = r.calm.start + 2*calmEvents
}

// firstNeverTrue returns the index of the first owed property that has not come
// true, or -1.
func (r *run) firstNeverTrue() int {
	return slices.IndexFunc(r.calm.owed, func(p explore.Property) bool { return !r.cameTrue(p) })
}

// cameTrue reports whether an event has made a property true since it is owed.
// It is no progress if the property was true at first, and then became false.
func (r *run) cameTrue(p explore.Property) bool {
	run := r.course.Run()
	wasFalse := false
	for i := r.calm.owedSince; i <= len(run.Transitions); i++ {
		state := run.Initial
		if i > 0 {
			state = run.Transitions[i-1].World
		}
		holds := p.Holds(r.viewOf(state)) == nil
		if holds && wasFalse {
			return true
		}
		wasFalse = !holds
	}
	return false
}
