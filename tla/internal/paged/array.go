package paged

// Array is a sequence of 64-bit words. Words that were never set are 0, and a
// page of such words takes no space.
type Array struct {
	pool   *Pool
	pages  []place
	length uint64
}

// place says where a page is: in a frame, in a slot of the file, in both or
// nowhere. Both are counted from 1.
type place struct{ frame, slot uint32 }

// NewArray returns an empty array.
func (p *Pool) NewArray() *Array { return &Array{pool: p} }

// Len returns the number of words that were pushed and not truncated.
func (a *Array) Len() uint64 { return a.length }

// At returns a word. The index may be beyond Len.
func (a *Array) At(i uint64) uint64 {
	f := a.frame(i)
	return f.words[i&uint64(len(f.words)-1)]
}

// Set changes a word. The index may be beyond Len, which stays as it is.
func (a *Array) Set(i, word uint64) {
	f := a.frame(i)
	f.words[i&uint64(len(f.words)-1)], f.dirty = word, true
}

// Push appends a word.
func (a *Array) Push(word uint64) {
	a.Set(a.length, word)
	a.length++
}

// Pop removes the last word and returns it.
func (a *Array) Pop() uint64 {
	a.length--
	return a.At(a.length)
}

// Truncate lowers Len. The words beyond it keep their values.
func (a *Array) Truncate(length uint64) { a.length = length }

// Clear makes the array empty, and returns its pages to the pool.
func (a *Array) Clear() {
	p := a.pool
	for _, at := range a.pages {
		if at.frame != 0 {
			p.free = append(p.free, at.frame)
		}
		if at.slot != 0 {
			p.freeSlots = append(p.freeSlots, at.slot)
		}
	}
	a.pages, a.length = nil, 0
}

// frame returns the frame that holds a word, until the next use of the pool.
func (a *Array) frame(i uint64) *frame {
	page := i >> (a.pool.shift % 64) // the remainder spares the compiler a check
	if page >= uint64(len(a.pages)) || a.pages[page].frame == 0 {
		a.miss(page)
	}
	f := &a.pool.frames[a.pages[page].frame]
	f.used = true
	return f
}

func (a *Array) miss(page uint64) {
	if have := uint64(len(a.pages)); page >= have {
		a.pages = append(a.pages, make([]place, page+1-have)...)
	}
	a.pool.load(a, page)
}
