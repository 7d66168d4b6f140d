package group

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// Status is the state of one node.
type Status struct {
	// Version is the version of the node's ring, and Nodes lists the ring's
	// members.
	Version uint64
	Nodes   []ring.Node
	// Replicas is the number of owners of each key in the ring.
	Replicas int
	// Previous lists the members of the ring before.
	Previous []ring.Node
	// Suspects lists the ring members that are suspected to be down.
	Suspects []machine.NodeID
	// Entries counts the keys that the node stores, including tombstones and
	// hints.
	Entries int
	// Joining counts the partitions that the node owns but has not received yet.
	// Holding counts the partitions that the node stores but does not own, and has
	// yet to hand off.
	Joining, Holding int
	// Unavailable counts the partitions whose owners have no read or no write quorum
	// without the suspects and the nodes that are still receiving any partition.
	Unavailable int
}

// Status returns the state of this node.
func (s *Store) Status(ctx context.Context) (Status, error) {
	var status Status
	if err := s.group.Look(ctx, func(m machine.Machine) { status = s.status(m.(*eventual.Node)) }); err != nil {
		return Status{}, fmt.Errorf("eventual: status: %w", err)
	}
	status.Nodes, status.Suspects = slices.Clone(status.Nodes), slices.Clone(status.Suspects)
	status.Previous = slices.Clone(status.Previous)
	absent := slices.Concat(status.Suspects, s.peers.joining())
	if status.Joining > 0 {
		absent = append(absent, s.id)
	}
	status.Unavailable = s.unavailable(absent)
	return status, nil
}

func (s *Store) status(n *eventual.Node) Status {
	r := n.Data().Ring()
	status := Status{Version: r.Version, Nodes: r.Nodes, Previous: r.Previous, Replicas: r.Replicas, Suspects: s.peers.view.Load().suspects}
	for p := range s.config.Partitions {
		status.Entries += n.Data().Len(p)
		if n.Joins(p) {
			status.Joining++
		}
		if s.owes(n, p) {
			status.Holding++
		}
	}
	return status
}

// unavailable counts the partitions that have no quorum of owners without some nodes.
func (s *Store) unavailable(absent []machine.NodeID) (partitions int) {
	v := view{placement: s.peers.view.Load().placement, suspects: absent}
	for p := range s.config.Partitions {
		if v.trusted(v.placement.Owners(p)) < max(s.quorums().Read, s.quorums().Write) {
			partitions++
		}
	}
	return partitions
}

// InRing reports whether this node is a member of the latest ring that it knows.
// It does not block.
func (s *Store) InRing() bool { return s.RingHas(s.id) }

// RingHas is like [Store.InRing], for any node.
func (s *Store) RingHas(id machine.NodeID) bool { return s.peers.view.Load().ring.Has(id) }

// HasLeft reports whether this node is outside the ring and has handed off all
// its data. InRing then stays false, even after a restart, unless a Change adds
// the node again.
func (s *Store) HasLeft(ctx context.Context) (bool, error) {
	var left bool
	if err := s.group.Look(ctx, func(m machine.Machine) { left = s.hasLeft(m.(*eventual.Node)) }); err != nil {
		return false, fmt.Errorf("eventual: status: %w", err)
	}
	return left, nil
}

// Change replaces the ring's members while the store keeps serving. Start the
// new nodes first, with the same Config as the others, and call Change on a
// member of the current ring. Reads that are in flight when their node adopts
// the new ring are retried.
//
// Change waits until all the given nodes are reachable, the previous change has
// finished, and every moving partition has enough available owners. It then
// installs the new ring. It returns once the new owners have stored their data
// and each leaving node has handed off its data or is suspected to be down. The
// leaving nodes can then be stopped.
//
// A leaving node that is silent for 30 s is presumed dead. Its partitions are then
// rebuilt from all other nodes, and writes that only dead nodes have are lost.
// The new owners log that as an error if it can affect acknowledged writes.
//
// After an error, call Change again to resume or undo it. Of two concurrent changes
// one wins, and some keys may be unavailable for a while.
// That can last 10 s or more. During any change, writes that are in flight can
// fail with rsm.ErrUnknown.
func (s *Store) Change(ctx context.Context, nodes []ring.Node) error {
	if err := s.change(ctx, slices.Clone(nodes)); err != nil {
		return fmt.Errorf("eventual: change membership: %w", err)
	}
	return nil
}

func (s *Store) change(ctx context.Context, nodes []ring.Node) error {
	replicas := s.replicasFor(nodes)
	next, err := ring.New(ring.Config{Nodes: nodes, Replicas: replicas, Partitions: s.config.Partitions})
	if err != nil {
		return outcome.NotApplied(err)
	}
	version, err := s.settle(ctx, nodes, next, false)
	if err != nil {
		return outcome.NotApplied(err)
	}
	if sameNodes(s.peers.view.Load().ring.Nodes, nodes) {
		if err := s.awaitHeartbeats(ctx, nodes); err != nil { // another node may just have begun a change
			return outcome.NotApplied(err)
		}
	} else {
		send := func(id machine.RequestID) {
			s.group.Decide(id, func(m machine.Machine) machine.Op {
				if m.(*eventual.Node).Data().Ring().Version == version {
					return eventual.Change{Nodes: nodes, Replicas: replicas}
				}
				s.runner.Reject(id, errRingChanged)
				return nil
			})
		}
		if err := failure(s.runner.Do(ctx, host.Request{Send: send, Deadline: s.rt.Now().Add(s.timeout)})); err != nil {
			return err
		}
	}
	if _, err := s.settle(ctx, nodes, next, true); err != nil {
		return outcome.Unknown(err)
	}
	return nil
}

// awaitHeartbeats waits for two more heartbeats of each node. The first may already
// be in flight.
func (s *Store) awaitHeartbeats(ctx context.Context, nodes []ring.Node) error {
	count := func(id machine.NodeID) int {
		s.peers.mu.Lock()
		defer s.peers.mu.Unlock()
		return s.peers.watch(id).beats
	}
	others := slices.DeleteFunc(slices.Clone(nodes), func(n ring.Node) bool { return n.ID == s.id })
	before := make([]int, len(others))
	for i, n := range others {
		before[i] = count(n.ID)
	}
	for i, n := range others {
		for count(n.ID) < before[i]+2 {
			if err := errors.Join(outcome.ContextErr(ctx), s.group.Err()); err != nil {
				return fmt.Errorf("node %d is unreachable: %w", n.ID, err)
			}
			s.rt.Sleep(settlePause)
		}
	}
	return nil
}

// settlePause is the interval between checks of the peers' heartbeats.
const settlePause = 20 * time.Millisecond

// settle waits until the given nodes have this node's ring, are not joining any
// partition, and could fetch the partitions that they own in next. It returns
// that ring's version. With leaving, all other reachable nodes must also have
// handed off their data.
func (s *Store) settle(ctx context.Context, nodes []ring.Node, next *ring.Ring, leaving bool) (version uint64, err error) {
	var late error
	for {
		var own heartbeat
		if err := s.group.Look(ctx, func(m machine.Machine) { own = s.heartbeat(m.(*eventual.Node)) }); err != nil {
			return 0, errors.Join(late, err)
		}
		if v := s.peers.view.Load(); leaving && v.epoch == own.epoch && !sameNodes(v.ring.Nodes, nodes) {
			return 0, errRingChanged
		}
		if late = s.unsettled(own, nodes, next, leaving); late == nil {
			return own.epoch.Version, nil
		}
		select {
		case <-sched.Case(s.rt, ctx.Done()):
			return 0, fmt.Errorf("%w: %w", late, outcome.ContextErr(ctx))
		case <-sched.Wait(s.rt, s.rt.After(settlePause)):
		}
	}
}

// unsettled returns the condition that settle is waiting for, or nil.
func (s *Store) unsettled(own heartbeat, nodes []ring.Node, next *ring.Ring, leaving bool) error {
	s.peers.mu.Lock()
	defer s.peers.mu.Unlock()
	v := s.peers.view.Load()
	if v.epoch != own.epoch || leaving && !sameNodes(v.ring.Nodes, nodes) {
		return errRingChanged
	}
	said := map[machine.NodeID]heartbeat{s.id: own}
	for id, peer := range s.peers.all {
		if !slices.Contains(v.suspects, id) {
			said[id] = peer.last
		}
	}
	first := s.protocol.Empty(s.id).(*eventual.Storage).Epoch()
	// A node that has started with other settings might never take the ring.
	foreign := func(h heartbeat) bool { return h.epoch.Version == 0 && h.epoch != own.epoch && h.epoch != first }
	forced := s.abandons(v, nodes)
	for _, n := range nodes {
		if n.ID != s.id && !v.ring.Has(s.id) { // two nodes outside the ring exchange no heartbeats by themselves
			s.peers.watch(n.ID)
		}
		switch h := said[n.ID]; {
		case !h.sent:
			return fmt.Errorf("node %d is unreachable", n.ID)
		case h.epoch.Version > own.epoch.Version || v.ring.Has(n.ID) && h.epoch != own.epoch:
			return fmt.Errorf("node %d has a different ring", n.ID)
		case foreign(h):
			return fmt.Errorf("node %d was started with different Nodes, Replicas or Partitions", n.ID)
		case v.ring.Has(n.ID) && h.joins && !forced:
			return fmt.Errorf("node %d is still receiving partitions", n.ID)
		}
	}
	stranger := func(id machine.NodeID) bool {
		return foreign(said[id]) && !eventual.Ring{Nodes: v.ring.Previous}.Has(id)
	}
	for _, id := range slices.Sorted(maps.Keys(said)) {
		if h := said[id]; leaving && h.sent && !v.ring.Has(id) && !stranger(id) && (h.epoch != own.epoch || h.holds) {
			return fmt.Errorf("node %d has not handed over its partitions", id)
		}
	}
	if forced {
		return nil
	}
	return s.unsourced(v, next, func(id machine.NodeID) bool { h := said[id]; return h.sent && h.epoch == own.epoch && !h.joins })
}

// abandons reports whether a change removes suspects, and all of those are dead. It
// cannot wait for transfers that may depend on them. s.peers.mu is held.
func (s *Store) abandons(v *view, nodes []ring.Node) bool {
	removed := slices.DeleteFunc(slices.Clone(v.suspects), eventual.Ring{Nodes: nodes}.Has)
	return len(removed) > 0 && !slices.ContainsFunc(removed, func(id machine.NodeID) bool { return !s.peers.dead(id) })
}

// unsourced returns an error if a partition has a new owner in next, and too few
// of its owners are ready to give it. An owner that has not got a partition when
// the ring changes never gets it, so the new one would need a salvage.
func (s *Store) unsourced(v *view, next *ring.Ring, ready func(machine.NodeID) bool) error {
	for p := range s.config.Partitions {
		owners := v.placement.Owners(p)
		hasNewOwner := slices.ContainsFunc(next.Owners(p), func(id machine.NodeID) bool { return !slices.Contains(owners, id) })
		if !hasNewOwner && next.Replicas() >= v.quorums.Replicas {
			continue
		}
		if late := slices.DeleteFunc(slices.Clone(owners), ready); len(owners)-len(late) < v.quorums.Sources {
			return fmt.Errorf("partition %d must be copied from %d of its owners %v, but %v are unreachable or still receiving partitions", p, v.quorums.Sources, owners, late)
		}
	}
	return nil
}

// sameNodes reports whether two lists without duplicates have the same nodes.
func sameNodes(a, b []ring.Node) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(n ring.Node) bool { return !slices.Contains(b, n) })
}
