package replicated

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// view is this node's knowledge of the leader and the membership.
type view struct {
	leader machine.NodeID // 0 if it is not known
	term   uint64
	// elections counts the terms whose leader this node has known, and elected is
	// the last of them.
	elections, elected uint64
	replog.Membership
	// promoting are the members that get a vote by the change in progress.
	promoting []machine.NodeID
	// version identifies the membership, and is never 0. On the leader, it
	// stays the same until a change is complete.
	version uint64
	witness bool // this node is one
	quiet   bool // the machine has no timer
	cold    bool // this node is a standby that applies nothing unless it is read
	sparse  bool // not all members are neighbors
	// changed is closed when another view replaces this one. Unless the view is
	// quiet, this happens once in each election timeout, even if nothing has
	// changed.
	changed chan struct{}
}

// Stepped updates the view after each burst of inputs, and then releases the
// reads that it is recent enough for.
func (n application) Stepped(m machine.Machine) {
	n.updateView(m)
	n.applier.Show(membersKnownTo(m))
}

// membersKnownTo returns the index up to which a machine knows all changes of
// the members. It avoids State, which allocates.
func membersKnownTo(m machine.Machine) uint64 {
	switch m := m.(type) {
	case *raft.Node:
		return m.Commit()
	case *multipaxos.Node:
		return m.Chosen()
	case replog.ChangeableNode:
		return m.State().Committed
	}
	return math.MaxUint64 // the members are fixed
}

// updateView shows another view if the machine's has changed.
func (n *Node) updateView(m machine.Machine) {
	old := n.view.Load()
	if old.Removed {
		return
	}
	v := *old
	v.leader, v.term = m.(replog.Node).Reign()
	if m, ok := m.(interface{ Quiet() bool }); ok {
		v.quiet = m.Quiet()
	}
	if m, ok := m.(interface{ Cold() bool }); ok {
		v.cold = m.Cold()
	}
	if m, ok := m.(replog.ChangeableNode); ok {
		v.Membership = m.Membership()
	}
	switch {
	case !v.Equal(old.Membership):
		n.adopt(&v, old)
	case v.leader == old.leader && v.term == old.term && v.quiet == old.quiet && v.cold == old.cold:
		return
	case v.sparse && v.leader != old.leader:
		n.keepNeighbors(&v)
	}
	if v.leader != old.leader || v.term != old.term {
		n.intake.Gate.Reset() // proposals of an earlier term may be answered late
		n.reads.hurry()
	}
	if v.leader != 0 && (v.term != v.elected || v.elections == 0) {
		v.elections, v.elected = v.elections+1, v.term
	}
	if !v.Changing || v.leader != n.config.ID {
		v.version = v.Index + 1
	}
	n.mark(&v, old)
	n.show(v)
	if v.leader != old.leader && v.leader != 0 && v.leader != n.config.ID {
		n.intake.Abandon()
	}
}

// adopt acts on the members of a new view.
func (n *Node) adopt(v, old *view) {
	if v.Removed {
		v.leader = old.leader // its responses are in flight
		return
	}
	for _, m := range slices.Concat(v.Outgoing, v.Members) {
		v.witness = v.witness || m.ID == n.config.ID && m.Kind == Witness
	}
	if v.witness {
		n.applier.Refuse(ErrWitness)
	}
	v.promoting = n.promoting(v, old)
	n.keepNeighbors(v)
	if !v.Changing {
		n.config.Logger.Info("current membership", "group", n.number, "members", fmt.Sprint(v.Members))
	}
}

// promoting returns view.promoting for a new membership.
func (n *Node) promoting(v, old *view) (ids []machine.NodeID) {
	before := v.Outgoing
	switch {
	case !v.Changing:
		return nil
	case len(before) > 0:
	case slices.Equal(v.Members, old.Members): // the last step of the same change
		return old.promoting
	case v.leader == n.config.ID: // which misses no step
		before = old.Members
	default:
		return nil
	}
	for _, m := range v.Members {
		if was, found := replog.Find(before, m.ID); m.Kind != Learner && (!found || was.Kind == Learner) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// votes reports whether the cluster can rely on the vote of a node.
func (v *view) votes(id machine.NodeID) bool {
	m, found := replog.Find(v.Members, id)
	return found && m.Kind != Learner && !slices.Contains(v.promoting, id)
}

// show replaces the view by another one. It is called by the group's goroutine.
func (n *Node) show(v view) {
	v.changed = make(chan struct{})
	n.router.Observe(v.leader, v.term)
	close(n.view.Swap(&v).changed)
	if v.quiet && n.router.Pending() > 0 {
		n.wake(&v)
	}
	n.noteLeader(&v)
}

// PeerChanged wakes a quiet machine whose leader or follower has gone or come
// back. The peer may come back with an older release.
func (n application) PeerChanged(id machine.NodeID) {
	n.router.Forget(id)
	n.peerChanges.Add(1)
	signal(n.comparing.urgent)
	if v := n.view.Load(); v.leader == id || v.leader == n.config.ID {
		n.wake(v)
	}
}

// wake makes a quiet machine check its leader, with a read whose result is
// ignored.
func (n *Node) wake(v *view) {
	if v.quiet {
		n.group.Request(n.calls.ids.Next(), n.log.ReadIndex())
	}
}

// remind renews the view in every election timeout, so that waiting goroutines
// see that time has passed. It also checks whether the application makes
// progress, and stops a node that was removed.
func (n *Node) remind() {
	var seen progress
	lost := map[machine.NodeID]bool{}
	for n.sleep() {
		committed := uint64(0)
		_ = n.group.Look(context.Background(), func(m machine.Machine) {
			s := m.(replog.Node).State()
			n.show(*n.view.Load())
			committed = s.Committed
			n.reportLost(s.Followers, lost)
		}) // which fails when the group has stopped
		n.watch(&seen, committed)
		n.watchLag(&seen, committed)
		switch v := n.view.Load(); {
		case v.Removed:
			n.config.Logger.Warn("the node was removed from the cluster, so it stops", "group", n.number)
			n.sleep() // it may have led: others wait for its last messages
			n.group.Close()
		case v.quiet && (v.witness || seen.applied >= committed):
			select {
			case <-sched.Case(n.rt, v.changed):
			case <-sched.Wait(n.rt, n.group.Stopped()):
			}
		}
	}
}

// sleep waits for an election timeout. It returns false if the node stops.
func (n *Node) sleep() bool { return n.sleepFor(n.config.ElectionTimeout) }

func (n *Node) sleepFor(d time.Duration) bool {
	select {
	case <-sched.Case(n.rt, n.rt.After(d)):
		return true
	case <-sched.Wait(n.rt, n.group.Stopped()):
		return false
	}
}

// reportLost logs once for each follower that has lost acknowledged data.
func (n *Node) reportLost(followers []replog.Follower, reported map[machine.NodeID]bool) {
	for _, f := range followers {
		if f.Lost && !reported[f.ID] {
			n.config.Logger.Error("a node has lost acknowledged data: stop it, and see \"An old copy of a data directory\" in docs/operate/failures.md", "node", f.ID)
		}
		reported[f.ID] = f.Lost
	}
}

// awaitLeader waits for a view that has a leader, and returns it.
func (n *Node) awaitLeader(ctx context.Context) (*view, error) {
	if err := n.awaitRenumbering(ctx); err != nil {
		return nil, err
	}
	return n.awaitLeaderUngated(ctx)
}

// awaitLeaderUngated is awaitLeader without the wait for renumbering.
func (n *Node) awaitLeaderUngated(ctx context.Context) (*view, error) {
	for {
		v := n.view.Load()
		if v.Removed {
			return nil, n.removed()
		}
		if v.leader != 0 {
			return v, nil
		}
		select {
		case <-sched.Case(n.rt, v.changed):
		case <-sched.Case(n.rt, ctx.Done()):
			return nil, n.leaderless(ctx.Err())
		case <-sched.Wait(n.rt, n.group.Stopped()):
			return nil, n.Err()
		}
	}
}

// HasQuorum reports whether this node reaches a majority of the voters, or a
// leader other than itself. A follower in a large group connects to few members.
func (n application) HasQuorum(_ private.Key, reaches func(machine.NodeID) bool) bool {
	v := n.view.Load()
	voters, reached := 0, 0
	for _, m := range v.Members {
		if m.Kind == Learner {
			continue
		}
		voters++
		if reaches(m.ID) {
			reached++
		}
	}
	follows := v.leader != 0 && v.leader != n.config.ID && reaches(v.leader)
	return !v.Removed && (follows || 2*reached > voters)
}
