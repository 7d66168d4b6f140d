//go:build proof

package named

//lint:file-ignore SA4006,SA4017 only the verifier executes a contract beyond proof.Modifies

import (
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
)

// This file has the loop invariants and contracts of the proof.

// The contract has no Modifies, so join leaves both arguments unchanged.
//
//proof:contract join
//proof:split join
func joins(a, b entry, at slot) {
	isBase := at.isBase()
	x, y := at.viewOf(a), at.viewOf(b)
	proof.Assert("the arguments are valid", isSorted(a.cells) && isSorted(b.cells) && at.isValid(x) && at.isValid(y))
	isEarlier, isLater, isSame := hasEarlierFold(a, b), hasEarlierFold(b, a), haveSameFold(a, b)
	start := proof.Now()
	joined := join(a, b)
	proof.Assert("the result is sorted", isSorted(joined.cells))
	if !isBase {
		at.isJoin(at.viewOf(joined), x, y)
		return
	}
	// This is hasLaterFold, for the arguments as they were before the loop.
	keepsFirst := joined.folded == a.folded && keepsBases(joined.cells, a.cells, start)
	keepsSecond := joined.folded == b.folded && keepsBases(joined.cells, b.cells, start)
	proof.Assert("the result has the later fold", (isLater || isSame) && keepsFirst || isEarlier && keepsSecond)
}

//proof:loop join 1
func joinedSoFar(a, a0 entry, unfolded []cell, done int, at slot, start proof.Moment) {
	proof.Assert("the result has its own memory", proof.Fresh(start, a.cells))
	proof.Each(0, len(unfolded), func(i int) {
		proof.Assert("the other state is unchanged", unfolded[i] == proof.At(proof.Entry(), func() cell { return unfolded[i] }))
	})
	proof.Assert("the cells stay sorted", isSorted(a.cells))
	if at.epoch == 0 {
		proof.Assert("the base cells stay", keepsBases(a.cells, a0.cells, proof.Entry()))
		return
	}
	want := proof.At(proof.Entry(), func() view {
		v := at.viewOf(a0)
		if i := at.indexIn(unfolded); 0 <= i && i < done {
			return at.merged(v, viewOfCell(unfolded[i]))
		}
		return v
	})
	proof.Assert("the cells so far are merged", at.viewOf(a) == want)
}

func viewOfCell(c cell) view { return view{present: true, version: c.version, amount: c.amount} }

//proof:contract (*entry).update
//proof:split (*entry).update
//proof:split (*entry).cell
func updates(e *entry, c cell, at slot) {
	proof.Assert("the entry is sorted", e != nil && isSorted(e.cells))
	proof.Assert("the cell is of an epoch that is not folded", c.epoch > 0 && c.epoch >= e.folded)
	before, old, want := proof.Now(), e.cells, at.viewOf(*e)
	if slotOf(c) == at {
		proof.Assert("the cell has a version", c.version > 0)
		want = at.merged(want, viewOfCell(c))
	}
	proof.Modifies(&e.cells, old)
	e.update(c)
	proof.Assert("the cells stay in their memory, or get new memory", proof.Same(e.cells[:0], old[:0]) || proof.Fresh(before, e.cells))
	proof.Assert("the entry stays sorted", isSorted(e.cells))
	if at.epoch == 0 {
		proof.Assert("the base cells stay", keepsBases(e.cells, old, before))
	} else {
		proof.Assert("the entry has the later version", at.viewOf(*e) == want)
	}
}

//proof:contract slices.Insert
func inserts(old []cell, i int, more []cell, at slot) {
	proof.Assert("the arguments are valid", 0 <= i && i <= len(old) && len(more) == 1 && isSorted(old))
	before, added := proof.Now(), more[0]
	proof.Assert("a cell is inserted in its place",
		(i == 0 || slotOf(old[i-1]).isBelow(slotOf(added))) && (i == len(old) || slotOf(added).isBelow(slotOf(old[i]))))
	position, watched := at.indexIn(old), cell{}
	if position >= 0 {
		watched = old[position]
	}
	proof.Modifies(old)
	all := slices.Insert(old, i, more...)
	proof.Assert("the cells stay in their memory, or get new memory", proof.Same(all[:0], old[:0]) || proof.Fresh(before, all))
	proof.Assert("one cell is added", len(all) == len(old)+1 && all[i] == added)
	if position >= i {
		position++
	}
	proof.Assert("the watched cell stays", position < 0 || all[position] == watched)
	// As facts, these would make the solver shift an index without end.
	proof.Separately(func() {
		proof.Assert("the cells stay sorted", isSorted(all))
		if at.epoch == 0 && added.epoch > 0 {
			proof.Assert("the base cells stay", keepsBases(all, old, before))
		}
		if position < 0 {
			proof.Assert("no other cell is added", proof.Forall(0, len(all), func(j int) bool { return j == i || slotOf(all[j]) != at }))
		}
	})
}

//proof:contract findCell
func finds(cells []cell, c cell) {
	i, found := findCell(cells, c)
	searches(cells, c, i, i)
	proof.Assert("a cell is found at its slot", found == (i < len(cells) && slotOf(cells[i]) == slotOf(c)))
}

//proof:loop slices.BinarySearchFunc 1
func searches(x []cell, target cell, i, j int) {
	proof.Assert("the search stays in the slice", 0 <= i && i <= j && j <= len(x))
	proof.Assert("the cells before it are lower", i == 0 || slotOf(x[i-1]).isBelow(slotOf(target)))
	proof.Assert("the cells after it are not", j == len(x) || !slotOf(x[j]).isBelow(slotOf(target)))
}
