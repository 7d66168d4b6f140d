package shard

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// State is the state machine of one shard: its keys, their locks and claims,
// and a twopc coordinator and participant. It implements rsm.StateMachine.
// Create one with [NewState].
//
// Read-only methods may run concurrently with each other.
type State struct {
	// place is nil until the shard is opened. Then the machines are made.
	place *Open
	// number is place.Shard, unless a handoff has created the shard.
	number int
	life
	keys *kv.State
	// passes has the current pass from each source, while the shard is Filling.
	passes map[int]pass

	era    uint64
	stamps stamps

	// claims are in the order of their IDs, the oldest first.
	claims []Claimed

	coordinator *twopc.Coordinator
	participant *twopc.Participant
	// branches has each branch of the participant, decoded, in the same order.
	branches []*Branch
	locks    lockIndex
	// eras has the era of each transaction of the coordinator.
	eras map[twopc.Txn]uint64
	// listener is nil outside of a simulation, and after Restore.
	listener tap.Listener

	// The rest is reused memory: the inputs and output of the last step of either
	// machine, and the Sends and the encoding of the last response.
	request   machine.Request
	received  machine.Receive
	persisted machine.Persisted
	out       machine.Output
	sends     []Request
	buffer    []byte
}

// NewState returns a shard that has not been opened.
func NewState() *State {
	return &State{keys: kv.NewState(), passes: map[int]pass{}, eras: map[twopc.Txn]uint64{}, locks: lockIndex{keys: map[string]lockCount{}}}
}

// Place returns the command that opened the shard, and reports whether there
// was one.
func (s *State) Place() (Open, bool) {
	if s.place == nil || s.number >= MaxShards {
		return Open{}, false
	}
	return *s.place, true
}

// Keys returns the key-value state, ignoring locks. The caller must not modify
// it.
func (s *State) Keys() *kv.State { return s.keys }

// Apply implements rsm.StateMachine. It returns an encoded [Answer].
func (s *State) Apply(_ uint64, command string) string {
	var a Answer
	if c, err := DecodeCommand(command); err == nil {
		a = s.do(c)
	}
	a.Era, a.Sends, s.sends = s.era, s.sends, s.sends[:0]
	b := a.AppendTo(s.buffer[:0])
	if cap(b) <= maxBuffer {
		s.buffer = b
	}
	return string(b)
}

// maxBuffer is the size of the largest response buffer that is reused.
const maxBuffer = 64 << 10

// Renumber implements replicated.Renumberer, as kv.State does.
func (s *State) Renumber(origin string, now time.Time) {
	s.keys.Renumber(origin, now)
	s.stamps.trim(s.keys.Compacted())
}

// do executes a command. It adds the Sends of the response to s.sends.
func (s *State) do(c Command) Answer {
	switch c := c.(type) {
	case Open:
		return Answer{Outcome: s.open(c)}
	case Create:
		return Answer{Outcome: s.create(c)}
	}
	if s.place == nil {
		return Answer{Outcome: Foreign}
	}
	switch c := c.(type) {
	case Question:
		a, _ := s.Ask(c)
		return a
	case Advance:
		if c.Era > s.era && !s.serves() {
			return Answer{Outcome: Moved}
		}
		s.era = max(s.era, c.Era)
	case Claim:
		return Answer{Outcome: s.claim(c)}
	case Renew:
		s.renew(c.ID)
	case Release:
		s.release(c.ID)
	case Prepare:
		return Answer{Outcome: s.prepare(c)}
	case Commit:
		a := s.commit(c)
		a.Epoch = s.Epoch()
		return a
	case Deliver:
		return Answer{Outcome: s.deliver(c)}
	case Batch:
		for _, c := range c.Commands {
			s.deliver(c)
		}
	case Maintain:
		return s.maintain(c.Action)
	case Tick:
		return Answer{Outcome: s.tick(c)}
	case Load:
		return Answer{Outcome: s.load(c)}
	case Sync:
		return s.sync(c)
	case Thaw:
		return Answer{Outcome: s.thaw()}
	case Freeze:
		return Answer{Outcome: s.freeze(c)}
	case Resume:
		return Answer{Outcome: s.resume(c)}
	case Retire:
		return Answer{Outcome: s.retire()}
	case Drop:
		return Answer{Outcome: s.drop()}
	}
	return Answer{Outcome: Done}
}

func (s *State) open(c Open) Outcome {
	switch {
	case s.place == nil:
		s.assign(c, c.Shard)
	case c.Shard != s.number || !slices.Equal(c.Splits, s.place.Splits):
		return Foreign
	}
	return Done
}

func (s *State) assign(place Open, number int) {
	s.place, s.number = &place, number
	s.recoverCoordinator(1, nil)
	s.recoverParticipant()
}

// owns reports whether all keys of a footprint are this shard's.
func (s *State) owns(f Footprint) bool {
	return s.place != nil && s.place.Splits.has(s.place.Shard, f)
}

func (s *State) maintain(action kv.Action) Answer {
	switch action.(type) {
	case kv.Compact, kv.Resize:
		if !s.serves() {
			return Answer{Outcome: Moved}
		}
		return Answer{Outcome: Done, Keys: s.change(action, s.era)}
	case kv.Grant, kv.Renew, kv.Revoke:
		return s.lease(action)
	}
	return Answer{Outcome: Malformed}
}

// change gives the keys a command. A revision that it makes is of that era.
func (s *State) change(action kv.Action, era uint64) kv.Answer {
	return s.execute(kv.Command{Do: action}, era)
}

// transact is change for a transaction.
func (s *State) transact(t *kv.Txn, era uint64) kv.Answer {
	before := s.keys.Revision()
	return s.stamp(s.keys.Transact(t), before, era)
}

// execute is change for any command. A tick may make several revisions.
func (s *State) execute(c kv.Command, era uint64) kv.Answer {
	before := s.keys.Revision()
	a, err := kv.DecodeAnswer(s.keys.Apply(0, c.Encode()))
	if err != nil {
		panic("shard: the keys write answers that can be read: " + err.Error())
	}
	return s.stamp(a, before, era)
}

// stamp records the era of the revisions that a command has added after before.
func (s *State) stamp(a kv.Answer, before, era uint64) kv.Answer {
	if a.Revision > before {
		s.stamps.add(before+1, era)
	}
	s.stamps.trim(a.Compacted)
	return a
}

// Ask executes a query. If a transaction blocks it, Ask also returns the ID of
// the first such transaction.
func (s *State) Ask(q Question) (a Answer, by ID) {
	switch q := q.(type) {
	case Look:
		a, by = s.look(&q)
	case Recall:
		a, by = s.recall(q)
	case Wait:
		a.Outcome, by = s.wait(q.ID)
	case Peek:
		a = s.peek(&q)
	case Changes:
		a = s.changes(q)
	}
	a.Era = s.era
	return a, by
}

// look reads the present state. A key that a branch writes has no present value
// here: the transaction may be committed already.
func (s *State) look(q *Look) (Answer, ID) {
	f, reads := Footprint{Reads: q.Seen.Spans}, q.Get != kv.Op{}
	if reads {
		f.Reads = f.Reads.With(q.Get.Span)
	}
	if outcome := s.holds(f); outcome != Done {
		return Answer{Outcome: outcome}, ID{}
	}
	if s.changed(q.Seen) {
		return Answer{Outcome: Stale}, ID{}
	}
	if b := s.locked(f); b != nil {
		return Answer{Outcome: Blocked}, b.Part.ID
	}
	if !reads {
		return Answer{Outcome: Done, Keys: kv.Answer{Outcome: kv.Done, Revision: s.keys.Revision()}}, ID{}
	}
	return Answer{Outcome: Done, Keys: s.keys.Get(q.Get)}, ID{}
}

// changed reports whether something has changed that was seen. A key that is new
// in a span is a change, so there are no phantoms.
func (s *State) changed(seen Seen) bool {
	for span := range seen.Spans.All() {
		if s.keys.ChangedSince(span, seen.Revision) {
			return true
		}
	}
	return false
}

// admit reports whether a part with this footprint may commit now.
func (s *State) admit(p *Part, f Footprint) Outcome {
	if outcome := s.holds(f); outcome != Done {
		return outcome
	}
	if s.changed(p.Seen) {
		return Stale
	}
	outcome, _ := s.yields(p.ID, f)
	return outcome
}
