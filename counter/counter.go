package counter

import (
	"fmt"
	"slices"
)

// Counter is one in-memory replica of a counter. Create it with [New]. It is
// not safe for concurrent use.
type Counter struct {
	kind  kind
	own   Share // this replica's latest share
	told  Share // the latest own share that was sent
	state state
	// changed are the replicas whose shares have changed since the last Delta, in
	// order.
	changed []Replica
}

// Option configures a [Counter]. All replicas of a counter must use the same
// options.
type Option func(*Counter)

// Named sets the counter's name. Every delta carries the name, and Merge
// rejects deltas with a different one.
func Named(name string) Option { return func(c *Counter) { c.kind.name = name } }

// Bounded keeps the counter from going below zero: each replica holds a quota,
// called its rights, and can decrement by at most that amount. See
// [Counter.Rights] and [Counter.Give].
func Bounded() Option { return func(c *Counter) { c.kind.bounded = true } }

// New returns an empty replica. The identity r must never have been used; see
// [Replica]. To continue from saved state, use [Restore].
func New(r Replica, options ...Option) *Counter {
	c := &Counter{own: Share{Replica: r}, told: Share{Replica: r}}
	for _, option := range options {
		option(c)
	}
	return c
}

// Restore recreates a replica from its saved state, with its old identity and
// rights. state is the result of [Counter.Missing] for the zero Digest. Restore
// returns ErrOther if state belongs to a different counter.
//
// Restore only the latest state, saved after the last Add, Give, Retire or
// Merge. An earlier state is safe only if no change made after it was sent to a
// peer. Otherwise the replica reuses versions and loses updates; see
// ErrConflict. If the latest state is unavailable, start a new incarnation with
// [New]. The new incarnation learns the updates that its peers know, but has no
// rights.
func Restore(r Replica, state Delta, options ...Option) (*Counter, error) {
	c := New(r, options...)
	if at, found := search(state.shares, r, 0); found {
		c.own, c.told = state.shares[at], state.shares[at]
	}
	if err := c.Merge(state); err != nil {
		return nil, err
	}
	return c, nil
}

// Replica returns the identity of the replica.
func (c *Counter) Replica() Replica { return c.own.Replica }

// Value returns the sum of all known increments and decrements. It returns
// ErrOverflow if the sum does not fit in an int64.
func (c *Counter) Value() (int64, error) { return c.state.value(c.kind.bounded) }

// Add adds n, which may be negative. It needs no other replica. It returns
// ErrOverflow, ErrRetired or, for a bounded counter, ErrRights.
func (c *Counter) Add(n int64) error {
	next, err := c.kind.plus(&c.state, c.own, n)
	if err != nil {
		return err
	}
	c.count(next)
	return nil
}

// plus returns the share of a replica after it has counted n.
func (k kind) plus(s *state, own Share, n int64) (Share, error) {
	if err := counting(s, &own); err != nil {
		return own, err
	}
	if k.bounded && n < 0 {
		if rights := s.rights(&own); rights+n < 0 {
			return own, fmt.Errorf("counter: replica %v: %w: it may decrement by %d, so it cannot add %d", own.Replica, ErrRights, rights, n)
		}
	}
	return own.plus(n)
}

// counting returns an error if a replica has retired.
func counting(s *state, own *Share) error {
	if own.transfers().Closed || s.retired.Has(own.Replica) {
		return fmt.Errorf("counter: replica %v: %w: use another replica or a new incarnation", own.Replica, ErrRetired)
	}
	return nil
}

// count replaces the replica's own share.
func (c *Counter) count(next Share) {
	c.own = next
	at, found := c.state.find(next.Replica, 0)
	if !found {
		c.state.shares = slices.Insert(c.state.shares, at, Share{})
	}
	c.state.sum = c.state.sum.minus(c.state.shares[at].Total).plus(next.Total)
	c.state.shares[at] = next
	c.note(next.Replica)
	c.state.retire(next.transfers().Retired)
}

// note notes that the share of a replica has changed.
func (c *Counter) note(r Replica) {
	if at, found := slices.BinarySearchFunc(c.changed, r, Replica.Compare); !found {
		c.changed = slices.Insert(c.changed, at, r)
	}
}

// Merge merges a delta from another replica. It is idempotent and commutative.
// If it returns ErrOther or ErrConflict, nothing has changed.
func (c *Counter) Merge(d Delta) error {
	if d.kind != c.kind {
		return fmt.Errorf("counter: merge: a delta of %w: expected one of %s, not of %s", ErrOther, c.kind.one(), d.kind.one())
	}
	if c.state.contradicts(&c.told, d.shares) {
		return fmt.Errorf("counter: merge: %w: a peer has an update of replica %v that the replica itself lacks, so it lost its state or another process runs as %[2]v: "+
			"restart it with a new incarnation", ErrConflict, c.own.Replica)
	}
	news, err := c.state.news(d.shares)
	if err != nil {
		return fmt.Errorf("counter: merge: %w", err)
	}
	if c.state.merge(news, func(s *Share) { c.note(s.Replica) }) {
		if next, changed := c.state.inherit(c.own); changed {
			c.count(next)
		}
	}
	return nil
}

// Delta returns the local and merged changes since the last call. Sending it is
// optional: the response to a peer's next Digest includes whatever that peer
// missed.
func (c *Counter) Delta() Delta {
	shares := make([]Share, 0, len(c.changed))
	for _, r := range c.changed {
		if at, found := c.state.find(r, 0); found {
			shares = append(shares, c.state.shares[at])
		}
	}
	c.changed = c.changed[:0]
	return c.tell(shares)
}

// tell returns a delta and records the own share that peers may know from now
// on.
func (c *Counter) tell(shares []Share) Delta {
	if at, found := search(shares, c.own.Replica, 0); found {
		c.told = shares[at]
	}
	return Delta{c.kind, shares}
}

// Digest summarizes the versions that the replica knows. A peer responds with
// [Counter.Missing]. For its own share, the replica lists the last version that
// it sent. If a peer has a later version, another process has used this
// replica's identity, and the peer's response reveals the conflict.
func (c *Counter) Digest() Digest {
	d := c.state.digest()
	if at, found := c.state.find(c.own.Replica, 0); found {
		d.versions[at].version = c.told.Version
		if c.told.Version == 0 {
			d.versions = slices.Delete(d.versions, at, at+1)
		}
	}
	return d
}

// Missing returns the shares that the sender of a digest lacks; for the zero
// Digest, it returns the whole state. If the digest lists a later version of
// this replica's share than the replica ever sent, Missing omits that share, so
// that the digest's sender keeps its own copy. See ErrConflict.
func (c *Counter) Missing(d Digest) Delta {
	shares := c.state.missing(d)
	if d.Version(c.own.Replica) > c.told.Version {
		shares = slices.DeleteFunc(shares, func(s Share) bool { return s.Replica == c.own.Replica })
	}
	return c.tell(shares)
}
