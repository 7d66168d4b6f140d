//go:build proof

package named

import (
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
)

// This is the proof that join is commutative, associative and idempotent. Each
// theorem compares the folds of two states (proof_bases.go), and their other cells
// at one arbitrary slot. Cells are sorted by slot, so states that agree in both
// are equal. docs/check/code-proofs.md explains the method.

// slot identifies a cell.
type slot struct {
	epoch, writer uint64
	holder        replica
}

func slotOf(c cell) slot { return slot{c.epoch, c.writer, c.holder} }

func (s slot) isBelow(other slot) bool {
	switch {
	case s.epoch != other.epoch:
		return s.epoch < other.epoch
	case s.writer != other.writer:
		return s.writer < other.writer
	case s.holder.node != other.holder.node:
		return s.holder.node < other.holder.node
	}
	return s.holder.incarnation < other.holder.incarnation
}

// view is what a state has at one slot. It leaves out the base cells.
type view struct {
	key     Key
	folded  uint64
	present bool
	version uint64
	amount  int64
}

func (s slot) indexIn(cells []cell) int {
	return slices.IndexFunc(cells, func(c cell) bool { return slotOf(c) == s })
}

func (s slot) viewOf(e entry) view {
	v := view{key: e.Key, folded: e.folded}
	if s.epoch == 0 {
		return v
	}
	if i := s.indexIn(e.cells); i >= 0 {
		v.present = true
		v.version = e.cells[i].version
		v.amount = e.cells[i].amount
	}
	return v
}

func isSorted(cells []cell) bool {
	return proof.Forall(0, len(cells), func(i int) bool {
		return proof.Forall(0, i, func(before int) bool { return slotOf(cells[before]).isBelow(slotOf(cells[i])) })
	})
}

// isValid is true of each view that a node stores or sends.
func (s slot) isValid(v view) bool {
	return !v.present || s.epoch >= v.folded && v.version > 0
}

// assumeStates describes states of one counter, and returns the first one's view.
func assumeStates(at slot, first entry, others ...entry) view {
	v := at.viewOf(first)
	proof.Assume("cells are sorted, and those of epochs are not yet folded and have versions from 1", isSorted(first.cells) && at.isValid(v))
	for _, e := range others {
		other := at.viewOf(e)
		proof.Assume("merged states belong to one counter", v.key == other.key)
		proof.Assume("one version of a cell has one amount",
			!v.present || !other.present || v.version != other.version || v.amount == other.amount)
	}
	return v
}

// isBase selects the half of a theorem that is about folds.
func (s slot) isBase() bool { return proof.Split(s.epoch == 0) }

//proof:theorem
func isIdempotent(a entry, at slot) {
	before := assumeStates(at, a)
	if at.isBase() {
		proof.Hide(func() { foldsAreIdempotent(a, join(a, a)) })
		return
	}
	proof.Assert("merging a state with itself changes nothing", at.viewOf(join(a, a)) == before)
}

//proof:theorem
func isCommutative(a, b entry, at slot) {
	assumeStates(at, a, b)
	assumeStates(at, b)
	if at.isBase() {
		proof.Hide(func() { foldsCommute(a, b, join(a, b), join(b, a)) })
		return
	}
	ab, ba := join(a, b), join(b, a)
	proof.Assert("the order of two states does not matter", at.viewOf(ab) == at.viewOf(ba))
}

//proof:theorem
func isAssociative(a, b, c entry, at slot) {
	assumeStates(at, a, b, c)
	assumeStates(at, b, c)
	assumeStates(at, c)
	if at.isBase() {
		proof.Hide(func() {
			ab, bc := join(a, b), join(b, c)
			foldsAssociate(a, b, c, ab, bc, join(ab, c), join(a, bc))
		})
		return
	}
	left, right := join(join(a, b), c), join(a, join(b, c))
	proof.Assert("the grouping of three states does not matter", at.viewOf(left) == at.viewOf(right))
}

// The three laws alone would allow a join that forgets everything.
//
//proof:theorem
func isLatest(a, b entry, at slot) {
	x, y := assumeStates(at, a, b), assumeStates(at, b)
	if at.isBase() {
		proof.Hide(func() { hasLaterFold(join(a, b), a, b) })
		return
	}
	at.isJoin(at.viewOf(join(a, b)), x, y)
}

func (s slot) isJoin(got, x, y view) {
	proof.Assert("the result has the later fold, and the later version of each other cell",
		x.folded >= y.folded && got == s.merged(x, y) || y.folded >= x.folded && got == s.merged(y, x))
}

// merged adds to a view what another one has beyond its fold.
func (s slot) merged(v, other view) view {
	if other.present && s.epoch >= v.folded && (!v.present || v.version < other.version) {
		v.present = true
		v.version = other.version
		v.amount = other.amount
	}
	return v
}
