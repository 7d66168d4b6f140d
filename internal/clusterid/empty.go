package clusterid

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// This file has the rules for a host with a node ID and no data.

// errAllEmpty is why nodes wait that lack nothing but the command.
var errAllEmpty = errors.New("all initial members run, and are empty")

// awaitCluster decides for a host that listens, but has no cluster. Self has its initial
// members and its own directory.
func (v view) awaitCluster() Decision {
	withData := v.reports.where(func(r Report) bool { return !r.Empty })
	if len(withData) > 0 {
		return v.meetCluster(withData)
	}
	if v.Incompatible != nil {
		return decide(Wait, "a node that may have the cluster's data cannot be asked: %w", v.Incompatible)
	}

	directories := map[machine.NodeID]string{v.Self.ID: v.Self.directory()}
	for _, id := range v.Self.Cluster.Nodes {
		if id == v.Self.ID {
			continue
		}
		member, err := v.emptyMember(id)
		if err != nil {
			return Decision{Action: Wait, Reason: err}
		}
		directories[id] = member.directory()
	}
	return v.create(Cluster{ID: ForInit(directories), Nodes: v.Self.Cluster.Nodes, Directories: directories})
}

// emptyMember returns the report of an initial member, or why it takes no part in an init.
func (v view) emptyMember(id machine.NodeID) (Report, error) {
	i := slices.IndexFunc(v.reports, func(r Report) bool { return r.ID == id && r.Sought })
	if i < 0 {
		return Report{}, fmt.Errorf("node %d does not respond, and a new cluster needs all of %v", id, v.Self.Cluster.Nodes)
	}
	return v.reports[i], v.conflictWith(v.reports[i])
}

// conflictWith returns an error unless a node has this one's initial members and settings.
func (v view) conflictWith(r Report) error {
	if !slices.Equal(r.Cluster.Nodes, v.Self.Cluster.Nodes) {
		return fmt.Errorf("%w: the initial members are %v at node %d, but %v at node %d: give all of them the same Peers",
			ErrNoInit, v.Self.Cluster.Nodes, v.Self.ID, r.Cluster.Nodes, r.ID)
	}
	if r.OtherSettings != nil {
		return fmt.Errorf("%w: %w", ErrNoInit, r.OtherSettings)
	}
	return nil
}

// create decides for a node whose initial members have all answered that they are empty.
func (v view) create(cluster Cluster) Decision {
	if v.SelfCreates || v.Accepted == cluster.ID {
		return Decision{Action: Found, Met: cluster}
	}
	return Decision{Action: Wait, Reason: errAllEmpty, Proposal: cluster.ID}
}

// meetCluster decides for an empty host whose Peers lead to nodes with data.
func (v view) meetCluster(withData reports) Decision {
	// Only an init records a directory that has never connected.
	awaiting := withData.where(func(r Report) bool { return r.Cluster.directory(v.Self.ID) == v.Self.directory() })
	knewOther := withData.where(func(r Report) bool { return r.knewOtherDirectory(v.Self) })
	if len(awaiting) == 0 && len(knewOther) > 0 {
		return decide(Wait, "%w: nodes %v have data, and know node %d with another data directory: %w",
			ErrNoInit, knewOther.ids(), v.Self.ID, ErrUsedID)
	}
	if len(awaiting) == 0 && v.MembersChange {
		// Such a cluster grows when its nodes restart with longer Peers.
		awaiting = withData.where(func(r Report) bool { return slices.Contains(r.Cluster.Nodes, v.Self.ID) })
	}
	wasLeftOut := func(r Report) bool { return r.Cluster.Origin != "" && slices.Contains(r.Cluster.Nodes, v.Self.ID) }
	if len(awaiting) == 0 && withData.any(wasLeftOut) {
		return decide(Wait, "%w: nodes %v were restored from a backup, and this one was not: stop it, and restore the same file for it", ErrNoInit, withData.ids())
	}
	if len(awaiting) == 0 {
		return decide(Wait, "%w: nodes %v have data, and were not created together with this node", ErrNoInit, withData.ids())
	}

	member := awaiting[0]
	conflict := member.OtherSettings
	if !v.MembersChange {
		conflict = v.conflictWith(member)
	}
	if conflict != nil {
		return Decision{Action: Wait, Reason: conflict}
	}
	return Decision{Action: Join, Peers: awaiting, Met: member.Cluster}
}

// startAtOnce decides for a host that is about to store its identity as an initial member,
// without an init of its own.
func (v view) startAtOnce() Decision {
	withData := v.reports.where(func(r Report) bool { return !r.Empty })
	if knewID := withData.where(func(r Report) bool { return r.Cluster.knows(v.Self.ID) }); len(knewID) > 0 {
		return decide(Stop, "node %d is %w %v: %w; an empty data directory needs a new one. See %s",
			v.Self.ID, ErrRejected, knewID.ids(), ErrUsedID, seeLostDisk)
	}
	others := withData.where(func(r Report) bool { return r.Cluster.Established() && v.foundedApart(r) })
	if len(others) > 0 {
		return decide(Stop, "%w: nodes %v have data, and were not created together with node %d: start it with Join",
			ErrTwoClusters, others.ids(), v.Self.ID)
	}
	if v.Incompatible != nil {
		return decide(Stop, "node %d has no data, and a node that may have it cannot be asked: %w", v.Self.ID, v.Incompatible)
	}
	return Decision{Action: Found}
}
