package replicated

// trackResources tells a simulation what an idle node must have given back.
func (n *Node) trackResources() {
	rt, stopped := n.rt, n.group.Stopped()
	rt.Track("calls that wait for the log", stopped, func() int {
		return n.requests.Pending() + n.editForwarder.Pending() + n.intake.Pending()
	})
	n.session.Track()
	n.router.Track(stopped)
	n.intake.Gate.Track("the leader", stopped)
	n.applier.Track()
	rt.Track("miscounted bytes of results", stopped, func() int {
		r := n.applier.Replica
		return int(r.ResultBytes() - r.Clone(nil).ResultBytes()) // a clone counts them anew
	})
	n.reads.Track()
	rt.TrackFlag("turns to hash the state", stopped, n.comparison.Hashing)
	rt.TrackFlag("turns to take a snapshot", stopped, n.snapshotTaker.Busy)
	rt.TrackFlag("turns to reclaim results", stopped, func() bool {
		return n.reclaimer.Running() && n.applier.Replica.ResultBytes() <= n.retention().Bytes
	})
}
