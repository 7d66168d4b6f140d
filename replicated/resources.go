package replicated

// trackResources tells a simulation what an idle node must have given back.
func (n *Node) trackResources() {
	rt, stopped := n.rt, n.group.Stopped()
	rt.Track("calls that wait for the log", stopped, func() int { return len(n.calls.waiting) })
	rt.Track("bytes of requests in progress", stopped, func() int { return int(n.serving.Load()) })
	rt.Track("bytes of partly received requests", stopped, func() int { return n.receiving.used })
	rt.Track("bytes of entries that wait for Apply", stopped, func() int { return int(n.applier.backlog.bytes) })
	rt.Track("bytes queued at the leader", stopped, func() int { return n.intake.gate.bytes })
	rt.Track("commands in the leader's window", stopped, func() int { return n.intake.gate.window.commands })
	rt.Track("bytes in the leader's window", stopped, func() int { return n.intake.gate.window.bytes })
	rt.Track("bytes queued in the node's session", stopped, func() int { return n.session.admission.gate.bytes })
	rt.Track("bytes in the window of the node's session", stopped, func() int { return n.session.admission.gate.window.bytes })
	rt.TrackFlag("overdrafts of the budget for requests", stopped, func() bool { return n.receiving.overdrawn })
	rt.TrackFlag("turns to take a snapshot", stopped, n.snapshots.taking.Load)
	rt.TrackFlag("turns to reclaim results", stopped, func() bool {
		return n.snapshots.reclaiming.Load() && n.applier.replica.ResultBytes() <= n.retention().Bytes
	})
}
