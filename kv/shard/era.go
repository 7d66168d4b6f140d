package shard

import (
	"slices"
	"sort"

	"github.com/tenet-go/tenet/kv"
)

// Era returns the shard's era. No part is admitted in an earlier era from now
// on.
func (s *State) Era() uint64 { return s.era }

// EraOf returns the era of the transaction that created a revision since the
// last compaction. Eras need not increase with revisions, because a branch
// keeps its era until it commits.
func (s *State) EraOf(revision uint64) uint64 { return s.stamps.of(revision).era }

// recall reads what the transactions before an era have written.
func (s *State) recall(q Recall) (Answer, ID) {
	switch {
	case !s.owns(Footprint{Reads: SpansOf(q.Span)}):
		return Answer{Outcome: Foreign}, ID{}
	case !s.serves():
		return Answer{Outcome: Moved}, ID{}
	case s.era < q.Era:
		return Answer{Outcome: Blocked}, ID{}
	case s.stamps.of(s.keys.Compacted()).peak >= q.Era:
		return Answer{Outcome: Stale}, ID{}
	}
	for i := range s.branches {
		if b := s.branches[i]; b.Era < q.Era && b.locks.Writes.touches(q.Span) {
			return Answer{Outcome: Blocked}, b.Part.ID
		}
	}
	pairs := s.keys.Visible(q.Span, func(revision uint64) bool { return s.EraOf(revision) < q.Era })
	return Answer{Outcome: Done, Keys: kv.Answer{Outcome: kv.Done, Results: []kv.Result{{Count: uint64(len(pairs)), Pairs: pairs}}}}, ID{}
}

// stamp is the era of the revisions from one on, up to the next stamp.
type stamp struct {
	revision, era uint64
	// peak is the latest era of these revisions and all before them.
	peak uint64
}

// stamps are in the order of their revisions. Those before the first have era 0.
type stamps []stamp

// after returns where the stamps begin that are for later revisions.
func (s stamps) after(revision uint64) int {
	return sort.Search(len(s), func(i int) bool { return s[i].revision > revision })
}

func (s stamps) of(revision uint64) stamp {
	if at := s.after(revision); at > 0 {
		return s[at-1]
	}
	return stamp{}
}

// add notes the era of the next revision.
func (s *stamps) add(revision, era uint64) {
	if last := s.of(revision); last.era != era {
		*s = append(*s, stamp{revision, era, max(last.peak, era)})
	}
}

// trim drops the stamps that are only for revisions before the compaction.
func (s *stamps) trim(compacted uint64) {
	if at := s.after(compacted); at > 1 {
		*s = slices.Delete(*s, 0, at-1)
	}
}
