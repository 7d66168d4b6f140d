package multipaxos

import (
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/paxos"
)

// findings are the highest votes that phase 1 has found, one for each slot after
// base.
type findings struct {
	base  Index
	votes []finding
}

// finding is a vote. The zero value, a no-op without a ballot, means that none was
// found.
type finding struct {
	ballot paxos.Ballot
	entry  Entry
}

// findingsAfter returns the votes of the log after slot i, which is base or later.
func (l *log) findingsAfter(i Index) findings {
	votes := make([]finding, l.last()-i)
	for k := range votes {
		slot := i + 1 + Index(k)
		votes[k] = finding{l.ballot(slot), l.entries[slot-l.base-1]}
	}
	return findings{i, votes}
}

// merge takes over the votes that are in a higher ballot than those found so far.
func (f *findings) merge(v Votes) {
	v = v.after(f.base)
	if len(v.Entries) == 0 || v.Ballot == (paxos.Ballot{}) { // no node votes without a ballot
		return
	}
	for f.base+Index(len(f.votes)) < v.last() {
		f.votes = append(f.votes, finding{})
	}
	votes := f.votes[v.First-f.base-1:]
	for k, e := range v.Entries {
		if votes[k].ballot.Compare(v.Ballot) < 0 {
			votes[k] = finding{v.Ballot, e}
		}
	}
}

// entries returns the entry of each slot, with no-ops in the gaps.
func (f *findings) entries() []Entry {
	entries := make([]Entry, len(f.votes))
	for k := range entries {
		entries[k] = f.votes[k].entry
	}
	return entries
}

// all returns the votes, grouped by ballot as log.all does.
func (f *findings) all() []Votes {
	var all []Votes
	entries := f.entries()
	first := 0
	for k, v := range f.votes {
		if k+1 < len(f.votes) && f.votes[k+1].ballot == v.ballot {
			continue
		}
		if v.ballot != (paxos.Ballot{}) {
			all = append(all, Votes{v.ballot, f.base + 1 + Index(first), entries[first : k+1]})
		}
		first = k + 1
	}
	return all
}

func (f *findings) clone() findings { return findings{f.base, slices.Clone(f.votes)} }

func (f *findings) appendTo(b []byte) []byte {
	b = appendEntries(wire.AppendUint(b, f.base), f.entries())
	for _, v := range f.votes {
		b = v.ballot.AppendTo(b)
	}
	return b
}
