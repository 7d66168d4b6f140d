package clusterid

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/machine"
)

// This file has the rules for a node that has not started.

// enter decides for a named node (operator Enter in spec/clusterid/Rules.tla).
func (v view) enter() Decision {
	if !v.Self.Cluster.Exists() {
		return v.enroll()
	}
	// A leader shows that other nodes have the data, and can admit a successor.
	leading := v.reports.of(v.Self.Cluster).where(hasQuorum)
	led := len(leading) > 0
	// The leader itself may run on an old copy of its disk.
	current := leading.any(func(r Report) bool { return r.Committed.Index >= v.Self.Committed.Index })
	switch {
	case v.Outdated && led:
		return decide(SetAside, "a peer has shown that the data directory is an old copy")
	case v.Removed && led && v.Deliverable:
		return decide(HandOver, "the node was removed from the cluster, so it hands over its data")
	case v.Removed && led && len(v.Unconfirmed) > 0:
		return decide(SetAside, "the node was removed, but nothing shows that the members have the data of its groups %v", v.Unconfirmed)
	case v.Removed && current:
		return decide(Erase, "the node was removed from the cluster, so it erases its data and joins with a new node ID")
	case v.Removed && led:
		return decide(SetAside, "the node was removed, but the members may lack some of its data")
	case v.Removed:
		return decide(Wait, "this node was removed, and keeps its data until it reaches a member that has a leader")
	case v.defects():
		return decide(SetAside, "the node has never served, and only another cluster has a leader, so it joins that one")
	case v.Outdated:
		// If most nodes run on old copies, an operator needs their files in place.
		return decide(Wait, "the data directory is an old copy, and this node keeps it until it reaches a member "+
			`that has a leader: start the other nodes, or see "An old copy of a disk" in docs/operate/names.md`)
	case v.Self.Untried && v.Self.restoredAlone() && datadir.Recoveries(v.Self.Cluster.Origin) == 0:
		return v.startRestored()
	}
	return Decision{Action: Serve}
}

// defects reports whether a node that has never served leaves its cluster for another.
func (v view) defects() bool {
	if !v.Self.Untried || v.reports.of(v.Self.Cluster).any(hasQuorum) {
		return false
	}
	if v.Incompatible != nil {
		return false // that node may be the leader of its own cluster
	}
	return v.reports.any(func(r Report) bool {
		if v.Self.restoredAlone() {
			// An operator has chosen its data, so only an equal replaces it.
			return r.Quorum && r.Cluster.Twin(v.Self.Cluster)
		}
		return r.Quorum && r.Listed && r.sharesSeed(v.Self)
	})
}

// startRestored decides for a node that was restored as a cluster of its own. That is an
// init with data, so all founders must respond, and none may have other data. Several may
// have restored the same backup, and only one of those starts.
func (v view) startRestored() Decision {
	for _, r := range v.reports {
		isTwin := r.Cluster.Twin(v.Self.Cluster)
		if isTwin && (!r.Untried || startsBefore(r, v.Self)) {
			return decide(Wait, "the node %q has restored the same backup, and this one will join it", r.Name)
		}
		isOther := !isTwin && r.Cluster.Rivals(v.Self.Cluster)
		if isOther && slices.Contains(v.Self.Founders, r.Name) && r.sharesSeed(v.Self) {
			return decide(Wait, "this node was restored from a backup, but the founder %q has the data of another cluster: "+
				"to keep that, empty this node's data directory; to return to the backup, stop all other nodes and move theirs away", r.Name)
		}
	}
	for _, name := range v.Self.Founders {
		if len(v.named(name)) > 0 {
			continue
		}
		if v.Incompatible != nil {
			return decide(Wait, "the founder %q may have data, and a node cannot be asked: %w", name, v.Incompatible)
		}
		return decide(Wait, "this node was restored from a backup, and the founder %q may have other data, but does not respond: start it", name)
	}
	return Decision{Action: Serve}
}

// startsBefore orders nodes that have restored the same backup. Founders come first, because
// every such node asks them.
func startsBefore(a, b Report) bool {
	if a.isFounder() != b.isFounder() {
		return a.isFounder()
	}
	return a.Name < b.Name
}

// enroll decides for a named node without data.
func (v view) enroll() Decision {
	members := v.candidates()
	if len(members) == 0 {
		return v.found()
	}
	cluster := members[0].Cluster
	founded := func(r Report) bool { return slices.Contains(r.Cluster.Nodes, v.Self.ID) }
	if !members.any(v.Self.IsRelated) && !v.enoughSeedsLeadTo(members) {
		return decide(Wait, "the node %q at %s has data, but has other seeds, and most seeds do not lead to its cluster: "+
			"to join it, give this node one of its seeds %q", members[0].Name, members[0].Address, members[0].Seeds)
	}
	if founded(members[0]) && v.Self.Met.Rivals(cluster) && !members.any(hasQuorum) {
		return decide(Wait, "this node has met the data of another cluster while it was founding one: "+
			"start a member or, to give up the data of both clusters, stop all nodes and empty all data directories")
	}

	d := Decision{Action: Join, Peers: members}
	others := members.where(func(r Report) bool { return r.Cluster.Rivals(cluster) })
	namesakes := v.reports.where(func(r Report) bool { return r.Name == v.Self.Name && !r.Cluster.Rivals(cluster) })
	switch {
	case len(namesakes) > 0:
		d = Decision{Action: Wait, Reason: SameName(v.Self, namesakes[0])}
	case len(others) > 0:
		d = Decision{Action: Wait, Reason: DifferentClusters(members[0], others[0])}
	case founded(members[0]):
		d.Action = Found // another founder was the first to see that all agree
	}
	// The node would resume a founding of its own, so any other cluster matters more.
	d.Met = members.prefer(func(r Report) bool { return !founded(r) })[0].Cluster
	return d
}

// enoughSeedsLeadTo reports whether an empty node may join a cluster with other seeds.
func (v view) enoughSeedsLeadTo(members reports) bool {
	seeded := len(members.where(func(r Report) bool { return r.Listed }))
	if v.Self.isFounder() {
		// It may be at its first deployment, with a stale address among few.
		return 2*seeded > v.Seeds
	}
	// Any other node can only join. So the seeds that lead to itself, or to other nodes
	// that wait to join, say nothing about its cluster.
	waitsToJoin := func(r Report) bool { return r.Listed && !r.Cluster.Exists() && !r.isFounder() }
	others := v.Seeds - len(v.reports.where(waitsToJoin))
	if v.SelfSeeded {
		others--
	}
	return seeded > 0 && 2*seeded >= others
}

// candidates returns the nodes of the clusters that an empty named node could join. Leftovers
// and strangers count only if there is nothing better.
func (v view) candidates() reports {
	members := v.reports.where(func(r Report) bool { return r.Cluster.Exists() })
	members = members.prefer(func(r Report) bool { return members.of(r.Cluster).any(v.Self.sharesSeed) })
	return members.prefer(func(r Report) bool { return members.of(r.Cluster).any(hasQuorum) })
}

// found decides for an empty named node that reaches no cluster.
func (v view) found() Decision {
	all := append(slices.Clone(v.reports), v.Self)
	witnesses := all.where(func(r Report) bool { return r.Met.Exists() })
	founding := witnesses.where(func(r Report) bool { return slices.Contains(r.Met.Nodes, v.Self.ID) })
	switch namesakes := v.named(v.Self.Name); {
	case len(namesakes) > 1:
		return Decision{Action: Wait, Reason: SameName(v.Self, namesakes[0])}
	case slices.Contains(v.Self.Met.Nodes, v.Self.ID):
		return Decision{Action: Found} // it has agreed to found that cluster
	case len(founding) > 0:
		return decide(Wait, "the founder %q has created the cluster, and is starting", founding[0].Name)
	case v.Incompatible != nil:
		return decide(Wait, "a node that may have the cluster's data cannot be asked: %w", v.Incompatible)
	case len(witnesses) > 0:
		return decide(Wait, "%w: no member responds, but the node %q has met one: "+
			"start a member or, if all data is lost, empty that node's data directory", ErrNoInit, witnesses[0].Name)
	case len(v.Mute) > 0:
		return decide(Wait, "the node at %s may have data, but has no name or does not respond: all nodes need names", v.Mute[0])
	}
	founders, err := v.founders()
	if err != nil {
		return Decision{Action: Wait, Reason: err}
	}
	if !v.Self.isFounder() {
		return decide(Wait, "the founders are empty too, and only one of them can create the cluster, such as the node at %s", founders[0].Address)
	}

	tickets := map[machine.NodeID]string{}
	for _, f := range founders {
		if f.Ticket == "" {
			return decide(Wait, "%w: the founder %q runs release 7: upgrade it", ErrNoInit, f.Name)
		}
		tickets[f.ID] = f.Ticket
	}
	return v.create(Cluster{ID: ForInit(tickets), Nodes: slices.Sorted(maps.Keys(tickets))})
}

// founders returns a report of each founder, or why there is none.
func (v view) founders() (founders reports, _ error) {
	for _, name := range v.Self.Founders {
		named := v.named(name)
		switch {
		case len(named) == 0:
			return nil, fmt.Errorf("the founder %q does not respond, and a new cluster needs all of %q: start it", name, v.Self.Founders)
		case len(named) > 1:
			return nil, SameName(named[0], named[1])
		case !slices.Equal(named[0].Founders, v.Self.Founders):
			return nil, fmt.Errorf("%w: the founders are %q here and %q at node %q: make them equal", ErrNoInit, v.Self.Founders, named[0].Founders, name)
		}
		founders = append(founders, named[0])
	}
	return founders, nil
}

// named returns the reports with a name. This node's own is the last.
func (v view) named(name string) reports {
	return append(slices.Clone(v.reports), v.Self).where(func(r Report) bool { return r.Name == name })
}

// join decides whose identity an empty host takes. At least one node has responded.
func (v view) join() Decision {
	// A leftover or a stranger at one of its Peers does not keep it out of a healthy cluster.
	members := v.reports.prefer(func(r Report) bool {
		cluster := v.reports.of(r.Cluster)
		return cluster.any(hasQuorum) && 2*len(cluster) > len(v.reports)
	})
	for _, r := range members {
		if r.Cluster.Rivals(members[0].Cluster) {
			return Decision{Action: Stop, Reason: errors.New("its peers belong to different clusters with one name, expected one cluster")}
		}
		if r.Cluster.knows(v.Self.ID) || slices.Contains(r.Cluster.Nodes, v.Self.ID) {
			return decide(Stop, "%w; an empty data directory needs a new one", ErrUsedID)
		}
	}
	return Decision{Action: Join, Peers: members}
}

// SameName describes two running nodes with one name.
func SameName(a, b Report) error {
	return fmt.Errorf("the nodes at %s and %s are both named %q: stop one of them", a.Address, b.Address, a.Name)
}

// DifferentClusters describes two named nodes of different clusters.
func DifferentClusters(a, b Report) error {
	return fmt.Errorf("the nodes %q at %s and %q at %s have the data of different clusters: "+
		"correct the seeds, or empty the data directories of the wrong cluster", a.Name, a.Address, b.Name, b.Address)
}
