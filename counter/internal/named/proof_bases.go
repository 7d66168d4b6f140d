//go:build proof

package named

import "github.com/tenet-go/tenet/internal/proof"

// The base cells of a state come first, and join takes them from one state as a
// whole. So the proof treats them as a list, and orders states by their folds and
// then by these lists.

// base is an element of that list. It is zero beyond the end. Base cells have
// no versions.
type base struct {
	present bool
	slot    slot
	amount  int64
}

func baseAt(cells []cell, i int) base {
	if i >= len(cells) || cells[i].epoch != 0 {
		return base{}
	}
	return base{true, slotOf(cells[i]), cells[i].amount}
}

func (b base) isBelow(other base) bool {
	switch {
	case b.present != other.present:
		return other.present
	case b.slot != other.slot:
		return b.slot.isBelow(other.slot)
	}
	return b.amount < other.amount
}

// agreeBelow reports whether two lists have the same first n elements.
func agreeBelow(a, b []cell, n int) bool {
	return proof.Forall(0, n, func(i int) bool { return baseAt(a, i) == baseAt(b, i) })
}

func haveSameFold(a, b entry) bool {
	return a.folded == b.folded && agreeBelow(a.cells, b.cells, max(len(a.cells), len(b.cells)))
}

func hasEarlierFold(a, b entry) bool {
	if a.folded != b.folded {
		return a.folded < b.folded
	}
	return proof.Exists(0, len(b.cells), func(i int) bool {
		return baseAt(a.cells, i).isBelow(baseAt(b.cells, i)) && agreeBelow(a.cells, b.cells, i)
	})
}

// hasLaterFold says that a state has the later fold of two others.
func hasLaterFold(joined, a, b entry) {
	isEarlier, isLater, isSame := hasEarlierFold(a, b), hasEarlierFold(b, a), haveSameFold(a, b)
	keepsFirst, keepsSecond := haveSameFold(joined, a), haveSameFold(joined, b)
	proof.Assert("the result has the later fold", (isLater || isSame) && keepsFirst || isEarlier && keepsSecond)
}

// These lemmas keep the order of folds apart from all that is known of cells.

//proof:lemma
func foldsAreIdempotent(a, aa entry) {
	proof.Given(func() { hasLaterFold(aa, a, a) })
	proof.Assert("merging a state with itself keeps its fold", haveSameFold(aa, a))
}

//proof:lemma
func foldsCommute(a, b, ab, ba entry) {
	proof.Given(func() {
		hasLaterFold(ab, a, b)
		hasLaterFold(ba, b, a)
	})
	proof.Assert("the order of two folds does not matter", haveSameFold(ab, ba))
}

// foldsAssociate shows that each grouping is at most the other one.
func foldsAssociate(a, b, c, ab, bc, left, right entry) {
	isUpperBound(ab, a, b)
	isUpperBound(bc, b, c)
	isUpperBound(left, ab, c)
	isUpperBound(right, a, bc)

	isTransitive(b, bc, right)
	isTransitive(c, bc, right)
	isLeastBound(ab, a, b, right)
	isLeastBound(left, ab, c, right)

	isTransitive(a, ab, left)
	isTransitive(b, ab, left)
	isLeastBound(bc, b, c, left)
	isLeastBound(right, a, bc, left)

	isAntisymmetric(left, right)
	proof.Assert("the grouping of three folds does not matter", haveSameFold(left, right))
}

func isAtMost(a, b entry) {
	isEarlier, isSame := hasEarlierFold(a, b), haveSameFold(a, b)
	proof.Assert("a fold is at most another", isEarlier || isSame)
}

//proof:lemma
func isUpperBound(joined, a, b entry) {
	proof.Given(func() { hasLaterFold(joined, a, b) })
	proof.Separately(func() {
		isAtMost(a, joined)
		isAtMost(b, joined)
	})
}

//proof:lemma
func isLeastBound(joined, a, b, bound entry) {
	proof.Given(func() {
		hasLaterFold(joined, a, b)
		isAtMost(a, bound)
		isAtMost(b, bound)
	})
	isAtMost(joined, bound)
}

//proof:lemma
func isTransitive(a, b, c entry) {
	proof.Given(func() {
		isAtMost(a, b)
		isAtMost(b, c)
	})
	isAtMost(a, c)
}

//proof:lemma
func isAntisymmetric(a, b entry) {
	proof.Given(func() {
		isAtMost(a, b)
		isAtMost(b, a)
	})
	proof.Assert("two folds are the same", haveSameFold(a, b))
}

// keepsBases reports whether a list is what an old one was at a moment.
func keepsBases(cells, old []cell, then proof.Moment) bool {
	return proof.Forall(0, max(len(cells), len(old)), func(i int) bool {
		return baseAt(cells, i) == proof.At(then, func() base { return baseAt(old, i) })
	})
}

//proof:contract compareBases
//proof:split slices.CompareFunc
func comparesBases(a, b entry, at slot) {
	proof.Assert("the states are sorted", isSorted(a.cells) && isSorted(b.cells))
	order := compareBases(a, b)
	if !at.isBase() {
		proof.Assert("the epochs of the folds come first", order < 0 && a.folded <= b.folded || order >= 0 && a.folded >= b.folded)
		return
	}
	proof.Assert("an earlier fold is lower", order >= 0 || hasEarlierFold(a, b))
	proof.Assert("a later fold is higher", order <= 0 || hasEarlierFold(b, a))
	proof.Assert("only the same fold is equal", order != 0 || haveSameFold(a, b))
}

//proof:loop slices.CompareFunc 1
func agreeSoFar(s1, s2 []cell, done int) {
	proof.Assert("the lists agree so far", done <= len(s2) && agreeBelow(s1, s2, done))
}
