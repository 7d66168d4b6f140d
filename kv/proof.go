//go:build proof

package kv

import (
	"time"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/internal/proof"
)

// This is the proof that the revisions of a State only rise, that a transaction
// applies one whole branch at one revision, and that the end of a lease deletes
// exactly its keys. This file has those claims. proof_leases.go says how long a
// lease lasts, proof_decisions.go what the other commands do, and
// proof_reference.go why replicas agree. proof_storage.go has the contract of the
// storage, and proof_assumed.go the other assumed contracts. proof_steps.go and
// proof_reference_steps.go have what the verifier needs to show the claims.
// docs/check/code-proofs.md explains the method.

// watcher is the ghost state. It follows one key, one lease, and the condition
// at one position of each transaction. All three are arbitrary, so the theorems
// hold for all.
type watcher struct {
	key      string
	lease    uint64
	position int

	stored contents
	// keyAt is the index of the key in the last result of LeaseKeys, or -1.
	keyAt int
	// listed is the lease in the state's own index of leases, if isListed.
	listed   lease
	isListed bool
	promised promise

	reference
	// expected is what the reference has made of the log so far.
	expected replica
	// tree stands for the writes to the state's own index of leases.
	tree handle
	// running is the list that the current transaction executes, and text is what
	// the encoders have made of State.out.
	running list
	text    string
	// restoredAt is the time of the last Renumber, and restoredMicros its UnixMicro.
	restoredAt     time.Time
	restoredMicros int64
	// offsets has what Position returns for the last compaction. Replicas differ in it.
	offsets proof.Map[uint64, uint64]

	// executed is what the current transaction executes. flattened is what a
	// branch with nested transactions amounts to.
	executed, flattened branch
	// written is the head of the response in State.out.
	written head

	// These arbitrary functions give the meaning of encoded commands and
	// responses for what is watched.
	commands proof.Map[string, meaning]
	answers  proof.Map[string, head]
	contains proof.Map[Span, bool] // the watched key is in a span with an End
}

// meaning is what a command means for the watched key, lease and condition.
type meaning struct {
	request
	// isWatched is set for a Grant, Renew or Revoke of the watched lease.
	isWatched bool

	condition       Condition
	then, otherwise branch
}

// request is a command without the contents of its transaction.
type request struct {
	isValid bool
	kind    byte
	seen    uint64
	user    string

	conditions int    // of a transaction
	lease      uint64 // of a Grant, Renew or Revoke
	ttl        uint64 // of a Grant
	revision   uint64 // of a Compact
	limits     Limits // of a Resize
}

// branch is what a list of operations does to the watched key.
type branch struct {
	isNested bool
	// at is the index of the first operation that writes the key, and effect is
	// that operation. They are -1 and zero if there is none.
	at     int
	effect effect
}

// effect has the fields of an Op that determine the version that it writes.
type effect struct {
	kind  Kind
	value string
	lease uint64
	keep  Keep
}

// head has the fields of an Answer that the claims are about.
type head struct {
	outcome        Outcome
	tick, revision uint64
}

type texts struct{ first, second string }

//proof:initial newState
func stateStarts(storage Storage, limits Limits, w *watcher) *State {
	proof.Assume("the storage begins empty, and keeps last versions and attachments until `Add`, `Attach` or `Detach`", w.isModel(storage))
	w.stored = contents{last: Pair{Key: w.key}}
	w.isListed = false
	w.promised = promise{}
	w.tree = 0
	w.expected = replica{tick: 1, revision: 1, limits: limits}
	// The empty cache is the tally of revision 0.
	unfold(w.again.tally, w.tally, startTally(0, 0))
	return newState(storage, limits)
}

const (
	fewRevisions = "revisions stay below 2^62"
	maxRevision  = 1 << 62

	fewTicks = "ticks stay below 2^62"
	maxTick  = 1 << 62
)

//proof:transition (*State).Apply
func stateApplies(s *State, index uint64, command string, w *watcher) string {
	proof.Assume(fewRevisions, s.revision < maxRevision)
	proof.Assume(fewTicks, s.tick < maxTick)
	w.stored.ends = ends{}
	m := w.commands(command)
	old, revision, compacted := w.stored, s.revision, s.compacted
	before, isTxn := w.sharedOf(s), m.kind == kindTxn

	result := s.Apply(index, command)

	a, ended := w.answers(result), w.stored.ends
	w.hasRisen(s, revision, compacted)
	proof.Assert("a response has the current tick and revision", a.tick == s.tick && a.revision == s.revision)
	// Otherwise the code could exceed the assumed limit at once, and so leave
	// the proof.
	proof.Assert("a command makes at most one revision for each ended lease, and one for its transaction",
		s.revision-revision <= ended.count || isTxn && a.isExecuted() && s.revision-revision == ended.count+1)
	proof.Assert("a key changes only in a new revision", w.stored.last == old.last || w.stored.last.ModRevision > revision)

	w.hasEndedInTime(m, a)
	w.promised = w.promised.after(m, a)
	w.keepsPromise(s)

	isDecided(before, m, step{state: w.sharedOf(s), outcome: a.outcome, ends: ended})
	hasDecidedCompaction(s, m, compacted, a.outcome)

	want := w.apply(w.expected, command)
	w.expected = want.replica
	proof.Assert("the log alone decides each response", result == want.text)

	if old.last.Lease != 0 && old.last.Lease != w.lease {
		return result // the watcher of the key's own lease has the other claims
	}
	// Leases expire before the command's action.
	remaining := w.afterEnds(old.last)
	if isTxn {
		w.hasTransacted(m, remaining, a)
	} else {
		proof.Assert("the end of a lease deletes exactly its keys, in one revision", w.stored.last == remaining)
	}
	return result
}

func (a head) isExecuted() bool { return a.outcome == Done || a.outcome == Otherwise }

// hasRisen compares the counters with those before a call.
func (w *watcher) hasRisen(s *State, revision, compacted uint64) {
	proof.Assert("the revision and the compaction never go back", s.revision >= revision && s.compacted >= compacted)
	want := kvsnapshot.Header{Tick: s.tick, Revision: s.revision, Compacted: s.compacted, Total: s.limits.Total, History: s.limits.History, Origin: s.origin}
	proof.Assert("the storage has saved the counters and the settings", w.stored.saved == want)
	proof.Assert("the storage has saved the sizes", w.stored.savedUsage == Limits{Total: s.size, History: s.recent})
}

// afterEnds returns what the ended leases leave of a version of the key. Its
// lease must be the watched one, or 0.
func (w *watcher) afterEnds(p Pair) Pair {
	if p.Lease != 0 && w.stored.ends.isWatched {
		return Pair{Key: w.key, ModRevision: w.stored.ends.revision}
	}
	return p
}

// hasTransacted is true after a transaction that has found the version old.
func (w *watcher) hasTransacted(m meaning, old Pair, a head) {
	if !a.isExecuted() {
		proof.Assert("a refused transaction changes no key", w.stored.last == old)
		return
	}
	w.hasChosen(m.conditions, m.condition, old, a.outcome == Done)
	e := w.branchOf(m, a.outcome).effect
	proof.Assert("a transaction applies the whole branch that its response names, at the revision of its response",
		w.stored.last == e.keeping(old).after(old, a.revision))
}

func (w *watcher) branchOf(m meaning, outcome Outcome) branch {
	b := m.otherwise
	if outcome == Done {
		b = m.then
	}
	if b.isNested {
		return w.flattened
	}
	return b
}

// keeping returns the effect with the value and the lease that it keeps of p.
func (e effect) keeping(p Pair) effect {
	if e.kind != KindPut || e.keep == KeepNothing {
		return e
	}
	if e.keep&KeepValue != 0 {
		e.value = p.Value
	}
	if e.keep&KeepLease != 0 {
		e.lease = p.Lease
	}
	return e
}

// after returns the version that follows p.
//
//proof:wraps (effect).after
func (e effect) after(p Pair, revision uint64) Pair {
	switch {
	case e.kind == KindPut && p.Version == 0:
		return Pair{Key: p.Key, Value: e.value, Lease: e.lease, CreateRevision: revision, ModRevision: revision, Version: 1}
	case e.kind == KindPut:
		return Pair{Key: p.Key, Value: e.value, Lease: e.lease, CreateRevision: p.CreateRevision, ModRevision: revision, Version: p.Version + 1}
	case e.kind == KindDelete && p.Version != 0:
		return Pair{Key: p.Key, ModRevision: revision}
	}
	return p
}

// hasChosen says when the conditions are reported to hold. c is the watched one
// of all n, and p is the version of the key.
func (w *watcher) hasChosen(n int, c Condition, p Pair, hold bool) {
	if 0 <= w.position && w.position < n && w.isTested(c, p) {
		proof.Assert("Then is chosen only if each condition holds for each of its keys", !hold || w.meets(c, p))
	}
	proof.Assert("Then is chosen without a condition, or if the only one holds for its one key", hold || !w.mustHold(n, c, p))
}

// isTested reports whether a condition applies to the key. A range leaves out
// the keys that do not exist.
func (w *watcher) isTested(c Condition, p Pair) bool {
	return w.isIn(c.Span) && (p.Version != 0 || c.End == "")
}

func (w *watcher) mustHold(n int, c Condition, p Pair) bool {
	return n == 0 || n == 1 && w.position == 0 && c.Span == Span{Key: w.key} && w.meets(c, p)
}

func (w *watcher) isIn(span Span) bool {
	if span.End == "" {
		return span.Key == w.key
	}
	return w.contains(span)
}

// meets reports whether a version of the key meets a condition.
func (f *reference) meets(c Condition, p Pair) bool {
	if p.Version == 0 {
		p = Pair{}
	}
	if c.Target == Value {
		return p.Version != 0 && relates(c.Relation, f.precedes(texts{p.Value, c.Text}), p.Value == c.Text)
	}
	number := c.Number // the decoder rejects any other target
	switch c.Target {
	case Version:
		number = p.Version
	case CreateRevision:
		number = p.CreateRevision
	case ModRevision:
		number = p.ModRevision
	case Lease:
		number = p.Lease
	}
	return relates(c.Relation, number < c.Number, number == c.Number)
}

func relates(r Relation, isLess, isEqual bool) bool {
	switch r {
	case Less:
		return isLess
	case Greater:
		return !isLess && !isEqual
	case NotEqual:
		return !isEqual
	}
	return isEqual
}

//proof:transition (*State).Renumber
func stateRenumbers(s *State, origin string, now time.Time, w *watcher) {
	proof.Assume(fewRevisions, s.revision < maxRevision)
	old, revision, compacted := w.stored, s.revision, s.compacted
	isNew := origin != "" && origin != s.origin
	leases, tick := s.leases, s.tick
	w.restoredAt = now

	s.Renumber(origin, now)

	w.expected = w.renumber(w.expected, origin, w.restoredMicros)
	proof.Assert("a restore keeps the tree of leases", s.leases == leases)
	proof.Assert("a restore keeps the tick", s.tick == tick)
	proof.Assert("a restore changes no key and no lease", w.stored.last == old.last && w.stored.lease == old.lease)
	proof.Assert("a restore stays far from the assumed limit", s.revision <= max(revision, 1<<61)+1<<37)
	if !isNew {
		proof.Assert("the same restore skips revisions only once", s.revision == revision && s.compacted == compacted)
		return
	}
	w.hasRisen(s, revision, compacted)
	proof.Assert("a restore skips to a later revision, and compacts the history", s.revision > revision && s.compacted == s.revision)
}

//proof:transition (*State).SetRules
func stateSetsRules(s *State, r Rules, w *watcher) {
	proof.Assume(fewRevisions, s.revision < maxRevision)
	old, revision, compacted := w.stored, s.revision, s.compacted
	want := w.sharedOf(s)
	want.rules = r
	s.SetRules(r)
	proof.Assert("new rules change no tick and no other setting", w.sharedOf(s) == want)
	w.expected = w.setRules(w.expected, r)
	old.tallied = w.stored.tallied // it only describes a cache
	proof.Assert("new rules change no key and no revision", w.stored == old && s.revision == revision && s.compacted == compacted)
}

// The verifier finds the other functions that may change a state, or return one.
// It decides by types, so it also finds many that only read. They are taken for
// granted.
//
//proof:outside NewState which calls `newState` with the storage in memory
//proof:outside OpenState which must yield the state at the last `Save`
//proof:outside (*State).Restore which must yield the state at the `Snapshot`
//proof:outside (*restorer).Header a part of `Restore`
//proof:outside (*restorer).Lease a part of `Restore`
//proof:outside (*restorer).Base a part of `Restore`
//proof:outside (*restorer).Change a part of `Restore`
//proof:outside (*State).Transact which only shards call
//proof:outside (*State).MakeRoom which only shards call
//proof:outside (*State).Postpone which only shards call
//proof:outside (*State).Load which only shards call
//proof:outside (*State).Sync which only shards call
//proof:outside (*State).EndSync which only shards call
//proof:outside (*State).Query which only reads
//proof:outside (*State).Get which only reads
//proof:outside (*State).Look which only reads
//proof:outside (*State).Changes which only reads
//proof:outside (*State).EachChange which only reads
//proof:outside (*State).Pairs which only reads
//proof:outside (*State).Visible which only reads
//proof:outside (*State).Lease which only reads
//proof:outside (*State).Leases which only reads
//proof:outside (*State).Time which only reads
//proof:outside (*State).Usage which only reads
//proof:outside (*State).Freeze which only reads
//proof:outside (*State).Snapshot which only reads
//proof:outside (*snapshot).Send which only reads
//proof:outside (*Frozen).Get which only reads
//proof:outside (*Frozen).Look which only reads
//proof:outside (*Frozen).Changes which only reads
//proof:outside (*Frozen).Pairs which only reads
//proof:outside (*Frozen).Visible which only reads
//proof:outside (*Frozen).Diff which only reads
//proof:outside (*Frozen).Read whose callback must only read
//proof:invariant
func invariant(s *State, w *watcher) {
	w.isSealed(s)
	w.keepsPromise(s)
	proof.Assert("the log alone decides the state", w.replicaOf(s) == w.expected)
}

// isSealed also holds between the expiry of leases and a command's action.
func (w *watcher) isSealed(s *State) {
	w.isConsistent(s)
	proof.Assert("the last revision is sealed", w.stored.sealed == w.stored.newest)
}

// isConsistent also holds between the operations of a transaction.
func (w *watcher) isConsistent(s *State) {
	w.canCompact(s)
	c := w.stored
	proof.Assert("only the current revision may be unsealed", c.newest == c.sealed || c.sealed < c.newest && c.newest == s.revision)
	proof.Assert("a key is from the past", c.last.Key == w.key && c.last.Version <= c.last.ModRevision && c.last.ModRevision <= c.newest)
	proof.Assert("a key is attached to exactly the lease of its last put", c.attachedTo == c.last.Lease && (c.last.Version != 0 || c.last.Lease == 0))
	proof.Assert("no key outlives its lease", w.mayHave(c.last.Lease))
	proof.Assert("the storage has the leases of the state", w.isListed == (c.lease.TTL != 0) && (!w.isListed || w.listed == w.storedLease()))
	proof.Assert("a lease has a valid ID", !w.isListed || w.lease <= MaxLease)
}

// canCompact is the part of the invariant that a compaction needs.
func (w *watcher) canCompact(s *State) {
	w.hasStorage(s)
	proof.Assert("no change and no compaction is from the future", w.stored.newest <= s.revision && s.compacted <= s.revision)
	proof.Assert("the tree has had the writes of the storage", w.tree == w.stored.leases)
	w.hasTally(s)
}

// hasStorage is the part of the invariant that a read needs.
func (w *watcher) hasStorage(s *State) {
	proof.Assert("the state has its storage", s != nil && w != nil && w.isModel(s.storage) && w.stored.compacted == s.compacted)
}

// mayHave is false if id is that of the watched lease, and that does not exist.
func (w *watcher) mayHave(id uint64) bool { return id == 0 || id != w.lease || w.isListed }

func (w *watcher) storedLease() lease {
	l := w.stored.lease
	return lease{id: w.lease, ttl: l.TTL, renewed: l.Renewed, user: l.User}
}
