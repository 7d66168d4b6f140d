package counter

import (
	"fmt"
	"slices"
)

// state is what a replica knows: the latest known share of each replica that
// counts, and which replicas have been taken over. States are merged by keeping
// the latest of everything, so the order in which this happens, and how often,
// does not matter.
type state struct {
	shares  []Share  // in the order of the replicas
	retired Replicas // all that are in a share's Transfers.Retired
	sum     wide     // of the totals
}

// search returns the place of a replica's share, which is at from or after it,
// among some that are in order.
func search(shares []Share, r Replica, from int) (at int, found bool) {
	low, high := from, len(shares)
	if low < high && shares[low].Replica == r {
		return low, true // as in a delta with all shares
	}
	for low < high {
		middle := int(uint(low+high) / 2)
		if shares[middle].Replica.before(r) {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low, low < len(shares) && shares[low].Replica == r
}

// find returns the place of a replica's share, which is at from or after it.
func (s *state) find(r Replica, from int) (at int, found bool) { return search(s.shares, r, from) }

// contradicts reports whether a delta has a version of a replica's share that
// the replica did not send. That means its identity is in use elsewhere or it
// has lost its state.
func (s *state) contradicts(told *Share, delta []Share) bool {
	at, found := search(delta, told.Replica, 0)
	if !found || s.retired.Has(told.Replica) {
		return false
	}
	d := &delta[at]
	return d.Version > told.Version || d.Version == told.Version && !d.equal(told)
}

// share returns the share of a replica. Its version is 0 if it is not known.
func (s *state) share(r Replica) Share {
	if at, found := s.find(r, 0); found {
		return s.shares[at]
	}
	return Share{Replica: r}
}

// news returns a delta without the shares before the first one that the state
// lacks. The error is an ErrConflict.
func (s *state) news(delta []Share) ([]Share, error) {
	first, at, found := len(delta), 0, false
	for i := range delta {
		d := &delta[i]
		at, found = s.find(d.Replica, at)
		if !found {
			if !s.retired.Has(d.Replica) {
				first = min(first, i)
			}
			continue
		}
		known := &s.shares[at]
		at++
		switch {
		case d.Version == known.Version && !d.equal(known):
			return nil, fmt.Errorf("%w: there are two shares (%v) and (%v)", ErrConflict, known, d)
		case d.Version > known.Version && known.transfers().Closed:
			return nil, fmt.Errorf("%w: replica %v has retired, and there is a later share (%v)", ErrConflict, d.Replica, d)
		case d.Version > known.Version:
			first = min(first, i)
		}
	}
	return delta[first:], nil
}

// consistent returns the shares of a delta that contradict nothing. Two processes
// that count under one identity must not keep others from agreeing on the rest.
func (s *state) consistent(delta []Share) []Share {
	return slices.DeleteFunc(slices.Clone(delta), func(share Share) bool {
		_, err := s.news([]Share{share})
		return err != nil
	})
}

// merge takes over the shares of a delta that are newer than those known. It
// calls changed for each, and reports whether one of them has transfers. The
// delta has passed news.
func (s *state) merge(delta []Share, changed func(*Share)) (transfers bool) {
	var unknown []Share
	at, found := 0, false
	for i := range delta {
		d := &delta[i]
		at, found = s.find(d.Replica, at)
		if found && d.Version <= s.shares[at].Version || !found && s.retired.Has(d.Replica) {
			continue
		}
		if found {
			s.sum = s.sum.minus(s.shares[at].Total)
			s.shares[at] = *d
		} else {
			unknown = append(slices.Grow(unknown, len(delta)-i), *d)
		}
		s.sum = s.sum.plus(d.Total)
		changed(d)
		transfers = transfers || d.Transfers != nil
	}
	s.insert(unknown)
	for i := range delta {
		s.retire(delta[i].transfers().Retired)
	}
	return transfers
}

// insert inserts shares of replicas that are not known, which are in order. From
// the last one on, it moves those behind each to their final places.
func (s *state) insert(shares []Share) {
	end := len(s.shares)
	s.shares = append(s.shares, shares...)
	for i := len(shares) - 1; i >= 0; i-- {
		at, _ := search(s.shares[:end], shares[i].Replica, 0)
		copy(s.shares[at+i+1:], s.shares[at:end])
		s.shares[at+i] = shares[i]
		end = at
	}
}

// retire removes the shares of replicas that another one has taken over.
func (s *state) retire(replicas Replicas) {
	if replicas.Empty() {
		return
	}
	all := s.retired.union(replicas)
	if all.Equal(s.retired) {
		return
	}
	s.retired = all
	s.shares = slices.DeleteFunc(s.shares, func(share Share) bool {
		if !all.Has(share.Replica) {
			return false
		}
		s.sum = s.sum.minus(share.Total)
		return true
	})
}

// clone returns an independent copy.
func (s *state) clone() state { return state{slices.Clone(s.shares), s.retired, s.sum} }

// value returns the sum of all totals. A bounded counter is clamped at zero,
// because a decrement may arrive before the increment that supplied its rights.
func (s *state) value(bounded bool) (int64, error) {
	if bounded && s.sum.negative() {
		return 0, nil
	}
	n, fits := s.sum.narrow()
	if !fits {
		return 0, fmt.Errorf("counter: value: %w: the sum of all totals does not fit into 64 bits", ErrOverflow)
	}
	return n, nil
}

// rights returns by how much the replica with this share may decrement a bounded
// counter: what it has counted and was given, without what it has given away.
func (s *state) rights(own *Share) int64 {
	t := own.transfers()
	sum := wide{}.plus(own.Total)
	received := func(given []Gift) {
		for _, g := range given {
			if g.To == own.Replica || t.Retired.Has(g.To) {
				sum = sum.plus(g.Amount)
			}
		}
	}
	received(t.Given)
	for _, g := range t.Given {
		sum = sum.minus(g.Amount)
	}
	for i := range s.shares {
		share := &s.shares[i]
		if share.Replica != own.Replica && !t.Retired.Has(share.Replica) {
			received(share.transfers().Given)
		}
	}
	n, fits := sum.narrow()
	switch {
	case sum.negative():
		return 0 // an heir may not know yet who gave rights to those that it has taken over
	case !fits:
		return maxAmount
	}
	return n
}

const maxAmount = 1<<63 - 1
