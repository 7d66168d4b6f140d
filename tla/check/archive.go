package check

import (
	"math/bits"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/tla/internal/paged"
)

// archive has the fingerprints that did not fit into memory, as a few sorted
// runs on disk. Each run is several times as long as the next newer one. A Bloom
// filter spares most new states the disk, and a breadth-first search finds most
// other states in the newest run. Many goroutines may call has at once; the
// other methods need exclusive access.
type archive struct {
	dir    string
	memory int64 // for the filter and the indexes of the runs
	runs   []*sortedRun
	filter []uint64
	blocks sync.Pool // of *[]uint64
}

// sortedRun is a file of fingerprints in ascending order.
type sortedRun struct {
	file  paged.File
	count int64
	block int64    // fingerprints in a block
	index []uint64 // the first fingerprint of each block
}

const (
	runRatio = 4
	minBlock = 64
	// runBuffer is the number of fingerprints that a merge reads or writes at once.
	runBuffer = 1 << 12
)

// cursor returns fingerprints in ascending order, and 0 after the last one.
type cursor func() (uint64, error)

// has reports whether a fingerprint is in the archive.
func (a *archive) has(fp uint64) (bool, error) {
	if word, mask := a.bits(fp); *word&mask != mask {
		return false, nil
	}
	buffer, _ := a.blocks.Get().(*[]uint64)
	if buffer == nil {
		buffer = new([]uint64)
	}
	defer a.blocks.Put(buffer)
	for _, r := range slices.Backward(a.runs) {
		if found, err := r.has(fp, buffer); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// bits returns the bits of a fingerprint in the filter. They are in one word,
// which costs one cache miss.
func (a *archive) bits(fp uint64) (word *uint64, mask uint64) {
	at, _ := bits.Mul64(fp, uint64(len(a.filter)))
	return &a.filter[at], 1<<(fp%64) | 1<<(fp>>6%64) | 1<<(fp>>12%64)
}

func (r *sortedRun) has(fp uint64, buffer *[]uint64) (bool, error) {
	after, found := slices.BinarySearch(r.index, fp)
	if found || after == 0 {
		return found, nil
	}
	first := int64(after-1) * r.block
	*buffer = slices.Grow((*buffer)[:0], int(r.block))
	block := (*buffer)[:min(r.block, r.count-first)]
	if err := r.file.Read(paged.Bytes(block), first*8); err != nil {
		return false, err
	}
	_, found = slices.BinarySearch(block, fp)
	return found, nil
}

func (a *archive) count() (n int64) {
	for _, r := range a.runs {
		n += r.count
	}
	return n
}

// add adds count fingerprints that the archive does not have. It merges them
// with the runs that are not much longer.
func (a *archive) add(fresh cursor, count int64) error {
	if a.filter == nil {
		a.filter = make([]uint64, max(1, a.memory/8*3/4))
	}
	all := func() (uint64, error) {
		fp, err := fresh()
		word, mask := a.bits(fp)
		*word |= mask
		return fp, err
	}
	r := &sortedRun{file: paged.File{Dir: a.dir}, block: max(minBlock, (a.count()+count)/max(1, a.memory/8/4))}
	kept := len(a.runs)
	for ; kept > 0 && a.runs[kept-1].count < runRatio*count; kept-- {
		all, count = merged(all, a.runs[kept-1].cursor()), count+a.runs[kept-1].count
	}
	r.index = make([]uint64, 0, count/r.block+1)
	if err := r.write(all); err != nil {
		r.file.Close()
		return err
	}
	for _, old := range a.runs[kept:] {
		old.file.Close()
	}
	a.runs = append(slices.Delete(a.runs, kept, len(a.runs)), r)
	return nil
}

func (r *sortedRun) write(next cursor) error {
	buffer := make([]uint64, 0, runBuffer)
	for left := int64(0); ; left-- { // in the block
		fp, err := next()
		if err == nil && (fp == 0 || len(buffer) == runBuffer) {
			_, err = r.file.Append(paged.Bytes(buffer))
			buffer = buffer[:0]
		}
		if fp == 0 || err != nil {
			return err
		}
		if left == 0 {
			r.index, left = append(r.index, fp), r.block
		}
		buffer = append(buffer, fp)
		r.count++
	}
}

func (r *sortedRun) cursor() cursor {
	buffer, read := make([]uint64, runBuffer), int64(0)
	return refilled(func() ([]uint64, error) {
		some := buffer[:min(runBuffer, r.count-read)]
		err := r.file.Read(paged.Bytes(some), read*8)
		read += int64(len(some))
		return some, err
	})
}

// refilled returns a cursor over the results of more, until one is empty.
func refilled(more func() ([]uint64, error)) cursor {
	var rest []uint64
	return func() (fp uint64, err error) {
		if len(rest) == 0 {
			if rest, err = more(); err != nil || len(rest) == 0 {
				return 0, err
			}
		}
		fp, rest = rest[0], rest[1:]
		return fp, nil
	}
}

// merged returns a cursor over the fingerprints of two cursors.
func merged(a, b cursor) cursor {
	x, errA := a()
	y, errB := b()
	return func() (fp uint64, err error) {
		switch {
		case errA != nil:
			return 0, errA
		case errB != nil:
			return 0, errB
		case x-1 < y-1: // 0 is the end, and wraps around
			fp = x
			x, errA = a()
		case y != 0:
			fp = y
			y, errB = b()
		}
		return fp, nil
	}
}

func (a *archive) close() {
	for _, r := range a.runs {
		r.file.Close()
	}
	a.runs, a.filter = nil, nil
}
