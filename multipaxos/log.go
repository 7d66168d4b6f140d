package multipaxos

import (
	"math"
	"slices"
	"sort"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/paxos"
)

// log are the votes of a node for the slots after base. It shares the memory of
// its entries with callers that were given some of them, so it never overwrites
// that memory.
type log struct {
	base Index
	// baseBallot is the ballot of the vote for base or, if a snapshot has
	// replaced it, the one in which the snapshot was installed.
	baseBallot paxos.Ballot
	entries    []Entry // no-ops where there is no vote
	spans      []span
}

// span says in which ballot the votes up to a slot are, from the end of the
// previous span on. The zero ballot means that there are no votes. Neighbors
// have different ballots, and there are votes in the last span.
type span struct {
	last   Index
	ballot paxos.Ballot
}

func (l *log) last() Index { return l.base + Index(len(l.entries)) }

// span returns the ballot of the vote for slot i, which is after base, and the
// last slot up to which the votes are in the same ballot.
func (l *log) span(i Index) (b paxos.Ballot, last Index) {
	if n := len(l.spans); n > 0 && i <= l.spans[n-1].last && (n == 1 || i > l.spans[n-2].last) {
		return l.spans[n-1].ballot, l.spans[n-1].last // as always under a stable leader
	}
	at := sort.Search(len(l.spans), func(k int) bool { return l.spans[k].last >= i })
	if at == len(l.spans) {
		return paxos.Ballot{}, math.MaxUint64
	}
	return l.spans[at].ballot, l.spans[at].last
}

// through returns the last slot of those right after i that have votes in b, or
// i if there is none.
func (l *log) through(i Index, b paxos.Ballot) Index {
	if of, last := l.span(i + 1); of == b {
		return last
	}
	return i
}

// complete returns the last slot up to which there are votes in any ballot,
// beginning after i.
func (l *log) complete(i Index) Index {
	for i < l.last() {
		b, last := l.span(i + 1)
		if b == (paxos.Ballot{}) {
			break
		}
		i = last
	}
	return i
}

// ballot returns the ballot of the vote for slot i, which is base or after it.
func (l *log) ballot(i Index) paxos.Ballot {
	if i == l.base {
		return l.baseBallot
	}
	b, _ := l.span(i)
	return b
}

// vote puts votes in the place of those that are there. They must be after base.
// Entries that stay the same keep their memory: after a change of the leader most
// do.
func (l *log) vote(v Votes) {
	entries := v.Entries
	if v.First > l.last() {
		l.entries = append(l.entries, make([]Entry, v.First-1-l.last())...)
	} else {
		old := l.entries[v.First-l.base-1:]
		old = old[:min(len(old), len(entries))]
		if !slices.EqualFunc(old, entries[:len(old)], same) {
			l.entries = slices.Clone(l.entries)
			copy(l.entries[v.First-l.base-1:], entries)
		}
		entries = entries[len(old):]
	}
	l.reserve(len(entries))
	l.entries = append(l.entries, entries...)
	l.mark(v.First, v.last(), v.Ballot)
}

// same reports whether two entries of one slot are equal.
func same(a, b Entry) bool { return a.Ballot == b.Ballot && (a.Ballot.Round != 0 || a.Data == b.Data) }

// mark notes that the votes from first to last are in b.
func (l *log) mark(first, last Index, b paxos.Ballot) {
	old := l.spans
	if len(old) > 0 && old[len(old)-1].last >= first {
		l.spans = make([]span, 0, len(old)+2)
		for _, s := range old {
			l.extend(min(s.last, first-1), s.ballot)
		}
	}
	l.extend(first-1, paxos.Ballot{})
	l.extend(last, b)
	if len(old) > 0 && old[len(old)-1].last > last {
		for _, s := range old {
			l.extend(s.last, s.ballot)
		}
	}
}

// extend notes that the votes up to last that have no span yet are in b.
func (l *log) extend(last Index, b paxos.Ballot) {
	end, n := l.base, len(l.spans)
	if n > 0 {
		end = l.spans[n-1].last
	}
	switch {
	case last <= end:
	case n > 0 && l.spans[n-1].ballot == b:
		l.spans[n-1].last = last
	default:
		l.spans = append(l.spans, span{last, b})
	}
}

// reserve makes room for n more entries. It at least doubles the capacity: append
// adds only a quarter to a long slice, and so would copy each entry four times.
func (l *log) reserve(n int) {
	if cap(l.entries)-len(l.entries) < n {
		l.entries = append(make([]Entry, 0, 2*len(l.entries)+n), l.entries...)
	}
}

// add appends an entry with a vote in b.
func (l *log) add(e Entry, b paxos.Ballot) {
	l.entries = append(l.entries, e)
	if n := len(l.spans); n > 0 && l.spans[n-1].ballot == b {
		l.spans[n-1].last++
		return
	}
	l.extend(l.last(), b)
}

// merge adds the votes that are in a higher ballot than those that are there.
func (l *log) merge(v Votes) {
	for v = v.after(l.base); len(v.Entries) > 0; {
		b, last := l.span(v.First)
		part := v
		part.Entries = v.Entries[:min(last, v.last())-v.First+1]
		v = v.after(part.last())
		if b.Compare(part.Ballot) < 0 {
			l.vote(part)
		}
	}
}

// votes returns the votes for the slots after i, but no more than fit into the
// given number of bytes, and at least one. more says that some are left out.
func (l *log) votes(i Index, bytes int) (all []Votes, more bool) {
	for i < l.last() {
		b, last := l.span(i + 1)
		if b == (paxos.Ballot{}) {
			i = last
			continue
		}
		if len(all) > 0 && l.entries[i-l.base].size() > bytes {
			return all, true
		}
		entries, size := l.from(i+1, last, bytes)
		all = append(all, Votes{b, i + 1, entries})
		i += Index(len(entries))
		bytes -= size
		if i < last {
			return all, true
		}
	}
	return all, false
}

// between returns the entries from first to last, both included. They must be
// after base.
func (l *log) between(first, last Index) []Entry {
	return slices.Clip(l.entries[first-l.base-1 : last-l.base])
}

// from returns the entries from first to last, but no more than fit into the
// given number of bytes, and at least one.
func (l *log) from(first, last Index, bytes int) (entries []Entry, size int) {
	end := first
	for end <= last {
		more := l.entries[end-l.base-1].size()
		if end > first && more > bytes-size {
			break
		}
		size += more
		end++
	}
	return l.between(first, end-1), size
}

// size returns how many bytes the entries from first to last count for, without
// those that the log no longer has.
func (l *log) size(first, last Index) (bytes int) {
	for i := max(first, l.base+1); i <= last; i++ {
		bytes += l.entries[i-l.base-1].size()
	}
	return bytes
}

// truncate drops the votes after last, for which there must be one.
func (l *log) truncate(last Index) {
	if last >= l.last() {
		return
	}
	l.entries = slices.Clip(l.entries[:last-l.base])
	old := l.spans
	l.spans = nil
	for _, s := range old {
		l.extend(min(s.last, last), s.ballot)
	}
}

// compact drops the votes up to base, for which there must be one. It keeps room
// for as many entries as it drops and some more, because the log will soon be
// about as long again.
func (l *log) compact(base Index) {
	if base > l.base {
		l.rebase(base, l.ballot(base))
	}
}

// install drops the votes up to base, which a snapshot replaces that was
// installed in ballot b. Later votes stay: slots do not depend on each other.
func (l *log) install(base Index, b paxos.Ballot) {
	if base >= l.last() {
		*l = log{base: base, baseBallot: b}
		return
	}
	l.rebase(base, b)
}

func (l *log) rebase(base Index, b paxos.Ballot) {
	l.entries = append(make([]Entry, 0, len(l.entries)+len(l.entries)/8), l.entries[base-l.base:]...)
	old := l.spans
	l.spans, l.base, l.baseBallot = nil, base, b
	for _, s := range old {
		l.extend(s.last, s.ballot)
	}
}

// before returns the base of a log that keeps at most the given number of
// entries up to i. Unless bytes is 0, these entries have at most that many
// bytes. It never keeps the first entry, so that a node with an empty log needs
// the snapshot. i must not be 0.
func (l *log) before(i Index, entries uint64, bytes int) Index {
	base := max(l.base, i-min(i-1, entries))
	if bytes == 0 {
		return base
	}
	for at := i; at > base; at-- {
		if bytes -= l.entries[at-l.base-1].size(); bytes < 0 {
			return at
		}
	}
	return base
}

func (l *log) clone() log {
	c := *l
	c.entries, c.spans = slices.Clip(l.entries), slices.Clone(l.spans)
	return c
}

func (l *log) appendTo(b []byte) []byte {
	b = appendEntries(l.baseBallot.AppendTo(wire.AppendUint(b, l.base)), l.entries)
	b = wire.AppendUint(b, uint64(len(l.spans)))
	for _, s := range l.spans {
		b = s.ballot.AppendTo(wire.AppendUint(b, s.last))
	}
	return b
}

// all returns all votes.
func (l *log) all() []Votes {
	votes, _ := l.votes(l.base, math.MaxInt)
	return votes
}
