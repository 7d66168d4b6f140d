package eval

import "slices"

// deps says what the value of compiled code depends on: parts of the states,
// sources that change by themselves, and slots of frames. Each has its own
// number. Code that depends on nothing is evaluated once for a whole run.
type deps struct {
	on []int32 // sorted
	// work is the approximate number of operations of the code. It does not
	// count code that is evaluated only once.
	work int
}

// Dependencies that are not slots. Slots have the numbers from firstSlot on.
// Parts of states (see reading) have negative numbers.
const (
	onState   int32 = iota // a variable
	onNext                 // a primed variable
	onWorld                // TLCGet, Print...
	onChance               // RandomElement...
	onCall                 // a routine that is still being compiled, so that its dependencies are not known yet
	firstSlot              // a slot of any frame: the code is in a loop, or uses parameters
)

// mostWork is the greatest work that is counted.
const mostWork = 1 << 20

func dependsOn(d ...int32) deps { return deps{on: d, work: 1} }

func (d deps) has(e int32) bool {
	_, found := slices.BinarySearch(d.on, e)
	return found
}

func (d deps) closed() bool { return len(d.on) == 0 }

func (d deps) or(e deps) deps {
	switch {
	case d.closed():
		return e
	case e.closed():
		return d
	}
	union := slices.Concat(d.on, e.on)
	slices.Sort(union)
	return deps{slices.Compact(union), min(d.work+e.work, mostWork)}
}

// working returns the work of each evaluation of the code.
func (d deps) working() int {
	if d.closed() {
		return 0
	}
	return d.work
}

// without returns d without the slots that are bound here. A part of a state
// that depends on such a slot becomes the whole variable.
func (c *compiler) without(d deps, bound ...int32) deps {
	left := make([]int32, 0, len(d.on))
	for _, e := range d.on {
		if e < 0 && slices.Contains(bound, c.readings[-e-1].point.slot) {
			e = c.readings[-e-1].whole
		}
		if !slices.Contains(bound, e) {
			left = append(left, e)
		}
	}
	slices.Sort(left)
	return deps{slices.Compact(left), d.work}
}

// onSlots reports whether d contains a slot.
func (d deps) onSlots() bool { return len(d.on) > 0 && d.on[len(d.on)-1] >= firstSlot }
