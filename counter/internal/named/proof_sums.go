//go:build proof

package named

import "github.com/tenet-go/tenet/internal/proof"

// This file shows that a node's sum over a holder's cells is at most the ledger's.
// Both rights and fold compute such a sum.

// tally describes a sum over the cells of one holder that are before an epoch.
type tally struct {
	ledger
	// state has the latest version at each known slot.
	state entry
	known scope

	holder replica
	// The first count cells are those before the epoch end.
	end   uint64
	count int
}

func (t tally) isValid() {
	cells, folded := t.state.cells, t.state.folded
	t.hasSoundCells()
	proof.Assert("the numbers are small", t.isWithin(maxAmount) && isSmall(cells))
	proof.Assert("the summed cells are sorted", isSorted(cells))
	proof.Assert("the state knows the holder's own cells", proof.All(func(s slot) bool {
		return s.holder != t.holder || !t.isOwn(s) || s.epoch >= t.end || t.known(s)
	}))
	proof.Assert("the sum ends after the base cells", folded < t.end && 0 <= t.count && t.count <= len(cells))
	proof.Assert("the sum has no later epoch", t.count == 0 || cells[t.count-1].epoch < t.end)
	proof.Assert("the sum has each earlier epoch", t.count == len(cells) || cells[t.count].epoch >= t.end)
}

// isTrue is the part of isValid that only lemmas may open.
func (t tally) isTrue() {
	cells, folded := t.state.cells, t.state.folded
	t.hasRisingSums()
	proof.Assert("the summed state is true",
		holdsEverywhere(t.allows(folded), cells) && holdsEverywhere(t.hasLatest(folded, t.known), cells))
}

// beside returns the holder's slot with the epoch and writer of cell i. For a base
// cell, or the index -1, it is the first slot that is not folded.
func (t tally) beside(i int) slot {
	switch {
	case i == t.count:
		return firstSlot(t.end, t.holder)
	case i < 0 || t.state.cells[i].epoch == 0:
		return firstSlot(t.state.folded, t.holder)
	}
	return slot{t.state.cells[i].epoch, t.state.cells[i].writer, t.holder}
}

// limit returns the ledger's sum over the holder's slots that are below cell i.
func (t tally) limit(i int) int64 {
	if i < 0 {
		return 0
	}
	s := t.beside(i)
	if i == t.count {
		return t.below(s)
	}
	c := t.state.cells[i]
	isPast := isLowerHolder(t.holder, c.holder)
	switch {
	case c.epoch == 0 && !isPast:
		return 0
	case c.epoch > 0 && isPast:
		return t.below(s) + t.amounts(s)
	}
	return t.below(s)
}

// bounds is the invariant of a loop that has summed up some cells.
func (t tally) bounds(sum int64, done int) {
	proof.Assert("the sum grows slowly", done <= maxCells && isWithin(int64(done)*maxAmount, sum))
	proof.Assert("the sum fits 64 bits", isWithin(maxCells*maxAmount, sum))
	proof.Assert("the next amount is small", done == t.count || isWithin(maxAmount, t.state.cells[done].amount))
	proof.Hide(func() {
		limitsRise(t, -1)
		limitsRise(t, done)
	})
	proof.Assert("the sum so far is at most the true one", sum <= t.limit(done))
}

// limitsRise holds because the slots between two cells of a state have only gifts.
//
//proof:lemma
func limitsRise(t tally, i int) {
	proof.Given(func() {
		t.isValid()
		proof.Hide(t.isTrue)
		proof.Assert("the index is in the sum", -1 <= i && i <= t.count)
	})
	if i == t.count {
		return
	}
	low, high := t.beside(i), t.beside(i+1)
	var cause slot
	proof.Hide(func() { cause = causeOfFall(t.ledger, low, high) })
	t.lookAround(i, baseSlot(t.holder))
	t.lookAround(i, low)
	t.lookAround(i, high)
	t.lookAround(i, cause)
	var amount int64
	if i >= 0 {
		c := t.state.cells[i]
		t.look(slotOf(c))
		if c.holder == t.holder {
			amount = c.amount
		}
	}
	if i+1 < t.count {
		t.look(slotOf(t.state.cells[i+1]))
	}
	proof.Assert("the next limit covers a cell", t.limit(i)+amount <= t.limit(i+1))
}

func (t tally) look(s slot) {
	holdAt(s, t.allows(t.state.folded), t.hasLatest(t.state.folded, t.known), t.state.cells)
}

// lookAround is look for a slot that may be between cell i and the next one.
func (t tally) lookAround(i int, s slot) {
	cells := t.state.cells
	isAfter := i < 0 || slotOf(cells[i]).isBelow(s)
	isBefore := i+1 == len(cells) || s.isBelow(slotOf(cells[i+1]))
	proof.Assert("no cell is between two neighbors", !isAfter || !isBefore || !s.isIn(cells))
	t.look(s)
}

// causeOfFall is hasRisingSums for two slots. With all slots, the solver would search
// between ever more of them.
//
//proof:lemma
func causeOfFall(g ledger, low, high slot) slot {
	proof.Given(g.hasRisingSums)
	own, _ := proof.Find(func(s slot) bool { return g.isOwnCellBetween(low, s, high) })
	proof.Assert("a fall of the sum has a cause", !g.falls(low, high) || g.isOwnCellBetween(low, own, high))
	return own
}

//proof:contract (*entry).rights
func underestimates(e *entry, holder replica, g ledger, known scope) {
	proof.Assert("the state exists", e != nil)
	t := tally{g, *e, known, holder, never, len(e.cells)}
	t.isValid()
	proof.Hide(t.isTrue)
	rights := e.rights(holder)
	proof.Assert("a node counts at most the true rights", rights <= g.rights(holder))
}

//proof:loop (*entry).rights 1
func countedSoFar(t tally, sum int64, done int) { t.bounds(sum, done) }

//proof:loop (*entry).fold 1
func foldedSoFar(e *entry, before []cell, done int, t tally, at slot, old content, start proof.Moment) {
	proof.Assert("the result has its own memory", proof.Fresh(start, e.cells))
	proof.Assert("the cells before the final epoch are folded", len(before) == t.count)
	proof.Each(0, len(before), func(i int) {
		proof.Assert("the old cells are unchanged", before[i] == proof.At(start, func() cell { return t.state.cells[i] }))
	})
	proof.Hide(func() { proof.Assert("the cells stay sorted", isSorted(e.cells)) })
	got := at.contentIn(e.cells)
	switch {
	case at.epoch >= t.end:
		proof.Assert("the later cells stay", got == old)
	case at == baseSlot(t.holder):
		proof.At(start, func() bool {
			t.bounds(got.amount, done)
			return true
		})
	default:
		proof.Assert("only base cells are added", !got.present)
	}
}
