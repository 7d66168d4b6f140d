package bft

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Storage is a node's durable state. It is a machine.Summarized.
//
// No record says that a block is committed. That follows from a finalization
// and the blocks below it, so each block is written once.
type Storage struct {
	base   Checkpoint
	log    []entry // the committed blocks after base; entries never change
	rounds []round // the views after the last committed block, ascending
	proofs []Equivocation
}

// hashed is a block with its digest. It is a record.
type hashed struct {
	Block
	digest Digest
}

func (h *hashed) ref() Ref        { return Ref{h.View, h.digest} }
func (h *hashed) is(ref Ref) bool { return h != nil && h.ref() == ref }

type entry struct {
	*hashed
	finalization *Certificate // nil if a descendant's finalization committed it
}

// round is what a node knows of one view. What its fields refer to is
// immutable, so a shallow copy is a clone.
type round struct {
	view  uint64
	certs [kinds]*Certificate
	// certified is the view's notarized block, known from a certificate or from
	// a child. It is zero if unknown.
	certified Ref
	// block is the certified block, or else the one that this node voted for.
	block *hashed
	// votes are verified, and sorted by kind and signer. Only the node's own
	// votes are durable.
	votes []Vote

	// These fields are volatile.
	proposal *hashed
	// fetchEvery is the number of retransmission periods between two requests for
	// the missing block, and fetchIn the number until the next one.
	fetchEvery, fetchIn uint8
}

// missing reports whether the node lacks the view's certified block.
func (r *round) missing() bool { return r.certified != Ref{} && !r.block.is(r.certified) }

func (r *round) find(kind Kind, signer machine.NodeID) (int, bool) {
	return slices.BinarySearchFunc(r.votes, signer, func(v Vote, signer machine.NodeID) int {
		return cmp.Or(cmp.Compare(v.Kind, kind), cmp.Compare(v.Signer, signer))
	})
}

func (r *round) voted(kind Kind, signer machine.NodeID) bool {
	_, found := r.find(kind, signer)
	return found
}

func (r *round) addVote(v Vote) {
	if i, found := r.find(v.Kind, v.Signer); !found {
		r.votes = slices.Insert(slices.Clip(r.votes), i, v)
	}
}

// Final returns the last committed block.
func (s *Storage) Final() Checkpoint { return s.checkpoint(len(s.log)) }

// checkpoint returns the position after the first count entries.
func (s *Storage) checkpoint(count int) Checkpoint {
	if count == 0 {
		return s.base
	}
	return Checkpoint{s.base.Height + uint64(count), s.log[count-1].ref()}
}

// logFrom returns the entries of this view and of later ones.
func (s *Storage) logFrom(view uint64) []entry {
	i, _ := slices.BinarySearchFunc(s.log, view, func(e entry, view uint64) int { return cmp.Compare(e.View, view) })
	return s.log[i:]
}

func (s *Storage) search(view uint64) (int, bool) {
	return slices.BinarySearchFunc(s.rounds, view, func(r round, view uint64) int { return cmp.Compare(r.view, view) })
}

// round returns a copy of a view's round, which is empty if there is none.
func (s *Storage) round(view uint64) *round {
	r := round{view: view}
	if i, found := s.search(view); found {
		r = s.rounds[i]
	}
	return &r
}

// edit returns a view's round, and creates it if necessary. The pointer is
// valid until the next change to s.
func (s *Storage) edit(view uint64) *round {
	i, found := s.search(view)
	if !found {
		s.rounds = slices.Insert(s.rounds, i, round{view: view})
	}
	return &s.rounds[i]
}

// chain returns the uncommitted blocks up to tip, oldest first. It fails if one
// is missing, or if they do not extend the log.
func (s *Storage) chain(tip Ref) (blocks []*hashed, ok bool) {
	for final := s.Final().Ref; tip != final; {
		b := s.round(tip.View).block
		if !b.is(tip) {
			return nil, false
		}
		blocks, tip = append(blocks, b), b.Parent
	}
	slices.Reverse(blocks)
	return blocks, true
}

// Add implements machine.Durable.
func (s *Storage) Add(record machine.Record) error {
	final := s.Final().View
	switch r := record.(type) {
	case Vote:
		if r.View > final && !slices.ContainsFunc(s.round(r.View).votes, r.Conflicts) {
			s.edit(r.View).addVote(r)
			return nil
		}
	case Certificate:
		if r.View > final {
			s.edit(r.View).certs[r.Kind] = &r
			if r.Kind != Nullify {
				s.certify(r.Ref)
			}
			return nil
		}
	case *hashed:
		if r.View > final && r.View > r.Parent.View {
			s.edit(r.View).block = r
			s.certify(r.Parent) // a correct node checked this before it voted
			return nil
		}
	case Compact:
		if r.Height > s.base.Height && s.admits(r.Checkpoint) {
			s.log = slices.Clone(s.logFrom(r.View + 1))
			s.base = r.Checkpoint
			s.commit()
			return nil
		}
	case Equivocation:
		s.proofs = append(slices.Clip(s.proofs), r)
		return nil
	}
	return fmt.Errorf("bft: record %v contradicts the storage, whose log ends with %v", record, s.Final())
}

func (s *Storage) certify(ref Ref) {
	if ref.View > s.Final().View {
		r := s.edit(ref.View)
		r.certified = cmp.Or(r.certified, ref)
	}
	s.commit()
}

// admits reports whether a checkpoint after base is consistent with the log.
func (s *Storage) admits(c Checkpoint) bool {
	if final := s.Final(); c.Height > final.Height {
		return c.View > final.View
	}
	return c == s.checkpoint(int(c.Height-s.base.Height))
}

// commit moves the finalized blocks whose ancestors are present to the log, and
// drops the rounds up to them (action Commit in spec/bft/Simplex.tla).
func (s *Storage) commit() {
	for {
		obsolete, _ := s.search(s.Final().View + 1)
		s.rounds = slices.Delete(s.rounds, 0, obsolete)
		finalization := s.nextFinalization()
		if finalization == nil {
			return
		}
		blocks, ok := s.chain(finalization.Ref)
		if !ok {
			return
		}
		for _, b := range blocks {
			s.log = append(s.log, entry{hashed: b})
		}
		s.log[len(s.log)-1].finalization = finalization
	}
}

// nextFinalization returns the lowest finalization beyond the log, or nil.
func (s *Storage) nextFinalization() *Certificate {
	for i := range s.rounds {
		if c := s.rounds[i].certs[Finalize]; c != nil {
			return c
		}
	}
	return nil
}

// Records implements machine.Summarized.
func (s *Storage) Records() (records []machine.Record) {
	add := func(b *hashed, certs ...*Certificate) {
		if b != nil {
			records = append(records, b)
		}
		for _, c := range certs {
			if c != nil {
				records = append(records, *c)
			}
		}
	}
	if s.base.Height > 0 {
		records = append(records, Compact{s.base})
	}
	for _, e := range s.log {
		add(e.hashed, e.finalization)
	}
	for _, r := range s.rounds {
		add(r.block, r.certs[:]...)
		for _, v := range r.votes {
			records = append(records, v)
		}
	}
	for _, proof := range s.proofs {
		records = append(records, proof)
	}
	return records
}

// Compacts implements machine.Compaction.
func (Compact) Compacts() {}

// Describe returns the state as text, one fact per line.
func (s *Storage) Describe() []string {
	lines := []string{"log ends with " + s.Final().String()}
	for _, r := range s.Records() {
		lines = append(lines, r.String())
	}
	return lines
}

// Clone implements machine.Durable.
func (s *Storage) Clone() machine.Durable {
	c := s.clone()
	return &c
}

func (s *Storage) clone() Storage {
	return Storage{s.base, slices.Clip(s.log), slices.Clone(s.rounds), s.proofs}
}
