package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/ring"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Member is a node of a store.
type Member struct {
	ID machine.NodeID
	// Address is the host:port at which peers reach the node. It is required only
	// for a new node.
	Address string
	// Zone is the node's failure domain; the replicas of an eventual key are
	// spread across zones (see package kv/ring). Set Zone in every call to Change,
	// or the node loses its zone.
	Zone string
}

// Change replaces the membership with members, while the store keeps serving.
// It migrates the eventual keys, then the causal keys, then the shards. New
// nodes must already be running with Config.Join. With a ReplicationFactor,
// Change waits until the nodes that leave are empty, and new nodes get their
// share of the shards after it has returned.
//
// A removed node stops with replicated.ErrRemoved, so drain the clients in its
// process first. Clients from [Dial] change nodes by themselves.
// If that node is down or partitioned, Change waits about 7 s for it, and then
// logs a warning. Writes that exist only on that node are lost, including those
// that it accepts until it learns of its removal, so keep it stopped.
// The wait is longer if the node fails during the change.
//
// Call Change on a node that remains a member, and run only one change at a
// time. After replicated.ErrUnknown the change may be partly done: retry with
// the same members, correcting a new node's address if necessary.
// replicated.ErrMembers means that the membership is invalid and a retry will
// not help.
func (s *Store) Change(ctx context.Context, members ...Member) error {
	if err := s.check(members); err != nil {
		return fmt.Errorf("cluster: change membership: %w: %w", replicated.ErrMembers, err)
	}
	// A view fails if this node has other splits, and so may not know all shards.
	if err := s.View(ctx, func(*kv.Txn) error { return nil }); err != nil {
		return fmt.Errorf("cluster: change membership: %w", err)
	}
	// This node may have missed an earlier change, or a part of this one.
	first := s.shards.Nodes()[0]
	if err := first.Read(ctx, func() {}); err != nil {
		return fmt.Errorf("cluster: change membership: %w; %s", err, lostMajority)
	}
	if err := s.checkFactor(ctx, len(members)); err != nil {
		return fmt.Errorf("cluster: change membership: %w", err)
	}
	if err := s.change(ctx, first.Members(), members); err != nil {
		return unfinished{err}
	}
	return nil
}

// check rejects up front a membership that a later step would reject.
func (s *Store) check(members []Member) error {
	own := s.server.Host().Identity().Node
	if !slices.ContainsFunc(members, func(m Member) bool { return m.ID == own }) {
		return fmt.Errorf("node %d would remove itself: call Change on a node that remains a member", own)
	}
	for _, m := range members {
		if _, _, err := net.SplitHostPort(m.Address); err != nil && m.Address != "" {
			return fmt.Errorf("the address of node %d is %q, expected host:port", m.ID, m.Address)
		}
	}
	if len(members) < s.replicas {
		return fmt.Errorf("got %d members, expected at least %d, the number of replicas of an eventual key", len(members), s.replicas)
	}
	_, err := ring.New(ring.Config{Nodes: ringOf(members), Replicas: s.replicas, Partitions: 1})
	return err
}

// checkFactor rejects a change that shrinks the store below its replication
// factor.
func (s *Store) checkFactor(ctx context.Context, members int) error {
	status, err := s.eventual.Status(ctx)
	if err != nil {
		return outcome.NotApplied(err)
	}
	// Unlike the first shard, the ring never has both a node and its replacement.
	size := len(status.Nodes)
	if status.Version == 0 { // Eventual.Nodes may leave some out
		size = len(s.server.Host().Identity().Nodes)
	}
	if l := s.shards.Layout(); members < min(l.ReplicationFactor, len(l.Members), size) {
		return fmt.Errorf("%w: got %d members, expected at least %d, the ReplicationFactor", replicated.ErrMembers, members, l.ReplicationFactor)
	}
	return nil
}

func ringOf(members []Member) (nodes []ring.Node) {
	for _, m := range members {
		nodes = append(nodes, ring.Node{ID: m.ID, Zone: m.Zone})
	}
	return nodes
}

// change runs the steps of Change. Each step is idempotent.
func (s *Store) change(ctx context.Context, before []replicated.Member, members []Member) error {
	var voters []replicated.Member
	var stay, leave []machine.NodeID
	for _, m := range members {
		voters, stay = append(voters, replicated.Member{ID: m.ID, Address: m.Address}), append(stay, m.ID)
	}
	for _, m := range before {
		if !slices.Contains(stay, m.ID) {
			leave = append(leave, m.ID)
		}
	}
	// New nodes come first, so that all know their addresses.
	for _, m := range voters {
		// An earlier call may have added the learner with a mistyped address.
		known, ok := replog.Find(before, m.ID)
		corrects := m.Address != "" && m.Address != known.Address
		if ok && corrects && s.shards.Layout().Version > 0 { // the policy may have made it a voter
			if err := s.shards.Nodes()[0].SetAddress(ctx, m.ID, m.Address); err != nil {
				return err
			}
		} else if !ok || known.Kind == replicated.Learner && corrects {
			m.Kind = replicated.Learner
			if err := s.shards.Nodes()[0].Add(ctx, m); err != nil {
				return err
			}
		}
	}
	if err := s.eventual.Change(ctx, ringOf(members)); err != nil {
		return err
	}
	if err := s.handOver(ctx, leave, stay); err != nil {
		return err
	}
	// The first shard is the last: the causal keys follow its members. A static
	// store may get its directory at any time.
	for i, n := range slices.Backward(s.shards.Nodes()) {
		if err := s.shards.Drain(ctx, leave...); err == nil {
			return s.finishPlaced(ctx, members, leave)
		} else if !errors.Is(err, shard.ErrStatic) {
			return err
		}
		if err := n.Change(ctx, voters...); err != nil {
			return fmt.Errorf("shard %d: %w", i, err)
		}
	}
	return nil
}

// finishPlaced removes the drained nodes. It also corrects the addresses of voters,
// in case the store was still static when the change began.
func (s *Store) finishPlaced(ctx context.Context, members []Member, drained []machine.NodeID) error {
	for _, m := range members {
		if known, ok := replog.Find(s.first.Members(), m.ID); ok && m.Address != "" && m.Address != known.Address {
			if err := s.first.SetAddress(ctx, m.ID, m.Address); err != nil {
				return err
			}
		}
	}
	for _, id := range drained {
		if err := s.shards.Nodes()[0].Remove(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// unfinished is the error of a step. It is a replicated.ErrUnknown also if that
// step has had no effect, because earlier ones may have had.
type unfinished struct{ step error }

func (u unfinished) Error() string {
	return fmt.Sprintf("cluster: the membership change may be partly done: %v", u.step)
}

func (u unfinished) Is(target error) bool {
	return target == replicated.ErrUnknown || target != replicated.ErrNotApplied && errors.Is(u.step, target)
}

// followInterval is how often the causal store's peer list is updated.
const followInterval = 200 * time.Millisecond

// followMembers gives the causal keys the members of the first shard as peers,
// until the node stops.
func (s *Store) followMembers() {
	tick := s.rt.NewTicker(followInterval)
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
		case <-sched.Case(s.rt, s.done):
			return
		case <-sched.Wait(s.rt, tick.C):
		}
	}
}
