package raft

import (
	"encoding/binary"
	"slices"
)

// log is the part of the log after base. It shares the memory of its entries
// with callers that were given some of them, so it never overwrites that
// memory.
type log struct {
	base     Index
	baseTerm Term
	entries  []Entry
}

func (l *log) last() Index { return l.base + Index(len(l.entries)) }

func (l *log) lastTerm() Term {
	if len(l.entries) == 0 {
		return l.baseTerm
	}
	return l.entries[len(l.entries)-1].Term
}

// has reports whether the term of the entry at i is known.
func (l *log) has(i Index) bool { return l.base <= i && i <= l.last() }

// term returns the term of the entry at i, for which has must be true.
func (l *log) term(i Index) Term {
	if i == l.base {
		return l.baseTerm
	}
	return l.entries[i-l.base-1].Term
}

// matches reports whether the log has an entry of that term at i.
func (l *log) matches(i Index, t Term) bool { return l.has(i) && l.term(i) == t }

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
		if end > first && size+more > bytes {
			break
		}
		size += more
		end++
	}
	return l.between(first, end-1), size
}

// reserve makes room for n more entries. It at least doubles the capacity: append
// adds only a quarter to a long slice, and so would copy each entry four times.
func (l *log) reserve(n int) {
	if cap(l.entries)-len(l.entries) < n {
		l.entries = append(make([]Entry, 0, 2*len(l.entries)+n), l.entries...)
	}
}

// add appends entries.
func (l *log) add(entries ...Entry) {
	l.reserve(len(entries))
	l.entries = append(l.entries, entries...)
}

// truncate drops the entries after last.
func (l *log) truncate(last Index) {
	if last < l.last() {
		l.entries = slices.Clip(l.entries[:last-l.base])
	}
}

// compact drops the entries up to base. It keeps room for as many entries as it
// drops and some more, because the log will soon be about as long again.
func (l *log) compact(base Index) {
	if base <= l.base {
		return
	}
	term := l.term(base)
	l.entries = append(make([]Entry, 0, len(l.entries)+len(l.entries)/8), l.entries[base-l.base:]...)
	l.base, l.baseTerm = base, term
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

// install replaces the entries that a snapshot covers. It keeps the entries
// that follow if the log has the snapshot's last entry (Raft §7).
func (l *log) install(s SnapshotMeta) {
	if l.matches(s.Index, s.Term) {
		l.compact(s.Index)
		return
	}
	*l = log{base: s.Index, baseTerm: s.Term}
}

// lastOf returns the last entry up to i whose term is at most t, or 0 and false
// if the log has none.
func (l *log) lastOf(i Index, t Term) (Index, bool) {
	i = min(i, l.last())
	for i > l.base && l.entries[i-l.base-1].Term > t {
		i--
	}
	if i < l.base || l.term(i) > t {
		return 0, false
	}
	return i, true
}

func (l *log) clone() log { return log{l.base, l.baseTerm, slices.Clip(l.entries)} }

func (l *log) appendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, l.base)
	b = binary.AppendUvarint(b, uint64(l.baseTerm))
	return appendEntries(b, l.entries)
}
