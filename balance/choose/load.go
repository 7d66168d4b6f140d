package choose

import (
	"math"
	"slices"
)

// longestRound bounds the work of startAnywhere, in turns.
const longestRound = 1024

// startAnywhere begins the round at a random place. Otherwise all processes
// that get a new list send their next request to the same backend.
func (t *Table) startAnywhere() {
	t.round, t.bids, t.waits = t.wholeRound(), nil, nil
	t.turn = below(t.draw(), max(len(t.round), len(t.serving)))
	switch policy := t.config.Policy; {
	case policy == LeastRequests, policy == PeakEWMA && len(t.serving) <= smallPool:
		t.seatAll()
	case policy == WeightedRoundRobin && t.round == nil:
		for range below(t.draw(), min(int(math.Ceil(t.weight)), longestRound)) {
			t.smooth()
		}
	}
}

// wholeRound returns the turns that WeightedRoundRobin repeats. It returns nil
// if they are too many, or if a slow start makes a weight a fraction.
func (t *Table) wholeRound() (round []int) {
	if t.config.Policy != WeightedRoundRobin {
		return nil
	}
	for _, i := range t.serving {
		t.members[i].credit = 0
	}
	if t.weight > longestRound || slices.ContainsFunc(t.serving, func(i int) bool { return t.members[i].share < 1 }) {
		return nil
	}
	for range int(t.weight) {
		round = append(round, t.smooth())
	}
	return round
}

// next returns the place in a round whose turn it is.
func (t *Table) next(round []int) int {
	i := round[t.turn]
	if t.turn++; t.turn == len(round) {
		t.turn = 0
	}
	return i
}

// pace holds a backend to its share of the requests. One that has just started,
// or that fails at once, has few open requests and would attract them all. It may
// catch up by one request, so that waiting for its turn does not cost it.
func (t *Table) pace(m *member) {
	gap := t.gap(m)
	m.paced = min(max(m.paced+gap, t.picks), t.picks+gap)
}

// roundRobin takes turns. A backend in a slow start earns its share in each
// round, and is passed over until that makes a whole request.
func (t *Table) roundRobin() int {
	for { // one of them has the share 1
		i := t.next(t.serving)
		m := &t.members[i]
		if m.credit += m.share; m.credit >= 1 {
			m.credit--
			return i
		}
	}
}

// weighted takes turns by weight.
func (t *Table) weighted() int {
	if t.round == nil {
		return t.smooth()
	}
	return t.next(t.round)
}

// smooth is the weighted round robin of nginx: all earn their weight, and the
// richest pays for the round.
func (t *Table) smooth() int {
	best, most := 0, math.Inf(-1)
	for _, i := range t.serving {
		m := &t.members[i]
		if m.credit += m.weight; m.credit > most {
			best, most = i, m.credit
		}
	}
	t.members[best].credit -= t.weight
	return best
}
