//go:build proof

package rsm

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

import "github.com/tenet-go/tenet/internal/proof"

// This part of the proof shows that the linked list Sessions.order has all
// sessions, in the order of their last use. So an idle session is not overlooked,
// and an eviction hits the least recently used one.

func isMember(s *Sessions, x *session) bool { return x != nil && s.byID[x.id] == x }

// isOrdered describes the list, but only the links of the watched session. With
// those of all sessions, the solver would follow the links without an end.
func (w *watcher) isOrdered(s *Sessions, u uses) {
	proof.Assert("the order has two ends, or none", (s.order.first == nil) == (s.order.last == nil))
	proof.Aside(func() {
		proof.Assert("all sessions are between the ends of the order", isBetweenEnds(s, u))
		proof.Assert("a session has its place in the order of last uses", hasItsPlace(s, w.session, u))
	})
}

func isBetweenEnds(s *Sessions, u uses) bool {
	first, last := s.order.first, s.order.last
	return proof.All(func(id uint64) bool {
		x := s.byID[id]
		isFirstSound := first == nil || isMember(s, first) && first.before == nil
		isLastSound := last == nil || isMember(s, last) && last.after == nil
		if x == nil {
			return isFirstSound && isLastSound
		}
		isPast := x.id == id && x.active <= s.time && u.used(id) <= u.index
		return isFirstSound && isLastSound && isPast && first != nil && u.used(first.id) <= u.used(id)
	})
}

func hasItsPlace(s *Sessions, id uint64, u uses) bool {
	x := s.byID[id]
	return proof.All(func(other uint64) bool {
		y := s.byID[other]
		if x == nil || y == nil {
			return true
		}
		if other == id {
			return isLinked(s, x, u)
		}
		isLater := u.used(id) > u.used(other) && x.active >= y.active
		isEarlier := u.used(id) < u.used(other) && x.active <= y.active && x.after != nil && u.used(x.after.id) <= u.used(other)
		return isLater || isEarlier
	})
}

func isLinked(s *Sessions, x *session, u uses) bool {
	isLinkedBack := x.before == nil && x == s.order.first || isMember(s, x.before) && x.before.after == x
	isLinkedOn := x.after == nil && x == s.order.last || isMember(s, x.after) && x.after.before == x && u.used(x.id) < u.used(x.after.id)
	return isLinkedBack && isLinkedOn
}

// This is where the links of another session than the watched one matter.
//
//proof:around (*queue).remove
func unlinks(q *queue, x *session, s *Sessions, w *watcher) {
	w.isOrdered(s, w.model.uses)
	hasItsPlaceToo(s, x.id, w)
	q.remove(x)
}

// The caller has just shown this for the watched session. That is arbitrary, and
// neither the code nor the uses depend on it, but the verifier cannot draw this
// conclusion.
//
//proof:axiom any session has its place in the order of last uses, as it is proved for an arbitrary one
func hasItsPlaceToo(s *Sessions, id uint64, w *watcher) {
	proof.Assert("the session has its place", hasItsPlace(s, id, w.model.uses))
}

// mayReorder begins the contract of a function that changes the list.
//
//nolint:unparam // it takes proof.Modifies for a panic
func mayReorder(s *Sessions, w *watcher) {
	var example session
	proof.ModifiesFields(&example.before, &example.after)
	proof.Assert("the arguments are valid", s != nil && s.byID != nil && w != nil)
	proof.Modifies(&s.order, &s.resultBytes)
	w.staysOrdered(s, w.model.uses)
}

// staysOrdered is isOrdered for a state that the rest of a theorem does not need.
func (w *watcher) staysOrdered(s *Sessions, u uses) {
	proof.Separately(func() { w.isOrdered(s, u) })
}

// changesOnly says that the table has x at an ID, and is otherwise as before.
func changesOnly(s *Sessions, before proof.Moment, changed uint64, x *session) {
	proof.Assert("the session is added or removed", s.byID[changed] == x)
	proof.Every(func(id uint64) {
		old := proof.At(before, func() *session { return s.byID[id] })
		proof.Assert("the other sessions stay", id == changed || s.byID[id] == old)
	})
}

//proof:contract (*Sessions).touch
//nolint:unparam // it takes proof.Modifies for a panic
func touches(s *Sessions, x *session, index uint64, w *watcher) {
	mayReorder(s, w)
	proof.Assert("a later entry uses a session", isMember(s, x) && w.model.index < index)
	proof.Modifies(&x.active)
	s.touch(x)
	proof.Assert("the session is active now", x.active == s.time)
	w.staysOrdered(s, uses{index, w.model.used.With(x.id, index)})
}

//proof:contract (*Sessions).add
//nolint:unparam // it takes proof.Modifies for a panic
func adds(s *Sessions, x *session, w *watcher) {
	proof.ModifiesAll(map[uint64]*session(nil))
	mayReorder(s, w)
	proof.Assert("a later entry registers a session", x != nil && s.byID[x.id] == nil && w.model.index < x.id && x.active == s.time)
	before := proof.Now()
	s.add(x)
	changesOnly(s, before, x.id, x)
	w.staysOrdered(s, uses{x.id, w.model.used.With(x.id, x.id)})
}

//proof:contract (*Sessions).expire
//nolint:unparam // it takes proof.Modifies for a panic
func expires(s *Sessions, x *session, w *watcher) {
	proof.ModifiesAll(map[uint64]*session(nil))
	mayReorder(s, w)
	queueIsNotEmpty(x)
	proof.Aside(func() { proof.Assert("only a session of the table ends", isMember(s, x)) })
	before := proof.Now()
	s.expire(x)
	changesOnly(s, before, x.id, nil)
	w.staysOrdered(s, w.model.uses)
}

// The verifier does not know that a map with a length above 0 has a key.
//
//proof:axiom a full table has a least recently used session; otherwise `ApplyBatch` panics
func queueIsNotEmpty(oldest *session) { proof.Assert("there is a session", oldest != nil) }

//proof:contract (*Sessions).advance
//nolint:unparam // it takes proof.Modifies for a panic
func advances(s *Sessions, now uint64, w *watcher) {
	proof.ModifiesAll(map[uint64]*session(nil))
	mayReorder(s, w)
	proof.Modifies(&s.time)
	before, time := proof.Now(), s.time
	s.advance(now)
	proof.Assert("the time is the highest clock reading", s.time == max(time, now))
	w.expiresOnlyIdle(s, before)
	if mine := s.byID[w.session]; mine != nil {
		proof.Aside(func() { proof.Assert("each idle session expires", !isIdle(s, mine)) })
	}
	w.staysOrdered(s, w.model.uses)
}

func isIdle(s *Sessions, x *session) bool {
	return x.active < s.time && s.time-x.active > s.limits.Idle
}

func (w *watcher) expiresOnlyIdle(s *Sessions, before proof.Moment) {
	was := func(id uint64) *session { return proof.At(before, func() *session { return s.byID[id] }) }
	proof.Every(func(id uint64) { proof.Assert("expiry adds no session", s.byID[id] == nil || s.byID[id] == was(id)) })
	mine, old := s.byID[w.session], was(w.session)
	proof.Aside(func() { proof.Assert("only an idle session expires", mine == old || mine == nil && isIdle(s, old)) })
}

//proof:loop (*Sessions).advance 1
func expiredSoFar(s *Sessions, w *watcher) {
	w.expiresOnlyIdle(s, proof.Entry())
	w.staysOrdered(s, w.model.uses)
}
