package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// A membership change has two phases: migrate, which a later plan can undo, and
// reconfigure, which it cannot. Every step is idempotent, so any node can resume a
// change. Logs are changed one member at a time, so a delayed step of a former
// leader cannot remove a node that a later plan has added.

// leaving returns the members of a group that the current plan p removes.
func (s *Store) leaving(ctx context.Context, p plan, n *replicated.Node) (leave []machine.NodeID, _ error) {
	if err := n.Read(ctx, func() {}); err != nil {
		return nil, err
	}
	for _, m := range n.Members() {
		if p.removes(m.ID) {
			leave = append(leave, m.ID)
		}
	}
	return leave, s.confirm(ctx, p)
}

// migrate admits the new nodes, and moves the data off those that leave. It returns
// the nodes that are ready for removal, except for those in p.Removed.
func (s *Store) migrate(ctx context.Context, p plan) ([]machine.NodeID, error) {
	leave, err := s.leaving(ctx, p, s.first)
	if err != nil {
		return nil, err
	}
	// New nodes come first, so that all know their addresses.
	if err := s.step(ctx, func(ctx context.Context) error { return admit(ctx, s.first, p.Members) }); err != nil {
		return nil, err
	}
	if err := s.changeRing(ctx, p); err != nil {
		return nil, err
	}
	holders := slices.DeleteFunc(slices.Clone(leave), func(id machine.NodeID) bool { return slices.Contains(p.Removed, id) })
	if slices.Contains(holders, p.Awaited) && !s.isEmpty(ctx, p.Awaited) {
		return nil, fmt.Errorf("node %d has not handed over its eventual keys: restart it, or give them up with Store.Change", p.Awaited)
	}
	if err := s.handOver(ctx, holders, idsOf(p.Ring)); err != nil {
		return nil, err
	}
	_, err = s.drain(ctx, leave)
	return holders, err
}

// admit adds the missing members to a group as learners, and corrects addresses.
func admit(ctx context.Context, n *replicated.Node, members []Member) (err error) {
	for _, m := range members {
		if known, ok := replog.Find(n.Members(), m.ID); !ok {
			err = n.Add(ctx, replicated.Member{ID: m.ID, Address: m.Address, Kind: replicated.Learner})
		} else if m.Address != "" && m.Address != known.Address {
			err = n.SetAddress(ctx, m.ID, m.Address)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) changeRing(ctx context.Context, p plan) error {
	return s.step(ctx, func(ctx context.Context) error {
		if err := s.confirm(ctx, p); err != nil {
			return err
		}
		return s.eventual.Change(ctx, p.owners())
	})
}

// drain moves the shards of a placed store off some nodes.
func (s *Store) drain(ctx context.Context, leave []machine.NodeID) (placed bool, _ error) {
	err := s.step(ctx, func(ctx context.Context) error { return s.shards.Drain(ctx, leave...) })
	if errors.Is(err, shard.ErrStatic) {
		return false, nil
	}
	return true, err
}

// reconfigure gives the logs their new members. The first shard is the last, because
// the causal keys follow its members.
func (s *Store) reconfigure(ctx context.Context, p plan) error {
	leave, err := s.leaving(ctx, p, s.first)
	if err != nil {
		return err
	}
	for i, n := range slices.Backward(s.shards.Nodes()) {
		// A static store may get its directory at any time.
		if placed, err := s.drain(ctx, leave); err != nil {
			return err
		} else if placed {
			return s.step(ctx, func(ctx context.Context) error { return s.remove(ctx, s.first, leave) })
		}
		err := s.step(ctx, func(ctx context.Context) error { return s.reconfigureStatic(ctx, p, n) })
		// If this node leaves, the next leader checks the shards that have removed it.
		if left := p.removes(s.id) && errors.Is(err, replicated.ErrRemoved); err != nil && !left {
			return fmt.Errorf("shard %d: %w", i, err)
		}
	}
	return nil
}

// reconfigureStatic makes the plan's members the voters of a static shard.
func (s *Store) reconfigureStatic(ctx context.Context, p plan, n *replicated.Node) error {
	leave, err := s.leaving(ctx, p, n)
	if err != nil {
		return err
	}
	members := slices.Clone(p.Members)
	for i, m := range members {
		known, _ := replog.Find(s.first.Members(), m.ID)
		members[i].Address = cmp.Or(m.Address, known.Address)
	}
	if err := admit(ctx, n, members); err != nil {
		return err
	}
	for _, id := range idsOf(p.Ring) { // a dead learner would never catch up
		if known, ok := replog.Find(n.Members(), id); ok && known.Kind == replicated.Voter {
			continue
		}
		if err := n.Promote(ctx, id); err != nil {
			return err
		}
	}
	return s.remove(ctx, n, leave)
}

// remove removes nodes from a group: first the unreachable ones, so that the group
// keeps its majority, and this node last.
func (s *Store) remove(ctx context.Context, n *replicated.Node, leave []machine.NodeID) error {
	rank := func(id machine.NodeID) int {
		switch {
		case id == s.id:
			return 2
		case len(leave) > 1 && s.isEmpty(ctx, id):
			return 1
		}
		return 0
	}
	var ranked [3][]machine.NodeID
	for _, id := range leave {
		r := rank(id)
		ranked[r] = append(ranked[r], id)
	}
	for _, id := range slices.Concat(ranked[:]...) {
		if err := n.Remove(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// step repeats f while it times out, and reports what it waits for.
func (s *Store) step(ctx context.Context, f func(context.Context) error) error {
	for {
		attempt, cancel := s.rt.WithTimeout(ctx, max(stepTimeout/4, 10*s.server.Config().ElectionTimeout))
		err := f(attempt)
		expired := attempt.Err() != nil && ctx.Err() == nil
		if cancel(); err == nil || !expired {
			return err
		}
		s.reportObstacle(err)
	}
}
