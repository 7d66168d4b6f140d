//go:build proof

package named

import (
	"slices"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// This is the proof that a bounded counter never oversells. A ledger
// (proof_ledger.go) has all that the nodes have written, and its stock is the sum of
// the applied increments and decrements.
//
// A node may lack gifts from others, which only add to a holder's rights. But it has
// all cells that it has written itself, in any incarnation, and only those take
// rights away. So it never overestimates the rights that it controls
// (proof_sums.go), no holder gets into debt, and the stock is not negative.
//
// The theorems form an induction over the four functions that change a state: apply,
// transfer, join and fold. Its invariant is:
//
//   - for the ledger: hasSoundCells, hasRisingSums and isSolvent
//   - for each state that a node has ever had: assertCopy, at each slot
//   - for each node's current state: assertNode, at each slot
//
// It holds at first (startsEmpty). A step keeps it for the ledger and for the node
// that takes it (one theorem for each function), and for all other states
// (statesOutlastSteps).
//
// A crash has no theorem of its own. The steps that it undoes have had no effect
// outside the node, so a step counts once it is durable. The node continues with
// another incarnation, and each theorem holds for any.

// assumeNode assumes the invariant of a node's current state, and returns its
// content at a slot.
func (g ledger) assumeNode(node machine.NodeID, e entry, at slot) content {
	allowed, latest := g.allows(e.folded), g.hasLatest(e.folded, g.writtenAt(node))
	g.assumeSmall(e.cells, 0)
	proof.Given(func() {
		g.hasSoundCells()
		proof.Hide(g.hasRisingSums)
		g.assertShape(e)
	})
	proof.Hide(func() {
		proof.Assume("a node changes a counter only by `apply`, `transfer`, `join` and `fold`, and restarts with its last durable state",
			holdsEverywhere(allowed, e.cells) && holdsEverywhere(latest, e.cells))
	})
	return lookAt(at, allowed, latest, e.cells)
}

// assumeWriter is assumeNode for a node that may write an amount.
func (g ledger) assumeWriter(n *Node, e *entry, amount int64, at slot) content {
	proof.Given(func() { proof.Hide(g.isSolvent) })
	g.assumeSmall(e.cells, amount)
	proof.Assume("no node writes in an epoch that a node has folded, or in one from 2^63", g.final <= n.epoch && n.epoch < never)
	proof.Assume("no two nodes have the same incarnation", g.nodeOf(n.self.incarnation) == n.self.node)
	return g.assumeNode(n.self.node, *e, at)
}

func (g ledger) assumeSmall(cells []cell, amount int64) {
	proof.Assume("a state has at most 2^16 cells, and amounts, their sums and versions stay within ±2^46",
		g.isWithin(maxAmount) && isSmall(cells) && isWithin(maxAmount, amount))
}

func (g ledger) assertShape(e entry) {
	proof.Assert("the state is sorted", isSorted(e.cells))
	proof.Assert("the state has folded only final epochs", e.folded <= g.final)
}

func (g ledger) assertCopy(e entry, c content) {
	g.assertShape(e)
	proof.Assert("the state overstates no rights", g.allows(e.folded)(c))
}

func (g ledger) assertNode(node machine.NodeID, e entry, c content) {
	g.assertCopy(e, c)
	proof.Assert("the state has all that its node has written", g.hasLatest(e.folded, g.writtenAt(node))(c))
}

func (n *Node) slotFor(holder replica) slot { return slot{n.epoch, n.self.incarnation, holder} }

//proof:theorem
func startsEmpty(nodeOf proof.Map[uint64, machine.NodeID], node machine.NodeID, key Key, at slot) {
	g := emptyLedger(nodeOf)
	g.hasSoundCells()
	g.hasRisingSums()
	g.isSolvent()
	g.assertNode(node, entry{Key: key}, content{slot: at})
}

// The proof is about bounded counters.
//
//proof:theorem
//proof:split (*Node).apply
//proof:unreachable (*Node).apply !(e.Bounded)
func applySellsOnlyStock(n *Node, e *entry, amount int64, g ledger, at slot) {
	if n == nil || e == nil || !e.Bounded {
		return
	}
	want := g.assumeWriter(n, e, amount, at)
	known := g.writtenAt(n.self.node)
	_ = known // for the contract of rights
	after := g
	if n.apply(e, amount) {
		after, want = g.record(n.slotFor(n.self), amount, e.folded, want)
		proof.Assert("the stock covers each sale", g.stock+amount >= 0 && after.stock == g.stock+amount)
	}
	proof.Assert("apply writes just the amount, to the node's own rights", at.contentIn(e.cells) == want)
	after.assertNode(n.self.node, *e, want)
}

//proof:theorem
//proof:split (*Node).transfer
func transferKeepsStock(n *Node, e *entry, from, to replica, amount int64, g ledger, at slot) {
	if n == nil || e == nil || !e.Bounded {
		return
	}
	want := g.assumeWriter(n, e, amount, at)
	proof.Assume("no node has left the group or was evicted",
		!slices.ContainsFunc(n.roster, func(m Member) bool { return m.Status >= Evicted }))
	known := g.writtenAt(n.self.node)
	_ = known // for the contract of rights
	after := g
	if n.transfer(e, from, to, amount) {
		after, want = after.record(n.slotFor(from), -amount, e.folded, want)
		after, want = after.record(n.slotFor(to), amount, e.folded, want)
	}
	proof.Assert("a transfer does not change the stock", after.stock == g.stock)
	proof.Assert("transfer moves just the amount", at.contentIn(e.cells) == want)
	after.assertNode(n.self.node, *e, want)
}

//proof:loop slices.BinarySearchFunc 1
func searchesRoster(x roster, i, j int) {
	proof.Assert("the search stays in the roster", 0 <= i && i <= j && j <= len(x))
}

// record returns the ledger after a write, and the content that the writer must then
// have in place of c. Both keep their invariants.
func (g ledger) record(at slot, amount int64, folded uint64, c content) (after ledger, want content) {
	proof.Hide(func() {
		writeKeepsLedger(g, at, amount)
		want = writeKeepsContent(g, at, amount, folded, c)
	})
	return g.write(at, amount), want
}

// isReadyFor is what both lemmas about a write need.
func (g ledger) isReadyFor(at slot, amount int64) {
	proof.Assert("the sums fit 64 bits", g.isWithin(2*maxAmount) && isWithin(maxAmount, amount))
	g.hasSoundCells()
	g.mayWrite(at, amount)
}

//proof:lemma
func writeKeepsLedger(g ledger, at slot, amount int64) {
	proof.Given(func() {
		g.isReadyFor(at, amount)
		g.hasRisingSums()
		g.isSolvent()
	})
	after := g.write(at, amount)
	after.hasSoundCells()
	proof.Hide(after.hasRisingSums)
	after.isSolvent()
}

//proof:lemma
func writeKeepsContent(g ledger, at slot, amount int64, folded uint64, c content) content {
	known := g.writtenAt(g.nodeOf(at.writer))
	proof.Given(func() {
		g.isReadyFor(at, amount)
		proof.Assert("the content is true", folded <= g.final && g.allows(folded)(c) && g.hasLatest(folded, known)(c))
		proof.Assert("a missing cell is empty", c.present || c == content{slot: c.slot})
	})
	if c.slot == at {
		c = c.plus(1, amount)
	}
	after := g.write(at, amount)
	proof.Assert("the content stays true", after.allows(folded)(c) && after.hasLatest(folded, known)(c))
	return c
}

//proof:theorem
func joinAddsNoRights(node machine.NodeID, e, other entry, g ledger, at slot) {
	g.assumeNode(node, e, at)
	proof.Assume("a node merges only states that a node has made durable",
		isSorted(other.cells) && other.folded <= g.final && holdsAt(at, g.allows(other.folded), other.cells))
	joined := join(e, other)
	g.assertNode(node, joined, at.contentIn(joined.cells))
}

//proof:theorem
func foldAddsNoRights(node machine.NodeID, e *entry, final uint64, g ledger, at slot) {
	if e == nil {
		return
	}
	old := g.assumeNode(node, *e, at)
	isFinal := func(s slot) bool { return s.epoch < final }
	proof.Hide(func() {
		proof.Assume("a node folds only epochs of which it has the latest cells",
			final < never && holdsEverywhere(g.hasLatest(e.folded, isFinal), e.cells))
	})

	// The loop invariant of fold uses these.
	t, start := tally{g, *e, isFinal, at.holder, final, countBefore(e.cells, final)}, proof.Now()
	_, _, _ = t, start, old
	proof.Split(final > e.folded)
	proof.Split(at.epoch >= final)
	proof.Split(at == baseSlot(at.holder))

	e.fold(final)
	after := g.finalize(final)
	after.hasSoundCells()
	after.assertNode(node, *e, at.contentIn(e.cells))
}

func countBefore(cells []cell, epoch uint64) int {
	if i := slices.IndexFunc(cells, func(c cell) bool { return c.epoch >= epoch }); i >= 0 {
		return i
	}
	return len(cells)
}

// A write leaves all other states valid: those in flight, and those of other nodes.
// A fold only raises ledger.final, which no claim about a content reads.
//
//proof:theorem
func statesOutlastSteps(node machine.NodeID, e entry, g ledger, written slot, amount int64, at slot) {
	g.assumeSmall(e.cells, amount)
	c := at.contentIn(e.cells)
	proof.Given(func() {
		g.hasSoundCells()
		g.mayWrite(written, amount)
		g.assertCopy(e, c)
	})
	after := g.write(written, amount)
	after.assertCopy(e, c)
	if g.nodeOf(written.writer) != node && g.hasLatest(e.folded, g.writtenAt(node))(c) {
		proof.Assert("another node still has all that it has written", after.hasLatest(e.folded, after.writtenAt(node))(c))
	}
}
