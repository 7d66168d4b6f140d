package counter

import "fmt"

// Retire stops the replica from accepting updates. It marks the replica's share
// as closed. When heir merges that share, heir takes over the share's total and
// rights, and the other replicas then drop the share. The value stays correct
// however long this takes, even if a replica reconnects with an old copy of the
// share. The heir may be the node's next incarnation, which need not be running
// yet.
//
// Choose an heir that stays active. Retire rejects an heir that is known to
// have retired; if the heir retires later, its own heir takes over both shares.
// Partitioned replicas can still name each other as heirs, forming a cycle. The
// value then stays correct, but the shares are never dropped and the rights of
// a bounded counter are lost. A share also remains if adding its total to the
// heir's total would overflow.
//
// Before the process exits, another replica must merge this replica's last
// Delta. If a replica exits without retiring, the other replicas keep its share
// forever, which is correct but costs a few bytes.
func (c *Counter) Retire(heir Replica) error {
	next, err := closing(&c.state, c.own, heir)
	if err != nil {
		return err
	}
	c.count(next)
	return nil
}

// Retired reports whether the replica has retired, and whether its heir has
// taken over the replica's share.
func (c *Counter) Retired() (retired, handed bool) {
	return c.own.transfers().Closed, c.state.retired.Has(c.own.Replica)
}

// closing returns the last share of a replica.
func closing(s *state, own Share, heir Replica) (Share, error) {
	if err := counting(s, &own); err != nil {
		return own, err
	}
	if heir == own.Replica || s.retired.Has(heir) || own.transfers().Retired.Has(heir) || s.closed(heir) {
		return own, fmt.Errorf("counter: replica %v cannot retire to %v: the heir has %w or is the same replica: name another active replica", own.Replica, heir, ErrRetired)
	}
	return own.closed(heir), nil
}

func (s *state) closed(r Replica) bool {
	share := s.share(r)
	return share.transfers().Closed
}

// inherit returns a replica's share after it absorbs the shares whose heir it
// is, and reports whether there were any. Absorbing a replica also makes it the
// heir of those that retired to that replica.
func (s *state) inherit(own Share) (next Share, changed bool) {
	if counting(s, &own) != nil {
		return own, false
	}
	for i := 0; i < len(s.shares); i++ {
		t := s.shares[i].transfers()
		if !t.Closed || own.transfers().Retired.Has(s.shares[i].Replica) || t.Heir != own.Replica && !own.transfers().Retired.Has(t.Heir) {
			continue
		}
		if next, fits := own.inheriting(&s.shares[i]); fits {
			own, changed, i = next, true, -1
		}
	}
	return own, changed
}
