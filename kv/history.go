package kv

import (
	"sort"

	"github.com/tenet-go/tenet/internal/kvindex"
)

// history is a key with its versions since the compaction. Pairs are never
// changed, and older only grows at its end or is replaced, so that copies of a
// history stay as they are.
type history struct {
	key    string
	newest *Pair
	older  []*Pair
}

// Key and Summary implement kvindex.Item.
func (h history) Key() kvindex.Key { return kvindex.Key{Text: h.key} }

func (h history) Summary() kvindex.Summary {
	oldest := h.newest
	if len(h.older) > 0 {
		oldest = h.older[0]
	}
	return kvindex.Summary{Live: min(h.newest.Version, 1), First: oldest.ModRevision, Last: h.newest.ModRevision}
}

// next returns the revision of the first version in revision from or later, or 0.
func (h *history) next(from uint64) uint64 {
	if h.newest.ModRevision < from {
		return 0
	}
	if i := sort.Search(len(h.older), func(i int) bool { return h.older[i].ModRevision >= from }); i < len(h.older) {
		return h.older[i].ModRevision
	}
	return h.newest.ModRevision
}

// add adds a version.
func (h *history) add(p *Pair) {
	if h.newest != nil {
		h.older = append(h.older, h.newest)
	}
	h.newest = p
}

// at returns the last version up to a revision, or nil.
func (h *history) at(revision uint64) *Pair {
	if h.newest == nil {
		return nil
	}
	if h.newest.ModRevision <= revision {
		return h.newest
	}
	after := sort.Search(len(h.older), func(i int) bool { return h.older[i].ModRevision > revision })
	if after == 0 {
		return nil
	}
	return h.older[after-1]
}

// compact drops the versions that reads at revision or later do not need, and
// reports whether there were any. It keeps the changes of revision itself,
// including deletions, because watches still deliver them.
func (h *history) compact(revision uint64) bool {
	keep := sort.Search(len(h.older), func(i int) bool { return h.older[i].ModRevision > revision })
	last := h.newest
	if h.newest.ModRevision > revision {
		if keep == 0 {
			return false
		}
		keep--
		last = h.older[keep]
	}
	if last.Version == 0 && last.ModRevision < revision {
		keep++
	}
	if keep > len(h.older) {
		h.newest, h.older = nil, nil
	} else if keep > 0 {
		h.older = append([]*Pair(nil), h.older[keep:]...)
	}
	return keep > 0
}
