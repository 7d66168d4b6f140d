package named

import "slices"

// Rights spread by one rule: a node that has less than half of an even share of a
// counter's rights asks the node that has the most. So the crash of one node
// leaves the others a good part of the stock.
//
// The poorer node asks, rather than the richer one giving unasked, because only
// a node itself knows that it is about to shut down. The request is that of an
// order (see give).

// spreadTicks is the time between two passes over the changed counters. Rights
// that an order has just gathered do not move back at once.
const spreadTicks = 20

// spreading is the progress of the passes.
type spreading struct {
	// age counts the ticks since the last pass began.
	age int
	// at and end are the positions in counters of the current pass.
	at, end uint64
	// next is where the next pass begins. After a request it stays behind, since
	// the request may be lost or declined.
	next uint64
	// holders are the peers of the last pass. The slice is immutable.
	holders []replica
}

// holders returns the peers that could sell now.
func (n *Node) holders() (holders []replica) {
	for _, p := range n.peers {
		if p.established && n.canWitness(p) {
			holders = append(holders, p.replica)
		}
	}
	return holders
}

// tickSpreading begins a pass, if one is due.
func (n *Node) tickSpreading() {
	s := &n.spreading
	s.age++
	if s.age < spreadTicks || s.at < s.end {
		return
	}
	if holders := n.holders(); !slices.Equal(holders, s.holders) {
		// The even share has changed, also of counters that have not.
		s.holders = holders
		s.next = 0
	}
	s.age = 0
	s.at, s.end = s.next, n.counters.head
}

// canSpread reports whether the current pass may go on. It waits for the last
// responses, so that a pass over many counters does not flood the peers.
func (n *Node) canSpread() bool {
	return n.spreading.at < n.spreading.end && n.Ready() == nil && !n.drain.begun && !n.awaitsRights()
}

// awaitsRights reports whether a response may still bring rights from a pass.
func (n *Node) awaitsRights() bool {
	return slices.ContainsFunc(n.peers, func(p peer) bool { return p.reachable() && p.echo < p.asked })
}

// spread visits some counters of the current pass.
func (n *Node) spread() {
	if !n.canSpread() {
		return
	}
	s, holders := &n.spreading, n.holders()
	entries, after := n.counters.after(s.at, n.config.PacketBytes)
	asked := false
	for _, p := range entries {
		if p.key().Bounded && n.askForShare(p, holders) {
			asked = true
		}
	}
	if s.next == s.at && !asked {
		s.next = after
	}
	s.at = after
}

// askForShare requests rights if this node has too few, and reports whether it has.
func (n *Node) askForShare(counter packed, holders []replica) bool {
	e := counter.unpack()
	own := e.rights(n.self)
	total, richest := own, n.self
	for _, holder := range holders {
		total += e.rights(holder)
		if e.rights(holder) > e.rights(richest) {
			richest = holder
		}
	}
	share := total / int64(len(holders)+1)
	least := min((share+1)/2, MaxValue)
	if own >= least || richest == n.self {
		return false
	}
	// With a fresh ticket, the peer's waiting orders keep their rights.
	n.ticket++
	p := n.peer(richest.node)
	p.asks = append(p.asks, request{id: n.ticket, ticket: n.ticket, need: least, entry: counter})
	return true
}
