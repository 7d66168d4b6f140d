package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Member is a node of a store.
type Member struct {
	ID machine.NodeID
	// Address is where the other nodes reach it. Only a new node needs one.
	Address string
	// Zone keeps the replicas of an eventual key apart: see package kv/ring.
	Zone string
}

// Change makes these nodes the members, and removes all others. New nodes must
// run, with Config.Join. It moves the eventual keys and then each shard, while the
// store serves. A node that was removed stops with replicated.ErrRemoved. Take its
// clients away first: a causal write that it has not passed on by then is lost.
//
// Call Change at a node that stays, and at one at a time. After an error a part
// may be done: call it again with the same members.
func (s *Store) Change(ctx context.Context, members ...Member) error {
	own := s.server.Host().Identity().Node
	if !slices.ContainsFunc(members, func(m Member) bool { return m.ID == own }) {
		return fmt.Errorf("cluster: change the members: %w: node %d would remove itself: ask a node that stays", replicated.ErrMembers, own)
	}
	var nodes []ring.Node
	var voters []replicated.Member
	for _, m := range members {
		nodes = append(nodes, ring.Node{ID: m.ID, Zone: m.Zone})
		voters = append(voters, replicated.Member{ID: m.ID, Address: m.Address})
	}
	// New nodes come first, so that all know their addresses.
	first := s.shards.Nodes()[0]
	for _, m := range voters {
		if !slices.ContainsFunc(first.Members(), func(known replicated.Member) bool { return known.ID == m.ID }) {
			m.Kind = replicated.Learner
			if err := first.Add(ctx, m); err != nil {
				return fmt.Errorf("cluster: add node %d: %w", m.ID, err)
			}
		}
	}
	if err := s.eventual.Change(ctx, nodes); err != nil {
		return fmt.Errorf("cluster: %w", err)
	}
	// The first shard is the last: the causal keys follow its members.
	for i, n := range slices.Backward(s.shards.Nodes()) {
		if err := n.Change(ctx, voters...); err != nil {
			return fmt.Errorf("cluster: change the members of shard %d: %w", i, err)
		}
	}
	return nil
}

// followInterval is how often the causal keys are told of other members.
const followInterval = 200 * time.Millisecond

// followMembers gives the causal keys the members of the first shard as peers,
// until the node stops.
func (s *Store) followMembers() {
	tick := time.NewTicker(followInterval)
	defer tick.Stop()
	var told map[machine.NodeID]string
	for {
		peers := map[machine.NodeID]string{}
		for _, m := range s.shards.Nodes()[0].Members() {
			peers[m.ID] = m.Address
		}
		if !maps.Equal(peers, told) && s.causal.SetPeers(context.Background(), peers) == nil {
			told = peers
		}
		select {
		case <-s.done:
			return
		case <-tick.C:
		}
	}
}
