package check

import "github.com/tenet-go/tenet/tla/internal/paged"

// number identifies a distinct state in a search. The low bits are the worker
// that found the state. The other bits count the states that this worker found
// before.
type number uint64

// MaxWorkers is the greatest number of workers.
const MaxWorkers = 1 << workerBits

const (
	workerBits = 6
	localBits  = 33
)

func newNumber(worker int, local uint64) number {
	return number(local<<workerBits | uint64(worker))
}

func (n number) worker() int   { return int(n & (MaxWorkers - 1)) }
func (n number) local() uint64 { return uint64(n >> workerBits) }

// origin says where a state came from: its position among the states that
// Initial yielded, or its parent and its position among the states that Next
// yielded for the parent. These functions always yield the same states in the
// same order, so this is enough to find the state again, even if VIEW or
// SYMMETRY makes one state of several.
type origin uint64

const (
	initialFlag = origin(1) << 63
	ordinalBits = 63 - workerBits - localBits
	// lastOrdinal stands for all positions that are too large to be stored.
	lastOrdinal = 1<<ordinalBits - 1
)

func fromInitial(ordinal uint64) origin { return initialFlag | origin(ordinal) }

func fromParent(parent number, ordinal uint64) origin {
	return origin(parent)<<ordinalBits | origin(min(ordinal, lastOrdinal))
}

func (o origin) initial() bool { return o&initialFlag != 0 }

func (o origin) parent() number { return number(o >> ordinalBits) }

func (o origin) ordinal() uint64 {
	if o.initial() {
		return uint64(o &^ initialFlag)
	}
	return uint64(o & lastOrdinal)
}

// history holds the origin of each state that one worker found. Full parts can
// be on disk.
type history struct {
	parts   [][]uint64
	offsets []int64 // of the parts on disk, whose slice is nil
	count   uint64
}

const partSize = 1 << 12

// add stores an origin and returns its index. If disk is not nil, full parts
// are written to it.
func (h *history) add(o origin, disk *paged.File) (uint64, error) {
	if h.count%partSize == 0 {
		if disk != nil && h.count > 0 {
			if err := h.spill(disk); err != nil {
				return 0, err
			}
		}
		h.parts, h.offsets = append(h.parts, make([]uint64, 0, partSize)), append(h.offsets, 0)
	}
	last := len(h.parts) - 1
	h.parts[last] = append(h.parts[last], uint64(o))
	h.count++
	return h.count - 1, nil
}

// spill writes the last part to disk.
func (h *history) spill(disk *paged.File) error {
	last := len(h.parts) - 1
	offset, err := disk.Append(paged.Bytes(h.parts[last]))
	if err != nil {
		return err
	}
	h.parts[last], h.offsets[last] = nil, offset
	return nil
}

// part returns a part, which it reads if it is on disk.
func (h *history) part(i uint64, disk *paged.File) ([]uint64, error) {
	if h.parts[i] != nil {
		return h.parts[i], nil
	}
	part := make([]uint64, partSize)
	return part, disk.Read(paged.Bytes(part), h.offsets[i])
}

// at returns the origin with an index.
func (h *history) at(local uint64, disk *paged.File) (origin, error) {
	if part := h.parts[local/partSize]; part != nil {
		return origin(part[local%partSize]), nil
	}
	var word [1]uint64
	err := disk.Read(paged.Bytes(word[:]), h.offsets[local/partSize]+int64(local%partSize)*8)
	return origin(word[0]), err
}
