//go:build extended && proof

package named

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/machine"
)

// auditor is an observer that keeps the ledger of the counter stock. When a step
// becomes durable, it takes that step again with the theorems, which must yield the
// cells that the node has had.
type auditor struct {
	t      *testing.T
	calls  *prooftest.Calls
	random *rand.Rand
	ledger ledger
	// slots has the slots that the ledger has written, and their base slots.
	slots  []slot
	nodeOf map[uint64]machine.NodeID
	// writing has each node's steps in its last batch, and waiting its later ones.
	writing, waiting map[machine.NodeID][]change
	// taken counts the calls of the theorems by kind.
	taken map[string]int
}

// change is a step that has changed the counter.
type change struct {
	before, after *Node
	received      []packed
	// writer is the node as it was during the writes.
	writer *Node
}

func (a *auditor) stepped(before, after *Node, in machine.Input, out *machine.Output) {
	id := after.self.node
	if before.packed(stock) != after.packed(stock) {
		c := change{before: before, after: after.Clone().(*Node), received: statesIn(in)}
		c.writer = c.after
		if out.Action == "Flush" { // it advances only after its writes
			c.writer = before
		}
		a.waiting[id] = append(a.waiting[id], c)
	}
	if out.Action == "Flush" {
		a.writing[id], a.waiting[id] = a.waiting[id], nil
	}
}

// statesIn returns the states of stock in an input.
func statesIn(in machine.Input) []packed {
	received, _ := in.(machine.Receive)
	m, isPacket := received.Message.(*packet)
	if !isPacket {
		return nil
	}
	return slices.DeleteFunc(carriedBy(m), func(p packed) bool { return p.key() != stock })
}

func (a *auditor) synced(n *Node) {
	for _, c := range a.writing[n.self.node] {
		a.repeat(c)
	}
	a.writing[n.self.node] = nil
}

func (*auditor) sent(letter)                  {}
func (*auditor) replied(*Node, machine.Reply) {}

func (a *auditor) crashed(n *Node, kept, _ []machine.Record) {
	hasStock := func(r machine.Record) bool {
		counters, _ := r.(changes)
		return slices.ContainsFunc(counters, func(p packed) bool { return p.key() == stock })
	}
	if slices.ContainsFunc(kept, hasStock) {
		a.synced(n)
	}
	a.writing[n.self.node], a.waiting[n.self.node] = nil, nil
}

func (a *auditor) repeat(c change) {
	node, e, want := c.after.self.node, c.before.load(stock), c.after.load(stock)
	a.nodeOf[c.after.self.incarnation] = node
	for _, p := range c.received {
		a.check("join", func(at slot) { joinAddsNoRights(node, e, p.unpack(), a.ledger, at) })
		e = join(e, p.unpack())
	}
	if want.folded > e.folded {
		a.check("fold", func(at slot) { foldAddsNoRights(node, cloned(e), want.folded, a.ledger, at) })
		e.fold(want.folded)
		a.ledger = a.ledger.finalize(want.folded)
	}
	a.repeatWrites(c, &e, want)
	require.Equal(a.t, want.pack(), e.pack())
}

// repeatWrites brings the writer's cells to the wanted amounts. A step may write a
// cell several times, so the versions are raised last, by writes of nothing.
func (a *auditor) repeatWrites(c change, e *entry, want entry) {
	n := c.writer
	own := slices.DeleteFunc(slices.Clone(want.cells), func(c cell) bool { return c.writer != n.self.incarnation || c.epoch != n.epoch })
	for _, c := range own {
		a.include(slotOf(c))
	}
	lacking := func(c cell) int64 { return c.amount - slotOf(c).contentIn(e.cells).amount }
	for _, c := range own {
		if amount := lacking(c); c.holder != n.self && amount < 0 {
			a.transfer("inheritance", n, e, c.holder, n.self, -amount)
		}
	}
	for _, c := range own {
		if amount := lacking(c); c.holder != n.self && amount > 0 {
			a.transfer("gift", n, e, n.self, c.holder, amount)
		}
	}
	for _, c := range own {
		if amount := lacking(c); amount != 0 {
			a.check("apply", func(at slot) { applySellsOnlyStock(n, cloned(*e), amount, a.ledger, at) })
			require.True(a.t, n.apply(e, amount))
			a.write(n.slotFor(n.self), amount)
		}
	}
	for _, c := range own {
		for slotOf(c).contentIn(e.cells).version < c.version {
			n.credit(e, c.holder, 0)
			a.write(slotOf(c), 0)
		}
	}
}

func (a *auditor) transfer(kind string, n *Node, e *entry, from, to replica, amount int64) {
	a.check(kind, func(at slot) { transferKeepsStock(n, cloned(*e), from, to, amount, a.ledger, at) })
	require.True(a.t, n.transfer(e, from, to, amount))
	a.write(n.slotFor(from), -amount)
	a.write(n.slotFor(to), amount)
}

func (a *auditor) write(at slot, amount int64) {
	g := a.ledger.write(at, amount)
	g.versions, g.amounts, g.below, g.held = remembered(g.versions), remembered(g.amounts), remembered(g.below), remembered(g.held)
	a.ledger = g
}

// include lets the quantifiers range over a slot, its holder and its base slot.
func (a *auditor) include(at slot) {
	for _, s := range []slot{at, baseSlot(at.holder)} {
		if !slices.Contains(a.slots, s) {
			a.slots = append(a.slots, s)
			a.calls.Structs = append(a.calls.Structs, s)
		}
	}
	if !slices.Contains(a.calls.Structs, any(at.holder)) {
		a.calls.Structs = append(a.calls.Structs, at.holder)
	}
}

// remembered saves each lookup from going through all earlier writes.
func remembered[K comparable, V any](m proof.Map[K, V]) proof.Map[K, V] {
	known := map[K]V{}
	return func(k K) V {
		if _, isKnown := known[k]; !isKnown {
			known[k] = m(k)
		}
		return known[k]
	}
}

// check runs a theorem at a random slot. Its assumptions cover all slots.
func (a *auditor) check(kind string, theorem func(at slot)) {
	a.taken[kind]++
	a.calls.Run(a.t, func() { theorem(a.slots[a.random.IntN(len(a.slots))]) })
}

func cloned(e entry) *entry {
	e.cells = slices.Clone(e.cells)
	return &e
}

// auditRuns checks runs of three founders and a joiner, with crashes and torn writes.
func auditRuns(t *testing.T, calls *prooftest.Calls) {
	taken := map[string]int{}
	for seed := range uint64(30) {
		random := rand.New(rand.NewPCG(seed, 0))
		a := &auditor{
			t: t, calls: calls, random: random, slots: []slot{{}}, nodeOf: map[uint64]machine.NodeID{}, taken: taken,
			writing: map[machine.NodeID][]change{}, waiting: map[machine.NodeID][]change{},
		}
		a.ledger = emptyLedger(func(incarnation uint64) machine.NodeID { return a.nodeOf[incarnation] })
		calls.Structs = nil
		tr := &trading{world: newEmptyWorld(t, 3), random: random, crashed: a.crashed}
		tr.observer = a
		for range 250 {
			tr.act()
		}
	}
	t.Log("calls of the theorems:", taken)
	for _, kind := range []string{"apply", "gift", "inheritance", "join", "fold"} {
		require.Positive(t, taken[kind], kind)
	}
}
