//go:build proof

package queueproof

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

import (
	"slices"
	"sort"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// This file has the ghost code and the loop invariants of the proof.

// lineOf returns the two parts of the line.
func lineOf(q *machine.Queue) (ready, waiting []machine.Effect) {
	_, waiting, ready, taken := q.PrivateFields()
	return ready[taken:], waiting
}

// isSorted is the part of the invariant that is about no particular effect.
func isSorted(q *machine.Queue, w *watcher) {
	durable, waiting, ready, taken := q.PrivateFields()
	proof.Assert("the queue knows the highest durable batch", durable == w.durable)
	proof.Assert("only ready effects are taken", 0 <= taken && taken <= len(ready))
	areSorted(ready, taken, waiting, durable)
}

func areSorted(ready []machine.Effect, taken int, waiting []machine.Effect, durable machine.Seq) {
	proof.Assert("the two parts share no memory", proof.Disjoint(ready[:cap(ready)], waiting[:cap(waiting)]))
	proof.Aside(func() {
		proof.Each(taken, len(ready), func(i int) { proof.Assert("the batch of a ready effect is durable", ready[i].After <= durable) })
		proof.Each(0, len(waiting), func(i int) {
			proof.Assert("an effect waits only for a batch that is not durable", waiting[i].After > durable)
			proof.Each(0, i, func(before int) {
				proof.Assert("the waiting effects are sorted", waiting[before].After <= waiting[i].After)
			})
		})
	})
}

// givePosition puts the next effect into the line: behind all others, except for
// those that wait for a later batch.
func (w *watcher) givePosition(q *machine.Queue, after machine.Seq) {
	ready, waiting := lineOf(q)
	w.slot = sort.Search(len(waiting), func(i int) bool { return waiting[i].After > after })
	position := len(ready) + w.slot
	// These two steps are all that the positions need to know about the sorting.
	proof.Aside(func() {
		proof.Assert("a ready effect overtakes all that wait", after > w.durable || w.slot == 0)
		proof.Assert("an effect overtakes only those of later batches",
			!w.isQueued(w.first) || w.first.position < position || w.first.content.after > after)
	})
	for _, t := range [...]*tracked{&w.first, &w.second} {
		if t.number == w.added {
			t.position = position
		} else if w.isQueued(*t) && t.position >= position {
			t.position++
		}
	}
	w.added++
}

//proof:loop (*machine.Queue).Add 1
//proof:loop (*machine.Queue).Add 2
//proof:loop (*machine.Queue).Add 3
func addedSoFar(q *machine.Queue, done int, w *watcher) {
	before := proof.At(proof.Entry(), func() int { return w.added })
	proof.Assert("each effect of a step is added once", w.added == before+done)
	proof.Separately(func() { isSound(q, w) })
}

//proof:loop (*machine.Queue).add 1
func skipsLaterBatches(q *machine.Queue, e machine.Effect, at int) {
	_, waiting := lineOf(q)
	proof.Assert("the search stays in the slice", 0 <= at && at <= len(waiting))
	proof.Assert("only effects of later batches are skipped", at == len(waiting) || waiting[at].After > e.After)
}

// This is the call in add. It may write less than all effects, but after a loop that
// changes them all, the solver has to consider only one version of the memory.
//
//proof:contract slices.Insert
//nolint:unparam // it takes proof.Modifies for a panic
func inserts(old []machine.Effect, at int, more []machine.Effect, q *machine.Queue, w *watcher) {
	proof.ModifiesAll(old)
	proof.Assert("the arguments are valid", q != nil && w != nil && 0 <= at && at <= len(old) && len(more) == 1)
	durable, _, allReady, taken := q.PrivateFields()
	proof.Assert("only ready effects are taken", 0 <= taken && taken <= len(allReady))
	areSorted(allReady, taken, old, durable)
	ready, added := allReady[taken:], more[0]
	proof.Assert("an effect waits in its place",
		added.After > durable && (at == 0 || old[at-1].After <= added.After) && (at == len(old) || added.After < old[at].After))
	proof.Aside(func() { proof.Assert("there is only one such place", at == w.slot) })
	first := contentAfter(ready, old, at, added, w.first.position)
	second := contentAfter(ready, old, at, added, w.second.position)

	all := slices.Insert(old, at, more...)

	proof.Assert("one effect is added", len(all) == len(old)+1)
	isInLine := func(t tracked) bool { return 0 <= t.position && t.position < len(ready)+len(all) }
	proof.Assert("the later effects move by one", !isInLine(w.first) || contentAt(ready, all, w.first.position) == first)
	proof.Assert("the later effects move by one", !isInLine(w.second) || contentAt(ready, all, w.second.position).after == second.after)
	proof.Separately(func() { areSorted(allReady, taken, all, durable) })
}

// contentAfter returns what a position will have, once an effect is inserted among
// the waiting ones.
func contentAfter(ready, waiting []machine.Effect, at int, added machine.Effect, position int) content {
	switch {
	case position < 0 || position > len(ready)+len(waiting):
		return content{}
	case position < len(ready)+at:
		return contentAt(ready, waiting, position)
	case position == len(ready)+at:
		return contentOf(added)
	}
	return contentAt(ready, waiting, position-1)
}

//proof:loop (*machine.Queue).Synced 1
func releasedSoFar(q *machine.Queue, released int, w *watcher) {
	_, waiting := lineOf(q)
	proof.Assert("the search stays in the slice", released <= len(waiting))
	proof.Assert("only effects of durable batches are released", released == 0 || waiting[released-1].After <= w.durable)
}
