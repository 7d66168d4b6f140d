package host

// trackResources tells a simulation what an idle group must have given back.
func (g *Group) trackResources() {
	g.rt.Track("holds on blobs", g.stopped, func() int { return len(g.blobs.held) })
	g.rt.Track("outdated lists of blobs", g.stopped, func() int { return len(g.blobs.named) - 1 })
	g.rt.Track("bytes in a group's inbox", g.stopped, func() int { return g.inbox.bytes })
}

// trackResources tells a simulation what an idle runner must have given back.
func (r *Runner) trackResources() {
	stopped := r.group.Stopped()
	r.rt.Untracked(r.slots) // a group that has stopped frees none
	r.rt.Track("slots of a runner", stopped, func() int { return len(r.slots) })
	r.rt.Track("pending requests of a runner", stopped, func() int { return len(r.pending) })
	r.rt.Track("callers of a runner", stopped, func() int { return int(r.drain.callers.Load()) })
}
