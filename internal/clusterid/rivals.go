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
	running := foreign.where(func(r Report) bool { return r.Listed && r.Quorum && !r.Stale })
	result := Decision{Action: Serve}
	for _, r := range running {
		rival := running.of(r.Cluster)
		if !isMajority(r.Voters, rival.has) || !v.losesTo(r, rival) {
			continue
		}
		standing := rival.where(func(r Report) bool { return !r.Withdrawn })
		stands := isMajority(r.Voters, standing.has)
		// A node that does not listen yet has never claimed a quorum.
		withdrawn := v.Self.Withdrawn || v.Stage == Opening
		if stands && withdrawn {
			return v.giveWay(standing)
		}
		// If both have withdrawn, one must stand again.
		if stands || r.Cluster.key() < v.Self.Cluster.key() {
			result.Action = Withdraw
		}
	}
	return result
}

// losesTo reports whether this node's cluster should give way to that of a node. rival
// has all reports of that cluster.
func (v view) losesTo(r Report, rival reports) bool {
	switch {
	case !v.leadsTo(rival):
		return false
	case tookOver(r, v.Self):
		return false // it may stop without withdrawing: see precedes
	case v.displacedBy(rival):
		return true
	case recoveries(r) != recoveries(v.Self):
		// An operator has declared the other cluster lost. A restore says no such thing:
		// a script may restore a backup into any empty volume.
		return recoveries(r) > recoveries(v.Self)
	}
	return !r.Founded.IsZero() && !r.Founded.After(v.Self.Founded)
}

// leadsTo reports whether this node's configuration leads to a cluster, given the reports
// from configured addresses. A stranger at one of them has another configuration.
func (v view) leadsTo(rival reports) bool {
	sameConfiguration := func(r Report) bool {
		if v.Named {
			return len(r.Seeds) > 0 && slices.Equal(r.Seeds, v.Self.Seeds)
		}
		return r.Expects
	}
	return rival.any(sameConfiguration) || v.mostSeedsLeadTo(rival)
}

func (v view) mostSeedsLeadTo(rival reports) bool {
	seeded := len(rival.where(v.Self.sharesSeed))
	return v.Named && seeded > 1 && 2*seeded > v.Seeds
}

// displacedBy reports whether the seeds have moved on to a restored cluster, as they do
// when a lost region is replaced.
func (v view) displacedBy(rival reports) bool {
	origin := rival[0].Cluster.Origin
	return origin != "" && origin != v.Self.Cluster.Origin && !v.Self.Listed && v.mostSeedsLeadTo(rival)
}

func recoveries(r Report) int { return datadir.Recoveries(r.Cluster.Origin) }
