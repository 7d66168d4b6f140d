package wal

// trackResources tells a simulation what an idle log must have given back.
func (l *Log) trackResources() {
	l.rt.Track("holds on log segments without a group", l.done, func() (holds int) {
		for _, s := range l.segments {
			holds += s.holders
		}
		for _, g := range l.groups {
			if g.home != nil {
				holds--
			}
		}
		return holds
	})
	l.rt.Track("unfinished summaries in the log", l.done, func() (pending int) {
		for _, g := range l.groups {
			pending += g.pending
		}
		return pending
	})
}
