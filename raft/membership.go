package raft

import (
	"math"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/progress"
	"github.com/tenet-go/tenet/rsm/replog"
)

// changeMembers begins a change (Raft §6; action ChangeMembers in
// spec/raft/Raft.tla). Its goal is in the log, so any later leader completes it.
// A change to the present members is an entry too: only its commitment shows
// that they still are the members.
func (n *Node) changeMembers(id machine.RequestID, op ChangeMembers, out *machine.Output) {
	out.Action = ActionChangeMembers
	n.answerChange(Unknown{}, out)
	n.lead.change = id
	n.configure(n.members.towards(op.Members))
}

// towards returns the data of the configuration that begins a change. It replaces
// a change whose nodes are still catching up.
func (m *members) towards(to []replog.Member) string {
	old := m.New
	if m.Phase == CatchingUp {
		old = m.Old
	}
	phase := CatchingUp
	if afterCatchingUp(old, to) == Final && len(without(to, old)) == 0 {
		phase = Final
	}
	return m.next(phase, old, to)
}

// advanced returns the data of the next phase of a change.
func (m *members) advanced() string {
	if m.Phase == Joint {
		return m.next(Final, m.Old, m.New)
	}
	return m.next(afterCatchingUp(m.Old, m.New), m.Old, m.New)
}

func afterCatchingUp(from, to []replog.Member) Phase {
	if slices.Equal(voting(from), voting(to)) {
		return Final
	}
	return Joint
}

func (n *Node) answerChange(result machine.Result, out *machine.Output) {
	if n.lead.change != 0 {
		out.Reply(n.lead.change, result, 0)
		n.lead.change = 0
	}
}

// configure appends a configuration to the leader's log, and uses it.
func (n *Node) configure(data string) {
	n.add(Entry{Term: n.currentTerm, Kind: Members, Data: data})
	n.members = decodedMembers(data, n.log.last())
	n.enlist()
}

// enlist makes the other members the leader's followers. A new node is sent
// nothing before its addition is committed: by then its kind is certain.
func (n *Node) enlist() {
	all := n.members.all
	if n.members.Phase == CatchingUp && n.members.index > n.commitIndex {
		all = n.members.Old
	}
	followers := make([]progress.Follower, 0, len(all))
	for _, m := range all {
		if known := n.lead.follower(m.ID); known != nil {
			followers = append(followers, *known)
		} else if m.ID != n.id {
			f := progress.New(m.ID, n.lead.written+1)
			f.Active = n.config.CheckQuorum
			followers = append(followers, f)
		}
	}
	n.lead.followers = followers
}

// mayConfigure reports whether the leader may append a configuration: the last
// one is committed, and so is an entry of its own term (R02, R15 in
// mutants/scenarios.md).
func (n *Node) mayConfigure() bool {
	return n.commitIndex >= max(n.members.index, n.lead.start) && n.lead.transfer.id == 0
}

// isNextPhaseDue reports whether the next phase of a change begins. That depends
// on the log alone, not on who was asked (R14 in mutants/scenarios.md).
func (n *Node) isNextPhaseDue() bool {
	m := n.members
	if m.Phase == Final || !n.mayConfigure() {
		return false
	}
	return m.Phase == Joint || n.ready(m.New)
}

// ready reports whether these members can make quorums without holding the cluster
// up: all that are new to it have caught up, and so has a majority. A change to
// members of whom too many are down waits here, where it can still be replaced.
func (n *Node) ready(members []replog.Member) bool {
	next := voting(members)
	lags := func(id machine.NodeID) bool { return !n.quorum().Has(id) && !n.caughtUp(id) }
	return !slices.ContainsFunc(next, lags) && next.Holds(n.caughtUp)
}

// caughtUp reports whether a node has the entry that began the change and one of
// this term, and all committed entries are at least on their way to it.
func (n *Node) caughtUp(id machine.NodeID) bool {
	f := n.lead.follower(id)
	return f == nil || f.Match >= max(n.members.index, n.lead.start) && f.Next > n.commitIndex && !n.lead.repairing(f)
}

// membersCommitted follows when the leader has committed its configuration.
func (n *Node) membersCommitted(out *machine.Output) {
	n.enlist()
	if n.members.Phase != Final {
		return
	}
	n.answerChange(MembersChanged{n.members.index}, out)
	for _, m := range without(n.members.Old, n.members.New) {
		if m.ID != n.id {
			n.send(m.ID, Dismissal{}, out)
		}
	}
}

// mayLead reports whether the node may be a candidate. A voter that is being
// removed may, until that is committed: it can be the only node with the entry
// (thesis §4.2.2).
func (n *Node) mayLead() bool {
	m := n.members
	stays := m.Phase != CatchingUp && isVoter(m.New, n.id)
	needed := (m.Phase != Final || m.index > n.commitIndex) && isVoter(m.Old, n.id)
	return (stays || needed) && !n.Repairing()
}

// takesEntries reports whether the leader lets its log grow. One that hands over
// does not, so that it can answer all proposals, and its successor has them.
func (n *Node) takesEntries() bool { return n.lead.transfer.id == 0 && !n.leaving() }

func (n *Node) leaving() bool { return n.members.index > 0 && !n.quorum().Has(n.id) }

// mustRetire reports whether a leader that is no voter any more has done its part.
func (n *Node) mustRetire() bool { return n.leaving() && !n.mayLead() }

// maySucceed reports whether a node is a voter, and stays one.
func (n *Node) maySucceed(id machine.NodeID) bool {
	return n.quorum().Has(id) && isVoter(n.members.New, id)
}

// successors returns the other nodes that may succeed this one.
func (n *Node) successors() []machine.NodeID {
	return slices.DeleteFunc(n.quorum().Voters(), func(id machine.NodeID) bool { return id == n.id || !n.maySucceed(id) })
}

// retire ends the lead of a node that is no voter any more. A successor begins
// its election at once.
func (n *Node) retire(out *machine.Output) {
	for i := range n.lead.followers {
		if f := &n.lead.followers[i]; n.maySucceed(f.ID) && f.Match == n.log.last() {
			n.send(f.ID, TimeoutNow{n.currentTerm}, out)
			break
		}
	}
	if n.isGone(n.id) {
		n.leave(out)
	} else {
		n.becomeFollower(n.currentTerm, None, out)
	}
}

// isGone reports whether the removal of a node is known to be committed.
func (n *Node) isGone(id machine.NodeID) bool {
	return slices.Contains(n.membersAt(n.commitIndex).Gone, id)
}

// dismiss answers a removed node that looks for a leader or for votes. Its term
// is not taken (R30 in mutants/scenarios.md; action Dismiss in spec/raft/Raft.tla).
func (n *Node) dismiss(id machine.NodeID, out *machine.Output) {
	out.Action = ActionDismiss
	n.send(id, Dismissal{}, out)
}

// handleDismissal stops a removed node (action HandleDismissal in
// spec/raft/Raft.tla).
func (n *Node) handleDismissal(out *machine.Output) {
	out.Action = ActionHandleDismissal
	n.leave(out)
}

// leave stops the node for good: it has no timers, and takes no messages.
func (n *Node) leave(out *machine.Output) {
	n.becomeFollower(n.currentTerm, None, out)
	out.StopTimer(ElectionTimer)
	proposalQueue.Abandon(&n.proposals, math.MaxUint64, out)
	n.stand(Standing{Removed: true}, out)
}

func (n *Node) stand(s Standing, out *machine.Output) {
	n.standing, n.readmitted = s, 0
	out.Records = append(out.Records, s)
}

// loadMembers finds the members in the log or the snapshot, and forgets all others
// (R15, R16 in mutants/scenarios.md).
func (n *Node) loadMembers() { n.members = n.findMembers(n.log.last()) }

// membersAt returns the members that are in effect after the entry at i, which is
// not before the snapshot. It reads the log only if they have changed since.
func (n *Node) membersAt(i Index) *members {
	if n.members.index <= i {
		return n.members
	}
	return n.findMembers(i)
}

// findMembers returns the last members up to the entry at i.
func (n *Node) findMembers(i Index) *members {
	s := &n.snapshot
	for at := i; at > s.Index; at-- {
		if e := &n.log.entries[at-n.log.base-1]; e.Kind == Members {
			return decodedMembers(e.Data, at)
		}
	}
	if s.MembersIndex > 0 {
		return decodedMembers(s.Members, s.MembersIndex)
	}
	return n.config.first
}

// snapshotAt describes a snapshot of the log up to index, without its bytes.
func (n *Node) snapshotAt(index Index) SnapshotMeta {
	s := SnapshotMeta{Index: index, Term: n.log.term(index)}
	if m := n.membersAt(index); m.index > 0 {
		s.Members, s.MembersIndex = m.data, m.index
	}
	return s
}
