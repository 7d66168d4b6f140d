package replicated

// trackResources tells a simulation what an idle node must have given back.
func (n *Node) trackResources() {
	rt, stopped := n.rt, n.group.Stopped()
	rt.Track("calls that wait for the log", stopped, func() int { return len(n.calls.waiting) + n.intake.Pending() })
	rt.Track("bytes of requests in progress", stopped, func() int { return int(n.serving.Load()) })
	rt.Track("bytes of partly received requests", stopped, func() int { return n.receiving.used })
	n.session.Track()
	n.router.Track(stopped)
	n.intake.Gate.Track("the leader", stopped)
	n.applier.Track()
	rt.Track("miscounted bytes of results", stopped, func() int {
		r := n.applier.Replica
		return int(r.ResultBytes() - r.Clone(nil).ResultBytes()) // a clone counts them anew
	})
	rt.TrackFlag("turns to confirm reads", stopped, func() bool { return n.reads.busy })
	rt.TrackFlag("turns to hash the state", stopped, func() bool { return n.comparing.self.state.hashing() })
	rt.TrackFlag("overdrafts of the budget for requests", stopped, func() bool { return n.receiving.overdrawn })
	rt.TrackFlag("turns to take a snapshot", stopped, n.snapshots.taking.Load)
	rt.TrackFlag("turns to reclaim results", stopped, func() bool {
		return n.snapshots.reclaiming.Load() && n.applier.Replica.ResultBytes() <= n.retention().Bytes
	})
}
