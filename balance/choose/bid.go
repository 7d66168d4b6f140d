package choose

import (
	"math"
	"slices"
)

// A bid has the cost of a request at a backend in its upper half, and a number
// that breaks ties in its lower half. Positive floats are ordered like their
// bits, so the best bid is a minimum of integers, which takes no branch that the
// processor could mispredict.
type bid = uint64

// ahead is the least bid of a backend that has had its share. See pace.
const ahead bid = math.MaxUint32 << 32

func (m *member) bid(picks int64, number uint32) bid {
	if m.paced > picks {
		return ahead | bid(number)
	}
	return math.Float64bits(float64(m.open+1)*m.price)&ahead | bid(number)
}

// entry is a place in Table.members, and the number that it is ranked by.
type entry struct {
	rank  uint64
	place int
}

// last is an entry that never wins.
var last = entry{rank: math.MaxUint64}

// tournament is a binary tree that finds the entry of the least rank. Its second
// half has a seat for each backend that serves. Each other node k has the winner
// of the nodes 2k and 2k+1.
type tournament []entry

func newTournament(seats int) tournament { return slices.Repeat(tournament{last}, 2*seats) }

func (all tournament) winner() entry { return all[1] }

// set replaces an entry, and plays its matches again.
func (all tournament) set(seat int, e entry) {
	for k := len(all)/2 + seat; k > 1; k >>= 1 {
		all[k] = e
		if other := all[k^1]; other.rank < e.rank {
			e = other
		}
	}
	all[1] = e
}

// seatAll begins the tournaments. Equal backends are first taken in the order of
// the round.
func (t *Table) seatAll() {
	n := len(t.serving)
	t.bids, t.waits, t.rebids = newTournament(n), newTournament(n), 0
	for seat, i := range t.twice[t.turn:][:n] {
		t.members[i].seat = seat
		t.rebid(i)
	}
}

// rebid follows a change of the open requests or the price of a backend. It puts
// the backend behind its equals, as HAProxy's leastconn does: so they take turns,
// and the neighbor of a busy backend has no advantage.
func (t *Table) rebid(place int) {
	m := &t.members[place]
	if t.bids == nil || m.share == 0 {
		return
	}
	t.rebids++
	t.bids.set(m.seat, entry{m.bid(t.picks, t.rebids), place})
	if m.paced > t.picks {
		t.waits.set(m.seat, entry{uint64(m.paced), place})
	}
	if t.rebids == math.MaxUint32 {
		t.seatAll()
	}
}

// cheapest returns the backend with the best bid of all.
func (t *Table) cheapest() int {
	for e := t.waits.winner(); e.rank <= uint64(t.picks); e = t.waits.winner() {
		m := &t.members[e.place]
		t.waits.set(m.seat, last)
		t.bids.set(m.seat, entry{m.bid(t.picks, 0), e.place})
	}
	return t.bids.winner().place
}

// cheapestOf compares backends that are drawn in pairs of different ones
// (Mitzenmacher, The Power of Two Choices in Randomized Load Balancing, 2001).
func (t *Table) cheapestOf(choices int) int {
	n := len(t.serving)
	var drawn [latencyChoices]int
	for k := 0; k < choices; k += 2 {
		r := t.draw()
		first := below(r, n)
		drawn[k], drawn[k+1] = t.twice[first], t.twice[first+1+below(r<<32, n-1)]
	}
	if best := t.bestBid(drawn[:choices]); best < ahead {
		return drawn[uint32(best)]
	}
	return t.search()
}

// search is cheapest for the policies that seldom need it, and so keep no
// tournament. Equal backends take turns.
func (t *Table) search() int {
	n := len(t.serving)
	at := t.turn + int(uint32(t.bestBid(t.twice[t.turn:][:n])))
	t.turn = (at + 1) % n
	return t.twice[at]
}

// bestBid returns the best bid, whose number is an index of places. It is not
// inlined, because the compiler uses branches for a minimum from which an address
// is computed.
//
//go:noinline
func (t *Table) bestBid(places []int) bid {
	best, members, picks := bid(math.MaxUint64), t.members, t.picks
	for k, i := range places {
		best = min(best, members[i].bid(picks, uint32(k)))
	}
	return best
}
