package clusterid

import "slices"

// checkLog decides whether a named node may go on with its log.
func (v view) checkLog() Decision {
	if v.defects() {
		return decide(Stop, "%w, and this node was never admitted to its own: "+
			"restart it, and it joins the one that has a leader", ErrTwoClusters)
	}
	if v.Log == nil {
		return Decision{Action: Serve}
	}
	const remedy = "restart it, and it sets its data aside and joins with a new node ID"
	members := v.reports.of(v.Self.Cluster)
	for _, r := range members {
		// The log ends before a committed entry that this node has acknowledged.
		if v.Log.Last < r.Lost[v.Self.ID] {
			return decide(SetAside, "the node is %w: the leader %q has shown that its data directory is an old copy: %s",
				ErrRejected, r.Name, remedy)
		}
	}
	if later := members.where(v.overtakes); len(later) > 0 {
		d := decide(Stop, "the node is %w: it is the only voter in its log, but %q knows a later membership, "+
			"so its data directory is an old copy: %s", ErrRejected, later[0].Name, remedy)
		d.Outdated = true // the member may be silent at the next start
		return d
	}
	return Decision{Action: Serve}
}

// overtakes reports whether a member proves that the only voter runs on an old copy of
// its disk. No membership can be committed without that voter, so its log has them all.
// The log must have been read after the reports.
func (v view) overtakes(r Report) bool {
	if !v.Log.OnlyVoter || r.Committed.Index <= v.Log.Membership {
		return false
	}
	// The report itself may be of an old copy that has served. That must not displace a
	// longer history, in which this node has got its vote since the copy was made.
	return r.Committed.Index > v.Log.Last || slices.Contains(r.Committed.Voters, v.Self.ID)
}
