package counter

import (
	"fmt"
	"math/big"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// ledger has the updates of a run, and computes what they can add up to.
type ledger struct {
	updates []*update
	// clock counts acknowledgments. Those up to settled have reached all serving nodes.
	clock, settled int
	lost           []machine.NodeID
}

// update is a call of Add, or of Give if it has a recipient. Its amount is 0 if it
// was not applied.
type update struct {
	at, to machine.NodeID
	amount int64
	// begun and acknowledged are readings of ledger.clock. The latter may be 0.
	begun, acknowledged int
	// doubtful says that it may have been lost with its node.
	doubtful bool
}

func (u *update) acknowledgedBy(clock int) bool {
	return u.acknowledged != 0 && u.acknowledged <= clock
}

// effect returns what an update adds to some quantity.
type effect func(*update) int64

func onValue(u *update) int64 {
	if u.to != 0 {
		return 0
	}
	return u.amount
}

// onRights returns the effect on the rights that some nodes have together.
func onRights(nodes []machine.NodeID) effect {
	return func(u *update) int64 {
		switch from, to := slices.Contains(nodes, u.at), slices.Contains(nodes, u.to); {
		case from == to:
			return 0
		case from && u.to != 0:
			return -u.amount
		}
		return u.amount
	}
}

// lose excuses those updates of a node that may not have reached another.
func (l *ledger) lose(id machine.NodeID) {
	l.lost = append(l.lost, id)
	for _, u := range l.updates {
		if u.at == id && !u.acknowledgedBy(l.settled) {
			u.doubtful = true
		}
	}
}

// bounds returns those of a quantity at a node, for a call that began at a time.
func (l *ledger) bounds(of effect, at machine.NodeID, begun int) (least, most int64) {
	for _, u := range l.updates {
		if n := of(u); u.at == at && u.acknowledgedBy(begun) {
			least, most = least+n, most+n
		} else {
			least, most = least+min(n, 0), most+max(n, 0)
		}
	}
	return least, most
}

// outcomes returns the values to which a quantity can converge.
func (l *ledger) outcomes(of effect) sums {
	all := sums{bits: big.NewInt(1)}
	doubtful := map[machine.NodeID][]*update{}
	for _, u := range l.updates {
		if u.doubtful {
			doubtful[u.at] = append(doubtful[u.at], u)
		} else {
			all = all.plus(of(u), u.acknowledged != 0)
		}
	}
	for _, id := range l.lost {
		all = all.plusPrefix(of, doubtful[id])
	}
	return all
}

// sums is an immutable set of numbers. Bit i says that it has least+i.
type sums struct {
	least int64
	bits  *big.Int
}

func (s sums) has(n int64) bool { return n >= s.least && s.bits.Bit(int(n-s.least)) == 1 }

func (s sums) String() string {
	return fmt.Sprintf("%d to %d", s.least, s.least+int64(s.bits.BitLen())-1)
}

func (s sums) or(other sums) sums {
	if other.least < s.least {
		s, other = other, s
	}
	bits := new(big.Int).Lsh(other.bits, uint(other.least-s.least))
	return sums{s.least, bits.Or(bits, s.bits)}
}

// plus adds n to each sum. Unless that is certain, the old sums stay too.
func (s sums) plus(n int64, certain bool) sums {
	moved := sums{s.least + n, s.bits}
	if certain || n == 0 {
		return moved
	}
	return s.or(moved)
}

// plusPrefix adds what survives of a lost node's updates. With each one, all
// survive that were acknowledged before it began.
func (s sums) plusPrefix(of effect, updates []*update) sums {
	all := s
	for i, last := range updates {
		with := s.plus(of(last), true)
		for _, u := range updates[:i] {
			with = with.plus(of(u), u.acknowledgedBy(last.begun))
		}
		all = all.or(with)
	}
	return all
}
