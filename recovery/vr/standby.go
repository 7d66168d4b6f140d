package vr

// Cold reports whether the node is a standby of the strategy Replay, which
// applies its log only for a read or to take over.
func (n *Node) Cold() bool { return n.p.config.Strategy == Replay && n.status != primary }
