package shard

import (
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// MaxNumber bounds shard numbers. Those below [MaxShards] are for the shards
// that Open assigns, and the others for those that a handoff creates.
const MaxNumber = 1 << 29

// ErrMoved means that a transaction has had no effect, because a shard does not
// serve its keys at present. Run it again, with a newer map if there is one.
var ErrMoved = errors.New("the keys are being handed off to another shard")

// Phase is a shard's position in its life. Only Resume goes back, to Serving.
type Phase byte

// The phases.
const (
	// Serving shards execute all commands.
	Serving Phase = iota
	// Filling comes before Serving, in a shard that a handoff creates.
	Filling
	// Draining shards serve, but accept no Prepare. They become Frozen when their
	// last branch ends.
	Draining
	// Frozen shards neither read nor change their keys, and keep their era.
	Frozen
	// Retired shards are frozen for ever, because other shards have their keys.
	Retired
	// Dropped shards are retired, and have discarded their keys.
	Dropped
)

var phases = [...]string{"serving", "filling", "draining", "frozen", "retired", "dropped"}

func (p Phase) String() string {
	if int(p) >= len(phases) {
		return fmt.Sprintf("phase %d", p)
	}
	return phases[p]
}

// The commands of a handoff. Each may be repeated or arrive late. One that does
// not fit the phase has no effect, and the outcome Aborted.
type (
	// Create makes an unopened shard a Filling one. Unless Revision is 0, it also
	// passes on the final counters of a frozen source.
	Create struct {
		Shard         int
		Span          kv.Span
		Revision, Era uint64
		Limits        kv.Limits
	}
	// Load adds a part of a frozen source's content to a Filling shard. Leases get
	// their full TTL. [Sync] replaces it once all nodes support that.
	Load struct {
		Leases []kv.LeaseState
		Pairs  []kv.Pair
	}
	// Thaw makes a Filling shard serve. Send it only after its handoff committed.
	Thaw struct{}

	// Freeze begins to freeze a source. It is Blocked while the shard drains.
	// Later handoffs have higher numbers.
	Freeze struct{ Handoff int }
	// Resume undoes Freeze. Send it only after the handoff was aborted.
	Resume struct{ Handoff int }
	// Retire makes Freeze final. Send it only after the handoff committed.
	Retire struct{}
	// Drop discards the keys of a Retired shard whose group is not destroyed.
	Drop struct{}

	// Changes returns the changes to a span from revision From on, like
	// kv.Changes, or since the shard began to serve if From is 0. It is Moved if
	// there will be none. Even a stale replica may execute it.
	Changes struct {
		Span kv.Span
		From uint64
	}
)

func (Changes) question() {}

// life is the part of a State that only handoffs change.
type life struct {
	phase Phase
	// handoff is that of the last Freeze that was accepted.
	handoff int
	// born is the revision at which Thaw found the keys.
	born uint64
}

// Phase returns the shard's phase, and the last handoff that began to freeze it.
func (s *State) Phase() (phase Phase, handoff int) { return s.phase, s.handoff }

// serves reports whether the shard may read and write its keys.
func (s *State) serves() bool { return s.phase == Serving || s.phase == Draining }

// holds returns Done if the shard serves all keys of a footprint.
func (s *State) holds(f Footprint) Outcome {
	switch {
	case !s.owns(f):
		return Foreign
	case !s.serves():
		return Moved
	}
	return Done
}

// placeOf returns a place that owns exactly the keys of a span.
func placeOf(span kv.Span) (c Open) {
	if span.Key != "" {
		c = Open{Splits{span.Key}, 1}
	}
	if span.End != kv.Last {
		c.Splits = append(c.Splits, span.End)
	}
	return c
}

func (s *State) create(c Create) Outcome {
	if s.place == nil {
		s.assign(placeOf(c.Span), c.Shard)
		s.phase = Filling
	}
	switch {
	case s.number != c.Shard || s.place.Splits.Span(s.place.Shard) != c.Span:
		return Foreign
	case s.phase != Filling || c.Revision != 0 && s.syncs():
		return Aborted
	case c.Revision != 0:
		s.keys.Load(c.Revision, nil, nil)
		s.inherit(c.Era, c.Limits)
	}
	return Done
}

// inherit takes over the era and the limits of a frozen source.
func (s *State) inherit(era uint64, limits kv.Limits) {
	s.change(kv.Resize{Limits: limits}, 0)
	s.era = max(s.era, era)
}

func (s *State) ownsPairs(pairs []kv.Pair) bool {
	span := s.place.Splits.Span(s.place.Shard)
	return !slices.ContainsFunc(pairs, func(p kv.Pair) bool { return !span.Contains(p.Key) })
}

func (s *State) load(c Load) Outcome {
	if s.phase != Filling || s.syncs() {
		return Aborted
	}
	if !s.ownsPairs(c.Pairs) {
		return Foreign
	}
	if !s.keys.Load(0, c.Leases, c.Pairs) {
		return Malformed
	}
	return Done
}

// thaw stamps the loaded keys with the era of the sources. Their history is not
// here, so snapshots up to that era are Stale.
func (s *State) thaw() Outcome {
	if s.phase != Filling {
		return Aborted
	}
	if s.syncs() {
		s.keys.EndSync(private.Key{})
		clear(s.passes)
	}
	s.phase, s.born = Serving, s.keys.Revision()
	s.stamps.add(s.born, s.era)
	return Done
}

func (s *State) freeze(c Freeze) Outcome {
	switch {
	case s.phase == Serving && c.Handoff > s.handoff:
		s.phase = Draining
	case s.phase != Draining && s.phase != Frozen || c.Handoff < s.handoff:
		return Aborted
	}
	s.handoff = c.Handoff
	if s.drain(); s.phase == Draining {
		return Blocked
	}
	return Done
}

// drain freezes a Draining shard that has no branches. Claims are only about
// priority, so they are not handed off.
func (s *State) drain() {
	if s.phase == Draining && len(s.branches) == 0 {
		s.phase, s.claims = Frozen, nil
	}
}

func (s *State) resume(c Resume) Outcome {
	if s.phase != Draining && s.phase != Frozen || c.Handoff != s.handoff {
		return Aborted
	}
	s.phase = Serving
	return Done
}

func (s *State) retire() Outcome {
	if s.phase != Frozen {
		return Aborted
	}
	s.phase = Retired
	return Done
}

func (s *State) drop() Outcome {
	if s.phase != Retired {
		return Aborted
	}
	s.phase, s.keys, s.stamps = Dropped, kv.NewState(), nil
	return Done
}

func (s *State) changes(q Changes) Answer {
	switch {
	case s.place == nil || s.phase == Filling:
		return Answer{Outcome: Blocked}
	case !s.owns(Footprint{Reads: SpansOf(q.Span)}):
		return Answer{Outcome: Foreign}
	case s.phase == Dropped:
		return Gone(Request{s.number, q})
	}
	from := q.From
	if from == 0 {
		from = s.born + 1
	}
	if s.phase == Retired && from > s.keys.Revision() {
		return Answer{Outcome: Moved}
	}
	return Answer{Outcome: Done, Keys: s.keys.Changes(kv.Changes{Span: q.Span, From: from})}
}

// Copy is the content of a shard at one revision.
type Copy struct {
	source int
	keys   *kv.Frozen
	// The rest is zero in the result of Precopy.
	frozen bool
	create Create
	leases []kv.LeaseState
}

// Copy returns the content of a shard that is frozen for a handoff, and
// otherwise nil. Like Apply, it must not run concurrently with other methods.
func (s *State) Copy(handoff int) *Copy {
	if s.phase != Frozen || s.handoff != handoff {
		return nil
	}
	return &Copy{s.number, s.keys.Freeze(), true, Create{Revision: s.keys.Revision(), Era: s.era, Limits: s.keys.Limits()}, s.keys.Leases()}
}

// Commands yields the commands that give a target its part of a frozen shard.
// Execute them in order, except that Loads without leases commute. A Load holds
// about size bytes, or one larger pair, and then is shorter than the Commit that
// wrote the pair.
func (c *Copy) Commands(target int, span kv.Span, size uint64) iter.Seq[Command] {
	return func(yield func(Command) bool) {
		create := c.create
		create.Shard, create.Span = target, span
		if !yield(create) {
			return
		}
		chunks := chunker[Load]{size: size, yield: yield}
		for _, l := range c.leases {
			if !chunks.reserve(numbersBytes + uint64(len(l.User))) {
				return
			}
			chunks.next.Leases = append(chunks.next.Leases, kv.LeaseState{Lease: l.Lease, TTL: l.TTL, User: l.User})
		}
		for p := range c.keys.Pairs(kv.Get(span)) { //nolint:errcheck // a state in memory does not fail
			if !chunks.reserve(p.Size()) {
				return
			}
			chunks.next.Pairs = append(chunks.next.Pairs, p)
		}
		if chunks.used > 0 {
			yield(chunks.next)
		}
	}
}

// numbersBytes is what the numbers of a lease or of a shard count for in a chunk.
const numbersBytes = 32

// chunker divides a copy into commands of about size bytes.
type chunker[C Command] struct {
	next, blank C
	used, size  uint64
	yield       func(Command) bool
}

// reserve makes room for n bytes in next, which it yields first if they do not
// fit. It reports whether to continue.
func (c *chunker[C]) reserve(n uint64) bool {
	if c.used += n; c.used <= c.size || c.used == n {
		return true
	}
	full := c.next
	c.next, c.used = c.blank, n
	return c.yield(full)
}

// Gone responds for a shard that no longer exists. Such a shard had no branch
// and no undelivered decision. So it has done its part of every commit, and
// a transaction that still has a branch elsewhere has not committed at it.
func Gone(r Request) Answer {
	reply := func(to int, m machine.Message) Request { return Request{to, Deliver{From: r.Shard, Message: m}} }
	a := Answer{Outcome: Moved}
	switch c := r.Command.(type) {
	case Renew, Release:
		a.Outcome = Done
	case Changes:
		a = Answer{Outcome: Done, Keys: kv.Answer{Outcome: kv.Compacted, Compacted: c.From + 1}}
	case Commit:
		t := twopc.Txn{Coordinator: Coordinator(r.Shard), Epoch: c.Epoch, Number: c.Part.ID.Number}
		for _, v := range c.Votes {
			if v.Yes {
				a.Sends = append(a.Sends, reply(v.Shard, twopc.Decision{Txn: t, Outcome: twopc.Aborted}))
			}
		}
	case Batch:
		a := Answer{Outcome: Done}
		for _, c := range c.Commands {
			a.Sends = append(a.Sends, Gone(Request{r.Shard, c}).Sends...)
		}
		return a
	case Deliver:
		a.Outcome = Done
		switch m := c.Message.(type) {
		case twopc.Inquiry:
			a.Sends = []Request{reply(c.From, twopc.Decision{Txn: m.Txn, Outcome: twopc.Aborted})}
		case twopc.Decision:
			if m.Outcome == twopc.Committed {
				a.Sends = []Request{reply(c.From, twopc.Ack{Txn: m.Txn})}
			}
		}
	}
	return a
}
