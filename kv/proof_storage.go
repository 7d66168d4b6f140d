//go:build proof

package kv

import (
	"iter"
	"slices"

	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/internal/proof"
)

// This file is the assumed contract of a Storage. A model records what a State
// writes, and asserts what a storage requires of its caller; those assertions
// are proved. The axioms say what reads then return; they are assumed. In
// compiled code, a model wraps a real storage, and so checks the axioms.

// contents is what a storage has of the watched key and lease.
type contents struct {
	// last is the last version of the key. Its Version is 0 if the key does not
	// exist.
	last       Pair
	attachedTo uint64
	lease      kvsnapshot.Lease
	// newest is the revision of the last change of any key, and sealed is that
	// at the last Seal or Save.
	newest, sealed uint64
	// compacted is the revision of the last Compact, and saved is from the last Save.
	compacted  uint64
	saved      kvsnapshot.Header
	savedUsage Limits
	// changes stands for the calls of Add, and leases for those of SetLease.
	changes, leases handle
	// tallied is the revision of the last call of Changes.
	tallied uint64
	// edited is the key of the last Edit.
	edited string
	ends   ends
}

// ends describes the leases that the current command has removed.
type ends struct {
	count uint64
	// work is the number of those leases plus that of their keys.
	work int
	// isWatched says that the watched lease is among them. revision is then that
	// of the last change before its removal.
	isWatched bool
	revision  uint64
}

type indexedStorage interface {
	Storage
	indexed
}

// model stands for any storage with the contract. The verifier refuses a call
// of a method that only the embedded storage has.
type model struct {
	indexedStorage
	w *watcher
}

func (w *watcher) isModel(storage Storage) bool {
	m, _ := storage.(*model)
	return m != nil && m.w == w
}

// reply has the results of any method of a storage.
type reply struct {
	err    error
	pair   *Pair
	number uint64
	freed  Limits
	cursor Cursor
	keys   []string
}

// callStorage makes a call of the real storage. The verifier knows nothing about
// the reply, except what an axiom says.
func callStorage(call func() reply) reply { return call() }

//proof:trusted callStorage no method of the storage changes the state or a pair
func callsStorage(call func() reply) { callStorage(call) }

// update is callStorage for a method without a result.
func update(call func()) {
	callStorage(func() reply {
		call()
		return reply{}
	})
}

func (m *model) Err() error {
	err := callStorage(func() reply { return reply{err: m.indexedStorage.Err()} }).err
	neverFails(err)
	return err
}

// After a failure, the replica stops.
//
//proof:unreachable (*State).finish s.Err() != nil
//proof:axiom the storage does not fail
func neverFails(err error) { proof.Assert("there is no error", err == nil) }

func (m *model) Find(key string, revision uint64, values bool) *Pair {
	m.w.mayRead(revision)
	p := callStorage(func() reply { return reply{pair: m.indexedStorage.Find(key, revision, values)} }).pair
	if revision == latest {
		findsLast(m.w, key, values, p)
	}
	m.hasFound(key, revision, values, p)
	return p
}

func (m *model) hasFound(key string, revision uint64, values bool, p *Pair) {
	want := m.w.first(selection{m.w.stored.changes, Span{Key: key}, revision})
	readsAlike(isVersion(p, want, values) && (!isLive(p) || p.Key == key && p.ModRevision <= revision))
}

func isLive(p *Pair) bool { return p != nil && p.Version != 0 }

// The reference knows a storage only by its changes. So it does not matter how
// lazily a storage compacts, whether it returns deletions and values that it may
// omit, or what it has restored from a snapshot.
//
//proof:axiom the storage is deterministic: the calls of `Add` so far decide what `Compact` and each read return, apart from what they may omit, the offset of `Position`, and the limit of `Live`, which is only a hint
func readsAlike(isRight bool) {
	proof.Assert("the storage returns what the reference has", isRight)
}

func (w *watcher) mayRead(revision uint64) {
	proof.Assert("no read is below the compaction", revision >= w.stored.compacted)
}

func (m *model) Edit(key string, values bool) *Pair {
	p := callStorage(func() reply { return reply{pair: m.indexedStorage.Edit(key, values)} }).pair
	findsLast(m.w, key, values, p)
	m.hasFound(key, latest, values, p)
	m.w.stored.edited = key
	return p
}

//proof:axiom `Edit`, and `Find` at the latest revision, return the last version of a key, or may return nil if it is deleted
func findsLast(w *watcher, key string, values bool, p *Pair) {
	proof.Assert("the pair has the key", p == nil || p.Key == key)
	proof.Assert("the pair is the last version", key != w.key || isVersion(p, w.stored.last, values))
}

// isVersion reports whether a read may return p for a key whose last version is
// want.
func isVersion(p *Pair, want Pair, values bool) bool {
	if want.Version == 0 {
		return p == nil || p.Version == 0
	}
	if p != nil && !values {
		want.Value = p.Value
	}
	return p != nil && *p == want
}

// Only the storage of an older kv/server has no Live.
//
//proof:unreachable (*State).scan !(is)
func (m *model) Live(span Span, revision, limit uint64, values bool) Cursor {
	m.w.mayRead(revision)
	inner := callStorage(func() reply { return reply{cursor: m.indexedStorage.Live(span, revision, limit, values)} }).cursor
	c := &modelCursor{inner: inner, w: m.w, span: span, isExact: revision == latest && limit == 0, values: values, opened: m.w.stored.last}
	c.at.selection = selection{m.w.stored.changes, span, revision}
	return c
}

func (m *model) Changes(from uint64, values Span) Cursor {
	m.w.mayRead(from)
	m.w.stored.tallied = from
	inner := callStorage(func() reply { return reply{cursor: m.indexedStorage.Changes(from, values)} }).cursor
	return &modelCursor{inner: inner, w: m.w, isOfChanges: true, change: changeIndex{changes: m.w.stored.changes, revision: from}}
}

// modelCursor stands for any Cursor.
type modelCursor struct {
	inner Cursor
	w     *watcher
	span  Span
	// isExact is set for a scan of the latest revision without a limit.
	isExact, values bool
	// opened is the version of the key when the scan began, and hasMet says that
	// the scan has returned the key.
	opened Pair
	hasMet bool

	// at is where the cursor is among the keys that existed when it was opened, or
	// with isOfChanges, change is where it is among the changes. isOnPair says that
	// Next has last returned the pair there.
	at          position
	change      changeIndex
	isOfChanges bool
	isOnPair    bool
}

//proof:wraps (*modelCursor).advance
func (c *modelCursor) advance() {
	switch {
	case c.isOnPair && c.isOfChanges:
		c.change.index++
	case c.isOnPair:
		c.at.index++
	}
}

// isRight reports whether Next may return p at the cursor's position.
func (c *modelCursor) isRight(p *Pair) bool {
	if c.isOfChanges {
		return isChange(p, c.w.changeAt(c.change))
	}
	want := c.w.pairs(c.at)
	if p == nil {
		return want.Version == 0
	}
	isDeletion := p.Version == 0
	return isDeletion || isVersion(p, want, c.values) && p.ModRevision <= c.at.revision
}

func isChange(p *Pair, want Pair) bool {
	if p == nil || want.ModRevision == 0 {
		return p == nil && want.ModRevision == 0
	}
	if want.Version != 0 {
		want.Value = p.Value
	}
	return *p == want
}

func (c *modelCursor) Next() *Pair {
	p := callStorage(func() reply { return reply{pair: c.inner.Next()} }).pair
	if c.isExact {
		proof.Assert("a key does not change before a scan reaches it", c.hasMet || c.w.stored.last == c.opened)
		scansLast(c, p)
		c.hasMet = c.hasMet || c.isWatched(p)
	}
	c.advance()
	c.isOnPair = isLive(p) || c.isOfChanges && p != nil
	readsAlike(c.isRight(p))
	return p
}

func (c *modelCursor) Close() { update(func() { c.inner.Close() }) }

//proof:axiom `Live` at the latest revision returns the last version of each key of its span once, and may omit deletions
func scansLast(c *modelCursor, p *Pair) {
	proof.Assert("a scan has exactly the keys of its span", c.mayReturn(p))
	proof.Assert("a scan has no key twice", !c.hasMet || !c.isWatched(p))
}

func (c *modelCursor) isWatched(p *Pair) bool { return p != nil && p.Key == c.w.key }

func (c *modelCursor) mayReturn(p *Pair) bool {
	isIn := c.w.isIn(c.span)
	if p == nil {
		return c.hasMet || !isIn || c.opened.Version == 0
	}
	return !c.isWatched(p) || isIn && isVersion(p, c.opened, c.values)
}

func (m *model) LeaseKeys(id uint64) iter.Seq[string] {
	keys := callStorage(func() reply { return reply{keys: slices.Collect(m.indexedStorage.LeaseKeys(id))} }).keys
	m.w.keyAt = slices.Index(keys, m.w.key)
	listsAttached(m.w, id, keys)
	proof.Assert("the changes decide which keys are attached", m.w.stored.attachedTo == m.w.stored.last.Lease)
	readsAlike(m.w.areAttached(id, keys))
	// Only the end of a lease lists its keys.
	endsFewKeys(m.w.stored.ends.work, len(keys))
	m.w.stored.ends.work += 1 + len(keys)
	// The copy tells the verifier that the list shares no memory with the state.
	return slices.Values(append([]string(nil), keys...))
}

func (w *watcher) areAttached(id uint64, keys []string) bool {
	at := func(i int) attachedKey { return w.attached(keyIndex{w.stored.changes, id, i}) }
	return !at(len(keys)).exists && proof.Forall(0, len(keys), func(i int) bool { return at(i) == attachedKey{keys[i], true} })
}

//proof:axiom `LeaseKeys` yields exactly the keys that are attached to the lease, each once, also while the caller detaches them
func listsAttached(w *watcher, id uint64, keys []string) {
	proof.Assert("the key is listed if it is attached", (w.keyAt >= 0) == (id != 0 && w.stored.attachedTo == id))
	proof.Assert("the key is listed once", proof.Forall(0, len(keys), func(i int) bool { return i == w.keyAt || keys[i] != w.key }))
}

func (m *model) Add(p *Pair, size uint64) {
	c := &m.w.stored
	proof.Assert("Add follows the Edit of its key", p.Key == c.edited)
	proof.Assert("changes are added in the order of their revisions, with a Seal between two revisions",
		p.ModRevision == c.newest || p.ModRevision > c.newest && c.newest == c.sealed)
	if p.Key == m.w.key {
		proof.Assert("a key changes at most once in a revision, and never in a sealed one", c.last.ModRevision <= c.sealed && c.sealed < p.ModRevision)
		c.last = *p
	}
	c.newest = p.ModRevision
	proof.Assert("no revision changes after its tally is cached", p.ModRevision > c.tallied)
	before := c.changes
	c.changes = m.w.withChange(addition{before, *p, size})
	keepsTally(m.w.tallyOf(before, c.tallied), m.w.tallyOf(c.changes, c.tallied))
	update(func() { m.indexedStorage.Add(p, size) })
}

//proof:axiom `Add` leaves the changes of earlier revisions as they are, and so their sums
func keepsTally(before, after tally) { proof.Assert("the tally is the same", after == before) }

func (m *model) Seal() {
	m.w.stored.sealed = m.w.stored.newest
	update(func() { m.indexedStorage.Seal() })
}

func (m *model) Save(h kvsnapshot.Header, usage Limits) {
	m.w.stored.sealed = m.w.stored.newest
	m.w.stored.saved = h
	m.w.stored.savedUsage = usage
	update(func() { m.indexedStorage.Save(h, usage) })
}

func (m *model) Attach(id uint64, key string) {
	if key == m.w.key {
		proof.Assert("a key is attached to one lease at a time", m.w.stored.attachedTo == 0 && id != 0)
		m.w.stored.attachedTo = id
	}
	update(func() { m.indexedStorage.Attach(id, key) })
}

func (m *model) Detach(id uint64, key string) {
	if key == m.w.key {
		proof.Assert("a key is detached from its own lease", m.w.stored.attachedTo == id)
		m.w.stored.attachedTo = 0
	}
	update(func() { m.indexedStorage.Detach(id, key) })
}

func (m *model) SetLease(l kvsnapshot.Lease) {
	c := &m.w.stored
	c.leases = m.w.withLease(leaseWrite{c.leases, l})
	if l.TTL == 0 {
		c.ends.count++
	}
	if l.ID == m.w.lease {
		if l.TTL == 0 && c.lease.TTL != 0 {
			c.ends.isWatched = true
			c.ends.revision = c.newest
		}
		c.lease = l
	}
	update(func() { m.indexedStorage.SetLease(l) })
}

//proof:axiom fewer than 2^62 leases and keys end in one command
func endsFewKeys(work, more int) {
	proof.Assert("few keys have ended", more < maxRevision-work)
}

// A compaction changes neither the last version of a key that exists, nor the
// leases.
func (m *model) Compact(from, to uint64) Limits {
	proof.Assert("a compaction goes forward from the last one", from == m.w.stored.compacted && from <= to)
	m.w.stored.compacted = to
	freed := callStorage(func() reply { return reply{freed: m.indexedStorage.Compact(from, to)} }).freed
	readsAlike(freed == m.w.freed(period{m.w.stored.changes, from, to}))
	return freed
}

// since returns the period that begins at the last compaction.
func (m *model) since(compacted uint64) period {
	proof.Assert("the storage is told its last compaction", compacted == m.w.stored.compacted)
	return period{changes: m.w.stored.changes, from: compacted}
}

func (m *model) Middle(compacted uint64) uint64 {
	revision := callStorage(func() reply { return reply{number: m.indexedStorage.Middle(compacted)} }).number
	isOfAChange(m.w, revision)
	readsAlike(revision == m.w.middle(m.since(compacted)))
	return revision
}

//proof:axiom `Middle` returns no revision after that of the last change
func isOfAChange(w *watcher, revision uint64) {
	proof.Assert("the revision is not after the last change", revision <= w.stored.newest)
}

func (m *model) Count(span Span, revision uint64) uint64 {
	m.w.mayRead(revision)
	n := callStorage(func() reply { return reply{number: m.indexedStorage.Count(span, revision)} }).number
	readsAlike(n == m.w.counts(selection{m.w.stored.changes, span, revision}))
	return n
}

//proof:wraps (*model).Position
func (m *model) Position(revision uint64) uint64 {
	c := m.w.stored
	n := callStorage(func() reply { return reply{number: m.indexedStorage.Position(revision)} }).number
	switch {
	case revision == c.compacted:
		readsAlike(n == m.w.offsets(c.compacted))
	case revision > c.compacted:
		readsAlike(n == m.w.offsets(c.compacted)+m.w.changesIn(period{c.changes, c.compacted, revision}))
	}
	return n
}

func (m *model) Garbage(compacted uint64) uint64 {
	size := callStorage(func() reply { return reply{number: m.indexedStorage.Garbage(compacted)} }).number
	readsAlike(size == m.w.garbage(m.since(compacted)))
	return size
}
