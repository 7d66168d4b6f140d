//go:build proof

package named

//lint:file-ignore SA4006,SA4017 only the verifier executes a contract beyond proof.Modifies

import "github.com/tenet-go/tenet/internal/proof"

// This file lets the proof treat the cells of a state as a function of the slot. A
// theorem then follows one arbitrary slot, and needs few quantifiers.

// content is what a state has at one slot. Without a cell, its numbers are 0.
type content struct {
	slot
	present bool
	version uint64
	amount  int64
}

func contentOf(c cell) content { return content{slotOf(c), true, c.version, c.amount} }

func (s slot) contentIn(cells []cell) content {
	if i := s.indexIn(cells); i >= 0 {
		return content{s, true, cells[i].version, cells[i].amount}
	}
	return content{slot: s}
}

func (c content) plus(version uint64, amount int64) content {
	return content{c.slot, true, c.version + version, c.amount + amount}
}

// claim is a condition on a state's content at each slot.
type claim = proof.Map[content, bool]

func holdsAt(s slot, holds claim, cells []cell) bool {
	ofCell := proof.Forall(0, len(cells), func(i int) bool { return slotOf(cells[i]) != s || holds(contentOf(cells[i])) })
	ofGap := holds(content{slot: s}) || s.isIn(cells)
	return ofCell && ofGap
}

func (s slot) isIn(cells []cell) bool {
	return proof.Exists(0, len(cells), func(i int) bool { return slotOf(cells[i]) == s })
}

// holdsEverywhere must stay under proof.Hide: each slot would give the solver a
// cell, and each cell a slot.
func holdsEverywhere(holds claim, cells []cell) bool {
	return proof.All(func(s slot) bool { return holdsAt(s, holds, cells) })
}

// holdAt opens two hidden claims at one slot.
//
//proof:lemma
func holdAt(s slot, first, second claim, cells []cell) {
	proof.Given(func() {
		proof.Assert("the claims hold everywhere", holdsEverywhere(first, cells) && holdsEverywhere(second, cells))
	})
	proof.Assert("the claims hold at a slot", holdsAt(s, first, cells) && holdsAt(s, second, cells))
}

// lookAt returns the content at a slot, of which two claims are then known.
//
//proof:lemma
func lookAt(s slot, first, second claim, cells []cell) content {
	proof.Given(func() {
		proof.Assert("the claims hold everywhere", holdsEverywhere(first, cells) && holdsEverywhere(second, cells))
	})
	c := s.contentIn(cells)
	proof.Assert("the claims hold for a content", first(c) && second(c))
	return c
}

// A theorem that proves a claim for the content at an arbitrary slot has proved
// holdsEverywhere.
//
//proof:theorem
func contentsSuffice(holds claim, cells []cell, at slot) {
	if isSorted(cells) && holds(at.contentIn(cells)) {
		proof.Assert("the claim holds at the slot", holdsAt(at, holds, cells))
	}
}

// The sums of the contract must not overflow, and its slot is arbitrary. So add never
// wraps around where the contract is used.
//
//proof:contract (*entry).add
//proof:wraps (*entry).add
func adds(e *entry, c cell, at slot) {
	proof.Assert("the entry is sorted", e != nil && isSorted(e.cells))
	before, old, want := proof.Now(), e.cells, at.contentIn(e.cells)
	if slotOf(c) == at {
		want = want.plus(c.version, c.amount)
	}
	proof.Modifies(&e.cells, old)
	e.add(c)
	proof.Assert("the cells stay in their memory, or get new memory", proof.Same(e.cells[:0], old[:0]) || proof.Fresh(before, e.cells))
	proof.Hide(func() { proof.Assert("the entry stays sorted", isSorted(e.cells)) })
	proof.Assert("only the cell's place has changed, by its amount", at.contentIn(e.cells) == want)
}

// The order of the cells stays hidden until the end. With the model of DeleteFunc, it
// gives the solver too many pairs of cells.
//
//proof:contract dropEmptyBases
func dropsEmptyBases(cells []cell, at slot) {
	proof.Hide(func() { proof.Assert("the cells are sorted", isSorted(cells)) })
	before, want := proof.Now(), onlyContent(at, cells)
	if at.epoch == 0 && want.amount == 0 {
		want = content{slot: at}
	}
	proof.Modifies(cells)
	kept := dropEmptyBases(cells)
	// The bound len(cells) tells the verifier that DeleteFunc has written the cell.
	// Without it, each kept cell would lead the solver to another one.
	isAt := func(i int) bool { return i < len(cells) && slotOf(kept[i]) == at }
	proof.Assert("no cell is added", len(kept) <= len(cells))
	proof.Assert("only empty base cells are dropped", proof.Exists(0, len(kept), isAt) || !want.present)
	proof.Each(0, len(kept), func(i int) {
		proof.Assert("a kept cell is unchanged, and no empty base", !isAt(i) || contentOf(kept[i]) == want)
	})
	proof.At(before, func() bool { return revealOrder(cells) })
	proof.Hide(func() { proof.Assert("the kept cells are sorted", isSorted(kept)) })
}

//proof:lemma
func onlyContent(s slot, cells []cell) content {
	proof.Given(func() { proof.Assert("the cells are sorted", isSorted(cells)) })
	c := s.contentIn(cells)
	proof.Each(0, len(cells), func(i int) {
		proof.Assert("a slot has one content", slotOf(cells[i]) != s || contentOf(cells[i]) == c)
	})
	return c
}

// revealOrder restates isSorted, for a proof in which that is hidden.
//
//proof:lemma
func revealOrder(cells []cell) bool {
	proof.Given(func() { proof.Assert("the cells are sorted", isSorted(cells)) })
	proof.Each(0, len(cells), func(i int) {
		proof.Each(i+1, len(cells), func(later int) {
			proof.Assert("a later cell is higher", slotOf(cells[i]).isBelow(slotOf(cells[later])))
		})
	})
	return true
}
