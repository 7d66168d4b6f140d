package cluster

import (
	"cmp"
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
	// or the node loses its zone. In a store with a ReplicationFactor and three or
	// more regions, Config.Region takes the place of the zone.
	Zone string
}

// Change replaces the membership with members, while the store keeps serving.
// It migrates the eventual keys, then the causal keys, then the shards. New
// nodes must already be running with Config.Join. With a ReplicationFactor,
// Change waits until the nodes that leave are empty, and new nodes get their
// share of the shards after it has returned.
//
// The change is committed to the log of the first shard before any data moves. From
// then on the nodes complete it, even if the caller gives up or dies. A later
// Change replaces one that is in progress, and so can correct or undo it.
//
// A node that is being removed refuses causal and eventual writes, and then stops
// with replicated.ErrRemoved. Clients from [Dial] change nodes by themselves.
// If that node is down or partitioned, the store waits about 7 s for it, and then
// logs a warning. Writes that exist only on that node are missing until it runs
// and reaches the members again. It then hands them over, so start it once more.
// The wait is about 40 s if eventual keys have no quorum without the removed nodes.
//
// Call Change on a node that remains a member. After replicated.ErrUnknown, repeat
// the call to wait for the change. replicated.ErrMembers means that the membership
// is invalid and a retry will not help. If a member has been down since the others
// restarted, the caller may have to execute the change itself, and then only one may
// run at a time.
func (s *Store) Change(ctx context.Context, members ...Member) error {
	if err := s.check(members); err != nil {
		return fmt.Errorf("cluster: change membership: %w: %w", replicated.ErrMembers, err)
	}
	return s.change(ctx, func([]Member) []Member { return slices.Clone(members) }, byOperator)
}

// Edit is like [Store.Change], but names only the nodes that it adds and removes. So concurrent
// calls do not undo each other. A member that is added again gets its new address or zone.
func (s *Store) Edit(ctx context.Context, add []Member, remove []machine.NodeID) error {
	return s.change(ctx, edit(slices.Clone(add), slices.Clone(remove)), byOperator)
}

// edit returns a revision that is relative to the members, or to the target of the
// change in progress. So it is idempotent, and concurrent edits all take effect.
func edit(add []Member, remove []machine.NodeID) revision {
	return func(members []Member) []Member {
		zones := zonesOf(ringOf(members))
		members = slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return slices.Contains(remove, m.ID) || isMember(add, m.ID) })
		for _, m := range add {
			m.Zone = cmp.Or(m.Zone, zones[m.ID])
			members = append(members, m)
		}
		return members
	}
}

// A policy sees the current plan and its target before they are revised. It may refuse
// the revision, or set plan.Awaited.
type policy func(p *plan, before []Member) error

// byOperator allows any change, and lets it give up on any leaving node.
func byOperator(p *plan, _ []Member) error {
	p.Awaited = 0
	return nil
}

// A revision returns the wanted members, and leaves its argument unchanged.
type revision func([]Member) []Member

// satisfiedBy reports whether the revision neither adds nor removes a node.
func (revise revision) satisfiedBy(members []Member) bool {
	wanted := revise(members)
	return len(wanted) == len(members) && !slices.ContainsFunc(wanted, func(m Member) bool { return !isMember(members, m.ID) })
}

func (s *Store) change(ctx context.Context, revise revision, allow policy) error {
	for {
		p, changed, err := s.propose(ctx, revise, allow)
		if err != nil {
			return fmt.Errorf("cluster: change membership: %w", err)
		}
		if changed {
			err = s.decide(ctx, p)
		}
		switch {
		case err == nil:
			err = s.awaitChange(ctx, revise)
		case errors.Is(err, replicated.ErrVersion):
			err = s.changeUndecided(ctx, p)
		case errors.Is(err, errSuperseded):
			continue
		default:
			return fmt.Errorf("cluster: change membership: %w", err)
		}
		if err != nil {
			return unfinished{err}
		}
		return nil
	}
}

// propose returns the current plan with revised members, and whether that changes it.
func (s *Store) propose(ctx context.Context, revise revision, allow policy) (p plan, changed bool, err error) {
	if err := s.checkSplits(ctx); err != nil {
		return p, false, err
	}
	if p, err = s.currentPlan(ctx); err != nil {
		return p, false, err
	}
	before, err := s.target(ctx, p)
	if err != nil {
		return p, false, err
	}
	awaited := p.Awaited
	if err := allow(&p, before); err != nil {
		return p, false, err
	}
	members := revise(before)
	slices.SortFunc(members, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	if err := errors.Join(s.check(members), s.checkAdmissible(ctx, p, members)); err != nil {
		return p, false, fmt.Errorf("%w: %w", replicated.ErrMembers, err)
	}
	changed = !slices.Equal(p.Members, members) || p.Awaited != awaited
	p.retarget(s.memberIDs(), members, s.eventualQuorums(len(members)).Replicas)
	return p, changed, s.checkFactor(ctx, len(members))
}

// target returns the members that the store has once p is complete. Only those of a
// change in progress have addresses.
func (s *Store) target(ctx context.Context, p plan) ([]Member, error) {
	if p.Members != nil {
		return p.Members, nil
	}
	members, err := s.members(ctx, p)
	for i := range members {
		members[i].Address = ""
	}
	return members, outcome.NotApplied(err)
}

// awaitChange waits until no change is in progress, or one contradicts a revision.
func (s *Store) awaitChange(ctx context.Context, revise revision) error {
	for {
		p, err := s.currentPlan(ctx)
		var members []Member
		if err == nil {
			members, err = s.target(ctx, p)
		}
		switch {
		case err != nil && ctx.Err() != nil:
			return fmt.Errorf("%s: %w", s.progress(s.plan()), outcome.ContextErr(ctx))
		case err != nil:
			return err
		case p.Refused != "":
			return fmt.Errorf("%w: %s", replicated.ErrMembers, p.Refused)
		case !revise.satisfiedBy(members):
			return errSuperseded
		case p.Members == nil:
			return nil
		case ctx.Err() != nil: // a read under a lease still succeeds
			return fmt.Errorf("%s: %w", s.progress(p), outcome.ContextErr(ctx))
		}
		s.pause(ctx, followInterval) // the next round reports why it has ended early
	}
}

// progress describes the change in progress, as far as this node knows it.
func (s *Store) progress(p plan) string {
	text := fmt.Sprintf("the members are changing to %v", idsOf(ringOf(p.Members)))
	for _, id := range s.unreachable(idsOf(p.Ring)) {
		text += fmt.Sprintf("; node %d is unreachable", id)
	}
	if p.Awaited != 0 && p.awaits(p.Awaited) && len(s.unreachable([]machine.NodeID{p.Awaited})) > 0 {
		text += fmt.Sprintf("; node %d has stopped while leaving, and its eventual keys may be unavailable: restart it, or give them up by removing it", p.Awaited)
	}
	if obstacle := s.obstacle.Load(); obstacle != nil {
		text += "; " + *obstacle
	}
	return text
}

// changeUndecided executes a plan that the log cannot take, because a member has not
// announced its version. That can happen to the first plan of a store, if the member has
// been down since the others restarted. It must still be possible to replace that member.
func (s *Store) changeUndecided(ctx context.Context, p plan) error {
	if !s.changing.CompareAndSwap(false, true) {
		return errChanging
	}
	defer s.changing.Store(false)
	defer s.obstacle.Store(nil)
	if _, err := s.migrate(ctx, p); err != nil {
		return err
	}
	return s.reconfigure(ctx, p)
}

// checkSplits fails if this node has other splits, and so may not know all shards.
func (s *Store) checkSplits(ctx context.Context) error {
	return s.View(ctx, func(*kv.Txn) error { return nil })
}

// checkAdmissible rejects the nodes that cannot become members after p. A removed ID
// is admissible only if it is running again, as after an addition that was undone
// before the node had started.
func (s *Store) checkAdmissible(ctx context.Context, p plan, members []Member) error {
	for _, m := range members {
		switch known, is := replog.Find(s.first.Members(), m.ID); {
		case !is && m.Address == "":
			return fmt.Errorf("the new node %d has no address, expected host:port", m.ID)
		case known.Kind == replicated.Witness:
			return fmt.Errorf("node %d is a witness, which cannot become a voter", m.ID)
		case slices.Contains(p.Removed, m.ID) && (is && p.Members != nil || !is && !s.awaitsAdmission(ctx, m)):
			return fmt.Errorf("node %d was removed: use a node ID that the store has never had", m.ID)
		}
	}
	return nil
}

func (s *Store) awaitsAdmission(ctx context.Context, m Member) bool {
	ctx, cancel := s.rt.WithTimeout(ctx, leaveTimeout)
	defer cancel()
	status, err := replicated.FetchStatus(ctx, m.Address, s.server.Config().Client(1))
	return err == nil && status.ID == m.ID && status.Joining
}

// check rejects up front a membership that a later step would reject.
func (s *Store) check(members []Member) error {
	own := s.server.Host().Identity().Node
	if !slices.ContainsFunc(members, func(m Member) bool { return m.ID == own }) {
		return fmt.Errorf("node %d would remove itself: call Change on a node that remains a member", own)
	}
	for _, m := range members {
		if m.ID == 0 {
			return errors.New("there is a node 0, expected node IDs of at least 1")
		}
		if _, _, err := net.SplitHostPort(m.Address); err != nil && m.Address != "" {
			return fmt.Errorf("the address of node %d is %q, expected host:port", m.ID, m.Address)
		}
	}
	if len(members) < s.fewestMembers {
		return fmt.Errorf("got %d members, expected at least %d, the number of replicas of an eventual key", len(members), s.fewestMembers)
	}
	_, err := ring.New(ring.Config{Nodes: ringOf(members), Replicas: s.fewestMembers, Partitions: 1})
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

// unfinished is the error of a step. It is a replicated.ErrUnknown also if that
// step has had no effect, because earlier ones may have had.
type unfinished struct{ step error }

func (u unfinished) Error() string {
	return fmt.Sprintf("cluster: the membership change may be partly done: %v", u.step)
}

func (u unfinished) Is(target error) bool {
	return target == replicated.ErrUnknown || target != replicated.ErrNotApplied && errors.Is(u.step, target)
}

// followInterval is how often a node polls its own copy of the members, the plan or the map.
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
