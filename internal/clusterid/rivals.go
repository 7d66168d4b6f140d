package clusterid

import (
	"slices"

	"github.com/tenet-go/tenet/internal/datadir"
)

// contest decides whether a node whose cluster may have data gives way to another
// cluster (operator Contest in spec/clusterid/ClusterID.tla).
//
// Clocks and DNS can make each of two clusters take the other for the winner. So a node
// first withdraws, and stops only if a later survey finds a majority of the other
// cluster that has not withdrawn. Of two clusters, the one whose majority withdraws last
// cannot find that.
func (v view) contest(foreign reports) Decision {
	if own := v.Self.Cluster; own.Origin != "" && !isMajority(own.Nodes, own.knows) {
		// A restored node that waits for its peers serves nothing, and the old nodes may
		// be about to be replaced.
		return Decision{Action: Serve}
	}
	running := foreign.where(func(r Report) bool { return r.Quorum && !r.Stale })
	if former := v.formerCluster(running); len(former) > 0 {
		return v.yield(former[0], former, v.giveWayAsWiped)
	}

	// Any other cluster counts only if this node's own configuration leads to it.
	listed := running.where(func(r Report) bool { return r.Listed })
	result := Decision{Action: Serve}
	for _, r := range listed {
		rival := listed.of(r.Cluster)
		if !isMajority(r.Voters, rival.has) || !v.losesTo(r, rival) {
			continue
		}
		d := v.yield(r, rival, v.giveWay)
		if d.Action == Stop {
			return d
		}
		if d.Action == Withdraw {
			result = d
		}
	}
	return result
}

// yield returns the next step of a node whose cluster loses to that of winner. rival has
// the reports of that cluster, and stop returns the decision of the last step.
func (v view) yield(winner Report, rival reports, stop func(reports) Decision) Decision {
	standing := rival.where(func(r Report) bool { return !r.Withdrawn })
	stands := isMajority(winner.Voters, standing.has)
	// A node that does not listen yet has never claimed a quorum.
	withdrawn := v.Self.Withdrawn || v.Stage == Opening
	if stands && withdrawn {
		return stop(standing)
	}
	// If both have withdrawn, one must stand again.
	if stands || winner.Cluster.key() < v.Self.Cluster.key() {
		return Decision{Action: Withdraw}
	}
	return Decision{Action: Serve}
}

// losesTo reports whether this node's cluster should give way to that of a node. rival
// has all reports of that cluster.
func (v view) losesTo(r Report, rival reports) bool {
	if !v.leadsTo(rival) {
		return false
	}
	if tookOver(r, v.Self) {
		return false // it may stop without withdrawing: see precedes
	}
	older := !r.Founded.IsZero() && !r.Founded.After(v.Self.Founded)
	switch {
	case v.isSuccessor(r):
		return true
	case older && supersedes(v.Self, r, len(r.Founders)):
		return false
	case recoveries(r) != recoveries(v.Self):
		// An operator has declared the other cluster lost.
		return recoveries(r) > recoveries(v.Self)
	}
	return older
}

// isSuccessor reports whether a node's cluster was restored in the place of this one.
func (v view) isSuccessor(r Report) bool {
	return r.Founded.After(v.Self.Founded) && supersedes(r, v.Self, len(r.Founders))
}

// supersedes reports whether a younger cluster takes the place of an older one, as after
// the loss of a region. One restored node does not: a script may restore a backup into
// any empty volume.
func supersedes(younger, older Report, founders int) bool {
	restored := younger.Cluster.Origin != "" && younger.Cluster.Origin != older.Cluster.Origin
	return restored && len(younger.Voters) >= max(2, founders)
}

// leadsTo reports whether this node's configuration leads to a cluster, given the reports
// from configured addresses. A stranger at one of them has another configuration.
func (v view) leadsTo(rival reports) bool {
	if !v.Named {
		// A member that was recovered keeps its data directory, but may list no peers.
		wasMember := func(r Report) bool { return v.Self.Cluster.knows(r.ID) && !v.Self.knewOtherDirectory(r) }
		return rival.any(func(r Report) bool { return r.Expects || wasMember(r) && recoveries(r) > recoveries(v.Self) })
	}
	if rival.any(func(r Report) bool { return len(r.Seeds) > 0 && slices.Equal(r.Seeds, v.Self.Seeds) }) {
		return true
	}
	related := len(rival.where(v.Self.sharesSeed))
	return related > 1 && 2*related > v.Seeds
}

func recoveries(r Report) int { return datadir.Recoveries(r.Cluster.Origin) }
