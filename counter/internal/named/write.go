package named

// A node writes its cells only through apply and transfer. Both check the rights
// themselves, so no choice of their callers can oversell (proof_stock.go).

// apply adds an amount to a counter, unless that takes more rights than this node
// has (actions Deliver and Spend).
func (n *Node) apply(e *entry, amount int64) (applied bool) {
	if !e.Bounded {
		n.credit(e, replica{}, amount)
		return true
	}
	if amount < 0 && e.rights(n.self) < -amount {
		return false
	}
	n.credit(e, n.self, amount)
	return true
}

// transfer moves rights, if their holder has them and this node controls it.
func (n *Node) transfer(e *entry, from, to replica, amount int64) (moved bool) {
	if amount <= 0 || !n.controls(from) || e.rights(from) < amount {
		return false
	}
	n.credit(e, from, -amount)
	n.credit(e, to, amount)
	return true
}

// controls reports whether this node may use a holder's rights. A node inherits
// from its predecessors, and the first active member from the former members.
func (n *Node) controls(holder replica) bool {
	if holder == n.self {
		return true
	}
	if !n.Settled() || n.Ready() != nil {
		return false
	}
	return holder.node == n.self.node || n.Status(holder.node) == Left && n.roster.with(Active)[0] == n.self.node
}

// credit adds to a holder's part of a counter.
func (n *Node) credit(e *entry, holder replica, amount int64) {
	e.add(cell{epoch: n.epoch, writer: n.self.incarnation, holder: holder, version: 1, amount: amount})
}
