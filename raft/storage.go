package raft

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// Storage is the state that the records of a node add up to. It is a
// machine.Durable.
//
// A host that has many records may replace them with fewer ones that add up to
// the same Storage:
//
//   - HardState of Term and VotedFor
//   - Install, if Base is not 0: of the snapshot if Base is at its index, or
//     else of SnapshotMeta{Index: index, Term: term} with the values of Base,
//     whose bytes are never needed
//   - Append of Entries after Base, if there are any
//   - Compact of the snapshot and of Base, if the snapshot is after Base
//   - Chunk of Incoming, if its Offset is not 0
//   - Standing, unless it is the zero value
//
// They must replace the old records all at once, for example by renaming a
// file: with only some of them, the node would have forgotten a part of its
// state.
type Storage struct {
	term     Term
	votedFor machine.NodeID
	snapshot SnapshotMeta
	log      log
	incoming Incoming
	standing Standing
}

// Incoming is a snapshot whose bytes up to Offset have arrived. If Offset is 0,
// there is no such snapshot.
type Incoming struct {
	Snapshot SnapshotMeta
	Offset   uint64
}

// wants returns the offset of the next byte of s that has not arrived yet.
func (i *Incoming) wants(s SnapshotMeta) uint64 {
	if i.Snapshot != s {
		return 0
	}
	return i.Offset
}

// Add adds a record. It fails if the record cannot follow the records before
// it.
func (s *Storage) Add(r machine.Record) error {
	var legal bool
	switch r := r.(type) {
	case HardState:
		if legal = r.Term > s.term || r.Term == s.term && s.votedFor == None; legal {
			s.term, s.votedFor = r.Term, r.VotedFor
		}
	case Append:
		if legal = s.log.has(r.PrevIndex) && r.PrevIndex >= s.snapshot.Index && ascend(s.log.term(r.PrevIndex), r.Entries, s.term); legal {
			s.log.truncate(r.PrevIndex)
			s.log.add(r.Entries...)
		}
	case Compact:
		legal = max(s.snapshot.Index, 1) <= r.Snapshot.Index && s.log.matches(r.Snapshot.Index, r.Snapshot.Term) &&
			s.log.base <= r.Base && r.Base <= r.Snapshot.Index && r.Snapshot.check() == nil
		if legal {
			s.snapshot = r.Snapshot
			s.log.compact(r.Base)
		}
	case Chunk:
		if legal = s.incoming.wants(r.Snapshot) < r.Offset && r.Offset < r.Snapshot.Size; legal {
			s.incoming = Incoming(r)
		}
	case Install:
		if legal = s.snapshot.Index < r.Snapshot.Index && r.Snapshot.Term <= s.term && r.Snapshot.check() == nil; legal {
			s.snapshot, s.incoming = r.Snapshot, Incoming{}
			s.log.install(r.Snapshot)
		}
	case Standing:
		if legal = !s.standing.Removed; legal {
			s.standing = r
		}
	default:
		return fmt.Errorf("raft: storage: a record of type %T (%v)", r, r)
	}
	if !legal {
		return fmt.Errorf("raft: storage: %v cannot follow term %d, vote %d, %v, log from %d:%d to %d:%d",
			r, s.term, s.votedFor, s.snapshot, s.log.base, s.log.baseTerm, s.log.last(), s.log.lastTerm())
	}
	return nil
}

// ascend reports whether there are entries and their terms never go down. The
// first term must be at least before, the term of the previous entry, and the
// last term at most last. Members among them must be valid.
func ascend(before Term, entries []Entry, last Term) bool {
	for i := range entries {
		if entries[i].Term < max(before, 1) || entries[i].Kind == Members && checkConfiguration(entries[i].Data) != nil {
			return false
		}
		before = entries[i].Term
	}
	return len(entries) > 0 && before <= last
}

// Term returns the current term, as far as it is durable.
func (s *Storage) Term() Term { return s.term }

// VotedFor returns the node that got the vote in Term, or None.
func (s *Storage) VotedFor() machine.NodeID { return s.votedFor }

// Snapshot returns the newest snapshot.
func (s *Storage) Snapshot() SnapshotMeta { return s.snapshot }

// Incoming returns the snapshot that has arrived in part.
func (s *Storage) Incoming() Incoming { return s.incoming }

// Standing returns what keeps the node from taking part.
func (s *Storage) Standing() Standing { return s.standing }

// Base returns the index and the term of the entry before the first one in the
// log.
func (s *Storage) Base() (Index, Term) { return s.log.base, s.log.baseTerm }

// Entries returns the entries after Base. They must not be changed.
func (s *Storage) Entries() []Entry { return s.log.between(s.log.base+1, s.log.last()) }

// Clone returns an independent copy.
func (s *Storage) Clone() machine.Durable {
	c := *s
	c.log = s.log.clone()
	return &c
}

// AppendTo appends the canonical encoding to b.
func (s *Storage) AppendTo(b []byte) []byte {
	if own, incoming := s.snapshot.extended(), s.incoming.Snapshot.extended(); own|incoming != 0 || s.standing != (Standing{}) {
		b = s.standing.AppendTo(append(b, 0x80, 0, own, incoming)) // no term begins with these two bytes
	}
	b = binary.AppendUvarint(b, uint64(s.term))
	b = binary.AppendUvarint(b, uint64(s.votedFor))
	b = s.snapshot.appendTo(b)
	b = s.log.appendTo(b)
	return s.incoming.appendTo(b)
}

func (i *Incoming) appendTo(b []byte) []byte {
	return binary.AppendUvarint(i.Snapshot.appendTo(b), i.Offset)
}
