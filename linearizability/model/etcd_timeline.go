package model

import (
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/timeline"
)

// etcdTimeline is the Timeline of etcd. Each of its facts holds in every
// linearization. If two facts conflict there is no linearization, so it does
// not matter which one is kept.
type etcdTimeline struct {
	model   *etcd
	first   int64 // the initial revision
	actions []etcdAction
	writers map[etcdContent][]int32
	shown   map[etcdContent]bool // by any response

	// maker has the action that made a revision, and written some keys that it put.
	maker   map[int64]int32
	written map[int64][]history.Value
	// lasts has a revision up to which an entry stayed unchanged.
	lasts map[etcdEntry]int64
	// past has the reads of old revisions, by the revision that they read.
	past map[int64][]etcdExchange
	// latest has the read of each span at the highest revision.
	latest map[etcdSpan]etcdView
}

type etcdAction struct {
	Action
	etcdExchange
	changes  []etcdOp // the puts and deletes of both branches
	revision int64    // of the store after it; 0 if unknown
	inert    bool
}

type etcdContent struct{ key, value history.Value }

// etcdEntry is a key with the revision of its last change, or 0 if it is missing.
type etcdEntry struct {
	key      history.Value
	modified int64
}

// etcdView is what a span held at a revision.
type etcdView struct {
	etcdResult
	revision int64
}

// Timeline analyzes the actions of all operations of a problem.
func (m *etcd) Timeline(actions []Action) (timeline.Timeline[State], error) {
	t := &etcdTimeline{
		model: m, first: m.initial().revision, actions: make([]etcdAction, len(actions)),
		writers: map[etcdContent][]int32{}, shown: map[etcdContent]bool{}, maker: map[int64]int32{}, written: map[int64][]history.Value{},
		lasts: map[etcdEntry]int64{}, past: map[int64][]etcdExchange{}, latest: map[etcdSpan]etcdView{},
	}
	for i, a := range actions {
		x, err := m.exchange(a)
		if err != nil {
			return nil, err
		}
		changes := slices.DeleteFunc(slices.Concat(x.request.onSuccess, x.request.onFailure), func(op etcdOp) bool { return !op.writes() })
		t.actions[i] = etcdAction{Action: a, etcdExchange: x, changes: changes, inert: a.ReadOnly}
		for _, op := range changes {
			if c := (etcdContent{op.key, op.value}); op.kind == Write {
				t.writers[c] = append(t.writers[c], int32(i))
			}
		}
	}
	for i, a := range actions {
		if a.Known {
			t.addResponse(int32(i))
		}
	}
	t.addMissingKeys()
	return t, nil
}

func (op etcdOp) writes() bool { return op.kind != Read }

func (t *etcdTimeline) addResponse(i int32) {
	a := &t.actions[i]
	request, response := a.request, a.response
	for _, result := range response.results {
		for _, p := range result.pairs {
			t.shown[etcdContent{p.key, p.value}] = true
		}
	}
	if response.clientError == "" && request.verb != etcdCompact && response.revision != 0 {
		a.revision = response.revision
	}
	switch {
	case response.persisted:
	case response.clientError != "":
		a.inert = true
	case request.verb == etcdTxn:
		t.addTransaction(i)
	case a.readsPast():
		if _, checked := t.model.past.numbers[a.etcdExchange]; checked {
			t.past[request.revision] = append(t.past[request.revision], a.etcdExchange)
			t.addView(request.span, etcdView{response.result(0), request.revision})
		}
	case request.verb == etcdRange:
		t.addView(request.span, etcdView{response.result(0), response.revision})
	}
}

// result returns result k, which is empty if the response omits it.
func (r *etcdResponse) result(k int) etcdResult {
	if k >= len(r.results) {
		return etcdResult{}
	}
	return r.results[k]
}

func (t *etcdTimeline) addTransaction(i int32) {
	a := &t.actions[i]
	ops := a.request.onFailure
	if !a.response.failed {
		ops = a.request.onSuccess
		t.addConditions(a)
	}
	a.inert = true
	for k, op := range ops {
		if op.kind != Write && a.response.result(k).deleted == 0 {
			continue
		}
		a.inert = false
		if op.lease == 0 { // otherwise the put may have had no effect
			t.maker[a.revision] = i
		}
	}
	for k, op := range ops {
		if a.inert && op.kind == Read { // a read among writes may see a state between two revisions
			t.addView(op.span, etcdView{a.response.result(k), a.revision})
		}
	}
}

// addConditions records that the conditions of a transaction held.
func (t *etcdTimeline) addConditions(a *etcdAction) {
	for _, c := range a.request.conditions {
		if c.version == 0 && c.modified > 0 {
			t.addEntry(etcdEntry{c.key, c.modified}, a.revision-1)
		}
	}
}

// addEntry records that an entry existed, at least up to a revision.
func (t *etcdTimeline) addEntry(e etcdEntry, revision int64) {
	last, known := t.lasts[e]
	if !known {
		t.written[e.modified] = append(t.written[e.modified], e.key)
	}
	t.lasts[e] = max(last, revision)
}

// addView records the entries of a view. If only one action writes the value of
// an entry, that action made the entry's revision.
func (t *etcdTimeline) addView(span etcdSpan, v etcdView) {
	if v.revision > t.latest[span].revision {
		t.latest[span] = v
	}
	for _, p := range v.pairs {
		t.addEntry(etcdEntry{p.key, p.modified}, v.revision)
		writers := t.writers[etcdContent{p.key, p.value}]
		if span.keysOnly || p.modified <= t.first || len(writers) != 1 {
			continue
		}
		t.maker[p.modified] = writers[0]
		if a := &t.actions[writers[0]]; a.revision == 0 {
			a.revision = p.modified
			if !slices.ContainsFunc(a.request.onFailure, etcdOp.writes) {
				t.addConditions(a)
			}
		}
	}
}

// addMissingKeys records until when the keys of uncertain puts did not exist. A
// key that nothing can delete was missing all the time before a view without it.
func (t *etcdTimeline) addMissingKeys() {
	uncertain, deletable := map[history.Value]bool{}, map[history.Value]bool{}
	for i := range t.actions {
		for _, op := range t.actions[i].changes {
			if op.kind == Remove || op.lease != 0 {
				deletable[op.key] = true
			} else if t.actions[i].revision == 0 {
				uncertain[op.key] = true
			}
		}
	}
	for key := range deletable {
		delete(uncertain, key)
	}
	for span, v := range t.latest {
		add := func(key history.Value) {
			if e := (etcdEntry{key: key}); uncertain[key] && v.lacks(key) {
				t.lasts[e] = max(t.lasts[e], v.revision)
			}
		}
		if span.to.IsNil() {
			add(span.from)
			continue
		}
		endless := span.to == history.String("\x00")
		for key := range uncertain {
			if history.Compare(key, span.from) >= 0 && (endless || history.Compare(key, span.to) < 0) {
				add(key)
			}
		}
	}
}

// lacks reports whether the view shows that a key of its span was missing.
func (v etcdView) lacks(key history.Value) bool {
	at, found := slices.BinarySearchFunc(v.pairs, key, func(p etcdPair, key history.Value) int { return history.Compare(p.key, key) })
	return !found && (at < len(v.pairs) || v.count == int64(len(v.pairs)))
}

func (t *etcdTimeline) Revision(i int32) (int64, bool) {
	return t.actions[i].revision, t.actions[i].revision != 0
}

func (t *etcdTimeline) Inert(i int32) bool { return t.actions[i].inert }

// Equivalent holds for requests that differ only in values that no response
// shows. Conditions cannot compare values.
func (t *etcdTimeline) Equivalent(i, j int32) bool {
	a, b := t.actions[i].request, t.actions[j].request
	same := func(x, y etcdOp) bool {
		if !t.shown[etcdContent{x.key, x.value}] && !t.shown[etcdContent{y.key, y.value}] {
			x.value = y.value
		}
		return x == y
	}
	return a == b || a.verb == etcdTxn && b.verb == etcdTxn && slices.Equal(a.conditions, b.conditions) &&
		slices.EqualFunc(a.onSuccess, b.onSuccess, same) && slices.EqualFunc(a.onFailure, b.onFailure, same)
}

func (t *etcdTimeline) Step(state State, i int32, limit int64) (State, bool) {
	s, a := state.(*etcdState), &t.actions[i]
	maker, made := t.maker[s.revision+1]
	mayAdvance := !a.inert && s.revision < limit && (!made || maker == i) && (a.revision == 0 || a.revision == s.revision+1)
	// A transaction that makes no revision has no effect.
	mayStay := s.revision <= limit && (a.Known || a.request.verb != etcdTxn) && (a.revision == 0 || a.revision == s.revision)
	if !mayAdvance && !mayStay {
		return nil, false
	}
	next, ok := s.step(a.etcdExchange)
	switch {
	case !ok:
		return nil, false
	case next.revision > s.revision:
		return next, mayAdvance && t.fits(s, next, a)
	}
	_, had := s.leases.get(history.Int(a.request.lease))
	_, has := next.leases.get(history.Int(a.request.lease))
	return next, mayStay && (a.Known || had != has || next.compacted != s.compacted)
}

// fits reports whether the facts allow the revision that a has made.
func (t *etcdTimeline) fits(s, next *etcdState, a *etcdAction) bool {
	for _, key := range t.written[next.revision] {
		if v, _ := next.keys.get(key); v.modified != next.revision {
			return false
		}
	}
	for _, op := range a.changes {
		before, _ := s.keys.get(op.key)
		after, _ := next.keys.get(op.key)
		if before != after && t.lasts[etcdEntry{op.key, before.modified}] >= next.revision {
			return false
		}
	}
	return !slices.ContainsFunc(t.past[next.revision], next.refutes)
}
