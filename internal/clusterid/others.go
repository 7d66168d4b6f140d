package clusterid

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/datadir"
)

// This file has the two cases in which a node with data stops for another cluster.

// successor returns the nodes of a cluster that an operator has restored or recovered in
// the place of this node's, or none. That never holds in both directions.
func (v view) successor(foreign reports) reports {
	// A copy for a drill has other addresses, so only this node's own configuration counts.
	running := foreign.where(func(r Report) bool { return r.Listed && r.Quorum })
	return majorityOf(running.where(v.succeeds), running)
}

// succeeds reports whether a node's cluster has taken the place of this one's.
func (v view) succeeds(r Report) bool {
	own := v.Self.Cluster
	descends := datadir.Succeeds(r.Cluster.Origin, own.ID)
	if datadir.DetachedFrom(r.Cluster.Origin) == "" && recoveries(r) > recoveries(v.Self) {
		// A recovery keeps the data directory, which also shows it to a node without an ID.
		wasMember := own.knows(r.ID) && !v.Self.knewOtherDirectory(r)
		return descends || wasMember
	}
	// One restored node is not enough: a script may restore a backup into any empty volume.
	return descends && len(r.Voters) >= max(2, len(r.Founders))
}

// formerCluster returns the nodes which show that this one was their member, until it lost
// its disk and created a cluster by itself. It returns none for a node that needs an init.
func (v view) formerCluster(foreign reports) reports {
	own := v.Self.Cluster
	alwaysAlone := own.Origin == "" && len(own.Nodes) == 1 && len(own.Directories) == 1
	if !v.SelfCreates || !alwaysAlone {
		return nil
	}
	witnesses := foreign.where(func(r Report) bool {
		// An operator who has removed the member may use its ID and address for anything,
		// unless its replacement has that address.
		isSought := r.VoterHere || r.Expects && slices.Contains(r.Voters, v.Self.ID)
		return r.Quorum && isSought && r.knewOtherDirectory(v.Self)
	})
	return majorityOf(witnesses, witnesses)
}

// majorityOf returns the reports of the first candidate's cluster that has a majority of its
// voters among all, or none.
func majorityOf(candidates, all reports) reports {
	for _, r := range candidates {
		cluster := all.of(r.Cluster)
		if isMajority(r.Voters, cluster.has) {
			return cluster
		}
	}
	return nil
}

// supersededError explains why the node does not serve beside its cluster's successor.
func supersededError(successor reports) error {
	return fmt.Errorf("%w: this node's cluster was restored or recovered, and nodes %v run the new one. "+
		"The node keeps its files, with any writes that it has accepted since. See %s",
		ErrTwoClusters, successor.ids(), seeTwoClusters)
}

// wipedError explains why the node does not serve beside its former cluster.
func wipedError(members reports) error {
	return fmt.Errorf("%w: this node has created one on an empty disk, and nodes %v have shown that it was their member before. "+
		"It keeps its files, with any writes that it has accepted. See %s",
		ErrTwoClusters, members.ids(), seeTwoClusters)
}

func recoveries(r Report) int { return datadir.Recoveries(r.Cluster.Origin) }
