package group

import (
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

const (
	// deadAfter is how long a node that is removed from the ring may be silent
	// before the others stop waiting for its data.
	deadAfter = 30 * time.Second
	// stallTimeout is how long partitions must be stranded, with the whole ring
	// reachable, before they are salvaged.
	stallTimeout = 10 * time.Second
	// healTicks is the number of heartbeats between two calls of heal.
	healTicks = 5
)

// stall is a period in which the ring, the survivors and a node's stranded partitions
// do not change. Only the group's goroutine uses it.
type stall struct {
	since     time.Time
	epoch     eventual.Epoch
	stranded  []int
	survivors []machine.NodeID
	salvaging bool
	approval  *approval
}

// approver reports whether the data of some former owners may be given up. It may
// block for a limited time, and is called again after a refusal.
type approver = func(silent []machine.NodeID) bool

// approval is one call of an approver.
type approval struct{ granted, refused atomic.Bool }

// SetApprover is for Tenet's own kv/cluster, which decides when its eventual store
// gives up the data of silent nodes.
func (s *Store) SetApprover(_ private.Key, approve approver) { s.approver.Store(&approve) }

// ExpectReturns is for Tenet's own kv/cluster, which takes silent nodes out of the ring by
// itself, and only while all keys have a quorum. If such a node can have the only copy of
// an acknowledged write, the store then starts no salvage merely to drop tombstones.
//
// A salvage covers all writes of the absent nodes that an entry has seen, and a context
// also stands for writes to other keys. If the node returned with those, the owners would
// take them for deleted.
func (s *Store) ExpectReturns(private.Key) { s.expectsReturns.Store(true) }

// quorumMayBeAbsent reports whether a key can have its quorums without any of the nodes
// that have acknowledged one of its writes.
func (s *Store) quorumMayBeAbsent() bool {
	q := s.quorums()
	mayBeAbsent := q.Replicas - max(q.Read, q.Write)
	return s.config.Sloppy || q.Write <= mayBeAbsent
}

// needsSalvage reports whether a partition is stranded, and must not stay so.
func (s *Store) needsSalvage(n *eventual.Node, partition int, survivors []machine.NodeID) bool {
	if s.expectsReturns.Load() && s.quorumMayBeAbsent() {
		return n.Joins(partition)
	}
	return n.Stranded(partition, survivors)
}

// seekApproval reports whether the stall may end with a salvage. It does not block.
func (s *Store) seekApproval(r eventual.Ring) bool {
	st, approve := &s.stall, s.approver.Load()
	if approve == nil {
		return true
	}
	if st.approval != nil && !st.approval.refused.Load() {
		return st.approval.granted.Load()
	}
	var silent []machine.NodeID
	for _, n := range r.Previous {
		if !slices.Contains(st.survivors, n.ID) {
			silent = append(silent, n.ID)
		}
	}
	a := new(approval)
	st.approval = a
	s.rt.Go(func() {
		granted := (*approve)(silent)
		a.granted.Store(granted)
		a.refused.Store(!granted)
	})
	return false
}

// heal returns the request that resolves a conflict of rings, adds copies, or begins or ends a
// salvage. It returns nil if none is due.
func (s *Store) heal(m machine.Machine) machine.Op {
	n, st := m.(*eventual.Node), &s.stall
	r, epoch := n.Data().Ring(), n.Data().Epoch()
	if s.peers.outranks(epoch) {
		return eventual.Change{Nodes: r.Nodes}
	}
	if s.mayAddCopies(n) {
		return eventual.Change{Nodes: r.Nodes, Replicas: s.replicasFor(r.Nodes)}
	}
	survivors, calm := s.survivors(r, epoch)
	if epoch != st.epoch || !slices.Equal(survivors, st.survivors) {
		// The wait starts again, because after a pause of this node all others seem dead.
		salvaging := st.salvaging
		*st = stall{epoch: epoch, survivors: survivors}
		if salvaging {
			return eventual.Salvage{}
		}
	}
	if !calm {
		st.stranded = nil
		return nil
	}
	var stranded []int
	for p := range s.config.Partitions {
		if s.needsSalvage(n, p, survivors) {
			stranded = append(stranded, p)
		}
	}
	if !slices.Equal(stranded, st.stranded) {
		st.since, st.stranded = s.rt.Now(), stranded
	}
	idle := slices.ContainsFunc(stranded, func(p int) bool { return n.Move(p).Survivors == nil })
	if !idle || s.rt.Since(st.since) < stallTimeout || !s.seekApproval(r) {
		return nil
	}
	st.salvaging = true
	s.reportLoss(n, survivors)
	return eventual.Salvage{Survivors: survivors}
}

// outranks reports whether concurrent changes have left a peer with another ring of
// the same version, and this node's ring wins. All nodes with the winning ring make
// the same successor.
//
// The other nodes adopt that successor, and copy their partitions again.
func (p *peers) outranks(own eventual.Epoch) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, peer := range p.all {
		if other := peer.last.epoch; own.Version > 0 && other.Version == own.Version && other.Fingerprint < own.Fingerprint {
			return true
		}
	}
	return false
}

// dead reports whether a node has been silent for deadAfter. p.mu is held.
func (p *peers) dead(id machine.NodeID) bool { return p.rt.Since(p.heard[id]) >= deadAfter }

// survivors returns the ring's nodes and all others that are not dead, in order. They
// are calm if all are reachable, and those outside the ring have handed off their data.
func (s *Store) survivors(r eventual.Ring, epoch eventual.Epoch) (survivors []machine.NodeID, calm bool) {
	p := &s.peers
	p.mu.Lock()
	defer p.mu.Unlock()
	p.heard[s.id] = s.rt.Now()
	maps.DeleteFunc(p.heard, func(id machine.NodeID, _ time.Time) bool { return !r.Has(id) && p.dead(id) })
	v := p.view.Load()
	survivors = slices.Sorted(maps.Keys(p.heard))
	pending := func(id machine.NodeID) bool {
		peer := p.all[id]
		return !r.Has(id) && (peer == nil || peer.last.holds || peer.last.epoch != epoch && peer.last.epoch.Version > 0)
	}
	return survivors, v.epoch == epoch && len(v.suspects) == 0 && s.rt.Since(s.started) >= deadAfter && !slices.ContainsFunc(survivors, pending)
}

// reportLoss reports the partitions that a salvage takes over without a whole write
// quorum of their previous owners.
func (s *Store) reportLoss(n *eventual.Node, survivors []machine.NodeID) {
	previous := s.protocol.Quorums(n.Data().Ring().PreviousReplicas())
	before, err := ring.New(ring.Config{Nodes: n.Data().Ring().Previous, Replicas: previous.Replicas, Partitions: s.config.Partitions})
	if err != nil { // the first ring has no predecessor
		return
	}
	var lost, doubtful []int
	for p := range s.config.Partitions {
		dead := slices.DeleteFunc(slices.Clone(before.Owners(p)), func(id machine.NodeID) bool { return slices.Contains(survivors, id) })
		missing := len(dead)
		if slices.Contains(before.Owners(p), s.id) && !n.Data().Giving(p) { // it was already waiting in that ring
			missing++
		}
		switch {
		case !n.Joins(p) || len(dead) == 0:
		case missing == previous.Replicas:
			lost = append(lost, p)
		case missing >= previous.Write:
			doubtful = append(doubtful, p)
		}
	}
	if len(doubtful) > 0 {
		s.logger.Error("the last eventual writes to some partitions may be lost: a write quorum of their owners was removed while down", "partitions", doubtful)
	}
	if len(lost) > 0 {
		s.logger.Error("the eventual keys of some partitions are lost: all their owners were removed while down", "partitions", lost)
		earlier, _ := s.lost.Load().([]int)
		s.lost.Store(slices.Compact(slices.Sorted(slices.Values(slices.Concat(earlier, lost)))))
	}
}
