package rank

import (
	"slices"

	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/machine"
)

// When two clusters meet, one stops if the other outranks it and has a quorum.
// The rank is durable, and a quorum never raises it. So two clusters cannot stop
// each other, however their quorums come and go.

// TieWindow bounds the error of a reported age, which is too low by the latency of the
// response.
const TieWindow = survey.Timeout

// outranks reports whether a responding node's cluster has been recovered more often
// than this node's, or as often and is older.
func (v *View) outranks(r survey.Response) bool {
	own := datadir.Recoveries(v.Own.Origin)
	theirs := datadir.Recoveries(r.Origin)
	switch {
	case own != theirs:
		// An operator has declared the other cluster lost.
		return theirs > own
	case v.Dates.Created.IsZero():
		// Nothing shows that this node came later.
		return false
	case r.Founded.IsZero():
		// Without an age, only the way in which this node began shows the order.
		return v.tookOverID(r) || v.extends(r)
	}
	return r.Founded.Before(v.Dates.EarliestFounded)
}

// Ties reports whether a responding node's cluster is so close in rank that neither side
// may see the other one ahead, as after a restore on several nodes at once.
func (v *View) Ties(r survey.Response) bool {
	if r.Founded.IsZero() || v.Dates.LatestFounded.IsZero() {
		return false
	}
	if datadir.Recoveries(v.Own.Origin) != datadir.Recoveries(r.Origin) {
		return false
	}
	return !v.outranks(r) && r.Founded.Sub(v.Dates.LatestFounded).Abs() < TieWindow
}

// tookOverID reports whether this node has taken over a node ID of a responding node's
// cluster, after the loss of a disk.
func (v *View) tookOverID(r survey.Response) bool {
	restored := v.Own.Origin != "" && v.Own.Origin != r.Origin
	createdLater := !v.Dates.Created.IsZero() && !r.Founded.After(v.Dates.Created)
	return v.refusesThisNode(r) && createdLater && !restored && !v.isReplacement(r)
}

// extends reports whether this node's cluster was founded by adding this node to the
// list of a responding node's initial members.
func (v *View) extends(r survey.Response) bool {
	added := slices.Contains(v.Own.Nodes, r.Node) && !slices.Contains(r.Nodes, v.Own.Node)
	return added && v.Own.Origin == "" && !v.isReplacement(r)
}

// showsLostDisk reports whether a member of this node's own cluster shows that the node
// has lost its disk. That needs no quorum: the node has forgotten its votes.
func (v *View) showsLostDisk(r survey.Response) bool {
	// Groups that need no majority have no votes. One leftover must not stop them.
	if v.Config.MembersChange && v.any(v.isAlly) {
		return false
	}
	return v.isMember(r.Node) && v.tookOverID(r)
}

// prevails reports whether this node must give way to a surveyed node.
func (v *View) prevails(r survey.Response) bool {
	return v.conflicts(r) && !v.misdirected(r) && v.YieldsTo(r)
}

// misdirected reports whether a responding node merely has a wrong address: the node
// that it knows under this node's ID runs elsewhere, so this one has not replaced it.
func (v *View) misdirected(r survey.Response) bool {
	return !v.isMember(r.Node) && v.refusesThisNode(r) && r.DirectoryIDs[v.Own.Node] == v.Survey.Duplicate
}

// YieldsTo reports whether this node gives way to a node of another cluster.
func (v *View) YieldsTo(r survey.Response) bool {
	if v.Founding || !v.established() {
		// This node has nothing to serve yet, so the rank does not matter.
		return !v.isReplacement(r) && (r.Established() || v.refusesThisNode(r))
	}
	if v.showsLostDisk(r) {
		return true
	}
	if v.Own.Origin != "" && !v.Own.HasQuorum() {
		// A restored node that waits for its peers serves nothing, and the old nodes may
		// be about to be replaced.
		return false
	}
	return v.outranks(r) && r.HasQuorum() && !v.readmitted(r)
}

// readmitted reports whether a responding node runs in this node's own cluster, although
// this node knew it with another data directory. Members that never knew the first
// directory accept the second. The node then reports the age and the quorum of this very
// cluster, which are no reason to give way.
func (v *View) readmitted(r survey.Response) bool {
	if v.foundedApart(r) || v.refusesThisNode(r) {
		return false
	}
	if !v.Own.KnewOtherDirectory(r.Description) {
		return false
	}
	// This node's own directory shows nothing: another cluster records it too.
	knownToBoth := func(id machine.NodeID) bool {
		return id != v.Own.Node && r.Knows(id) && r.DirectoryIDs[id] == v.Own.DirectoryIDs[id]
	}
	if slices.ContainsFunc(v.Own.Nodes, knownToBoth) {
		return true
	}
	acceptsSecondDirectory := func(other survey.Response) bool {
		return v.isMember(other.Node) && v.isAlly(other) && other.DirectoryIDs[r.Node] == r.DirectoryID()
	}
	return v.any(acceptsSecondDirectory)
}
