package clusterid

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// This file has the rule for a member that has lost its disk, and has then founded a
// cluster by itself before any other member could reach it.

// formerCluster returns the nodes that show that this one was their member until it lost
// its disk (operator FormerCluster in spec/clusterid/Rules.tla). They are a majority of
// their voters, or none. running has the nodes of other clusters that have a quorum.
func (v view) formerCluster(running reports) reports {
	if !v.foundedAlone() {
		return nil
	}
	witnesses := running.where(v.missesThisNode)
	for _, r := range witnesses {
		agreeing := witnesses.of(r.Cluster)
		// If any node has seen the member while this one existed, they are two nodes.
		disputed := v.reports.of(r.Cluster).any(v.sawMemberSince)
		if isMajority(r.Voters, agreeing.has) && !disputed {
			return agreeing
		}
	}
	return nil
}

// foundedAlone reports whether this node has founded its cluster on an empty disk, at a
// known time, and has never had another member.
func (v view) foundedAlone() bool {
	own := v.Self.Cluster
	if !v.Dynamic || own.Origin != "" || v.Created.IsZero() {
		return false
	}
	metNoPeer := len(own.Directories) == 1
	return metNoPeer && slices.Equal(own.Nodes, []machine.NodeID{v.Self.ID})
}

// missesThisNode reports whether a node takes this one for a member that it has last seen
// before this data directory existed.
func (v view) missesThisNode(r Report) bool {
	if r.LastSeen.IsZero() || v.sawMemberSince(r) {
		return false
	}
	if r.Name != "" {
		// Unrelated clusters often use the same names, but not the same seeds.
		return r.Predecessor != 0 && r.sharesSeed(v.Self)
	}
	// An operator who has removed the member may use its ID and address for anything,
	// unless its replacement has that address.
	stillSought := slices.Contains(r.Voters, v.Self.ID) || r.Predecessor != 0
	return stillSought && r.Expects && r.knewOtherDirectory(v.Self) && !v.misdirected(r)
}

// sawMemberSince reports whether a node may have seen the member that it takes this one
// for, after this data directory was created.
func (v view) sawMemberSince(r Report) bool { return !r.LastSeen.Before(v.Created) }

// giveWayAsWiped stops the node for its former cluster.
func (v view) giveWayAsWiped(to reports) Decision {
	return Decision{Action: Stop, Reason: v.wipedError(to), YieldedTo: to, Wiped: true}
}

// wipedError explains why the node does not serve beside its former cluster.
func (v view) wipedError(members reports) error {
	return fmt.Errorf("%w: this node has founded one on an empty disk, and nodes %v have shown that it was their member before. "+
		"It keeps its files, with any writes that it has accepted. "+
		"To return it to their cluster, move its data directory away: a named node then joins at its next start, and any other must be replaced. "+
		`To continue it as a separate cluster, give it an address and seeds that they do not use, and run "tenet node unblock --dir DIR wiped". `+
		`See "A wiped founder" in docs/operate/failures.md`,
		ErrTwoClusters, members.ids())
}
