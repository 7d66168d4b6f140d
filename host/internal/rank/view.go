// Package rank decides from the responses of a survey whether a node belongs to its
// peers' cluster, and which of two clusters must stop. Its rules do no I/O.
// docs/internals/cluster-identity.md explains them.
//
// A responding node is an ally if it is in this node's cluster. A node of another
// cluster conflicts with this one if either counts the other as a member, or if this
// node's data directory is empty.
package rank

import (
	"cmp"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/machine"
)

// View is what a node knows about itself and its peers.
type View struct {
	Config node.Config
	Own    *survey.Description
	Dates  history.Dates
	Survey survey.Result
	// Empty means that the data directory has no identity yet.
	Empty bool
	// Founding means that the node is a lone founder that has not run a group yet.
	Founding bool
	// Members are the nodes of this node's cluster, including itself.
	Members []machine.NodeID
	// MembersPresumed means that no group has listed the members yet, so some may have
	// left long ago.
	MembersPresumed bool
	// ExcludedBy has the nodes that stopped this one, until a survey clears it.
	ExcludedBy map[machine.NodeID]string
}

// which returns the sorted IDs of the nodes whose responses match.
func (v *View) which(match func(survey.Response) bool) []machine.NodeID {
	responses := v.Survey.Responses
	return nodeset.Filter(nodeset.Sorted(responses), func(id machine.NodeID) bool { return match(responses[id]) })
}

// any reports whether some response matches.
func (v *View) any(match func(survey.Response) bool) bool { return len(v.which(match)) > 0 }

func (v *View) isMember(id machine.NodeID) bool { return slices.Contains(v.Members, id) }

// isMajority reports whether the nodes include a majority of the members.
func (v *View) isMajority(ids []machine.NodeID) bool {
	return 2*len(nodeset.Filter(ids, v.isMember)) > len(v.Members)
}

// Addresses returns the addresses of nodes that have responded, or are in ExcludedBy.
func (v *View) Addresses(ids []machine.NodeID) map[machine.NodeID]string {
	addresses := map[machine.NodeID]string{}
	for _, id := range ids {
		addresses[id] = cmp.Or(v.Survey.Responses[id].Address, v.ExcludedBy[id])
	}
	return addresses
}

// Allies returns the responding nodes that belong to this node's cluster.
func (v *View) Allies() []machine.NodeID { return v.which(v.isAlly) }

// Conflicting returns the responding nodes of another cluster that compete with this
// node.
func (v *View) Conflicting() []machine.NodeID { return v.which(v.conflicts) }

func (v *View) isAlly(r survey.Response) bool {
	return !v.foundedApart(r) && !v.refusesThisNode(r) && !v.Own.KnewOtherDirectory(r.Description)
}

// conflicts reports whether a node of another cluster competes with this node. One that
// merely runs at a stale address of the configuration does not.
func (v *View) conflicts(r survey.Response) bool {
	if v.isAlly(r) {
		return false
	}
	return v.Empty || v.isMember(r.Node) || v.expectsThisNode(r)
}

// refusesThisNode reports whether a node knew this one with another data directory.
func (v *View) refusesThisNode(r survey.Response) bool { return r.KnewOtherDirectory(v.Own) }

// foundedApart reports whether a node has another origin or other initial members. Only
// Dynamic hosts need equal lists of members.
func (v *View) foundedApart(r survey.Response) bool {
	switch {
	case r.Origin != v.Own.Origin:
		return true
	case v.Config.Dynamic:
		return !slices.Equal(r.Nodes, v.Own.Nodes)
	case v.Config.MembersChange:
		return false
	}
	return !slices.Contains(r.Nodes, v.Own.Node)
}

// expectsThisNode reports whether a node looks for one with this ID at this address.
func (v *View) expectsThisNode(r survey.Response) bool {
	if r.Dialed {
		return true
	}
	address := r.Addresses[v.Own.Node]
	return address != "" && address == v.Config.Peers[v.Own.Node]
}

// isReplacement reports whether this node or an ally knew a responding node with
// another data directory, or as a member before it was recovered.
func (v *View) isReplacement(r survey.Response) bool {
	knewBefore := func(d *survey.Description) bool {
		recoveredSince := d.Knows(r.Node) && d.Origin != r.Origin
		return recoveredSince || d.KnewOtherDirectory(r.Description)
	}
	if knewBefore(v.Own) {
		return true
	}
	return v.any(func(other survey.Response) bool { return v.isAlly(other) && knewBefore(other.Description) })
}

func (v *View) establishedAllies() []machine.NodeID {
	return v.which(func(r survey.Response) bool { return v.isAlly(r) && r.Established() })
}

// established reports whether this node's cluster may have data.
func (v *View) established() bool {
	if len(v.establishedAllies()) > 0 {
		return true
	}
	if v.Empty {
		return false
	}
	// With MembersChange, groups need no majority to have data.
	return v.Own.Established() || v.Config.MembersChange
}

// NewDates returns the dates of a new data directory. A node that arrives late inherits
// the age of its cluster, even if that is unknown.
func (v *View) NewDates(now time.Time) history.Dates {
	founded := now
	for _, id := range v.establishedAllies() {
		founded = history.Earlier(founded, v.Survey.Responses[id].Founded)
	}
	return history.NewDates(now, founded)
}

// OlderFounding returns the founding time that the oldest ally reports, if that
// precedes the one that this node reports.
func (v *View) OlderFounding() (founded time.Time, ok bool) {
	founded = v.Dates.LatestFounded
	for _, id := range v.establishedAllies() {
		reported := history.WallTime(v.Survey.Responses[id].Founded)
		if !reported.IsZero() && reported.Before(founded) {
			founded = reported
			ok = true
		}
	}
	return founded, ok
}

// FormerPeers returns the longest list of former peers that an ally has.
func (v *View) FormerPeers() []machine.NodeID {
	var longest []machine.NodeID
	for _, id := range v.Allies() {
		if former := v.Survey.Responses[id].Former; len(former) > len(longest) {
			longest = former
		}
	}
	return longest
}
