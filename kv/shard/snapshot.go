package shard

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/tenet-go/tenet/internal/wire"
)

// snapshotFormat begins a snapshot. Then come the length of the head in 8 bytes,
// the head, which has everything except the keys, and the snapshot of the keys.
const snapshotFormat = "tenet shard, format 1\n"

// tagLife begins the head of a shard that has taken part in a handoff. No command
// has this tag.
const tagLife = 0

type snapshot struct {
	head []byte
	keys io.WriterTo
}

// Snapshot implements rsm.StateMachine. It does not copy the keys.
func (s *State) Snapshot() io.WriterTo {
	head := s.appendHead(nil)
	return snapshot{append(binary.BigEndian.AppendUint64([]byte(snapshotFormat), uint64(len(head))), head...), s.keys.Snapshot()}
}

// WriteTo implements io.WriterTo.
func (s snapshot) WriteTo(w io.Writer) (int64, error) {
	n, err := w.Write(s.head)
	if err != nil {
		return int64(n), err
	}
	more, err := s.keys.WriteTo(w)
	return int64(n) + more, err
}

func (s *State) appendHead(b []byte) []byte {
	if s.place == nil {
		return b
	}
	if s.life != (life{}) {
		b = wire.AppendUints(append(b, tagLife, byte(s.phase)), uint64(s.number), uint64(s.handoff), s.born)
	}
	b = binary.AppendUvarint(s.place.AppendTo(b), s.era)
	b = wire.AppendUint(b, len(s.stamps))
	for _, t := range s.stamps {
		b = binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(b, t.revision), t.era), t.peak)
	}
	b = wire.AppendUint(b, len(s.claims))
	for i := range s.claims {
		c := &s.claims[i]
		b = binary.AppendUvarint(c.appendTo(c.ID.appendTo(b)), c.Renewals)
	}
	b = wire.AppendUint(b, len(s.branches))
	for i := range s.branches {
		branch := s.branches[i]
		b = binary.AppendUvarint(branch.Part.appendTo(branch.Txn.AppendTo(b)), branch.Era)
	}
	decisions := s.Decisions()
	b = wire.AppendUint(binary.AppendUvarint(b, s.Epoch()), len(decisions))
	for _, d := range decisions {
		b = wire.AppendUintList(binary.AppendUvarint(d.Txn.AppendTo(b), d.Era), d.Shards)
	}
	return s.appendPasses(b)
}

// Restore implements rsm.StateMachine. It returns an error for malformed input.
func (s *State) Restore(in io.Reader) error {
	restored := NewState()
	if err := restored.restore(in); err != nil {
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			err = errors.New("unexpected end of data")
		}
		return fmt.Errorf("shard: restore a snapshot: %w", err)
	}
	*s = *restored
	return nil
}

func (s *State) restore(in io.Reader) error {
	var begin [len(snapshotFormat) + 8]byte
	if _, err := io.ReadFull(in, begin[:]); err != nil {
		return err
	}
	if format := begin[:len(snapshotFormat)]; string(format) != snapshotFormat {
		return fmt.Errorf("it begins with %q, expected %q", format, snapshotFormat)
	}
	length := binary.BigEndian.Uint64(begin[len(snapshotFormat):])
	var head bytes.Buffer // which grows only with the bytes that are there
	if _, err := io.CopyN(&head, in, int64(min(length, maxCounter))); err != nil {
		return err
	}
	if err := s.keys.Restore(in); err != nil || length == 0 {
		return err
	}
	r := wire.NewReader(head.Bytes())
	number := -1
	if head.Bytes()[0] == tagLife {
		number = s.readLife(r)
	}
	place, opens := readCommand(r).(Open)
	if !opens || r.Failed() {
		r.Fail("expected the place of the shard")
		return r.End()
	}
	if number < 0 {
		number = place.Shard
	} else if number != place.Shard && number < MaxShards {
		r.Fail("the shard has the numbers %d and %d", number, place.Shard)
	}
	s.assign(place, number)
	s.era = r.AtMost("the era", maxCounter)
	s.readStamps(r)
	s.readClaims(r)
	s.readBranches(r)
	s.readDecisions(r)
	s.readPasses(r)
	if !s.serves() && len(s.branches)+len(s.claims) > 0 || s.phase == Draining && len(s.branches) == 0 {
		r.Fail("a %v shard has %d branches and %d claims", s.phase, len(s.branches), len(s.claims))
	}
	if s.phase == Filling && (number < MaxShards || s.keys.Usage().History > 0 || len(s.stamps) > 0) {
		r.Fail("shard %d is filling, but has served", number)
	}
	return r.End()
}

func (s *State) readLife(r *wire.Reader) (number int) {
	r.Byte("tag")
	s.phase, number = Phase(r.AtMost("the phase", uint64(Dropped))), readShard(r)
	s.handoff, s.born = readShard(r), r.AtMost("the first revision", 2*maxCounter) // Create may be at the limit
	if s.life == (life{}) {
		r.Fail("shard %d has not taken part in a handoff", number)
	}
	return number
}

func (s *State) readStamps(r *wire.Reader) {
	var last stamp
	for range r.CountOf("number of stamps", 3) {
		t := stamp{r.Uvarint("revision"), r.Uvarint("era"), r.Uvarint("latest era")}
		if t.revision <= last.revision || t.revision > s.keys.Revision() || t.peak < max(t.era, last.peak) || t.peak > s.era {
			r.Fail("revision %d with era %d and latest era %d does not fit what comes before it", t.revision, t.era, t.peak)
			return
		}
		s.stamps, last = append(s.stamps, t), t
	}
}

func (s *State) readClaims(r *wire.Reader) {
	for i := range r.CountOf("number of claims", 5) {
		c := Claimed{readID(r), readFootprint(r), r.Uvarint("renewals")}
		if at, _ := s.findClaim(c.ID); at < i || !s.owns(c.Footprint) {
			r.Fail("the claim of %v is out of order, or has keys of another shard", c.ID)
			return
		}
		s.claims = append(s.claims, c)
	}
}

func (s *State) readBranches(r *wire.Reader) {
	for i := range r.CountOf("number of branches", 9) {
		c := Prepare{readTxn(r), readPart(r)}
		b := Branch{c.Txn, c.Part, r.Uvarint("era"), c.Part.footprint()}
		if at, _ := s.findBranch(b.Txn); r.Failed() || at < i || !s.canPrepare(&c) || !s.owns(b.locks) || b.Era > s.era {
			r.Fail("the branch of %v is out of order, or cannot have been prepared here", b.Txn)
			return
		}
		s.enlist(b)
	}
}

func (s *State) readDecisions(r *wire.Reader) {
	epoch := r.AtMost("the epoch", maxCounter)
	if epoch == 0 {
		r.Fail("the epoch is 0, expected at least 1")
	}
	var all []Decided
	for i := range r.CountOf("number of decisions", 6) {
		d := Decided{Txn: readTxn(r), Era: r.Uvarint("era")}
		fits := d.Txn.Coordinator == s.coordinator.ID() && d.Txn.Epoch <= epoch && d.Era <= s.era && (i == 0 || all[i-1].Txn.Compare(d.Txn) < 0)
		for k := range r.Count("number of shards") {
			d.Shards = append(d.Shards, readShard(r))
			fits = fits && s.isPeer(d.Shards[k]) && (k == 0 || d.Shards[k-1] < d.Shards[k])
		}
		if !fits || len(d.Shards) == 0 {
			r.Fail("the decision of %v is out of order, or cannot have been made here", d.Txn)
			return
		}
		all = append(all, d)
	}
	if !r.Failed() {
		s.recoverCoordinator(epoch, all)
	}
}
