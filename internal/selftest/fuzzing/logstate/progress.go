package logstate

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Timeouts is the bound of a replicated log's calm phase.
const Timeouts = 30

// Node is the machine of a log whose members can change.
type Node interface {
	replog.Node
	Membership() replog.Membership
	Repairing() bool
}

// NodeOf returns the machine of a running node.
func NodeOf(n *explore.Node) Node { return n.Innermost().(Node) }

// Leader returns the running leader with the highest term, or nil.
func Leader(w *explore.World) (leader *explore.Node) {
	var highest uint64
	for _, n := range w.Nodes {
		if !n.Up() || !Leads(n) {
			continue
		}
		if _, term := NodeOf(n).Reign(); term > highest {
			leader, highest = n, term
		}
	}
	return leader
}

// Serves returns an error unless a leader accepts the proposal, has finished any
// membership change, and all running members have committed its whole log.
func Serves(w *explore.World, proposal machine.Op) error {
	leader := Leader(w)
	if leader == nil {
		return errors.New("no node leads")
	}
	if err := NodeOf(leader).Check(proposal); err != nil {
		return fmt.Errorf("the leader, node %d, refuses commands: %w", leader.ID, err)
	}
	membership := NodeOf(leader).Membership()
	if membership.Changing {
		return fmt.Errorf("the leader, node %d, has not finished the change to %v", leader.ID, membership.Members)
	}
	log := NodeOf(leader).State()
	for _, m := range membership.Members {
		n := w.Nodes[m.ID-1]
		if !n.Up() {
			continue
		}
		if s := NodeOf(n).State(); s.Leader != leader.ID || s.Committed < log.Last {
			return fmt.Errorf("node %d leads with %d entries, but node %d has committed %d, and its leader is %d", leader.ID, log.Last, n.ID, s.Committed, s.Leader)
		}
	}
	return nil
}

// Progress returns the liveness property of a log.
func Progress(holds func(*explore.World) error) explore.Property {
	return explore.Property{Name: "a leader accepts commands, and all members commit them", Kind: explore.Eventually, Holds: holds}
}

// Settled reports whether all nodes have the same membership, and no change is
// under way. Otherwise it is hard to tell which quorums the cluster will need.
func Settled(w *explore.World) bool {
	first := NodeOf(w.Nodes[0]).Membership()
	return !first.Changing && !slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { return !NodeOf(n).Membership().Equal(first) })
}

// NewRequests returns the proposals (P) to the leader, and the reads (R) at its
// members. Without a leader, it returns the reads at all nodes.
func NewRequests[P, R machine.Op](w *explore.World) []explore.Offer {
	leader := Leader(w)
	var offers []explore.Offer
	for _, o := range w.Ghost.Offers() {
		_, proposes := o.Request.Op.(P)
		_, reads := o.Request.Op.(R)
		if proposes && leader != nil && o.Node == leader.ID || reads && (leader == nil || hasMember(leader, o.Node)) {
			offers = append(offers, o)
		}
	}
	return offers
}

func hasMember(n *explore.Node, id machine.NodeID) bool {
	_, has := replog.Find(NodeOf(n).Membership().Members, id)
	return has
}

// Completes reports whether a step applies a proposal, or serves a read.
func Completes(request machine.Request, step *explore.Step) bool {
	for _, r := range step.Replies {
		if r.ID == request.ID && r.Result.(replog.Answered).Answer().Outcome == replog.Done {
			return true
		}
	}
	for _, apply := range step.Applies {
		if c, ok := apply.Command.(replog.Committed); ok {
			for e := range c.Committed() {
				if e.Request == request.ID {
					return true
				}
			}
		}
	}
	return false
}
