package replicated

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/view"
)

// This file passes each change of the node's view to the parts that depend on it.

// Stepped updates the view after each burst of inputs, and then releases the
// reads that it is recent enough for.
func (n application) Stepped(m machine.Machine) {
	n.updateView(m)
	n.applier.Show(membersKnownTo(m))
}

// updateView publishes another view if the machine's has changed. It runs in the
// group's goroutine.
func (n *Node) updateView(m machine.Machine) {
	old := n.views.Current()
	v, differs := old.Next(m)
	if !differs {
		return
	}
	switch {
	case v.Removed:
		// It keeps its connections, for its last messages.
	case !v.Equal(old.Membership):
		n.adoptMembers(&v)
	case v.Sparse && v.Leader != old.Leader:
		n.connectNeighbors(&v) // the leader is everyone's neighbor
	}
	if v.Leader != old.Leader || v.Term != old.Term {
		n.intake.Gate.Reset() // proposals of an earlier term may get their outcomes late
		n.reads.LeaderChanged()
	}
	v.Mark(n.rt, old)
	n.publishView(v)
	if v.Leader != old.Leader && v.Follows() {
		n.intake.Abandon()
	}
}

// publishView replaces the current view. It runs in the group's goroutine.
func (n *Node) publishView(next view.View) {
	// The router comes first, so that it knows the leader when a caller wakes.
	n.router.Observe(next.Leader, next.Term)
	v := n.views.Publish(next)
	if v.Quiet && n.router.Pending() > 0 {
		n.wake(v) // the router needs regular views to detect a lost batch
	}
	n.leaders.Observe(v)
}

// adoptMembers acts on the members of a new view.
func (n *Node) adoptMembers(v *view.View) {
	if v.Witness {
		n.applier.Refuse(ErrWitness)
	}
	n.connectNeighbors(v)
	if !v.Changing {
		n.config.Logger.Info("current membership", "group", n.number, "members", fmt.Sprint(v.Members))
	}
}

// connectNeighbors gives the host the addresses of the members, and has it stay
// connected to the neighbors.
func (n *Node) connectNeighbors(v *view.View) {
	neighborhood := v.Neighborhood()
	neighbors := map[machine.NodeID]string{}
	for _, m := range slices.Concat(v.Outgoing, v.Members) {
		n.group.SetAddress(m.ID, m.Address)
		if neighborhood.Has(m.ID, m.Kind == Learner) {
			neighbors[m.ID] = m.Address
		}
	}
	n.group.SetPeers(neighbors)
}

// wake makes a quiet machine check its leader, with a read whose result is
// ignored.
func (n *Node) wake(v *view.View) {
	if v.Quiet {
		n.requests.Post(n.log.ReadIndex())
	}
}

// Wake lets the host keep the group awake while a write is in flight. It is called
// within a burst, when the view is not yet up to date.
func (n application) Wake(_ private.Key, m machine.Machine) (wasQuiet bool) {
	node, isRaft := m.(raftMachine)
	if !isRaft || !node.Quiet() {
		return false
	}
	n.requests.Post(n.log.ReadIndex())
	return true
}
