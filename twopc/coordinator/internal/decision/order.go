package decision

// Order is the order in which the branches of a transaction are prepared or
// committed. The leaders go one at a time, and then all others go together.
//
// Branch 0 is the first branch, and branch 1 is its deputy if it has one. They are
// the leaders: while a leader is prepared, no later branch has committed.
type Order struct {
	branches, leaders int
	done              int // the calls for the branches below this one have succeeded
}

// NewOrder returns the order for a number of branches, of which some are leaders.
func NewOrder(branches, leaders int) Order {
	return Order{branches: branches, leaders: min(leaders, branches)}
}

// Next returns the branches that may be called now: from from up to, but not
// including, to.
func (o Order) Next() (from, to int) {
	if o.done < o.leaders {
		return o.done, o.done + 1
	}
	return o.done, o.branches
}

// Advance notes that the calls for all branches of Next have succeeded.
func (o *Order) Advance() { _, o.done = o.Next() }

// HasPassedLeaders reports whether the calls for the leaders have succeeded.
func (o Order) HasPassedLeaders() bool { return o.done >= o.leaders }

// IsComplete reports whether all calls have succeeded.
func (o Order) IsComplete() bool { return o.done == o.branches }
