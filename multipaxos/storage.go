package multipaxos

import (
	"fmt"
	"math"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// Storage is the state that the records of a node add up to. It is a
// machine.Durable.
type Storage struct {
	promised paxos.Ballot
	chosen   Index
	snapshot machine.Blob
	log      log
	incoming Incoming
	life     uint64
	roster   string // of the snapshot
}

// Incoming is a snapshot whose bytes up to Offset have arrived. If Offset is 0,
// there is no such snapshot.
type Incoming struct {
	Snapshot machine.Blob
	Offset   uint64
}

// wants returns the offset of the next byte of s that has not arrived yet.
func (i *Incoming) wants(s machine.Blob) uint64 {
	if i.Snapshot != s {
		return 0
	}
	return i.Offset
}

// mostGap is how many slots without a vote a vote may follow. It bounds the
// memory that a message or a record takes.
const mostGap = 1 << 20

// Add adds a record. It fails if the record cannot follow the records before it.
func (s *Storage) Add(r machine.Record) error {
	var legal bool
	switch r := r.(type) {
	case Joined:
		if legal = r.Life != 0 && s.promised == (paxos.Ballot{}); legal {
			s.life = r.Life
		}
	case Promised:
		legal = r.Ballot.Compare(s.promised) > 0 && s.chosen <= r.Chosen && r.Chosen <= s.log.complete(s.chosen)
		if legal {
			s.promised, s.chosen = r.Ballot, r.Chosen
		}
	case Voted:
		legal = s.addVotes(r)
	case Compact:
		legal = max(s.snapshot.Index, 1) <= r.Snapshot.Index && r.Snapshot.Index <= s.log.complete(s.chosen) &&
			s.log.base <= r.Base && r.Base <= r.Snapshot.Index
		if legal {
			s.roster = s.log.rosterAt(r.Snapshot.Index, s.snapshot.Index, s.roster)
			s.snapshot, s.chosen = r.Snapshot, max(s.chosen, r.Snapshot.Index)
			s.log.compact(r.Base)
		}
	case Chunk:
		if legal = s.incoming.wants(r.Snapshot) < r.Offset && r.Offset < r.Snapshot.Size; legal {
			s.incoming = Incoming(r)
		}
	case Install:
		if legal = s.chosen < r.Snapshot.Index && s.promised != (paxos.Ballot{}) && fits(r.Roster, math.MaxUint64); legal {
			s.roster = r.Roster
			s.snapshot, s.chosen, s.incoming = r.Snapshot, r.Snapshot.Index, Incoming{}
			s.log.install(r.Snapshot.Index, s.promised)
		}
	default:
		return fmt.Errorf("multipaxos: storage: a record of type %T (%v)", r, r)
	}
	if !legal {
		return fmt.Errorf("multipaxos: storage: %v cannot follow promised %v, chosen to %d, snapshot %v, votes after %d to %d",
			r, s.promised, s.chosen, s.snapshot, s.log.base, s.log.last())
	}
	return nil
}

// addVotes adds votes, unless they are in a ballot that was not promised, for a
// slot that is chosen already, or would make a slot without a vote chosen.
func (s *Storage) addVotes(r Voted) bool {
	if len(r.Entries) == 0 || r.First <= s.chosen || r.First-1 > s.log.last()+mostGap || r.Ballot == (paxos.Ballot{}) || r.Ballot.Compare(s.promised) > 0 {
		return false
	}
	complete := s.log.complete(s.chosen)
	if r.First <= complete+1 {
		complete = s.log.complete(max(complete, r.last()))
	}
	if r.Chosen < s.chosen || r.Chosen > complete {
		return false
	}
	s.log.vote(r.Votes)
	s.chosen = r.Chosen
	return true
}

// Promised returns the ballot below which the node takes part in none.
func (s *Storage) Promised() paxos.Ballot { return s.promised }

// Chosen returns the slot up to which the node knows what is chosen, as far as
// it has written this down.
func (s *Storage) Chosen() Index { return s.chosen }

// Snapshot returns the newest snapshot. Its Index is 0 if there is none.
func (s *Storage) Snapshot() machine.Blob { return s.snapshot }

// SnapshotRoster returns the encoded roster of the snapshot, "" for the first one.
func (s *Storage) SnapshotRoster() string { return s.roster }

// Life returns the Config.Join with which the storage began.
func (s *Storage) Life() uint64 { return s.life }

// Incoming returns the snapshot that has arrived in part.
func (s *Storage) Incoming() Incoming { return s.incoming }

// Base returns the slot after which the storage has votes.
func (s *Storage) Base() Index { return s.log.base }

// Votes returns the votes for the slots after Base, in order. They must not be
// changed.
func (s *Storage) Votes() []Votes { return s.log.all() }

// Clone returns an independent copy.
func (s *Storage) Clone() machine.Durable {
	c := *s
	c.log = s.log.clone()
	return &c
}

// AppendTo appends the canonical encoding to b.
func (s *Storage) AppendTo(b []byte) []byte {
	b = appendBlob(wire.AppendUint(s.promised.AppendTo(b), s.chosen), s.snapshot)
	b = wire.AppendString(wire.AppendUint(b, s.life), s.roster)
	return s.incoming.appendTo(s.log.appendTo(b))
}

func (i *Incoming) appendTo(b []byte) []byte {
	return wire.AppendUint(appendBlob(b, i.Snapshot), i.Offset)
}
