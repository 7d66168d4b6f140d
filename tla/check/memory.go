package check

import "cmp"

// LeastMemory is the number of bytes that fingerprints may always take. So may
// the graph for liveness.
const LeastMemory = 1 << 20

// leastMemory is a variable so that tests can make small models spill.
var leastMemory int64 = LeastMemory

// packAbove is the estimated number of bytes up to which states are held as
// values. Above it, packing costs less time than the garbage collector.
const packAbove = 24 << 20

// roomAbove is the number of distinct states from which makeRoom allocates
// memory. This takes time, so small searches do without it.
const roomAbove = 1 << 14

// maxRoom is how much memory makeRoom may allocate.
const maxRoom = 64 << 20

// budget divides Options.Memory among the parts of a search, in bytes. 0 is no
// limit. Most of it goes to what is read at random; the queue and the histories
// are written and read in order, which costs little.
type budget struct {
	seen           int64
	values, packed int64 // of the frontier
	history        int64
	room           int64 // see makeRoom

	graph int64 // while it is recorded
	// After the search for states, these two have the memory to themselves.
	links, paths int64
}

func newBudget(memory int64, liveness bool) budget {
	var b budget
	if !liveness { // the graph makes the heap large enough
		b.room = min(maxRoom, cmp.Or(memory, 4*maxRoom)/4)
	}
	if memory == 0 {
		b.values = packAbove
		return b
	}
	if liveness {
		b.graph, b.links, b.paths = max(memory/2, leastMemory), max(memory/4, leastMemory), memory/4*3
		memory /= 2
	}
	b.seen = max(memory/8*5, leastMemory)
	b.values, b.packed, b.history = min(memory/8, packAbove), max(memory/8, 1), max(memory/8, 1)
	return b
}
