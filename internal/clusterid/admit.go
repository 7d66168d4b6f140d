package clusterid

import (
	"cmp"
	"fmt"
	"slices"
)

// This file has the rules by which a host refuses a wrong data directory. rivals.go has
// those for two clusters that may both have data.

const (
	seeLostDisk    = `"A lost disk" in docs/operate/failures.md`
	seeTwoClusters = `"Two clusters with one name" in docs/operate/failures.md`
)

// admit decides for a host (operator Admit in spec/clusterid/ClusterID.tla).
func (v view) admit() Decision {
	if original := v.original(); original != "" {
		d := decide(Stop, "node %d is %w: it already runs at %s, or has run there, and this data directory is a clone. "+
			`To move a node, stop it, and copy its directory again. If that process is gone, empty this directory, and see %s. `+
			`To run the copy by itself, see "A staging copy" in docs/operate/backup.md`,
			v.Self.ID, ErrRejected, original, seeLostDisk)
		d.CopyOf = original
		return d
	}
	if v.Wiped {
		// Those nodes may lack a quorum now, or have removed the member. It stays what it is.
		return Decision{Action: Stop, Reason: v.wipedError(v.YieldedTo)}
	}
	foreign := v.reports.where(v.isForeign)
	if earlier := foreign.where(v.precedes); len(earlier) > 0 {
		return v.giveWay(earlier)
	}
	if d, ok := v.rejection(foreign); ok {
		return d
	}
	if d, ok := v.incompatibility(); ok {
		return d
	}
	if err := v.stillYields(); err != nil {
		return Decision{Action: Stop, Reason: err}
	}
	d := v.contest(foreign)
	// A node of another cluster that merely runs at the address of a former member is no
	// problem. Named nodes report each other by name.
	reported := foreign.where(func(r Report) bool { return r.Name == "" && (v.isMember(r) || r.Expects) })
	if d.Action != Stop && len(reported) > 0 {
		d.Notify = reported.where(func(r Report) bool { return r.Listed && !v.losesTo(r, reports{r}) })
		d.Reason = fmt.Errorf("nodes %v belong to another cluster with this name: %s. See %s",
			reported.ids(), v.difference(reported[0]), seeTwoClusters)
	}
	return d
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

// foundedApart reports whether a node has another origin or other initial members. Only
// Dynamic hosts need equal lists of members.
func (f Facts) foundedApart(r Report) bool {
	switch {
	case r.Cluster.Origin != f.Self.Cluster.Origin, r.Cluster.Twin(f.Self.Cluster):
		return true
	case f.Dynamic:
		return !slices.Equal(r.Cluster.Nodes, f.Self.Cluster.Nodes)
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
		if v.Stage == Opening && !v.Empty && r.ID == v.Self.ID && r.directory() == v.Self.directory() {
			return r.Address
		}
	}
	return v.CopyOf
}

// established reports whether this node's cluster may have data.
func (v view) established() bool {
	if v.Founding {
		return false
	}
	if v.reports.any(func(r Report) bool { return v.IsAlly(r) && r.Cluster.Established() }) {
		return true
	}
	// With MembersChange, groups need no majority to have data.
	return !v.Empty && (v.Self.Cluster.Established() || v.MembersChange)
}

// precedes reports whether a foreign node shows that this node must not have started.
// That needs no comparison of ranks: the node has nothing to serve yet, has lost its
// votes, or has founded its cluster in the place of the other.
func (v view) precedes(r Report) bool {
	if v.replaces(r) || v.misdirected(r) {
		return false
	}
	if !v.established() {
		return v.hasNothingToServe(r)
	}
	if v.Created.IsZero() {
		return false // nothing shows that this node came later
	}
	if tookOver(v.Self, r) && !r.Founded.After(v.Created) {
		return v.hasLostItsVotes(r)
	}
	return v.extendsOlderCluster(r)
}

// hasNothingToServe reports whether this node, whose cluster is not established, gives
// way to a foreign node.
func (v view) hasNothingToServe(r Report) bool {
	// Most clusters use the same node IDs, so a caller does not stand for a member.
	// And Peers may list a node that was removed long ago.
	seeksThisNode := r.Expects && (!r.Sought || slices.Contains(r.Voters, v.Self.ID))
	takesPart := seeksThisNode && !slices.Contains(v.Members, r.ID)
	seeded := v.Named && r.Listed && r.sharesSeed(v.Self)
	// A lone founder stays stopped only for as long as the other node looks for it.
	remembered := !v.Founding && v.remembers(r)
	concerned := v.Empty || v.isMember(r) || takesPart || seeded || remembered
	if !concerned {
		return false
	}
	return r.knewOtherDirectory(v.Self) || r.Cluster.Established()
}

// hasLostItsVotes reports whether this node stops for a node that knew it with an
// earlier data directory.
func (v view) hasLostItsVotes(r Report) bool {
	if v.prevails(r) {
		return true
	}
	// Groups that need no majority have no votes. One leftover must not stop them.
	hasVotes := !v.MembersChange || !v.reports.any(v.IsAlly)
	return hasVotes && v.isMember(r) && r.Expects
}

// extendsOlderCluster reports whether this node stops because its cluster was founded
// with a longer list of members than an older one.
func (v view) extendsOlderCluster(r Report) bool {
	// A contest would decide this too, but it needs a response with an age. A sole voter
	// leaves its report only if its cluster will not give way to this one.
	uncontested := r.Stale && len(r.Voters) == 1 || r.Founded.IsZero()
	isOlder := !r.Founded.After(v.Self.Founded)
	return uncontested && v.prevails(r) && extends(v.Self, r) && isOlder
}

// prevails reports whether a foreign node's cluster has a quorum, has not withdrawn, and
// is the one that this node's configuration leads to.
func (v view) prevails(r Report) bool {
	return r.Listed && r.Quorum && !r.Withdrawn && v.leadsTo(reports{r})
}

// tookOver reports whether a node has taken a node ID of another's cluster, after the
// loss of a disk. That never holds in both directions, and needs no clock.
func tookOver(later, earlier Report) bool {
	if later.Cluster.Origin != earlier.Cluster.Origin || later.restoredAlone() {
		return false // each restore of a backup takes the same node IDs
	}
	return earlier.knewOtherDirectory(later) && !later.knewOtherDirectory(earlier)
}

// extends reports whether a node's cluster was founded by adding that node to the list
// of another's initial members.
func extends(later, earlier Report) bool {
	added := slices.Contains(later.Cluster.Nodes, earlier.ID) && !slices.Contains(earlier.Cluster.Nodes, later.ID)
	return added && later.Cluster.Origin == ""
}

// replaces reports whether a node has taken the place of one that this node or an ally
// knew: it has another data directory, or was recovered since.
func (v view) replaces(r Report) bool {
	knewBefore := func(witness Report) bool {
		recovered := witness.Cluster.knows(r.ID) && witness.Cluster.Origin != r.Cluster.Origin
		return recovered || witness.knewOtherDirectory(r)
	}
	return knewBefore(v.Self) || v.reports.where(v.IsAlly).any(knewBefore)
}

// misdirected reports whether a node merely has a wrong address: the one that it knows
// under this node's ID runs elsewhere, so this one has not replaced it.
func (v view) misdirected(r Report) bool {
	runsElsewhere := func(other Report) bool { return other.ID == v.Self.ID && !r.knewOtherDirectory(other) }
	return !v.isMember(r) && r.knewOtherDirectory(v.Self) && v.reports.any(runsElsewhere)
}

// rejection stops a node whose data directory a majority of the members rejects.
func (v view) rejection(foreign reports) (_ Decision, ok bool) {
	rejecting := foreign.where(func(r Report) bool {
		if !v.isMember(r) || r.Stale || v.Presumed && !r.Expects {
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

// incompatibility stops a node that is about to found a cluster beside nodes that it
// cannot ask for their data. A node that has a cluster goes on without them.
func (v view) incompatibility() (_ Decision, ok bool) {
	founds := (v.Empty || v.Founding) && !v.established()
	if v.Incompatible == nil || !founds {
		return Decision{}, false
	}
	d := decide(Stop, "node %d has no data, and does not found a cluster, because nodes %v may have one: %w",
		v.Self.ID, reports(v.IncompatibleNodes).ids(), v.Incompatible)
	// They may be down at its next start, for their upgrade.
	d.YieldedTo = v.IncompatibleNodes
	return d, true
}

// remembers reports whether this node has given way to the node at a report's address.
func (v view) remembers(r Report) bool {
	return reports(v.YieldedTo).any(func(earlier Report) bool { return earlier.Address == r.Address })
}

// stillYields returns an error if the data to which this node has given way before may
// still exist, and no node shows it now. Silence does not show that it is gone.
func (v view) stillYields() error {
	responding := v.reports.where(v.remembers)
	silent := reports(v.YieldedTo).where(func(earlier Report) bool {
		return !responding.any(func(r Report) bool { return r.Address == earlier.Address })
	})
	// The other rules judge a node that still has that data.
	judged := responding.any(func(r Report) bool { return !v.IsAlly(r) && r.Cluster.Established() })
	// If its cluster runs without it, this node would not start a second one.
	ownClusterRuns := func(r Report) bool {
		serves := r.Quorum && !r.Withdrawn // one that has withdrawn may have stopped by now
		return v.IsAlly(r) && (serves || v.Empty && r.Cluster.Established())
	}
	if len(silent) == 0 || judged || v.reports.any(ownClusterRuns) {
		return nil
	}
	cause := ErrTwoClusters
	if v.Empty { // it may have been either
		cause = fmt.Errorf("%w, or node %d is %w", ErrTwoClusters, v.Self.ID, ErrRejected)
	}
	return fmt.Errorf("%w: this node was stopped for the cluster of nodes %v before, and they do not respond now. %s. "+
		`If their cluster is gone for good, run "tenet node unblock --dir DIR rivals"`,
		cause, silent.ids(), v.remedy(silent[0]))
}

// giveWay stops the node for the nodes of another cluster.
func (v view) giveWay(to reports) Decision {
	r := to[0]
	reason := "older"
	switch {
	case recoveries(r) > recoveries(v.Self):
		reason = "recovered"
	case v.isSuccessor(r):
		reason = "restored"
	}
	d := decide(Stop, "%w, and nodes %v have the %s one: %s. %s", ErrTwoClusters, to.ids(), reason, v.difference(r), v.remedy(r))
	if knewID := to.where(func(r Report) bool { return r.Cluster.knows(v.Self.ID) }); v.Empty && len(knewID) > 0 {
		d = decide(Stop, "node %d is %w %v: %w; an empty data directory needs a new one. See %s",
			v.Self.ID, ErrRejected, knewID.ids(), ErrUsedID, seeLostDisk)
	}
	d.YieldedTo = to
	// After the loss of a disk, any other member may have the data too. A stranger with
	// the same node IDs does not expect this node.
	lostDisk := !v.Named && r.Expects && tookOver(v.Self, r)
	for _, id := range v.Members {
		if lostDisk && id != v.Self.ID && !to.has(id) {
			d.YieldedTo = append(d.YieldedTo, Report{ID: id})
		}
	}
	return d
}

// remedy returns what to do with a node that gives way to another.
func (v view) remedy(r Report) string {
	join := fmt.Sprintf(`start it with Join (flag -join), and run "tenet node add %d=%s %s"`, v.Self.ID, v.Self.Address, r.Address)
	if v.Empty {
		return v.restoreRemedy(r) + "To add this node to their cluster, " + join
	}
	remedy := "Both clusters may have accepted writes, and nothing was erased. See " + seeTwoClusters
	// The node may have been meant as an addition, and its ID is still free for that.
	if v.Dynamic && r.Cluster.Exists() && !r.Cluster.knows(v.Self.ID) && slices.Contains(v.Self.Cluster.Nodes, r.ID) {
		remedy += ". " + v.restoreRemedy(r) + "To add this node to their cluster, move its data directory away, " + join
	}
	return remedy
}

// restoreRemedy returns a sentence for an initial member of a restored cluster that was
// started without the restore, or "". That cluster may have no quorum to add the node.
func (v view) restoreRemedy(r Report) string {
	restoredWithout := r.Cluster.Origin != "" && v.Self.Cluster.Origin == ""
	// A node that has run in their cluster would forget its votes.
	awaited := slices.Contains(r.Cluster.Nodes, v.Self.ID) && !r.Cluster.knows(v.Self.ID)
	if !restoredWithout || !awaited {
		return ""
	}
	return "If this node was left out of a restore, move its data directory away, " +
		`and restore the same backup there with "tenet node restore". `
}

// difference describes why a node is no ally.
func (v view) difference(r Report) string {
	own := v.Self
	switch {
	case r.Cluster.Origin != own.Cluster.Origin:
		return fmt.Sprintf("the origin (a backup or a recovery) is %s at node %d, but %s at node %d",
			cmp.Or(own.Cluster.Origin, "none"), own.ID, cmp.Or(r.Cluster.Origin, "none"), r.ID)
	case r.knewOtherDirectory(own):
		return fmt.Sprintf("node %d has a different data directory than before, according to node %d", own.ID, r.ID)
	case r.Cluster.Twin(own.Cluster):
		return fmt.Sprintf("nodes %d and %d come from separate restores of one backup", own.ID, r.ID)
	case v.foundedApart(r):
		return fmt.Sprintf("node %d has the initial members %v, but node %d has %v", own.ID, own.Cluster.Nodes, r.ID, r.Cluster.Nodes)
	}
	return fmt.Sprintf("node %d has a different data directory than before, according to node %d", r.ID, own.ID)
}
