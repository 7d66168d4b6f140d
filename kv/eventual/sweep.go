package eventual

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// pageBytes is the size of a page at most, unless it has only one entry.
const pageBytes = 64 << 10

// offer begins all that a node has to do with a peer: comparing the partitions
// of both, handing over those of the peer, and asking for those that it waits for
// (action Offer in spec/eventual/Eventual.tla).
func (n *Node) offer(peer machine.NodeID) machine.Action {
	v := n.data.view
	switch shared := n.shared(peer); {
	case len(shared) > 1:
		n.send(peer, Digest{n.digest(shared)})
	case len(shared) == 1: // its root is no larger than a digest
		n.sendRoots(peer, shared)
	case v.Has(peer): // so that one of the two learns if the other has a later ring
		n.send(peer, v.Ring)
	}
	for p := range n.data.parts {
		if n.misses(peer, p) {
			n.send(peer, Pull{Sweep: Sweep{Partition: p, Purpose: Handoff}})
		}
		if n.owes(peer, p) {
			n.give(peer, Pull{Sweep: Sweep{Partition: p, Purpose: Handoff}})
		}
		if n.needs(peer, p) {
			n.send(peer, Pull{Sweep: Sweep{Partition: p, Purpose: Join}})
		}
	}
	n.postpone(peer)
	return ActionOffer
}

// postpone sets the timer of a peer anew. Each step of a sweep does so, lest a
// second sweep begin beside a long one.
func (n *Node) postpone(peer machine.NodeID) {
	if _, found := slices.BinarySearch(n.data.view.nodes, peer); found {
		n.out.SetTimer(PeerTimer{peer})
	}
}

// shared returns the partitions that this node and a peer both own.
func (n *Node) shared(peer machine.NodeID) (partitions []int) {
	for p := range n.data.parts {
		if n.data.view.owns(n.id, p) && n.data.view.owns(peer, p) {
			partitions = append(partitions, p)
		}
	}
	return partitions
}

func (n *Node) digest(partitions []int) (h Hash) {
	for _, p := range partitions {
		part := &n.data.parts[p]
		h = h.plus(part.tree.sum.Live.with(uint64(p)).withDots(part.covered))
	}
	return h
}

// handleDigest responds to a differing digest with the roots of the partitions.
func (n *Node) handleDigest(from machine.NodeID, m Digest) machine.Action {
	shared := n.shared(from)
	if len(shared) == 0 || n.digest(shared) == m.Hash {
		return ""
	}
	n.sendRoots(from, shared)
	return ActionHandleDigest
}

func (n *Node) sendRoots(to machine.NodeID, partitions []int) {
	for _, p := range partitions {
		part := &n.data.parts[p]
		n.send(to, Root{p, part.covered, part.tree.sum.Live})
	}
}

// takes reports whether a partition is one that this node owns.
func (n *Node) takes(p int) bool { return n.data.check(p) == nil && n.data.view.owns(n.id, p) }

// handleRoot begins a sweep if the sender has other siblings. Otherwise this node
// has the effect of all writes that the sender covers (action HandleRoot in
// spec/eventual/Eventual.tla).
func (n *Node) handleRoot(from machine.NodeID, m Root) machine.Action {
	if !n.takes(m.Partition) {
		return ""
	}
	if sweep := (Sweep{Partition: m.Partition, Purpose: Repair}); m.Live != n.data.parts[m.Partition].tree.sum.Live {
		n.send(from, Pull{Sweep: sweep})
	} else {
		n.store(Update{Partition: m.Partition, Covered: n.covering(m.Partition, m.Covered)})
	}
	return ActionHandleRoot
}

// covering returns what a partition covers together with more writes, or nothing
// if it covers them already.
func (n *Node) covering(p int, more Dots) Dots {
	covered := n.data.parts[p].covered
	if all := covered.Union(more); !all.Equal(covered) {
		return all
	}
	return Dots{}
}

// handlePull responds with the entries of a range or the sums of its children.
// A node that is waiting for a partition cannot be its source, unless it is Giving (action
// HandlePull in spec/eventual/Eventual.tla).
func (n *Node) handlePull(from machine.NodeID, m Pull) machine.Action {
	if p := m.Sweep.Partition; n.data.check(p) != nil || m.Sweep.Purpose >= Join && !n.data.parts[p].isSource() {
		return ""
	}
	n.give(from, m)
	n.postpone(from)
	return ActionHandlePull
}

func (n *Node) give(to machine.NodeID, m Pull) {
	if m.starts() && !n.admitSweep(to, m.Sweep) {
		return
	}
	sweep, part := m.Sweep, &n.data.parts[m.Sweep.Partition]
	if m.starts() {
		if sweep.Promise = part.covered; sweep.Purpose == Handoff {
			sweep.Start = part.tree.sum
		}
	}
	if sweep.Purpose == Join && !sweep.Promise.Equal(part.covered) {
		sweep.Purpose = JoinBehind
	}
	if w := part.tree.weigh(m.Range); w.keys <= n.pageKeys(m) && w.bytes <= pageSize(m) || w.keys == 1 || m.Range.Depth == maxDepth {
		page := Page{sweep, m.Range, part.covered, part.tree.entries(m.Range)}
		n.notePage(to, m, page)
		n.send(to, page)
		return
	}
	sums := Sums{Sweep: sweep, Range: m.Range}
	for i := m.First; i < Fanout; i++ {
		sums.Children = append(sums.Children, n.sum(sweep, m.Range.Child(i)))
	}
	n.send(to, sums)
}

// pageKeys returns how many keys the response to a Pull may have. While writes are
// in flight, owners differ in a few keys of most partitions, and one more level of
// sums saves sending all the others.
func (n *Node) pageKeys(m Pull) int {
	busy := len(n.requests) > 0 || n.durable+1 < n.next
	if busy && m.repairsFew() {
		return min(n.protocol.config.PageKeys, Fanout)
	}
	return n.protocol.config.PageKeys
}

// pageSize returns how many bytes the response to a Pull may have. A key that is written
// often differs in each round, and must not fill a slow link with its neighbors' values.
func pageSize(m Pull) int {
	if m.repairsFew() {
		return pageBytes / 4
	}
	return pageBytes
}

// repairsFew reports whether a Pull is of a Repair in which few keys seem to differ. A
// First of 1 or 2 means that one of the first two children has differed. Then probably
// many do, and a whole page is cheaper than more sums.
func (m Pull) repairsFew() bool {
	return m.Sweep.Purpose == Repair && (m.First == 0 || m.First > 2)
}

// sum returns what a sweep compares of a range. Owners that have the same
// siblings differ in what their entries have seen as long as there are writes, so
// a Repair ignores that.
func (n *Node) sum(s Sweep, r Range) Sum {
	sum := n.data.parts[s.Partition].tree.weigh(r).sum
	if s.Purpose == Repair {
		sum.Seen = Hash{}
	}
	return sum
}

// handleSums asks for the first child of a range that differs (action HandleSums
// in spec/eventual/Eventual.tla).
func (n *Node) handleSums(from machine.NodeID, m Sums) machine.Action {
	if !n.takes(m.Sweep.Partition) {
		return ""
	}
	n.postpone(from)
	for i, theirs := range m.Children {
		if child := m.Range.Child(Fanout - len(m.Children) + i); n.sum(m.Sweep, child) != theirs {
			n.send(from, Pull{Sweep: m.Sweep, Range: child})
			return ActionHandleSums
		}
	}
	n.store(n.advance(from, m.Sweep, m.Range))
	n.swept(from, m.Sweep, m.Range)
	return ActionHandleSums
}

// handlePage merges all entries of a range. A key that the page does not have was
// deleted, as far as the giver covers its writes (action HandlePage in
// spec/eventual/Eventual.tla).
func (n *Node) handlePage(from machine.NodeID, m Page) machine.Action {
	p := m.Sweep.Partition
	misplaced := func(e Entry) bool { return n.data.view.now.Partition(e.Key) != p || !m.Range.Has(e.Key) }
	if !n.takes(p) || slices.ContainsFunc(m.Entries, misplaced) {
		return ""
	}
	n.postpone(from)
	part := &n.data.parts[p]
	u := n.advance(from, m.Sweep, m.Range)
	covered := part.covered.Union(u.Covered)
	pairs(part.tree.entries(m.Range), m.Entries, func(stored, theirs Entry) {
		mine := stored.knowing(part.covered)
		merged := mine.Merge(theirs.knowing(m.Covered))
		if merged.agrees(stored) { // then the giver's Covered is not worth a record
			merged = mine.knowing(theirs.Seen)
		}
		if merged = merged.beyond(covered); !merged.agrees(stored) || !merged.Seen.Equal(stored.Seen.Without(covered)) {
			u.Entries = append(u.Entries, merged)
		}
	})
	n.store(u)
	n.swept(from, m.Sweep, m.Range)
	return ActionHandlePage
}

// pairs calls visit with both entries of each key that one of the lists has. The
// lists are in the order of a tree.
func pairs(a, b []Entry, visit func(a, b Entry)) {
	for len(a) > 0 || len(b) > 0 {
		switch {
		case len(a) > 0 && len(b) > 0 && a[0].Key == b[0].Key:
			visit(a[0], b[0])
			a, b = a[1:], b[1:]
		case len(b) == 0 || len(a) > 0 && before(a[0], b[0]):
			visit(a[0], Entry{Key: a[0].Key})
			a = a[1:]
		default:
			visit(Entry{Key: b[0].Key}, b[0])
			b = b[1:]
		}
	}
}

// before is the order of a tree.
func before(a, b Entry) bool {
	return item{position(a.Key), a}.compare(item{position(b.Key), b}) < 0
}

// advance continues a sweep after a range, and returns what is to be stored. Only
// at the end of the partition does the node cover what the giver has promised.
func (n *Node) advance(giver machine.NodeID, s Sweep, after Range) Update {
	u := Update{Partition: s.Partition}
	if around, first, more := after.next(); more {
		n.send(giver, Pull{s, around, first})
		return u
	}
	u.Covered = n.covering(s.Partition, s.Promise)
	switch s.Purpose {
	case Repair:
	case Handoff:
		n.send(giver, Done{s})
	case JoinBehind:
		n.send(giver, Pull{Sweep: Sweep{Partition: s.Partition, Purpose: Rejoin}})
	case Join, Rejoin:
		u.Joined = n.taken(giver, s.Partition)
	}
	return u
}
