//go:build proof

package rsm

import "github.com/tenet-go/tenet/internal/proof"

// This file says exactly when a command is refused, and when a session ends. A
// model follows the log entry by entry, and knows nothing of batches, results or
// the journal. The proof shows that each replica agrees with the model, so all
// replicas of a log agree with each other.

// uses says when the entries up to index have used the sessions.
type uses struct {
	index uint64
	// used is the index of the last entry that registers or names each session.
	used proof.Map[uint64, uint64]
}

// model is the state of the watched session after the entries up to index.
type model struct {
	uses
	limits Limits
	time   uint64

	exists               bool
	active, acknowledged uint64
	// isExecuted is about the watched command.
	isExecuted bool
}

// follow advances the model by the entry at index. It returns the kind of the
// outcome, or Unknown for another command than the watched one.
func (w *watcher) follow(index uint64) Kind {
	m, d := &w.model, w.decoded(w.log(index))
	m.index = index
	if d.tag == tagVersion {
		return Applied
	}
	if d.tag != tagRegister && d.tag != tagCommand {
		return Malformed
	}
	m.exists = m.livesAt(d.entry.Now)
	m.time = max(m.time, d.entry.Now)
	if d.tag == tagRegister {
		w.followRegister(index)
		return Registered
	}
	m.used = m.used.With(d.entry.Session, index)
	if d.entry.Session != w.session {
		return Unknown
	}
	if m.exists {
		m.active = m.time
		m.acknowledged = max(m.acknowledged, d.entry.Acknowledged)
	}
	if d.entry.Seq != w.seq {
		return Unknown
	}
	return w.followAttempt()
}

// livesAt reports whether the session outlasts an entry with a clock reading.
func (m *model) livesAt(now uint64) bool {
	return m.exists && max(m.time, now)-m.active <= m.limits.Idle
}

func (w *watcher) followRegister(index uint64) {
	m := &w.model
	m.used = m.used.With(index, index)
	if w.isEvicted {
		m.exists = false
	}
	if index == w.session {
		m.exists = true
		m.active = m.time
		m.acknowledged = 0
	}
}

func (w *watcher) followAttempt() Kind {
	m := &w.model
	switch {
	case !m.exists:
		return Expired
	case w.seq <= m.acknowledged:
		return Freed
	case !m.isExecuted && w.seq-m.acknowledged > m.limits.Outstanding:
		return Crowded
	}
	m.isExecuted = true
	return Applied
}

// decideEviction sets isEvicted for a Register with a clock reading, after the idle
// sessions have expired. An eviction depends on all sessions, and the model has
// only one. So this reads the table. Its sessions are those of all the models,
// because the watched one is arbitrary. The verifier does not check that step.
func (w *watcher) decideEviction(s *Sessions, now uint64) {
	mine := s.byID[w.session]
	proof.Assert("the log alone decides when a session ends", (mine != nil) == w.model.livesAt(now))
	// By isOrdered, the first session is the least recently used one.
	w.isEvicted = uint64(len(s.byID)) >= w.model.limits.Sessions && s.order.first == mine
}

// agreesWithModel is true after each entry. first is as for explains.
func (w *watcher) agreesWithModel(r *Replica, first uint64) {
	s, m := r.sessions, &w.model
	mine := s.byID[w.session]
	proof.Assert("the limits and the time depend only on the log", s.limits == m.limits && r.applied == m.index && s.time == m.time)
	proof.Assert("the log alone decides its time and the active version", momentOf(s) == w.moments(r.applied))
	proof.Assert("the log alone decides when a session ends", (mine != nil) == m.exists)
	proof.Assert("a session depends only on the log", mine == nil || mine.active == m.active && mine.acknowledged == m.acknowledged && m.active <= m.time)
	proof.Assert("the log alone decides whether a command is executed", (first != 0) == m.isExecuted)
	w.isOrdered(s, m.uses)
}

// hasDecidedIn checks the outcome of the watched entry of a batch.
func (w *watcher) hasDecidedIn(entries []Logged) {
	if w.position < 0 || w.position >= len(entries) {
		return
	}
	e := entries[w.position]
	if _, isCommand := w.commandAt(e.Index); !isCommand || w.isAttempt(e.Index) {
		proof.Assert("the log alone decides the kind of an outcome", e.Outcome.Kind == w.decided)
	}
}
