package clusterid

import (
	"cmp"
	"fmt"
	"slices"
)

// This file has the rules by which a host refuses a wrong data directory. others.go has
// those for another cluster.

const (
	seeLostDisk    = `"A lost disk" in docs/operate/failures.md`
	seeTwoClusters = `"Another cluster" in docs/operate/failures.md`
)

// admit decides for a host that has a cluster (operator Admit in spec/clusterid/Rules.tla).
func (v view) admit() Decision {
	if original := v.original(); original != "" {
		d := decide(Stop, "node %d is %w: it already runs at %s, or has run there, and this data directory is a clone. "+
			`To move a node, stop it, and copy its directory again. If that process is gone, empty this directory, and see %s. `+
			`To run the copy by itself, see "A staging copy" in docs/operate/backup.md`,
			v.Self.ID, ErrRejected, original, seeLostDisk)
		d.CopyOf = original
		return d
	}
	if v.Displaced {
		// The other cluster may be silent now. That does not show that it is gone.
		return decide(Stop, "%w: this node was stopped for another one before, and keeps its files. "+
			`If that cluster is gone for good, run "tenet node unblock --dir DIR rivals". See %s`, ErrTwoClusters, seeTwoClusters)
	}
	foreign := v.reports.where(v.isForeign)
	if successor := v.successor(foreign); len(successor) > 0 {
		return Decision{Action: Stop, Reason: supersededError(successor), DisplacedBy: successor}
	}
	if former := v.formerCluster(foreign); len(former) > 0 {
		return Decision{Action: Stop, Reason: wipedError(former), DisplacedBy: former}
	}
	if d, ok := v.rejection(foreign); ok {
		return d
	}
	// A node of another cluster that merely runs at the address of a former member is no
	// problem. Named nodes report each other by name.
	reported := foreign.where(func(r Report) bool { return r.Name == "" && (v.isMember(r) || r.Expects) })
	if len(reported) > 0 {
		return decide(Serve, "nodes %v belong to another cluster with this name: %s. See %s",
			reported.ids(), v.difference(reported[0]), seeTwoClusters)
	}
	return Decision{Action: Serve}
}

// IsAlly reports whether a host belongs to this node's cluster.
func (f Facts) IsAlly(r Report) bool {
	return r.ID != f.Self.ID && !f.foundedApart(r) && !r.knewOtherDirectory(f.Self) && !f.Self.knewOtherDirectory(r)
}

// isForeign reports whether a host belongs to another cluster, or refuses this node.
func (v view) isForeign(r Report) bool {
	if r.ID == v.Self.ID {
		return r.Listed && r.directory() != v.Self.directory() // the seeds may lead to any ID
	}
	return !v.IsAlly(r)
}

// foundedApart reports whether a node has another cluster ID, another origin or other
// initial members. Only Dynamic hosts need equal lists of members.
func (f Facts) foundedApart(r Report) bool {
	own := f.Self.Cluster
	switch {
	case IsFromInit(own.ID) || IsFromInit(r.Cluster.ID):
		return r.Cluster.ID != own.ID
	case Differ(r.Cluster.ID, own.ID):
		return !r.Cluster.Equal(own)
	case r.Cluster.Origin != own.Origin, r.Cluster.Twin(own):
		return true
	case f.Dynamic:
		return !slices.Equal(r.Cluster.Nodes, own.Nodes)
	case f.MembersChange:
		return false
	}
	return !slices.Contains(r.Cluster.Nodes, f.Self.ID)
}

// isMember reports whether a node responds in the place of a member.
func (v view) isMember(r Report) bool { return r.Sought && slices.Contains(v.Members, r.ID) }

// original returns the address of the node whose data directory this one has cloned.
func (v view) original() string {
	for _, r := range v.reports {
		// This node does not listen yet, so the report is that of another process.
		if v.Stage == Opening && r.ID == v.Self.ID && r.directory() == v.Self.directory() {
			return r.Address
		}
	}
	return v.CopyOf
}

// rejection stops a node whose data directory a majority of the members rejects.
func (v view) rejection(foreign reports) (_ Decision, ok bool) {
	rejecting := foreign.where(func(r Report) bool {
		if !v.isMember(r) || v.Presumed && !r.Expects {
			return false // it may only have the address of a former member
		}
		// A majority that was restored supersedes the node, but an empty one does not.
		restored := r.Cluster.Origin != "" && r.Cluster.Origin != v.Self.Cluster.Origin
		return restored || r.knewOtherDirectory(v.Self)
	})
	if len(rejecting) == 0 {
		return Decision{}, false
	}
	// Those that have stopped the node count while they are down. Otherwise a node in a
	// restart loop would serve during the restart of a peer.
	for _, r := range v.RejectedBy {
		if !v.reports.has(r.ID) {
			rejecting = append(rejecting, r)
		}
	}
	if !isMajority(v.Members, rejecting.has) {
		return Decision{}, false
	}
	d := decide(Stop, "node %d is %w %v: %s. Start it on its own data directory, or see %s",
		v.Self.ID, ErrRejected, rejecting.ids(), v.difference(rejecting[0]), seeLostDisk)
	d.RejectedBy = rejecting
	return d, true
}

// difference describes why a node is no ally.
func (v view) difference(r Report) string {
	own := v.Self
	switch {
	case r.Cluster.Origin != own.Cluster.Origin:
		return fmt.Sprintf("the origin (a backup or a recovery) is %s at node %d, but %s at node %d",
			cmp.Or(own.Cluster.Origin, "none"), own.ID, cmp.Or(r.Cluster.Origin, "none"), r.ID)
	case Differ(r.Cluster.ID, own.Cluster.ID):
		return fmt.Sprintf("the cluster ID is %s at node %d, but %s at node %d",
			cmp.Or(own.Cluster.ID, "none"), own.ID, cmp.Or(r.Cluster.ID, "none"), r.ID)
	case r.knewOtherDirectory(own):
		return fmt.Sprintf("node %d has a different data directory than before, according to node %d", own.ID, r.ID)
	case r.Cluster.Twin(own.Cluster):
		return fmt.Sprintf("nodes %d and %d come from separate restores of one backup", own.ID, r.ID)
	case v.foundedApart(r):
		return fmt.Sprintf("node %d has the initial members %v, but node %d has %v", own.ID, own.Cluster.Nodes, r.ID, r.Cluster.Nodes)
	}
	return fmt.Sprintf("node %d has a different data directory than before, according to node %d", r.ID, own.ID)
}
