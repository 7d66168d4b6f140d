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
}

// trackSummaries is for each group alone: in a log with tiny segments, some group
// may always have an unfinished one.
func (l *Log) trackSummaries(g *group) {
	l.rt.Track("unfinished summaries of a group in the log", l.done, func() int { return g.pending })
}
