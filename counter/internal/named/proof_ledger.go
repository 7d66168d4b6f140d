//go:build proof

package named

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// ledger is the ghost state of one bounded counter: what all nodes have written.
// It is never folded. Only write changes its cells and sums.
type ledger struct {
	// nodeOf has the node of each incarnation.
	nodeOf proof.Map[uint64, machine.NodeID]
	// versions and amounts have the latest cell at each slot, or 0.
	versions proof.Map[slot, uint64]
	amounts  proof.Map[slot, int64]
	// below sums up what was written for a slot's holder at lower slots.
	below proof.Map[slot, int64]
	// held sums up what was written for lower holders.
	held proof.Map[replica, int64]
	// stock sums up all that was written.
	stock int64
	// final is the latest epoch up to which a node has folded, and at least 1.
	final uint64
}

// never is an epoch that no node reaches.
const never = 1 << 63

func emptyLedger(nodeOf proof.Map[uint64, machine.NodeID]) ledger {
	return ledger{
		nodeOf:   nodeOf,
		versions: func(slot) uint64 { return 0 },
		amounts:  func(slot) int64 { return 0 },
		below:    func(slot) int64 { return 0 },
		held:     func(replica) int64 { return 0 },
		final:    1,
	}
}

// write returns the ledger after a writer has added an amount to a cell.
func (g ledger) write(at slot, amount int64) ledger {
	after := g
	after.versions = g.versions.With(at, g.versions(at)+1)
	after.amounts = g.amounts.With(at, g.amounts(at)+amount)
	after.below = func(s slot) int64 {
		if s.holder == at.holder && at.isBelow(s) {
			return g.below(s) + amount
		}
		return g.below(s)
	}
	after.held = func(holder replica) int64 {
		if isLowerHolder(at.holder, holder) {
			return g.held(holder) + amount
		}
		return g.held(holder)
	}
	after.stock = g.stock + amount
	return after
}

// finalize returns the ledger after a node has folded the epochs before final.
func (g ledger) finalize(final uint64) ledger {
	g.final = max(g.final, final)
	return g
}

func isLowerHolder(a, b replica) bool { return baseSlot(a).isBelow(baseSlot(b)) }

func baseSlot(holder replica) slot { return slot{holder: holder} }

// firstSlot returns a holder's first slot in an epoch. The ledger has no base cells.
func firstSlot(epoch uint64, holder replica) slot { return slot{epoch: max(epoch, 1), holder: holder} }

// before returns a holder's true rights from the epochs before one.
func (g ledger) before(epoch uint64, holder replica) int64 {
	return g.below(firstSlot(epoch, holder))
}

func (g ledger) rights(holder replica) int64 { return g.before(never, holder) }

// isOwn reports whether the writer of a slot runs on its holder's node. Only such
// a cell ever falls.
func (g ledger) isOwn(s slot) bool { return g.nodeOf(s.writer) == s.holder.node }

// mayWrite is the rule for all writers.
func (g ledger) mayWrite(at slot, amount int64) {
	proof.Assert("a node writes in an epoch that is not final", g.final <= at.epoch && at.epoch < never)
	proof.Assert("only a holder's own node takes its rights", amount >= 0 || g.isOwn(at))
	proof.Assert("a holder loses only rights that it has", amount >= 0 || g.rights(at.holder)+amount >= 0)
}

// hasSoundCells is the invariant of the cells.
func (g ledger) hasSoundCells() {
	proof.Assert("the epoch 0 is for base cells", 0 < g.final && g.final < never)
	proof.Every(func(s slot) {
		proof.Assert("a cell is 0 until it is written", g.versions(s) > 0 || g.amounts(s) == 0)
		proof.Assert("a written cell is in an epoch", g.versions(s) == 0 || 0 < s.epoch && s.epoch < never)
		proof.Assert("a gift is not negative", g.isOwn(s) || g.amounts(s) >= 0)
	})
}

// hasRisingSums is the invariant of the sums for each holder.
func (g ledger) hasRisingSums() {
	proof.Every(func(low slot) {
		proof.Every(func(high slot) {
			if g.falls(low, high) {
				proof.Assert("a holder's sum falls only at its own cells",
					proof.Some(func(s slot) bool { return g.isOwnCellBetween(low, s, high) }))
			}
		})
	})
}

// falls reports whether a holder's cells between two slots have a negative sum.
func (g ledger) falls(low, high slot) bool {
	return low.holder == high.holder && low.isBelow(high) && g.below(low)+g.amounts(low) > g.below(high)
}

func (g ledger) isOwnCellBetween(low, s, high slot) bool {
	return s.holder == low.holder && low.isBelow(s) && s.isBelow(high) && g.isOwn(s) && g.versions(s) > 0
}

// isSolvent says that the holders have disjoint parts of the stock: each has the
// range that begins at held. This replaces a sum over all holders.
func (g ledger) isSolvent() {
	proof.Every(func(holder replica) {
		proof.Assert("no holder is in debt", g.rights(holder) >= 0)
		proof.Assert("a holder's part is in the stock", 0 <= g.held(holder) && g.held(holder)+g.rights(holder) <= g.stock)
		proof.Every(func(higher replica) {
			if isLowerHolder(holder, higher) {
				proof.Assert("no two holders share a right", g.held(holder)+g.rights(holder) <= g.held(higher))
			}
		})
	})
	proof.Assert("the stock is not negative", g.stock >= 0)
}

// allows is the invariant of each state of the counter, however old: on a disk, in
// a packet or in memory. The state overstates nothing, except in old versions of
// own cells.
func (g ledger) allows(folded uint64) claim {
	return func(c content) bool {
		switch {
		case c.slot == baseSlot(c.holder):
			return c.amount <= g.before(folded, c.holder)
		case !c.present:
			return true
		case c.epoch < folded || c.version == 0 || c.version > g.versions(c.slot):
			return false
		case c.version == g.versions(c.slot):
			return c.amount == g.amounts(c.slot)
		}
		return g.isOwn(c.slot) || c.amount <= g.amounts(c.slot)
	}
}

// scope selects slots.
type scope = proof.Map[slot, bool]

// writtenAt selects the slots of all incarnations of a node.
func (g ledger) writtenAt(node machine.NodeID) scope {
	return func(s slot) bool { return g.nodeOf(s.writer) == node }
}

// hasLatest says that a state has folded each known cell, or has its latest version.
func (g ledger) hasLatest(folded uint64, known scope) claim {
	return func(c content) bool {
		return !known(c.slot) || c.epoch == 0 || c.epoch < folded || c.version == g.versions(c.slot)
	}
}

// The limits keep the sum of a state's cells within 64 bits.
const (
	maxCells  = 1 << 16
	maxAmount = 1 << 46
)

func isWithin(limit, amount int64) bool { return -limit <= amount && amount <= limit }

func isSmall(cells []cell) bool {
	return len(cells) <= maxCells && proof.Forall(0, len(cells), func(i int) bool {
		return cells[i].epoch < never && isWithin(maxAmount, cells[i].amount)
	})
}

func (g ledger) isWithin(limit int64) bool {
	ofCells := proof.All(func(s slot) bool { return g.versions(s) <= uint64(limit) && isWithin(limit, g.amounts(s)) })
	ofSlots := proof.All(func(s slot) bool { return isWithin(limit, g.below(s)) })
	ofHolders := proof.All(func(holder replica) bool { return isWithin(limit, g.held(holder)) })
	return ofCells && ofSlots && ofHolders && isWithin(limit, g.stock)
}
