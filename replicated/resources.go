package replicated

// trackResources tells a simulation what an idle node must have given back.
func (n *Node) trackResources() {
	rt, stopped := n.rt, n.group.Stopped()
	rt.Track("calls that wait for the log", stopped, func() int { return len(n.calls.waiting) })
	rt.Track("bytes of requests in progress", stopped, func() int { return int(n.serving.Load()) })
	rt.Track("bytes of partly received requests", stopped, func() int { return n.receiving.used })
	rt.Track("bytes of entries that wait for Apply", stopped, func() int { return int(n.applier.backlog.bytes) })
	n.intake.Track("the leader", stopped)
	n.session.trackResources()
	rt.Track("miscounted bytes of results", stopped, func() int {
		r := n.applier.replica
		return int(r.ResultBytes() - r.Clone(nil).ResultBytes()) // a clone counts them anew
	})
	rt.TrackFlag("turns to confirm reads", stopped, func() bool { return n.reads.busy })
	rt.TrackFlag("turns to hash the state", stopped, func() bool { return n.comparing.self.state.hashing() })
	rt.TrackFlag("throttles for a full backlog", stopped, n.applier.full.Load)
	rt.TrackFlag("overdrafts of the budget for requests", stopped, func() bool { return n.receiving.overdrawn })
	rt.TrackFlag("turns to take a snapshot", stopped, n.snapshots.taking.Load)
	rt.TrackFlag("turns to reclaim results", stopped, func() bool {
		return n.snapshots.reclaiming.Load() && n.applier.replica.ResultBytes() <= n.retention().Bytes
	})
}

// trackResources does the same for the session of a node or a client.
func (s *session) trackResources() {
	s.admission.Track("a session", s.closed)
	s.rt.Track("unacknowledged commands of a session", s.closed, func() int {
		if s.client == nil {
			return 0
		}
		return len(s.client.Waiting())
	})
}
