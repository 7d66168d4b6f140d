package counter

import "fmt"

// Rights returns the amount by which this replica may decrement a bounded
// counter. It returns 0 for an unbounded counter, which needs no rights.
//
// An increment by n gives its replica n rights, and a decrement consumes them.
// The rights add up to the value, so the value stays non-negative under any
// partition (Balegas et al., "Extending Eventually Consistent Cloud Databases
// for Enforcing Numeric Invariants", 2015).
func (c *Counter) Rights() int64 { return c.kind.rights(&c.state, &c.own) }

func (k kind) rights(s *state, own *Share) int64 {
	if !k.bounded || counting(s, own) != nil {
		return 0
	}
	return s.rights(own)
}

// Give transfers rights to another replica, which receives them when it merges
// the next Delta. It returns ErrRights if this replica holds too few. Rights
// given to a replica that never starts are lost.
func (c *Counter) Give(to Replica, amount int64) error {
	next, err := c.kind.giving(&c.state, c.own, to, amount)
	if err != nil {
		return err
	}
	c.count(next)
	return nil
}

// giving returns the share of a replica after it has given rights away.
func (k kind) giving(s *state, own Share, to Replica, amount int64) (Share, error) {
	if err := counting(s, &own); err != nil {
		return own, err
	}
	switch rights := s.rights(&own); {
	case !k.bounded:
		return own, fmt.Errorf("counter: replica %v: an unbounded counter has no rights to give", own.Replica)
	case amount <= 0 || to == own.Replica:
		return own, fmt.Errorf("counter: replica %v: give %d to %v: expected at least 1, to another replica", own.Replica, amount, to)
	case s.retired.Has(to) || s.closed(to):
		return own, fmt.Errorf("counter: replica %v: give %d to %v: that replica has %w", own.Replica, amount, to, ErrRetired)
	case amount > rights:
		return own, fmt.Errorf("counter: replica %v: give %d to %v: %w: it has %d", own.Replica, amount, to, ErrRights, rights)
	}
	next, fits := own.giving(to, amount)
	if !fits {
		return own, fmt.Errorf("counter: replica %v: give %d to %v: %w: the total given does not fit in 64 bits", own.Replica, amount, to, ErrOverflow)
	}
	return next, nil
}
