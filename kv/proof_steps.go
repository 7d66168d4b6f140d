//go:build proof

package kv

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

import (
	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/internal/proof"
)

// This file has the contracts that are proved, and the loop invariants.

// mayWrite lists what a change of any key may modify.
//
//nolint:unparam // it takes proof.Modifies for a panic
func (w *watcher) mayWrite(s *State) {
	proof.ModifiesAll([]string(nil))
	proof.Modifies(&s.size, &s.recent, &s.versions, &s.touched)
	proof.Modifies(&w.stored.last, &w.stored.attachedTo, &w.stored.newest, &w.stored.edited, &w.stored.changes)
}

// mayEndLeases lists what the end of a lease may modify.
func (w *watcher) mayEndLeases(s *State) {
	w.mayWrite(s)
	proof.Modifies(&s.revision, &w.stored.sealed, &w.stored.lease, &w.stored.ends, &w.isListed, &w.keyAt)
	proof.Modifies(&w.stored.leases, &w.tree)
}

// mayCompact lists what a compaction may modify.
func (w *watcher) mayCompact(s *State) {
	proof.Modifies(&s.size, &s.recent, &s.versions, &s.lastTally, &s.compacted, &w.stored.compacted, &w.stored.tallied)
}

// Leases.

//proof:contract (*State).removeLease
//nolint:unparam // it takes proof.Modifies for a panic
func removesLease(s *State, l lease, w *watcher) {
	w.isSealed(s)
	proof.Assert("there is a next revision", s.revision <= 2*maxRevision)
	w.stored.ends.areFew()
	w.mayEndLeases(s)
	old, revision := w.stored, s.revision
	start := w.replicaOf(s)

	keys := s.removeLease(l)

	w.isSealed(s)
	c := w.stored
	proof.Assert("a lease ends in one revision", s.revision == revision || s.revision == revision+1)
	c.ends.areFew()
	proof.Assert("the end is counted", c.ends.count == old.ends.count+1 && keys >= 0 && c.ends.work-old.ends.work-1 == keys)
	if l.id != 0 && old.last.Lease == l.id {
		proof.Assert("each key of the lease is deleted", c.last == Pair{Key: w.key, ModRevision: revision + 1})
	} else {
		proof.Assert("no other key is deleted", c.last == old.last)
	}
	if l.id == w.lease && old.lease.TTL != 0 {
		proof.Assert("the lease is gone", !w.isListed && c.ends.isWatched && c.ends.revision == c.newest)
	} else {
		proof.Assert("no other lease ends", isSameLease(c.lease, old.lease) && c.ends.isWatched == old.ends.isWatched && c.ends.revision == old.ends.revision)
	}
	want := unfold(w.again.endLease, w.endLease, ending{start, l})
	proof.Assert("a lease ends as in the reference", expiry{w.replicaOf(s), keys} == want)
}

func (e ends) areFew() {
	proof.Assert("the counts do not wrap around", 0 <= e.work && e.work <= maxRevision && e.count <= uint64(e.work))
}

// isSameLease is ==, except that all leases that do not exist are the same.
func isSameLease(a, b kvsnapshot.Lease) bool { return a == b || a.TTL == 0 && b.TTL == 0 }

// The model's LeaseKeys returns slices.Values.
//
//proof:loop slices.Values$1 1
func leaseKeysSoFar(s *State, old contents, revision uint64, keys, done int, w *watcher) {
	w.isConsistent(s)
	proof.Assert("each key is counted", keys == done)
	proof.Assert("the first key makes the revision", s.revision == revision || s.revision == revision+1 && w.stored.newest == s.revision)
	proof.Assert("no revision is begun yet", s.revision > revision || w.stored.newest == old.newest)
	if 0 <= w.keyAt && w.keyAt < done {
		proof.Assert("each key so far is deleted", w.stored.last == Pair{Key: w.key, ModRevision: revision + 1})
	} else {
		proof.Assert("the other keys are unchanged", w.stored.last == old.last)
	}
}

//proof:contract (*State).pass
//nolint:unparam // it takes proof.Modifies for a panic
func passes(s *State, seen uint64, w *watcher) {
	invariant(s, w)
	start := w.replicaOf(s)
	proof.Assert("the command begins", s.revision < maxRevision && s.tick < maxTick && w.stored.ends == ends{})
	w.mayEndLeases(s)
	proof.Modifies(&s.tick)
	old, revision, tick := w.stored, s.revision, s.tick

	s.pass(seen)

	w.hasExpired(s, old, revision, tick)
	ended := w.stored.ends
	switch {
	case seen != tick:
		proof.Assert("leases expire only at the end of a tick", ended.count == 0 && !ended.isWatched && s.tick == tick)
	case s.tick == tick:
		proof.Assert("only a full batch of a paced expiry delays the end of a tick", s.rules.PacedExpiry && ended.work >= expiryBatch)
	default:
		proof.Assert("the next tick begins when all due leases have expired", s.tick == tick+1 && !isDue(w.stored.lease, tick))
	}
	proof.Assert("a tick ends as in the reference", w.replicaOf(s) == w.pass(start, seen))
}

//proof:loop (*State).pass 1
func expiredSoFar(s *State, old contents, revision uint64, removed int, w *watcher) {
	w.hasExpired(s, old, revision, s.tick)
	proof.Assert("each lease and key is counted", removed == w.stored.ends.work)
}

// hasExpired compares the state with that before the expiry in a tick.
func (w *watcher) hasExpired(s *State, old contents, revision, tick uint64) {
	w.isSealed(s)
	c := w.stored
	c.ends.areFew()
	proof.Assert("each lease makes at most one revision", revision <= s.revision && s.revision <= revision+c.ends.count)
	if c.ends.isWatched {
		proof.Assert("only a due lease expires", isDue(old.lease, tick))
		proof.Assert("an expired lease is gone", !w.isListed)
	} else {
		proof.Assert("the other leases are unchanged", isSameLease(c.lease, old.lease))
	}
	proof.Assert("an expiry only deletes", c.last == old.last || c.last.Version == 0 && c.last.ModRevision > revision)
	if old.last.Lease == 0 || old.last.Lease == w.lease {
		proof.Assert("the key ends with its lease", c.last == w.afterEnds(old.last))
	}
}

// Scans. An invariant applies only where its parameters are variables of the
// callers, so each caller of scan has one of its own besides this.

//proof:loop (*State).scan 1
func scannedSoFar(c Cursor, p *Pair) {
	if m := c.(*modelCursor); m.isExact {
		proof.Assert("the next pair is from the scan", m.mayReturn(p) && (m.hasMet || !m.isWatched(p)))
	}
}

// hasPassed reports whether a scan has yielded the key. p is its next pair.
func hasPassed(c Cursor, p *Pair) bool {
	m := c.(*modelCursor)
	return m.hasMet && !m.isWatched(p)
}

// Transactions.

//proof:contract (*State).transact
//nolint:unparam // it takes proof.Modifies for a panic
func transacts(s *State, user string, size int, command string, m meaning, w *watcher) {
	w.isSealed(s)
	w.isTxn(m, s)
	w.isDecoded(command, s)
	start := w.replicaOf(s)
	proof.Assert("there is a next revision", s.revision <= 2*maxRevision)
	w.mayRun(s)
	w.mayCompact(s)
	proof.ModifiesAll([]Op(nil), []Condition(nil))
	proof.Modifies(&s.revision, &w.executed, &w.flattened, &w.written, &w.running)
	old, revision, compacted := w.stored.last, s.revision, s.compacted

	result := s.transact(user, size)

	w.isConsistent(s)
	a := w.answers(result)
	w.hasTransacted(m, old, a)
	proof.Assert("a transaction makes at most one revision", s.revision == revision || s.revision == revision+1 && a.isExecuted())
	proof.Assert("a transaction writes in a new revision", w.stored.last == old || s.revision > revision)
	proof.Assert("the response has the tick and the revision", a.tick == s.tick && a.revision == s.revision)
	proof.Assert("a compaction goes forward", s.compacted >= compacted)
	want := unfold(w.again.transact, w.transact, transaction{start, command, user})
	proof.Assert("a transaction ends as in the reference", output{w.replicaOf(s), result} == want)
}

//proof:around (*State).choose
func chooses(s *State, t *Txn, command string, m meaning, w *watcher) {
	outcome, ops := s.choose(t)
	w.executed = w.branchOf(m, outcome)
	w.isList(w.executed, ops)
	w.running = w.choose(command, outcome == Done, w.stored.changes)
}

//proof:loop (*State).transact 1
func operationsSoFar(s *State, old Pair, done int, w *watcher) {
	w.isConsistent(s)
	if 0 <= w.executed.at && w.executed.at < done {
		proof.Assert("each operation so far is applied", w.stored.last == w.executed.effect.keeping(old).after(old, s.revision))
	} else {
		proof.Assert("the key is unchanged until its write", w.stored.last == old)
	}
}

//proof:contract (*State).hold
func testsConditions(s *State, all []Condition, command string, w *watcher) {
	w.hasStorage(s)
	w.areConditions(command, all)
	hold := s.hold(all)
	w.hasChosen(len(all), w.conditionOf(all), w.stored.last, hold)
	proof.Assert("the branch is that of the reference", hold == w.again.hold(clauseTest{clause{command: command}, w.stored.changes}))
}

//proof:loop (*State).hold 1
func conditionsSoFar(all []Condition, done int, w *watcher) {
	c, p := w.conditionOf(all), w.stored.last
	proof.Assert("each condition so far holds", w.position < 0 || w.position >= done || !w.isTested(c, p) || w.meets(c, p))
}

//proof:loop (*State).scan 1
func testedSoFar(c Cursor, p *Pair, all []Condition, i int, w *watcher) {
	last := w.stored.last
	proof.Assert("each key so far meets the condition", !hasPassed(c, p) || last.Version == 0 || w.meets(all[i], last))
}

//proof:contract (*State).prepare
//nolint:unparam // it takes proof.Modifies for a panic
func prepares(s *State, ops []Op, user string, w *watcher) {
	w.isSealed(s)
	proof.Assert("the revision does not wrap around", s.revision < latest)
	var example Op
	proof.ModifiesFields(&example.Value, &example.Lease)
	w.mayCompact(s)
	at, compacted := w.executed.at, s.compacted
	proof.Assert("the watched operation is in the list", at == -1 || 0 <= at && at < len(ops) && w.isUnprepared(ops[at]))
	w.areDecoded(w.running, ops)
	start := w.replicaOf(s)

	changes, refused := s.prepare(ops, user)

	w.hasCompacted(s, compacted)
	proof.Assert("a refusal is not taken for Else", refused != Otherwise)
	proof.Assert("the watched operation is prepared", refused != Done || at == -1 || w.isPrepared(ops[at], changes))
	want := unfold(w.again.prepare, w.prepare, transactionOf{start, w.running, user})
	proof.Assert("a transaction is refused as in the reference", preparation{w.replicaOf(s), refused} == want)
	if refused == Done {
		w.areOperations(w.running, ops, len(ops), start.changes)
		first := prepared{item{list: w.running}, start.changes}
		proof.Assert("a transaction makes a revision exactly if it changes a key", changes == w.again.anyChanges(first))
		proof.Assert("all reads are possible", w.again.checkReads(readCheck{first.item, s.compacted, s.revision}) == Done)
	}
}

//proof:loop (*State).prepare 1
func preparedSoFar(ops []Op, at int, changes bool, done int, w *watcher) {
	if at >= done {
		proof.Assert("an operation is unchanged until its turn", w.isUnprepared(ops[at]))
	} else if at >= 0 {
		proof.Assert("each operation so far is prepared", w.isPrepared(ops[at], changes))
	}
}

func (w *watcher) isUnprepared(o Op) bool {
	return w.isWrittenBy(o) && effectOf(o) == w.executed.effect
}

// isPrepared reports whether the operation that writes the key can be executed.
func (w *watcher) isPrepared(o Op, changes bool) bool {
	p := w.stored.last
	if o.Kind == KindDelete {
		return changes || p.Version == 0
	}
	return changes && effectOf(o) == w.executed.effect.keeping(p) && w.mayHave(o.Lease)
}

//proof:contract (*State).any
func findsAny(s *State, span Span, w *watcher) {
	w.hasStorage(s)
	exists := w.isIn(span) && w.stored.last.Version != 0
	searched := selection{w.stored.changes, span, latest}
	found := s.any(span)
	proof.Assert("a span with a key is not empty", found || !exists)
	proof.Assert("a span is empty as in the reference", found == (w.first(searched).Version != 0))
}

//proof:loop (*State).scan 1
func emptySoFar(c Cursor, p *Pair, exists bool) {
	proof.Assert("the scan has passed no key", !exists || !hasPassed(c, p))
}

//proof:contract (*State).answerFits
func measuresAnswer(s *State, ops []Op, w *watcher) {
	w.hasStorage(s)
	w.areOperations(w.running, ops, len(ops), w.stored.changes)
	whole := estimate{at: prepared{item{list: w.running}, w.stored.changes}, compacted: s.compacted}
	fits := s.answerFits(ops)
	proof.Assert("a response is too large as in the reference", fits == w.again.answerFits(whole))
}

// mayRun lists what an operation may modify.
func (w *watcher) mayRun(s *State) {
	w.mayWrite(s)
	proof.ModifiesAll([]byte(nil), []*Pair(nil))
	proof.Modifies(&s.puts, &s.found, &s.out, &w.text)
}

//proof:contract (*State).run
//nolint:unparam // it takes proof.Modifies for a panic
func runsOperation(s *State, o *Op, size int, w *watcher) {
	w.isConsistent(s)
	w.mayRun(s)
	proof.Assert("there is an operation", o != nil)
	previous := w.stored.last
	want := previous
	if w.isWrittenBy(*o) {
		want = effectOf(*o).after(previous, s.revision)
	}
	if w.isWrittenBy(*o) && (o.Kind == KindPut || previous.Version != 0) {
		proof.Assert("a write has a new revision", previous.ModRevision <= w.stored.sealed && w.stored.sealed < s.revision)
		proof.Assert("the lease of a put exists", o.Kind != KindPut || w.mayHave(o.Lease))
	}
	op := operationOf(*o)
	start := output{w.replicaOf(s), w.text}
	returned := op.selects(start.changes)
	changesKey := w.changesKey(op, start.changes)
	proof.Assert("a change follows the cached tally", !changesKey || w.stored.tallied < s.revision)
	w.mayRead(returned.revision)
	w.isBuffer(s.out)

	s.run(o, size)

	w.isConsistent(s)
	proof.Assert("an operation writes exactly its keys", w.stored.last == want)
	end := unfold(w.again.run, w.run, outputWith{start, op})
	proof.Assert("an operation has the effect and the result of the reference", output{w.replicaOf(s), w.text} == end)
	proof.Assert("no other operation changes a key", changesKey || w.stored.changes == start.changes)
	w.isBuffer(s.out)
}

//proof:loop (*State).scan 1
func deletedSoFar(s *State, c Cursor, p *Pair, previous, want Pair, w *watcher) {
	w.isConsistent(s)
	if hasPassed(c, p) {
		proof.Assert("each key so far is deleted", w.stored.last == want)
	} else {
		proof.Assert("the other keys are unchanged", w.stored.last == previous)
	}
}

//proof:contract (*State).read
func readsPairs(s *State, o *Op, found []*Pair, w *watcher) {
	w.hasStorage(s)
	proof.Assert("there is an operation", o != nil)
	proof.Assert("a read begins its list", o.Kind == KindGet && len(found) == 0)
	proof.ModifiesAll([]*Pair(nil))
	op := operationOf(*o)
	wanted := op.selects(w.stored.changes)
	w.mayRead(wanted.revision)

	pairs, count := s.read(o, found)

	wantCount, wantPairs := w.read(wanted, op)
	proof.Assert("a read counts as the reference does", count == wantCount && len(pairs) == wantPairs)
	w.arePairs(wanted, pairs, o.Without == WithoutNothing)
}

// Compactions.

//proof:contract (*State).makeRoom
//nolint:unparam // it takes proof.Modifies for a panic
func makesRoom(s *State, size uint64, w *watcher) {
	w.canCompact(s)
	proof.Assert("the revision does not wrap around", s.revision < latest)
	w.mayCompact(s)
	compacted := s.compacted
	start := w.replicaOf(s)
	fits := s.makeRoom(size)
	w.hasCompacted(s, compacted)
	want := unfold(w.again.makeRoom, w.makeRoom, demand{start, size})
	proof.Assert("a state makes room as the reference does", supply{w.replicaOf(s), fits} == want)
}

//proof:contract (*State).trim
func trims(s *State, w *watcher) {
	w.canCompact(s)
	proof.Assert("the revision does not wrap around", s.revision < latest)
	w.mayCompact(s)
	compacted := s.compacted
	start := w.replicaOf(s)
	s.trim()
	w.hasCompacted(s, compacted)
	proof.Assert("the history is trimmed as in the reference", w.replicaOf(s) == w.again.trim(start))
}

// These contracts keep the arithmetic of sizes out of the other formulas.

//proof:contract (*State).compact
func compacts(s *State, revision uint64, w *watcher) {
	w.canCompact(s)
	proof.Assert("a compaction goes forward from the last one", s.compacted <= revision && revision <= s.revision)
	proof.Assert("the revision does not wrap around", s.revision < latest)
	w.mayCompact(s)
	start := w.replicaOf(s)
	s.compact(revision)
	w.canCompact(s)
	want := unfold(w.again.compact, w.compact, compaction{start, revision})
	proof.Assert("a compaction frees what the reference frees", s.compacted == revision && w.replicaOf(s) == want)
}

//proof:contract (*State).fits
func testsRoom(s *State, size uint64, w *watcher) {
	w.canCompact(s)
	fits := s.fits(size)
	want := unfold(w.again.fits, w.fits, demand{w.replicaOf(s), size})
	proof.Assert("a state is full as in the reference", fits == want)
}

//proof:contract (*State).leastUsage
func findsLeastUsage(s *State, w *watcher) {
	w.canCompact(s)
	proof.Modifies(&s.lastTally, &w.stored.tallied)
	usage := s.leastUsage()
	w.hasTally(s)
	want := unfold(w.again.leastUsage, w.leastUsage, w.replicaOf(s))
	proof.Assert("the least usage is that of the reference", usage == want)
}

//proof:contract (*State).counted
func counts(s *State, size, versions, leases uint64, w *watcher) {
	proof.Assert("there is a state", s != nil && w != nil)
	n := s.counted(size, versions, leases)
	unfold(w.again.count, w.count, inventory{size, versions, leases})
	proof.Assert("sizes count as in the reference", n == w.countFor(s.rules, size, versions, leases))
}

func (w *watcher) hasCompacted(s *State, compacted uint64) {
	w.canCompact(s)
	proof.Assert("a compaction goes forward", s.compacted >= compacted)
}

//proof:loop (*State).makeRoom 1
//proof:loop (*State).trim 1
func forgottenSoFar(s *State, compacted uint64, w *watcher) { w.hasCompacted(s, compacted) }

// Sizes and counts may wrap around, as they do in the reference. For the
// revisions and versions in these functions, the claims hold all the same.
//
//proof:wraps keep
//proof:wraps (kvsnapshot.Header).Follows
//proof:wraps (*Pair).size
//proof:wraps (lease).size
//proof:wraps (*State).Usage
//proof:wraps (*State).add
//proof:wraps (*State).addLease
//proof:wraps (*State).answerFits
//proof:wraps (*State).compact
//proof:wraps (*State).counted
//proof:wraps (*State).countVersions
//proof:wraps (*State).fits
//proof:wraps (*State).leastUsage
//proof:wraps (*State).makeRoom
//proof:wraps (*State).prepare
//proof:wraps (*State).put
//proof:wraps (*State).read
//proof:wraps (*State).read$1
//proof:wraps (*State).removeLease
//proof:wraps (*State).removeLease$1
//proof:wraps (*State).roomFor
//proof:wraps (*State).run$1
//proof:wraps (*State).tally$1
//proof:contract (*State).tally
func tallies(s *State, revision uint64, w *watcher) {
	w.hasStorage(s)
	w.hasTally(s)
	w.mayRead(revision)
	proof.Assert("the revision exists", revision <= s.revision)
	proof.Modifies(&s.lastTally, &w.stored.tallied)
	sum := s.tally(revision)
	w.hasTally(s)
	proof.Assert("the tally is that of the reference", sum == w.tallyOf(w.stored.changes, revision))
}
