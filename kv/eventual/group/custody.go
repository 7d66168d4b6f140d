package group

import (
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// A salvage can cover writes that only absent nodes have. If such a node returns, the owners
// take its values for deleted, and acknowledge its handoff all the same. The machine would
// then drop the last copy.
//
// So a node that may be in this position keeps custody of its data: it hands off as usual,
// but the acknowledgments do not reach its machine. To the protocol they are lost. The copy
// stays until the node is in the ring again, or until [Store.Deliver] has checked it.

const (
	// absentAfter is the gap in a peer's heartbeats after which that peer may have given up
	// this node. That takes deadAfter. A peer sends heartbeats to a node outside its ring
	// only while it receives some, so a link that fails in one direction causes a gap too.
	absentAfter = deadAfter / 2
	// reunionTime is how long after a gap heartbeats may still be old ones.
	reunionTime = 10 * time.Second
)

// custody is the state of a node that was started by [StartInCluster].
type custody struct {
	mu sync.Mutex
	// absent is set unless the node has been in contact with its whole ring ever since
	// all of that had it as a member. lastGap is when it has last noticed a gap.
	absent  bool
	lastGap time.Time
	// home has the nodes of the last ring with this node, or is nil if that is unknown.
	home []ring.Node
	// deferredSince is when the node has begun to ignore a later ring: see [Store.defers].
	deferredSince time.Time
	// acknowledged has the acknowledgments of the current ring that were withheld.
	acknowledged map[handoff]bool
	// awaited has the values that owners have yet to show, and missing is set once one of
	// them has not: see [Store.audit].
	awaited map[ownerKey][]eventual.Sibling
	missing bool
	// firstSuspected is when the audit has first met a suspect.
	firstSuspected time.Time
}

// handoff is the transfer of a partition to one of its owners.
type handoff struct {
	partition int
	owner     machine.NodeID
}

// StartInCluster is [Start] for Tenet's own kv/cluster, whose nodes call [Store.Deliver] after
// their removal.
func StartInCluster(_ private.Key, h *host.Host, c Config) (*Store, error) {
	// Nothing shows how long the node was down.
	return start(h, c, &custody{absent: true})
}

// noteRing is called before a ring replaces that of the view. s.peers.mu is held.
func (s *Store) noteRing(next eventual.Ring) {
	c := s.custody
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if v := s.peers.view.Load(); v != nil {
		s.noteGaps(v.ring)
	}
	c.acknowledged, c.awaited = map[handoff]bool{}, nil
	c.deferredSince = time.Time{}
	if next.Has(s.id) {
		c.home = next.Nodes
	} else if (eventual.Ring{Nodes: next.Previous}).Has(s.id) {
		c.home = next.Previous
	}
}

// noteContact is called before a heartbeat is recorded. s.peers.mu is held.
func (s *Store) noteContact(v *view) {
	c := s.custody
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	s.noteGaps(v.ring)
	if !c.absent || !v.ring.Has(s.id) || s.rt.Since(c.lastGap) < reunionTime {
		return
	}
	c.absent = slices.ContainsFunc(v.ring.Nodes, func(n ring.Node) bool {
		return n.ID != s.id && s.peers.watch(n.ID).last.epoch != v.epoch
	})
}

// noteGaps looks for nodes of a ring that have been silent for long. Both mutexes are held.
func (s *Store) noteGaps(r eventual.Ring) {
	now := s.rt.Now()
	for _, n := range r.Nodes {
		if n.ID != s.id && now.Sub(s.peers.heard[n.ID]) >= absentAfter {
			s.custody.absent, s.custody.lastGap = true, now
		}
	}
}

// mayBeCovered reports whether a salvage may have covered an acknowledged write of which
// this node has a copy, and no survivor had one. s.custody.mu is held.
func (s *Store) mayBeCovered(r eventual.Ring) bool {
	c := s.custody
	if !c.absent || r.Has(s.id) {
		return false
	}
	if s.quorumMayBeAbsent() || c.home == nil {
		return true
	}
	// A salvage first copies all that the survivors have, so it takes a whole write quorum.
	gone := 0
	for _, n := range c.home {
		if !r.Has(n.ID) {
			gone++
		}
	}
	// That ring may have had a smaller N.
	return gone >= s.config.WriteQuorum
}

// screen returns a packet without the messages that the machine must not get.
func (s *Store) screen(from machine.NodeID, packet eventual.Packet) eventual.Packet {
	// Most packets are those of reads and writes within the ring, which take no lock here.
	if s.InRing() && !slices.ContainsFunc(packet.Messages, endsCustody) {
		return packet
	}
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	c, v := s.custody, s.peers.view.Load()
	c.mu.Lock()
	defer c.mu.Unlock()
	s.noteGaps(v.ring)

	var passed []eventual.Message
	for _, m := range packet.Messages {
		switch m := m.(type) {
		case eventual.Got:
			c.compare(from, m.Entry)
		case eventual.Ring:
			if s.defers(v, m) {
				continue
			}
		case eventual.Done:
			if packet.Epoch != v.epoch { // the machine may be about to adopt that ring
				continue
			}
			if s.mayBeCovered(v.ring) {
				c.acknowledged[handoff{m.Sweep.Partition, from}] = true
				continue
			}
		}
		passed = append(passed, m)
	}
	return eventual.Packet{Epoch: packet.Epoch, Messages: passed}
}

// endsCustody reports whether a message can make the machine forget its data or its ring.
func endsCustody(m eventual.Message) bool {
	switch m.(type) {
	case eventual.Done, eventual.Ring:
		return true
	}
	return false
}

// defers reports whether a node that has just returned ignores a ring for now. If it was
// removed, it is about to stop, and only its stored ring can tell its next start about its
// home. Without that, it may set files aside that it could erase. s.custody.mu is held.
func (s *Store) defers(v *view, next eventual.Ring) bool {
	mentioned := next.Has(s.id) || eventual.Ring{Nodes: next.Previous}.Has(s.id)
	if mentioned || next.Version <= v.ring.Version || s.stopping.Load() || !v.ring.Has(s.id) {
		return false
	}
	if s.custody.deferredSince.IsZero() {
		s.custody.deferredSince = s.rt.Now()
	}
	return s.rt.Since(s.custody.deferredSince) < reunionTime
}

// handed returns the owners that have acknowledged a partition.
func (s *Store) handed(n *eventual.Node, partition int) []machine.NodeID {
	handed := slices.Clone(n.Move(partition).Handed)
	c := s.custody
	if c == nil {
		return handed
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, owner := range n.Data().Placement().Owners(partition) {
		if c.acknowledged[handoff{partition, owner}] && !slices.Contains(handed, owner) {
			handed = append(handed, owner)
		}
	}
	return handed
}

// owes reports whether the node has yet to hand off a partition. Nobody waits for a copy
// that it merely keeps.
func (s *Store) owes(n *eventual.Node, partition int) bool {
	return n.Holds(partition) && len(s.handed(n, partition)) < s.quorums().Replicas
}

// hasLeft is like [eventual.Node.HasLeft], but allows for the copies that the node keeps.
func (s *Store) hasLeft(n *eventual.Node) bool {
	changed, durable := n.Batches()
	return changed <= durable && !n.Data().Ring().Has(s.id) && s.status(n).Holding == 0
}
