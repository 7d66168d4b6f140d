package paged

import (
	"errors"
	"math"
	"math/bits"
)

// Pool is a page cache for arrays. Only one goroutine at a time may use a pool
// and its arrays. If the disk fails, their methods panic with an error that
// [Catch] recovers. The arrays must not be used after that.
type Pool struct {
	file  File
	shift uint // a page has 1<<shift words
	limit int  // of frames

	frames []frame  // frames[0] is not used, so that 0 can mean none
	free   []uint32 // frames without a page
	hand   uint32   // of the clock that chooses the page to evict

	slots     uint32   // pages that the file has room for
	freeSlots []uint32 // slots without a page
}

// frame is the memory for one page.
type frame struct {
	words []uint64
	owner *Array
	page  uint64
	used  bool // since the clock's hand passed
	dirty bool // the file does not have these words
}

// A search misses pages at random, so a small pool does better with many small
// pages. A large pool serves more data, and large pages keep its tables small.
const (
	minShift     = 7 // 1 KiB
	maxShift     = 9 // 4 KiB
	wantedFrames = 1 << 14
)

// NewPool returns a pool with at most limit bytes of pages in memory, or any
// number if limit is 0. Its file is in dir.
func NewPool(dir string, limit int64) *Pool {
	p := &Pool{file: File{Dir: dir}, shift: maxShift, frames: make([]frame, 1)}
	if limit > 0 {
		p.shift = uint(min(max(bits.Len64(uint64(limit/8/wantedFrames)), minShift), maxShift))
	}
	p.Allow(limit)
	return p
}

// Allow raises the limit.
func (p *Pool) Allow(limit int64) {
	if limit == 0 {
		limit = math.MaxInt64
	}
	p.limit = max(p.limit, 1, int(min(limit/8>>p.shift, math.MaxInt32)))
}

// Close removes the file.
func (p *Pool) Close() { p.file.Close() }

// failure is the value of a panic that Catch recovers.
type failure struct{ err error }

// Catch turns the failure of a pool into an error. It must be deferred.
func Catch(err *error) {
	switch reason := recover().(type) {
	case nil:
	case failure:
		*err = reason.err
	default:
		panic(reason)
	}
}

func must(err error) {
	if err != nil {
		panic(failure{err})
	}
}

// load brings a page of an array into memory.
func (p *Pool) load(a *Array, page uint64) {
	at := p.vacant()
	f := &p.frames[at]
	if slot := a.pages[page].slot; slot == 0 {
		clear(f.words)
	} else {
		must(p.file.Read(Bytes(f.words), p.offset(slot)))
	}
	f.owner, f.page, f.dirty = a, page, false
	a.pages[page].frame = at
}

// vacant returns a frame without a page. It evicts a page if it must.
func (p *Pool) vacant() uint32 {
	if len(p.free) > 0 {
		return pop(&p.free)
	}
	if len(p.frames) <= p.limit {
		p.frames = append(p.frames, frame{words: make([]uint64, 1<<p.shift)})
		return uint32(len(p.frames) - 1)
	}
	for {
		p.hand = p.hand%uint32(len(p.frames)-1) + 1
		f := &p.frames[p.hand]
		if !f.used {
			p.evict(f)
			return p.hand
		}
		f.used = false
	}
}

func (p *Pool) evict(f *frame) {
	at := &f.owner.pages[f.page]
	if f.dirty {
		if at.slot == 0 {
			at.slot = p.newSlot()
		}
		must(p.file.Write(Bytes(f.words), p.offset(at.slot)))
	}
	at.frame = 0
}

func (p *Pool) newSlot() uint32 {
	if len(p.freeSlots) > 0 {
		return pop(&p.freeSlots)
	}
	if p.slots == math.MaxUint32 {
		must(errors.New("the temporary file has reached its limit of 2^32 pages"))
	}
	p.slots++
	return p.slots
}

func (p *Pool) offset(slot uint32) int64 { return int64(slot-1) * 8 << p.shift }

func pop(list *[]uint32) uint32 {
	last := (*list)[len(*list)-1]
	*list = (*list)[:len(*list)-1]
	return last
}
