//go:build proof

package rsm

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

import "github.com/tenet-go/tenet/internal/proof"

// This part of the proof shows that the log alone decides its time and the active
// version, that an application's LogView has both for each command that it gets,
// and that no replica goes on with a build below the active version.

// momentAfter is the rule for the entry at an index. Neither part goes back.
func (w *watcher) momentAfter(m moment, index uint64) moment {
	switch d := w.decoded(w.log(index)); d.tag {
	case tagVersion:
		m.version = max(m.version, d.entry.Seq)
	case tagRegister, tagCommand:
		m.time = max(m.time, d.entry.Now)
	}
	return m
}

// The verifier has no recursion, so the function is arbitrary apart from this.
//
//proof:axiom the function `moments` of the proof is defined by recursion over the log
func definesMoment(index uint64, w *watcher) {
	var want moment
	if index > 0 {
		want = w.momentAfter(w.moments(index-1), index)
	}
	proof.Assert("a moment follows from the one before", w.moments(index) == want)
}

func momentOf(s *Sessions) moment { return moment{version: s.version, time: s.time} }

// isCurrent is true of a replica that has not stopped.
func (w *watcher) isCurrent(r *Replica) {
	proof.Assert("a running replica has a build for the active version", r.sessions.version <= w.build)
}

//proof:transition (*Replica).Time
func replicaReportsTime(r *Replica, w *watcher) {
	time := r.Time()
	proof.Assert("a replica reports the time of its log", r.broken != nil || time == w.moments(r.applied).time)
}

//proof:transition (*Replica).Version
func replicaReportsVersion(r *Replica, w *watcher) {
	version := r.Version()
	proof.Assert("a replica reports the active version of its log", r.broken != nil || version == w.moments(r.applied).version)
}

// An application without a LogView is one whose watcher.view is nil.
//
//proof:unreachable LogViewOf !(embeds)
func (a *plainApp) logView() *LogView { return a.view }

func (a *batchApp) logView() *LogView { return a.view }

// isShown reports whether the application's view, if it has one, is right for the
// watched index.
func (w *watcher) isShown() bool {
	v := w.view
	if v == nil {
		return true
	}
	return v.first <= w.asked && w.asked-v.first < uint64(len(v.moments)) && v.moments[w.asked-v.first] == w.moments(w.asked)
}

// isShownIn is isShown for a batch of n entries that follows the index base.
func (w *watcher) isShownIn(base uint64, n int) bool {
	return w.asked <= base || w.asked-base > uint64(n) || w.isShown()
}

//proof:contract showLog
func showsLog(app StateMachine, s *Sessions, entries []Logged, r *Replica, w *watcher) {
	proof.Assert("the batch continues the log", r != nil && w != nil && w.isNext(r, entries))
	proof.Assert("the view begins at the replica's moment", w.isApp(app) && s != nil && momentOf(s) == w.moments(r.applied))
	proof.ModifiesAll((*LogView)(nil), []moment(nil))
	showLog(app, s, entries)
	proof.Assert("the view has the moment of each entry", w.isShownIn(r.applied, len(entries)))
}

//proof:loop showLog 1
func momentsSoFar(v *LogView, now moment, done int, r *Replica, w *watcher) {
	proof.Assert("the view has each entry so far", len(v.moments) == done && w.isShownIn(r.applied, done))
	proof.Assert("the view follows the log", now == w.moments(r.applied+uint64(done)))
}

//proof:around (moment).after
func looksAhead(m moment, data string, entries []Logged, i int, w *watcher) {
	definesMoment(entries[i].Index, w)
	m.after(data)
}

// LogTime reads the same element, and converts its time.
//
//proof:theorem
func viewReportsMoment(v *LogView, index uint64) {
	if v == nil || v.first > maxIndex || index < v.first || index-v.first >= uint64(len(v.moments)) {
		return
	}
	want := v.moments[index-v.first]
	proof.Assert("a view reports what it has for an index", v.at(index) == want && v.ActiveVersion(index) == want.version)
}
