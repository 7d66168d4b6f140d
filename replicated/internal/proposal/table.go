package proposal

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// IDStride is the distance between the request IDs of batches. Entry i of a batch
// has the batch's ID plus i, so the upper half of the range belongs to no entry.
const IDStride = 2 * MaxEntries

// IDs issues request IDs, which are multiples of IDStride. It is safe for
// concurrent use.
type IDs struct{ last atomic.Uint64 }

// NewIDs returns IDs that begin at a random place, because a request must not reuse
// the ID of one from before a restart.
func NewIDs(random uint64) *IDs {
	ids := new(IDs)
	ids.last.Store(random / 2 / IDStride)
	return ids
}

// Next returns an ID that is greater than all before.
func (ids *IDs) Next() machine.RequestID { return machine.RequestID(ids.last.Add(1) * IDStride) }

// Table has batches in flight, by request ID. The zero value is empty. It is safe
// for concurrent use.
type Table struct {
	mu      sync.Mutex
	batches map[machine.RequestID]*Batch
}

// Add keeps a batch until all its entries have an outcome. id is a multiple of
// IDStride. A batch is added to at most one table, before it is sent.
func (t *Table) Add(id machine.RequestID, b *Batch) {
	b.ended = func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.batches, id)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.batches == nil {
		t.batches = map[machine.RequestID]*Batch{}
	}
	t.batches[id] = b
}

// Find returns the batch in whose range an ID is, or nil.
func (t *Table) Find(id machine.RequestID) *Batch {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.batches[id-id%IDStride]
}

// Settle delivers the outcomes of the entries from an ID on. It reports whether
// their batch was in flight.
func (t *Table) Settle(id machine.RequestID, outcomes ...rsm.Outcome) bool {
	b := t.Find(id)
	if b != nil {
		b.Settle(int(id%IDStride), outcomes...)
	}
	return b != nil
}

// Len returns the number of batches.
func (t *Table) Len() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.batches)
}

// IDs returns the IDs of the batches, in ascending order.
func (t *Table) IDs() []machine.RequestID {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Sorted(maps.Keys(t.batches))
}

// Abandon abandons those of the batches that are still in flight.
func (t *Table) Abandon(ids ...machine.RequestID) {
	for _, id := range ids {
		if b := t.Find(id); b != nil {
			b.Abandon()
		}
	}
}
