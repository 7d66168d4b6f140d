package resulthash

// WindowSize is how many log entries a node can compare. Each takes 8 bytes, and
// twice that once a result has a loose hash of its own.
const WindowSize = 1 << 18

// Window has the hashes of the results in the index range (Base, Last], as prefix
// sums, so the digest of any range is one subtraction. The zero value is empty,
// and has no room. A Window is not safe for concurrent use.
type Window struct {
	base, last uint64
	// sums is a ring that grows to limit+1 elements. Its first element is or was
	// the sum at origin, which is less than one turn before base, so that sumAt needs
	// no division. Before the first result it is empty.
	sums          []uint64
	origin, limit uint64
	// offsets has each loose hash minus the exact one. It is nil while all of those are 0,
	// and ends at the last one that is not.
	offsets *Window
}

// NewWindow returns a Window for the latest limit indexes.
func NewWindow(limit uint64) Window { return Window{limit: limit} }

// Base returns the index that precedes the oldest hash.
func (w *Window) Base() uint64 { return w.base }

// Last returns the index of the newest hash, or 0.
func (w *Window) Last() uint64 { return w.last }

// Limit returns how many indexes the Window holds at most.
func (w *Window) Limit() uint64 { return w.limit }

// Clear forgets all results. The next index may be any.
func (w *Window) Clear() { *w = Window{limit: w.limit, sums: w.sums[:0]} }

// AddPair is Add for both hashes of a result.
func (w *Window) AddPair(index uint64, p Pair) {
	w.Add(index, p.Exact)
	if p.Loose == p.Exact {
		return
	}
	if w.offsets == nil {
		w.offsets = &Window{limit: w.limit}
	}
	w.offsets.Add(index, p.Loose-p.Exact)
}

// LastLoose returns the last index whose two hashes differ, or 0.
func (w *Window) LastLoose() uint64 {
	if w.offsets == nil {
		return 0
	}
	return w.offsets.last
}

// Add records the hash of a result. The indexes between Last and index have none.
func (w *Window) Add(index, hash uint64) {
	if len(w.sums) == 0 {
		w.origin = index - 1
		w.base = w.origin
		w.last = w.origin
		w.sums = append(w.sums, 0)
	}
	sum := *w.sumAt(w.last)
	for w.last < index {
		w.last++
		if w.last == index {
			sum += hash
		}
		if uint64(len(w.sums)) <= w.limit {
			w.reserve()
			w.sums = append(w.sums, sum)
			continue
		}
		// The ring is full, so this overwrites the oldest sum.
		*w.sumAt(w.base) = sum
		w.base++
		if w.base-w.origin > w.limit {
			w.origin = w.base
		}
	}
}

// reserve makes room for another sum. It doubles the capacity, up to that of the full
// ring: append adds only a quarter, and so would copy each sum four times.
func (w *Window) reserve() {
	if len(w.sums) < cap(w.sums) {
		return
	}
	capacity := 2 * uint64(len(w.sums))
	if capacity >= w.limit {
		capacity = w.limit + 1
	}
	w.sums = append(make([]uint64, 0, capacity), w.sums...)
}

// sumAt returns the place of an index from Base to Last.
func (w *Window) sumAt(index uint64) *uint64 {
	at := index - w.origin
	if at > w.limit {
		at -= w.limit + 1
	}
	return &w.sums[at]
}

// Has reports whether (from, to] is a known range that is not empty.
func (w *Window) Has(from, to uint64) bool { return w.base <= from && from < to && to <= w.last }

// Digest returns the digest of (from, to], which must be known.
func (w *Window) Digest(from, to uint64) uint64 { return *w.sumAt(to) - *w.sumAt(from) }

// Pair is Digest for both kinds of hashes.
func (w *Window) Pair(from, to uint64) Pair {
	exact := w.Digest(from, to)
	p := Pair{Exact: exact, Loose: exact}
	if w.offsets == nil {
		return p
	}
	from = max(from, w.offsets.base)
	to = min(to, w.offsets.last)
	if from < to {
		p.Loose += w.offsets.Digest(from, to)
	}
	return p
}
