package shard

import (
	"iter"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
)

// Sync gives a Filling shard a part of a pass: the difference between two
// revisions of a source. The Syncs of one pass commute, and may be repeated. Begin
// a pass only after all of the previous one were Done.
//
// A Sync is Stale unless it belongs to the target's current pass from that source,
// or begins where that one ends. So neither a late command nor a second leader can
// mix revisions. A target accepts either Syncs or the output of [Copy.Commands],
// whichever comes first.
//
// The response has one kv.Result, which counts the sources that are past their
// first pass.
type Sync struct {
	Source int
	// Since is the Revision of the previous pass, or 0 in the first.
	Since, Revision uint64
	// Pairs have changed since the earlier pass. A deleted pair has only its Key.
	Pairs []kv.Pair

	// Final means that the remaining fields are set. They change without a
	// revision, so only a frozen source sends them.
	Final  bool
	Era    uint64
	Limits kv.Limits
	Leases []kv.LeaseState
}

// pass has the Since and the Revision of a Sync.
type pass struct{ since, revision uint64 }

// syncs reports whether the shard is Filling, and has accepted a Sync.
func (s *State) syncs() bool { return len(s.passes) > 0 }

func (s *State) sync(c Sync) Answer {
	loads := !s.syncs() && s.keys.Revision() > 1
	current, next := s.passes[c.Source], pass{c.Since, c.Revision}
	switch {
	case s.phase != Filling || loads:
		return Answer{Outcome: Aborted}
	case next != current && next.since != current.revision:
		return Answer{Outcome: Stale}
	case !s.ownsPairs(c.Pairs):
		return Answer{Outcome: Foreign}
	}
	if !s.keys.Sync(private.Key{}, c.Revision, c.Leases, c.Pairs) {
		return Answer{Outcome: Malformed}
	}
	s.passes[c.Source] = next
	if c.Final {
		s.inherit(c.Era, c.Limits)
	}
	var caughtUp kv.Result
	for _, source := range s.sources() {
		if s.passes[source].since > 0 {
			caughtUp.Count++
		}
	}
	return Answer{Outcome: Done, Keys: kv.Answer{Outcome: kv.Done, Results: []kv.Result{caughtUp}}}
}

func (s *State) sources() []int { return slices.Sorted(maps.Keys(s.passes)) }

// Precopy returns the current pairs of a Serving shard for [Copy.Syncs], and
// otherwise nil. Like Apply, it must not run concurrently with other methods.
func (s *State) Precopy() *Copy {
	if s.place == nil || s.phase != Serving {
		return nil
	}
	return &Copy{source: s.number, keys: s.keys.Freeze()}
}

// Syncs yields the pass that brings a target from an earlier Copy, which may be
// nil, to c. It has at least one Sync. Their sizes are as in [Copy.Commands].
func (c *Copy) Syncs(earlier *Copy, span kv.Span, size uint64) iter.Seq[Command] {
	blank := Sync{Source: c.source, Revision: c.keys.Revision()}
	var base *kv.Frozen
	if earlier != nil {
		base, blank.Since = earlier.keys, earlier.keys.Revision()
	}
	return func(yield func(Command) bool) {
		chunks := chunker[Sync]{next: blank, blank: blank, size: size, yield: yield}
		for p := range c.keys.Diff(private.Key{}, base, span) {
			if !chunks.reserve(p.Size()) {
				return
			}
			chunks.next.Pairs = append(chunks.next.Pairs, p)
		}
		if c.frozen {
			if !chunks.reserve(numbersBytes) {
				return
			}
			for _, s := range []*Sync{&chunks.next, &chunks.blank} {
				s.Final, s.Era, s.Limits = true, c.create.Era, c.create.Limits
			}
		}
		for _, l := range c.leases {
			if !chunks.reserve(numbersBytes + uint64(len(l.User))) {
				return
			}
			chunks.next.Leases = append(chunks.next.Leases, l)
		}
		yield(chunks.next)
	}
}

// AppendTo implements Command.
func (c Sync) AppendTo(b []byte) []byte {
	b = pass{c.Since, c.Revision}.appendTo(wire.AppendUint(append(b, tagSync), c.Source))
	if b = wire.AppendBool(appendPairs(b, c.Pairs), c.Final); !c.Final {
		return b
	}
	b = wire.AppendUints(b, c.Era, c.Limits.Total, c.Limits.History, uint64(len(c.Leases)))
	for _, l := range c.Leases {
		b = wire.AppendString(wire.AppendUints(b, l.Lease, l.TTL, l.Left), l.User)
	}
	return b
}

func readSync(r *wire.Reader) Sync {
	source, p := readShard(r), readPass(r)
	c := Sync{Source: source, Since: p.since, Revision: p.revision, Pairs: readPairs(r), Final: r.Bool("final")}
	if !c.Final {
		return c
	}
	c.Era, c.Limits = r.AtMost("the era", maxCounter), readLimits(r)
	for range r.CountOf("number of leases", 4) {
		c.Leases = append(c.Leases, kv.LeaseState{Lease: r.Uvarint("lease"), TTL: r.Uvarint("time to live"), Left: r.Uvarint("time left"), User: r.String("user")})
	}
	return c
}

func (p pass) appendTo(b []byte) []byte { return wire.AppendUints(b, p.since, p.revision-p.since) }

func readPass(r *wire.Reader) pass {
	since := r.AtMost("the revision before a pass", maxCounter)
	p := pass{since, since + r.AtMost("the length of a pass", maxCounter-since)}
	if p.revision == 0 {
		r.Fail("a pass ends at revision 0, expected at least 1")
	}
	return p
}

// appendPasses ends the head of a snapshot.
func (s *State) appendPasses(b []byte) []byte {
	for _, source := range s.sources() {
		b = s.passes[source].appendTo(wire.AppendUint(b, source))
	}
	return b
}

func (s *State) readPasses(r *wire.Reader) {
	for last := -1; s.phase == Filling && r.More() && !r.Failed(); {
		source := readShard(r)
		if source <= last {
			r.Fail("the pass from shard %d is out of order", source)
		}
		s.passes[source], last = readPass(r), source
	}
}
