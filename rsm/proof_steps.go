//go:build proof

package rsm

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/wire"
)

// This file has the loop invariants of the proof, and what it takes for granted
// in the middle of a batch.

// Apply and ApplyBatch both call applyBatch, so this is proved once for both.
//
//proof:contract (*Replica).applyBatch
//nolint:unparam // it takes proof.Modifies for a panic
func appliesBatch(r *Replica, entries []Logged, w *watcher) {
	proof.ModifiesAll(map[uint64]*session(nil), (*session)(nil), []result(nil), []Call(nil), []int(nil))
	proof.Assert("the batch continues the log", r != nil && w != nil && w.waitsAt == -1 && w.isNext(r, entries))
	invariant(r, w)
	proof.Assert("the view has the moment of each entry", w.isShownIn(r.applied, len(entries)))
	proof.Modifies(&r.applied, r.sessions, r.pending, entries)
	proof.Modifies(&w.executed, &w.waitsAt, &w.model, &w.decided, &w.isEvicted)
	base, wasOver := r.applied, w.isOver(r)
	if err := r.applyBatch(entries); err != nil {
		proof.Assert("a failed batch keeps the table and its limits", r.sessions.byID != nil && r.sessions.limits == w.model.limits)
		_, mayFail := r.app.(*batchApp)
		proof.Assert("only an outdated build or a Batcher stops a replica", mayFail || w.moments(r.applied).version > w.build)
		return
	}
	proof.Separately(func() {
		w.hasApplied(r, entries, base, wasOver)
		invariant(r, w)
	})
}

// The sums of bytes may wrap around: no theorem depends on them. That idle times do
// not wrap around follows from the order of the sessions.
//
//proof:wraps sizeOf
//proof:wraps (*Sessions).add
//proof:wraps (*Sessions).advance
//proof:wraps (*Sessions).command
//proof:wraps (*Sessions).expire
//proof:wraps (*Replica).flush
//proof:loop (*Replica).applyBatch 1
func entriesSoFar(r *Replica, entries []Logged, done int, w *watcher) {
	proof.Separately(func() { w.hasSeen(r, entries, done) })
}

// hasSeen describes a replica in the middle of a batch.
func (w *watcher) hasSeen(r *Replica, entries []Logged, done int) {
	base := proof.At(proof.Entry(), func() uint64 { return r.applied })
	proof.Assert("each entry is counted", r.applied == base+uint64(done))
	wasOver := proof.At(proof.Entry(), func() bool { return w.isOver(r) })
	proof.Assert("a session that is over stays so", !wasOver || w.isOver(r))

	calls, places := r.pending.calls, r.pending.places
	_, batches := r.app.(*batchApp)
	proof.Assert("only a Batcher has pending calls, each with its place", len(calls) == len(places) && (batches || len(calls) == 0))
	proof.Assert("a command that waits is not executed", w.waitsAt == -1 || 0 <= w.waitsAt && w.waitsAt < len(calls) && w.executed == 0)
	proof.Each(0, len(calls), func(i int) {
		proof.Assert("a pending call is for an earlier entry", 0 <= places[i] && places[i] < done && calls[i].Index == base+1+uint64(places[i]))
		c, ok := w.commandAt(calls[i].Index)
		o := entries[places[i]].Outcome
		proof.Assert("a pending call has the command of its entry", ok && calls[i].Command == c.Data && o.Session == c.Session && o.Seq == c.Seq)
		proof.Assert("a command waits at most once", w.isAttempt(calls[i].Index) == (i == w.waitsAt))
	})

	first := w.first(r)
	if w.waitsAt == -1 {
		w.hasResult(r.sessions)
	}
	w.isRemembered(r, first)
	w.agreesWithModel(r, first)
	w.isCurrent(r)
	w.namesSession(entries[:done])
	w.hasDecidedIn(entries[:done])
	if e, ok := w.attemptIn(entries[:done]); ok {
		w.explains(r.sessions, e, first)
		proof.Assert("each command of a session that is over is Expired", !wasOver || e.Outcome.Kind == Expired)
		waits := w.waitsAt >= 0 && e.Index == first
		proof.Assert("an attempt waits, or has the result of the one execution",
			e.Outcome.Kind != Applied || waits || w.waitsAt == -1 && e.Outcome.Result == w.results(first))
	}
}

// first returns the attempt that the sessions have let through, or 0.
func (w *watcher) first(r *Replica) uint64 {
	if w.waitsAt >= 0 {
		return r.pending.calls[w.waitsAt].Index
	}
	return w.executed
}

// This is a step toward entriesSoFar, before a flush makes the formulas larger.
//
//proof:around (*Sessions).Apply
func appliesEntry(s *Sessions, index uint64, data string, app Applier, r *Replica, i int, w *watcher) {
	before := w.first(r)
	definesMoment(index, w)
	o := s.Apply(index, data, app)
	first := w.first(r)
	proof.Assert("only the first attempt is let through", first == before || before == 0 && first == index)
	if w.isAttempt(index) {
		w.explains(s, Logged{Index: index, Outcome: o}, first)
	}
	proof.Hide(func() { w.isRemembered(r, first) })
	kind := w.follow(index)
	if i == w.position {
		w.decided = kind
	}
	w.agreesWithModel(r, first)
	proof.Assert("the log alone decides the kind of an outcome", kind == Unknown || o.Kind == kind)
}

// e is the decoded entry in Sessions.Apply.
//
//proof:around (*Sessions).register
func evicts(s *Sessions, index uint64, e Command, w *watcher) {
	w.decideEviction(s, e.Now)
	s.register(index)
}

//proof:around (*pending).Apply
func notesWaiting(p *pending, index uint64, command string, w *watcher) {
	if w.isAttempt(index) {
		proof.Assert("a command is applied at most once", w.executed == 0 && w.waitsAt == -1)
		w.waitsAt = len(p.calls)
	}
	p.Apply(index, command)
}

//proof:around (*Replica).flush
func endsWaiting(r *Replica, entries []Logged, w *watcher) {
	_ = r.flush(entries) // the caller gets the error all the same
	w.waitsAt = -1
}

//proof:loop (*Replica).flush 1
func resultsSoFar(r *Replica, entries []Logged, places []int, done int, w *watcher) {
	isFilled := 0 <= w.waitsAt && w.waitsAt < done
	if isFilled || w.waitsAt == -1 {
		w.hasResult(r.sessions)
	}
	if e, ok := w.attemptIn(entries); ok {
		want := proof.At(proof.Entry(), func() string { return entries[w.position].Outcome.Result })
		if isFilled && w.position == places[w.waitsAt] {
			want = w.results(w.executed)
		}
		proof.Assert("an attempt gets only its own result", e.Outcome.Result == want)
	}
}

//proof:contract (*session).acknowledge
//proof:split (*session).acknowledge
func frees(x *session, seq uint64, w *watcher) {
	proof.Assert("the arguments are valid", x != nil && w != nil && seq < math.MaxUint64)
	old, acknowledged, isWatched := x.results, x.acknowledged, x.id == w.session
	wasAmong, wasRight := w.isAmong(old), w.isStoredAs(w.results(w.executed), old)
	if isWatched {
		areSorted(old)
	}
	proof.Modifies(&x.acknowledged, &x.results, old)
	x.acknowledge(seq)
	proof.Assert("an acknowledgment is never taken back", x.acknowledged == max(acknowledged, seq))
	proof.Assert("the results stay in their memory", cap(x.results) <= cap(old) && proof.Same(x.results[:0], old[cap(old)-cap(x.results) : cap(old)][:0]))
	if isWatched {
		areSorted(x.results)
		proof.Assert("only acknowledged results are freed", w.seq <= x.acknowledged || w.isAmong(x.results) == wasAmong)
		proof.Assert("no result changes", !wasRight || w.isStoredAs(w.results(w.executed), x.results))
	}
}

//proof:contract slices.Insert
func stores(old []result, at int, more []result, x *session, w *watcher) {
	proof.Assert("the arguments are valid", x != nil && w != nil && 0 <= at && at <= len(old) && len(more) == 1)
	before, added, isWatched := proof.Now(), more[0], x.id == w.session
	wasAmong, wasRight := w.isAmong(old), w.isStoredAs(w.results(w.executed), old)
	if isWatched {
		areSorted(old)
		proof.Assert("a result is stored in its place", (at == 0 || old[at-1].seq < added.seq) && (at == len(old) || added.seq < old[at].seq))
	}
	proof.Modifies(old)
	all := slices.Insert(old, at, more...)
	proof.Assert("the results stay in their memory, or get new memory", len(all) == len(old)+1 && (proof.Same(all[:0], old[:0]) || proof.Fresh(before, all)))
	if isWatched {
		areSorted(all)
		proof.Assert("one result is added", all[at] == added && w.isAmong(all) == (wasAmong || added.seq == w.seq))
		isRight := wasRight && (added.seq != w.seq || added.text == w.results(w.executed))
		proof.Assert("no result changes", !isRight || w.isStoredAs(w.results(w.executed), all))
	}
}

//proof:around (*Sessions).result
func findsResult(s *Sessions, o Outcome, w *watcher) {
	kept := s.result(o)
	if o.Cached && (o.Session != w.session || o.Seq != w.seq) {
		holdsForOtherSessions(kept)
	}
}

// The invariant says only of the watched session that its results are sorted. That
// session is arbitrary, but the verifier cannot draw this conclusion.
//
//proof:axiom a retry finds its stored result a second time in any session, as it is proved for an arbitrary one
func holdsForOtherSessions(kept *result) { proof.Assert("there is a result", kept != nil) }

//proof:trusted readEntry its result depends only on the data, and a command acknowledges only lower numbers
func decodes(data string, w *watcher) {
	tag, e, err := readEntry(data)
	proof.Assert("the data has one meaning", w.decoded(data) == decoding{tag, e})
	proof.Assert("only valid data has a tag", (err == nil) == (tag == tagRegister || tag == tagCommand || tag == tagVersion))
	proof.Assert("a command acknowledges only lower numbers", tag != tagCommand || e.Acknowledged < e.Seq)
}

//proof:trusted setResults a `Batcher` that succeeds has set the result of each call
//nolint:unparam // it takes proof.Modifies for a panic
func setsResults(calls []Call, w *watcher) {
	before := proof.Now()
	proof.Modifies(calls)
	setResults(calls, w)
	proof.Assert("each call has its result", proof.Forall(0, len(calls), func(i int) bool {
		index := proof.At(before, func() uint64 { return calls[i].Index })
		return calls[i].Result == w.results(index)
	}))
}

//proof:trusted mustBeNil it panics if there is an error, as `Apply` documents
func stopsAtError(err error) {
	mustBeNil(err)
	proof.Assert("there is no error", err == nil)
}

// The journal calls these encoders.

//proof:trusted binary.AppendUvarint it writes only to its buffer
//nolint:unparam // it takes proof.Modifies for a panic
func encodesNumber(b []byte, n uint64) {
	proof.Modifies(b)
	binary.AppendUvarint(b, n)
}

//proof:trusted wire.AppendString it writes only to its buffer
//nolint:unparam // it takes proof.Modifies for a panic
func encodesString(b []byte, s string) {
	proof.Modifies(b)
	wire.AppendString(b, s)
}

//proof:trusted (Command).AppendTo it writes only to its buffer
//nolint:unparam // it takes proof.Modifies for a panic
func encodesCommand(c Command, b []byte) {
	proof.Modifies(b)
	c.AppendTo(b)
}

//proof:trusted private.VersionOf it has no effects, and always returns the same version
func readsVersion(app any, w *watcher) {
	version := private.VersionOf(app)
	proof.Assert("the version is that of the build", version == w.build)
}

//proof:trusted errors.Join it has no effects
func joinsErrors(all ...error) { _ = errors.Join(all...) }
