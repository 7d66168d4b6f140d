package raftmodel

import (
	"encoding/binary"

	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/raft"
)

// Committed is a committed entry. At is the term in which the first node that
// committed it was at that time.
type Committed struct {
	raft.Entry
	At raft.Term
}

// CommittedLog is the longest log that any node knows to be committed. It is an
// immutable value.
type CommittedLog struct {
	entries logmodel.Sequence[Committed]
	members *raft.Configuration // the last among the entries, or nil
}

// Len returns the number of entries.
func (l *CommittedLog) Len() raft.Index { return raft.Index(l.entries.Len()) }

// At returns the entry at an index, from 1 on.
func (l *CommittedLog) At(i raft.Index) *Committed { return l.entries.At(int(i - 1)) }

// With returns the log with one more entry.
func (l *CommittedLog) With(e Committed) CommittedLog {
	next := CommittedLog{l.entries.With(e), l.members}
	if e.Kind == raft.Members {
		c := DecodeConfiguration(e.Data)
		next.members = &c
	}
	return next
}

// has reports whether e is the entry at index i.
func (l *CommittedLog) has(i raft.Index, e raft.Entry) bool {
	return i >= 1 && i <= l.Len() && l.At(i).Entry == e
}

// matches reports whether the entry at index i has the term t. Index 0, before
// the first entry, has the term 0.
func (l *CommittedLog) matches(i raft.Index, t raft.Term) bool {
	return i == 0 && t == 0 || i >= 1 && i <= l.Len() && l.At(i).Term == t
}

func (l *CommittedLog) appendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, l.Len())
	for i := range l.Len() {
		e := l.At(i + 1)
		b = binary.AppendUvarint(b, uint64(e.Term))
		b = append(binary.AppendUvarint(b, uint64(e.At)), byte(e.Kind))
		b = binary.AppendUvarint(b, uint64(len(e.Data)))
		b = append(b, e.Data...)
	}
	return b
}
