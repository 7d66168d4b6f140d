package paxoscommit

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// Storage is what a node keeps: the fold of its records. It is a
// machine.Summarized.
type Storage struct {
	epoch, round uint64
	open         table[VotersRecord]
	participant  twopc.ParticipantStorage
	acceptor     acceptor
	stamp        stamp // never changes
}

// Epoch returns the last epoch in which a transaction began.
func (s *Storage) Epoch() uint64 { return s.epoch }

// Round returns the last round that the node has used.
func (s *Storage) Round() uint64 { return s.round }

// Open returns the transactions that the node has asked to commit, and that
// have not ended.
func (s *Storage) Open() []VotersRecord { return slices.Clone(s.open) }

// Branches returns the branches that are prepared, committed or aborted.
func (s *Storage) Branches() []twopc.Branch { return s.participant.Branches() }

// State returns the state of the branch of t.
func (s *Storage) State(t twopc.Txn) twopc.BranchState { return s.participant.State(t) }

// Reports returns what the acceptor has promised and accepted.
func (s *Storage) Reports() []Report { return slices.Clone(s.acceptor.reports) }

// Report returns what the acceptor has promised and accepted for t.
func (s *Storage) Report(t twopc.Txn) Report { return s.acceptor.report(t) }

// Horizons returns what the acceptor has forgotten.
func (s *Storage) Horizons() []Horizon { return slices.Clone(s.acceptor.horizons) }

// Gone reports whether the acceptor has forgotten t.
func (s *Storage) Gone(t twopc.Txn) bool { return s.acceptor.gone(t) }

// Add adds a record. It fails if the record cannot follow the earlier ones.
func (s *Storage) Add(record machine.Record) error {
	r, legal := s.stamp.strip(record)
	if !legal {
		return fmt.Errorf("paxoscommit: storage: %v, expected a record with the acceptors %v", record, twopc.NodeSet(s.stamp))
	}
	switch r := r.(type) {
	case EpochRecord:
		legal, s.epoch = r.Epoch > s.epoch, r.Epoch
	case RoundRecord:
		legal, s.round = r.Round > s.round, r.Round
	case VotersRecord:
		legal = s.open.find(r.Txn) == nil && r.Txn.Epoch <= s.epoch
		s.open.put(r)
	case EndRecord:
		legal = s.open.find(r.Txn) != nil
		s.open.drop(r.Txn)
	case Report:
		legal = !s.Gone(r.Txn) && r.Promised.Compare(s.Report(r.Txn).Promised) >= 0
		s.acceptor.reports.put(r)
	case Horizon:
		legal = s.acceptor.isNews(r)
		s.acceptor.sweep(r)
	default:
		return s.participant.Add(r)
	}
	if !legal {
		return fmt.Errorf("paxoscommit: storage: %v cannot follow the stored records", r)
	}
	return nil
}

// Records returns a short list of records that add up to the same storage: a few
// for each transaction that is not forgotten, and one for each coordinator.
func (s *Storage) Records() []machine.Record {
	records := s.participant.Records()
	if s.epoch > 0 {
		records = append(records, EpochRecord{s.epoch})
	}
	if s.round > 0 {
		records = append(records, RoundRecord{s.round})
	}
	for _, r := range s.open {
		records = append(records, r)
	}
	for _, r := range s.acceptor.horizons {
		records = append(records, r)
	}
	for _, r := range s.acceptor.reports {
		records = append(records, r)
	}
	return s.stamp.addToRecords(records)
}

// Clone returns an independent copy.
func (s *Storage) Clone() machine.Durable {
	return &Storage{s.epoch, s.round, slices.Clone(s.open), *s.participant.Clone().(*twopc.ParticipantStorage), s.acceptor.clone(), s.stamp}
}

// AppendTo appends the canonical encoding to b.
func (s *Storage) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(b, s.epoch), s.round)
	return s.acceptor.appendTo(s.participant.AppendTo(s.open.appendTo(b)))
}
