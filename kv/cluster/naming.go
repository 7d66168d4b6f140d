package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// departureTimeout limits how long a named node waits for its data to move.
const departureTimeout = 5 * time.Minute

// named is the membership of a node with a name, as a roster.Service.
type named struct {
	*Store
	roster *roster.Roster
	// firstRing is Config.Eventual.Nodes.
	firstRing []ring.Node
	// admitted is set once the node has seen itself among the members.
	admitted atomic.Bool
}

func (n *named) run() { n.roster.Run(n.server.Host(), n, n.deadAfter) }

// leave waits until the node is removed, if it may be. It leaves a fifth of the time
// for the rest of the shutdown.
func (n *named) leave(ctx context.Context) {
	limit := departureTimeout
	if end, ok := ctx.Deadline(); ok {
		limit = min(limit, n.rt.Until(end)/5*4)
	}
	ctx, cancel := n.rt.WithTimeout(ctx, limit)
	defer cancel()
	n.roster.Leave(ctx, n)
}

// View implements roster.Service. The members that are being removed are not active.
func (n *named) View() roster.View {
	p, present := n.plan(), n.first.Members()
	_, member := replog.Find(present, n.id)
	if member {
		n.admitted.Store(true)
	}
	v := roster.View{Zone: n.zone, Changing: p.Members != nil || !member, Removed: errors.Is(n.first.Err(), replicated.ErrRemoved)}
	v.Joining = !n.admitted.Load() && !v.Removed && n.server.Host().Identity().Joined()
	v.Leader, _ = n.first.Leader()
	v.Gone = p.gone()
	v.MinSize = max(n.fewestMembers, n.shards.Layout().ReplicationFactor)
	zones := zonesOf(p.Ring, p.Dead)
	for _, m := range p.Members {
		known, _ := replog.Find(present, m.ID)
		v.Members = append(v.Members, roster.Member{ID: m.ID, Address: cmp.Or(m.Address, known.Address), Zone: m.Zone, Active: true})
	}
	for _, m := range present {
		if !isMember(p.Members, m.ID) {
			active := p.Members == nil
			partial := active && n.isPartial(p, m.ID)
			v.Members = append(v.Members, roster.Member{ID: m.ID, Address: m.Address, Zone: zones[m.ID], Active: active, Partial: partial})
		}
	}
	slices.SortFunc(v.Members, func(a, b roster.Member) int { return cmp.Compare(a.ID, b.ID) })
	return v
}

// isPartial reports whether a member of the first shard is missing from another part
// of the store. No leader resumes a change that the log could not take (see
// changeUndecided), so only its effects show that it was interrupted.
func (n *named) isPartial(p plan, id machine.NodeID) bool {
	if inRing(p.Dead, id) { // no change adds it anywhere before it has returned
		return false
	}
	return n.missesRing(p, id) || n.missesStaticShard(id)
}

// missesRing reports whether a member should own eventual keys, and will get none.
func (n *named) missesRing(p plan, id machine.NodeID) bool {
	// The leader installs the ring of a plan by itself.
	if n.eventual.RingHas(id) || inRing(p.Ring, id) {
		return false
	}
	// A store that has moved to names may leave out some of its first nodes on purpose.
	first := slices.Contains(n.server.Host().Identity().Nodes, id)
	omitted := first && len(n.firstRing) > 0 && !inRing(n.firstRing, id)
	return !omitted
}

// missesStaticShard reports whether a member has no vote in a shard of a static store.
func (n *named) missesStaticShard(id machine.NodeID) bool {
	if n.shards.Layout().Version != 0 {
		return false
	}
	return slices.ContainsFunc(n.shards.Nodes(), func(replica *replicated.Node) bool {
		m, member := replog.Find(replica.Members(), id)
		return !member || m.Kind == replicated.Learner
	})
}

// Log implements roster.Service. The host of a store detects an old copy by itself,
// and the roster acts on that at the next start.
func (n *named) Log(context.Context) *roster.Log { return nil }

// Take implements roster.Service. A retired node is removed.
func (n *named) Take(ctx context.Context, step roster.Step) error {
	if err := n.unready(); err != nil {
		return err
	}
	// Without a plan in the log, this call may have to execute the whole change. If that
	// needs a dead node, more time would only put off the step that replaces the node.
	if n.shards.Register(private.Key{}).Value() == "" && !n.awaitsUnreachable(step) {
		var cancel context.CancelFunc
		ctx, cancel = n.rt.WithTimeout(context.WithoutCancel(ctx), stepTimeout/2)
		defer cancel()
	}
	var add []Member
	if step.Admit != 0 {
		add = []Member{{ID: step.Admit, Address: step.Address, Zone: step.Zone}}
	}
	return n.change(ctx, edit(add, append(slices.Clone(step.Remove), step.Retire)), func(p *plan, before []Member) error {
		// With few copies or large quorums, eventual keys may have no quorum without the leaving node.
		if q := n.eventualQuorums(len(before)); step.Retire != 0 && max(q.Read, q.Write) == q.Replicas {
			p.Awaited = step.Retire
		}
		return n.checkStep(ctx, step, p.Members != nil, before)
	})
}

// awaitsUnreachable reports whether a member that stays after a step is unreachable.
// A change waits for all of those.
func (n *named) awaitsUnreachable(step roster.Step) bool {
	stays := func(id machine.NodeID) bool { return id != step.Retire && !slices.Contains(step.Remove, id) }
	return slices.ContainsFunc(n.unreachable(n.memberIDs()), stays)
}

// checkStep returns why a step must wait. Nodes join and leave one at a time, so that
// no key loses its quorum if they die midway.
func (n *named) checkStep(ctx context.Context, step roster.Step, changing bool, before []Member) error {
	active := make([]roster.Member, len(before))
	for i, m := range before {
		active[i] = roster.Member{ID: m.ID, Active: true}
	}
	stays := func(id machine.NodeID) bool { return isMember(before, id) }
	joins := step.Admit != 0 && !stays(step.Admit) && !slices.Contains(n.memberIDs(), step.Admit)
	// The change in progress may wait for a dead node that cannot be removed without a spare.
	needsSpare := len(before) <= step.Floor && len(n.unreachable(idsOf(ringOf(before)))) > 0
	switch {
	case !step.Allowed(active):
		return fmt.Errorf("fewer than %d members would remain", step.Floor)
	case slices.ContainsFunc(step.Remove, stays):
		return n.checkDispensable(ctx, step.Remove)
	case changing && (stays(step.Retire) || joins && !needsSpare):
		return errChanging
	}
	return nil
}

// checkDispensable returns an error unless all keys have a quorum without the silent
// nodes. The writes that only those have arrive if they return: see Config.data.
func (n *named) checkDispensable(ctx context.Context, silent []machine.NodeID) error {
	status, err := n.eventual.Status(ctx)
	if err != nil {
		return err
	}
	trusted := func(id machine.NodeID) bool { return inRing(status.Nodes, id) && !slices.Contains(status.Suspects, id) }
	switch {
	case slices.ContainsFunc(silent, trusted):
		return fmt.Errorf("one of the nodes %v still responds", silent)
	case status.Unavailable > 0 && len(status.Suspects) == 0:
		return errChanging // the ring's nodes are still receiving partitions
	case status.Unavailable > 0 || len(n.shardsWithoutMajority()) > 0:
		return fmt.Errorf("the nodes %v stay members while some keys have no quorum: restart the nodes that are down, or give up their data with Store.Change", silent)
	}
	return nil
}
