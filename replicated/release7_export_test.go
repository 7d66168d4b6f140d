package replicated

// EpochOf returns the epoch that a node announces to its peers.
func EpochOf(n *Node) uint64 { return n.comparison.Survey().Self.Epoch }
