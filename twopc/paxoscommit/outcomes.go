package paxoscommit

import "github.com/tenet-go/tenet/twopc"

// outcomesKept is the number of transactions whose outcome a coordinator
// remembers at least. It remembers twice as many at most. Each takes one byte.
const outcomesKept = 1 << 15

// advance moves on to the next name, and makes room for the outcome of the last.
func (n *Node) advance() {
	if len(n.outcomes) == 2*outcomesKept {
		n.outcomes = append(n.outcomes[:0], n.outcomes[outcomesKept:]...)
	}
	n.outcomes = append(n.outcomes, twopc.OutcomeUnknown)
	n.next.Number++
}

// placeOf returns a pointer to the outcome of t, or nil if t is not of this
// epoch or began too long ago.
func (n *Node) placeOf(t twopc.Txn) *twopc.Outcome {
	age, kept := n.next.Number-t.Number, uint64(len(n.outcomes))
	if t.Coordinator != n.id || t.Epoch != n.next.Epoch || t.Number >= n.next.Number || age > kept {
		return nil
	}
	return &n.outcomes[kept-age]
}

// Outcome returns how t has ended, if this node knows that as its coordinator,
// and twopc.OutcomeUnknown otherwise. It knows the transactions that began
// since it started, except very old ones, and the commits that it is telling.
func (n *Node) Outcome(t twopc.Txn) twopc.Outcome {
	if n.Phase(t) == Committed {
		return twopc.Committed
	}
	if place := n.placeOf(t); place != nil {
		return *place
	}
	return twopc.OutcomeUnknown
}
