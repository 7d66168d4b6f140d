package multipaxos

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// A ballot belongs to one roster, the newest that its proposer knows to be chosen,
// and proposes nothing after the next one (Lamport, Malkhi and Zhou, "Stoppable
// Paxos", 2008). A change has four steps:
//
//  1. The leader sends the log to the nodes that are added (changeMembers).
//  2. When they have caught up, it proposes the roster, and stops (proposeRoster).
//  3. When the old voters have chosen it, it begins a ballot of the new ones
//     (succeed).
//  4. When these have chosen a slot, the old ones are not needed (conclude).
//
// Acceptors answer every proposer, as they may not know its roster yet. It is the
// proposer that knows whose answers count.

// change is a request to change the members that a leader has taken.
type change struct {
	id machine.RequestID // 0 if there is none
	Change
	nodes quorum.System // follows from Change
}

// changing reports whether no slot after the roster is known to be chosen.
func (n *Node) changing() bool { return n.chosen == n.roster.Index && n.chosen > 0 }

// own returns what the node's own answers count for.
func (n *Node) own() quorum.Set { return n.roster.vote(Seat{n.id, n.life}) }

// mayLead reports whether the node may begin a ballot. Outgoing voters may until
// the change has ended: they can be the only ones that know of it.
func (n *Node) mayLead() bool {
	return !n.removed && (n.own() != 0 || n.changing() && slices.Contains(n.roster.Seats, Seat{n.id, n.life}))
}

// isRetired reports whether a node is removed, and no longer needed.
func (n *Node) isRetired(id machine.NodeID) bool {
	return !n.changing() && slices.Contains(n.roster.Retired, id)
}

// changeMembers begins to send the log to the nodes that are added (action
// ChangeMembers in spec/multipaxos/MultiPaxos.tla). It replaces a change that still
// waits for that.
func (n *Node) changeMembers(id machine.RequestID, op Change, out *machine.Output) {
	out.Action = ActionChangeMembers
	if replaced := n.lead.change.id; replaced != 0 {
		out.Reply(replaced, NotApplied{}, 0)
	}
	nodes, _ := quorumsOf(op.Members, op.Phase2) // Check has accepted them
	n.lead.change = change{id, op, nodes}
	n.enlist()
	for i := range n.lead.followers {
		if f := &n.lead.followers[i]; f.self == 0 {
			f.goal = n.chosen
			n.send(f.id, Heartbeat{n.promised, n.lead.reads.Round, true}, out)
		}
	}
}

// enlist makes followers of the members, and of the nodes that are being added.
func (n *Node) enlist() {
	l := n.lead
	l.members = withLearners(n.roster.Members, l.change.Members)
	var followers []follower
	for _, m := range l.members {
		if f := l.follower(m.ID); f != nil {
			followers = append(followers, *f)
		} else if m.ID != n.id {
			followers = append(followers, n.newFollower(Seat{m.ID, n.roster.life(m.ID)}))
		}
	}
	l.followers = followers
}

// newFollower returns a follower of which nothing is known.
func (n *Node) newFollower(s Seat) follower {
	f := follower{id: s.ID, life: s.Life, self: n.roster.vote(s), active: true}
	if f.self == 0 {
		f.goal = n.chosen
	}
	return f
}

// proposeRoster proposes the members that were asked for, if they are ready. Or
// else it proposes the present ones again, if that gives a voter that has lost its
// storage a seat.
func (n *Node) proposeRoster(out *machine.Output) {
	l, r := n.lead, n.roster
	if l.change.id == 0 && !n.readmits() || l.ending() || n.changing() {
		return
	}
	switch {
	case l.change.id != 0 && n.areReady(&l.change.nodes):
		n.stopWith(l.change.Change)
	case n.readmits() && n.areReady(&r.nodes):
		if l.change.id != 0 {
			out.Reply(l.change.id, NotApplied{}, 0)
			l.change = change{}
		}
		n.stopWith(Change{r.Members, r.Phase2})
	}
}

// readmits reports whether a voter that has lost its storage has caught up.
func (n *Node) readmits() bool {
	for i := range n.lead.followers {
		if f := &n.lead.followers[i]; f.self == 0 && f.ready() && n.roster.nodes.Has(f.id) {
			return true
		}
	}
	return false
}

// areReady reports whether voters could take over: those that are added have caught
// up (P18 in mutants/scenarios.md), and quorums of both phases answer.
func (n *Node) areReady(voters *quorum.System) bool {
	ready := voters.Add(0, n.id)
	for i := range n.lead.followers {
		if f := &n.lead.followers[i]; f.ready() {
			ready = voters.Add(ready, f.id)
		} else if voters.Has(f.id) && !n.roster.nodes.Has(f.id) {
			return false
		}
	}
	return voters.Phase1(ready) && voters.Phase2(ready)
}

// stopWith appends a roster, the last entry of this ballot.
func (n *Node) stopWith(c Change) {
	old := n.roster
	r := Roster{
		Index: n.log.last() + 1, Follows: old.Index, Members: c.Members, Outgoing: old.Members,
		Phase2: c.Phase2, Retired: slices.Clone(old.Retired),
	}
	for _, m := range withLearners(c.Members, old.Members) {
		if _, stays := replog.Find(c.Members, m.ID); !stays {
			r.Retired = append(r.Retired, m.ID)
		}
		if f := n.lead.follower(m.ID); m.Kind == replog.Voter && f != nil && f.ready() {
			r.Seats = append(r.Seats, Seat{m.ID, f.life})
		} else if old.nodes.Has(m.ID) {
			r.Seats = append(r.Seats, Seat{m.ID, old.life(m.ID)})
		}
	}
	slices.Sort(r.Retired)
	e := r.Entry()
	n.log.add(e, n.promised)
	n.lead.waiting += e.size()
	n.lead.stop = r.Index
}

// succeed ends a ballot whose last entry, a roster, is chosen. Its promises say
// nothing about what the new voters have chosen, so they are asked in another
// phase 1.
func (n *Node) succeed(out *machine.Output) {
	if id := n.lead.change.id; id != 0 {
		n.changed, n.lead.change = id, change{}
	}
	n.follow(n.promised, None, out)
	if n.mayLead() {
		n.prepare(n.promised, out)
	}
}

// conclude ends a change: the new voters have chosen a slot, so a quorum of them has
// the log. The leader tells the nodes that are removed. If it is no voter itself, it
// hands over to the voter that has most.
func (n *Node) conclude(out *machine.Output) {
	for _, m := range n.roster.Outgoing {
		if m.ID != n.id && n.isRetired(m.ID) {
			n.send(m.ID, Dismiss{}, out)
		}
	}
	if n.lead.self != 0 {
		return
	}
	var best follower
	for _, f := range n.lead.followers {
		if f.self != 0 && f.match > best.match {
			best = f
		}
	}
	if best.id != None {
		n.send(best.id, TakeOver{n.promised}, out)
	}
	n.follow(n.promised, None, out)
}

// adopt notes the roster of the slots after chosen.
func (n *Node) adopt(r *Roster, out *machine.Output) {
	n.roster = r
	n.removed = n.removed || n.isRetired(n.id)
	if !n.changing() {
		n.answerChange(out)
	}
}

func (n *Node) answerChange(out *machine.Output) {
	if n.changed != 0 {
		out.Reply(n.changed, Changed{}, 0)
		n.changed = 0
	}
}

// handleDismiss notes that the node is removed (action HandleDismiss in
// spec/multipaxos/MultiPaxos.tla). This is not written: after a restart the node
// asks, and is told again.
func (n *Node) handleDismiss(out *machine.Output) {
	if n.removed {
		return
	}
	out.Action = ActionHandleDismiss
	n.removed = true
	n.follow(n.promised, None, out)
	n.answerChange(out)
}
