package causal

// Observer lets other goroutines read a running node's replica, typically under
// a lock. The node calls it from Recover and Step. It does not affect the
// node's behavior.
type Observer interface {
	// BeginChange is called before the replica or the node's error changes. It
	// must block until no goroutine is reading the replica.
	BeginChange()
	// EndChange is called after the change, with the results of Node.Shown and
	// Node.Err. The replica may be read until the next BeginChange. Recover
	// calls both methods once.
	EndChange(shown *Replica, err error)
}

func (n *Node) beginChange() {
	if n.observer != nil {
		n.observer.BeginChange()
	}
}

func (n *Node) endChange() {
	if n.observer != nil {
		n.observer.EndChange(n.shown, n.Err())
	}
}
