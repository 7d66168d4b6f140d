package pebblestore

import (
	"sort"

	"github.com/tenet-go/tenet/kv"
)

// recent holds the latest changes in memory, for the watchers that keep up and
// for the keys that are written often.
type recent struct {
	// changes is complete from revision from on. It only grows at its end or is
	// replaced, so frozen copies can share it.
	changes []*kv.Pair
	from    uint64
	// sequence is that of the last change.
	sequence uint64
	size     int
}

// add appends a change. Beyond limit bytes, it keeps what fits into half as many.
func (r *recent) add(p *kv.Pair, sequence uint64, limit int) {
	size := func(p *kv.Pair) int { return len(p.Key) + len(p.Value) + 128 }
	r.changes, r.sequence = append(r.changes, p), sequence
	if r.size += size(p); r.size <= limit {
		return
	}
	for ; r.size > limit/2; r.changes = r.changes[1:] {
		r.size, r.from = r.size-size(r.changes[0]), r.changes[0].ModRevision+1
	}
	r.changes = append([]*kv.Pair(nil), r.changes...)
}

// find returns the change with a sequence number, or nil.
func (r *recent) find(sequence uint64) *kv.Pair {
	if age := r.sequence - sequence; age < uint64(len(r.changes)) {
		return r.changes[len(r.changes)-1-int(age)]
	}
	return nil
}

func (r *recent) since(revision uint64) kv.Cursor {
	return &recentCursor{r.changes[sort.Search(len(r.changes), func(i int) bool { return r.changes[i].ModRevision >= revision }):]}
}

type recentCursor struct{ left []*kv.Pair }

func (c *recentCursor) Next() (p *kv.Pair) {
	if len(c.left) > 0 {
		p, c.left = c.left[0], c.left[1:]
	}
	return p
}

func (*recentCursor) Close() {}
