//go:build proof

package kv

import "github.com/tenet-go/tenet/internal/proof"

// This file has what the verifier needs to show that a State computes the
// reference. Each loop of the code has a loop in the reference, and this invariant:
// from the present values, the reference's loop has the result that it has from
// the first ones. The contracts in proof_steps.go have the conclusions.

func (w *watcher) replicaOf(s *State) replica {
	r := replica{
		tick: s.tick, revision: s.revision, compacted: s.compacted,
		limits: s.limits, rules: s.rules, origin: s.origin,
		size: s.size, recent: s.recent,
		changes: w.stored.changes, leases: w.stored.leases,
	}
	if s.rules.EtcdSizes {
		r.versions = s.versions
	}
	return r
}

// hasTally says that the cache of State.tally, in which replicas differ, is right.
func (w *watcher) hasTally(s *State) {
	proof.Assert("the cached tally is that of its revision", s.lastTally == w.tallyOf(w.stored.changes, w.stored.tallied))
	proof.Assert("the cached tally is from the past", s.lastTally.revision == w.stored.tallied && w.stored.tallied <= s.revision)
}

// isAt says where a scan is. p is its next pair.
func (c *modelCursor) isAt(keys selection, p *Pair) {
	proof.Assert("the scan is of the expected keys", !c.isOfChanges && c.at.selection == keys && c.isOnPair == isLive(p))
	proof.Assert("the next pair is that of the reference", c.isRight(p))
}

// Leases.

//proof:loop (*State).pass 1
func followsExpiry(s *State, start replica, removed int, w *watcher) {
	rest := unfold(w.again.expire, w.expire, expiry{w.replicaOf(s), removed})
	proof.Assert("leases expire as in the reference", rest == w.again.expire(expiry{replica: start}))
}

//proof:loop slices.Values$1 1
func followsRevocation(s *State, l lease, start replica, next uint64, done int, w *watcher) {
	first := keyIndex{changes: start.changes, lease: l.id}
	now := first
	now.index = done
	rest := unfold(w.again.deleteAttached, w.deleteAttached, revocation{w.replicaOf(s), now, next})
	proof.Assert("the keys of a lease end as in the reference", rest == w.again.deleteAttached(revocation{start, first, next}))
}

// Compactions.

//proof:loop (*State).makeRoom 1
func followsMakeRoom(s *State, start replica, size uint64, w *watcher) {
	rest := unfold(w.again.forgetUntilFit, w.forgetUntilFit, demand{w.replicaOf(s), size})
	proof.Assert("a full state compacts itself as the reference does", rest == w.again.forgetUntilFit(demand{start, size}))
}

//proof:loop (*State).trim 1
func followsTrim(s *State, start replica, w *watcher) {
	rest := unfold(w.again.trim, w.trim, w.replicaOf(s))
	proof.Assert("the history is trimmed as in the reference", rest == w.again.trim(start))
}

//proof:loop (*State).changes$1 1
func followsTally(s *State, c Cursor, p *Pair, revision uint64, w *watcher) {
	m := c.(*modelCursor)
	at := changeIndex{w.stored.changes, revision, m.change.index}
	proof.Assert("the next change is that of the reference", m.isOfChanges && m.change == at && m.isOnPair == (p != nil) && m.isRight(p))
	rest := unfold(w.again.tally, w.tally, tallying{at, s.lastTally})
	proof.Assert("a revision is summed up as in the reference", rest == w.tallyOf(at.changes, revision) && s.lastTally.revision == revision)
}

// Conditions.

func (w *watcher) areConditions(command string, all []Condition) {
	proof.Assert("the command has so many conditions", len(all) == w.requests(command).conditions)
	proof.Each(0, len(all), func(i int) {
		proof.Assert("the conditions are those of the command", all[i] == w.conditions(clause{command, i}))
	})
}

//proof:loop (*State).hold 1
func followsConditions(command string, done int, w *watcher) {
	rest := unfold(w.again.hold, w.hold, clauseTest{clause{command, done}, w.stored.changes})
	proof.Assert("the conditions so far hold in the reference", rest == w.again.hold(clauseTest{clause{command: command}, w.stored.changes}))
}

//proof:loop (*State).scan 1
func followsCondition(c Cursor, p *Pair, all []Condition, i int, found bool, w *watcher) {
	m := c.(*modelCursor)
	first := position{selection: selection{w.stored.changes, all[i].Span, latest}}
	m.isAt(first.selection, p)
	proof.Assert("a key was found unless the scan is at its start", found && w.pairs(first).Version != 0 || !found && m.at == first)
	rest := unfold(w.again.allMeet, w.allMeet, keyTest{m.at, all[i]})
	proof.Assert("the keys so far meet the condition in the reference", rest == w.allMeet(keyTest{first, all[i]}))
}

// Refusals.

// areOperations says that ops is a list, whose first n operations are prepared.
func (w *watcher) areOperations(l list, ops []Op, n int, changes handle) {
	proof.Assert("the list has so many operations", len(ops) == w.lists(l).length)
	proof.Each(0, len(ops), func(i int) {
		want := w.operations(item{l, i})
		if i < n {
			want = w.operationAt(prepared{item{l, i}, changes})
		}
		proof.Assert("the operations are those of the command", operationOf(ops[i]) == want)
	})
}

// areDecoded says that ops is a list, and not yet prepared.
func (w *watcher) areDecoded(l list, ops []Op) {
	w.areOperations(l, ops, 0, 0)
	proof.Assert("the list reads the past if an operation does", w.lists(l).readsHistory == hasPastRead(ops))
}

//proof:loop (*State).prepare 1
func followsPuts(ops []Op, user string, start replica, changes bool, room uint64, done int, w *watcher) {
	w.areOperations(w.running, ops, done, start.changes)
	first := prepared{item{w.running, 0}, start.changes}
	now := prepared{item{w.running, done}, start.changes}
	unfold(w.again.keep, w.keep, now)
	rest := unfold(w.again.admit, w.admit, admission{now, start.leases, start.rules, user, room})
	proof.Assert("the puts so far are admitted as in the reference", rest == w.again.admit(admission{first, start.leases, start.rules, user, 0}))
	changesLater := unfold(w.again.anyChanges, w.anyChanges, now)
	proof.Assert("a transaction makes a revision exactly if it changes a key", (changes || changesLater) == w.again.anyChanges(first))
}

//proof:loop (*State).scan 1
func followsSearch(c Cursor, p *Pair, searched selection) {
	m := c.(*modelCursor)
	m.isAt(searched, p)
	proof.Assert("the search has passed no key", m.at.index == 0)
}

//proof:loop (*State).answerFits 1
func followsEstimate(ops []Op, whole estimate, size, put, largest int, deleted bool, done int, w *watcher) {
	now := estimate{whole.at, whole.compacted, size, put, largest, deleted}
	now.at.index = done
	proof.Assert("the response fits so far", size <= MaxAnswer)
	if done < len(ops) {
		o := operationOf(ops[done])
		proof.Assert("the next operation is that of the reference", o == w.operationAt(now.at))
		unfold(w.again.measure, w.measure, now.measurement(o))
		unfold(w.again.estimate, w.estimate, estimateWith{now, o})
	}
	rest := unfold(w.again.answerFits, w.answerFits, now)
	proof.Assert("the response is estimated as in the reference", rest == w.again.answerFits(whole))
}

//proof:loop (*State).scan 1
func followsMeasurement(c Cursor, p *Pair, whole estimate, o Op, size, size0 int, n uint64, w *watcher) {
	m := c.(*modelCursor)
	// Each pair adds more than 4, so n does not overflow.
	proof.Assert("the pairs so far fit", size <= MaxAnswer && n <= 3<<60 && size0+2*int(n) <= size-2*int(n))
	whole.size = size0
	first := whole.measurement(operationOf(o))
	m.isAt(first.at.selection, p)
	now := first
	now.at = m.at
	now.size = size
	now.n = n
	proof.Assert("the pairs are measured as in the reference", unfold(w.again.measure, w.measure, now) == w.again.measure(first))
}

//proof:loop (*State).prepare 2
func followsReadChecks(s *State, done int, w *watcher) {
	rest := unfold(w.again.checkReads, w.checkReads, readCheck{item{w.running, done}, s.compacted, s.revision})
	proof.Assert("the reads so far are possible in the reference", rest == w.again.checkReads(readCheck{item{list: w.running}, s.compacted, s.revision}))
}

// Operations.

//proof:loop (*State).transact 1
func followsOperations(s *State, start replica, changes bool, done int, w *watcher) {
	first := prepared{item{w.running, 0}, start.changes}
	now := prepared{item{w.running, done}, start.changes}
	entry := proof.At(proof.Entry(), func() output { return output{w.replicaOf(s), w.text} })
	rest := unfold(w.again.runAll, w.runAll, execution{output{w.replicaOf(s), w.text}, now})
	proof.Assert("the operations so far have run as in the reference", rest == w.again.runAll(execution{entry, first}))
	proof.Assert("only the encoders append to the response", len(s.out) == len(w.text))

	laterReads := unfold(w.again.checkReads, w.checkReads, readCheck{now.item, s.compacted, start.revision})
	proof.Assert("the later reads are possible", laterReads == Done)
	changesLater := unfold(w.again.anyChanges, w.anyChanges, now)
	proof.Assert("a transaction without a revision changes no key", changes || !changesLater && w.stored.changes == start.changes)
}

// arePairs says that a list has the first pairs of a selection.
func (w *watcher) arePairs(from selection, pairs []*Pair, hasValues bool) {
	proof.Each(0, len(pairs), func(i int) {
		proof.Assert("the returned pairs are those of the reference", isLive(pairs[i]) && isVersion(pairs[i], w.pairs(position{from, i}), hasValues))
	})
}

//proof:loop (*State).scan 1
func followsDeletion(s *State, c Cursor, p *Pair, o *Op, start output, returned selection, count int, w *watcher) {
	m := c.(*modelCursor)
	m.isAt(returned, p)
	first := position{selection: returned}
	rest := unfold(w.again.deleteAll, w.deleteAll, deletion{w.replicaOf(s), m.at})
	proof.Assert("the keys so far are deleted as in the reference", rest == w.deleteAll(deletion{start.replica, first}) && count == m.at.index)
	proof.Assert("no key is deleted without a revision", w.pairs(first).Version != 0 || m.at == first && w.stored.changes == start.changes)
	proof.Assert("a deletion returns all its pairs or none", o.Previous && len(s.found) == count || !o.Previous && len(s.found) == 0)
	w.arePairs(returned, s.found, true)
}

//proof:loop (*State).scan 1
func followsRead(c Cursor, p *Pair, o *Op, wanted selection, found []*Pair, count int, w *watcher) {
	m := c.(*modelCursor)
	m.isAt(wanted, p)
	rest := unfold(w.again.countUpTo, w.countUpTo, counting{m.at, o.Limit})
	proof.Assert("a read ends as in the reference", rest == w.countUpTo(counting{position{selection: wanted}, o.Limit}))
	proof.Assert("a read returns each pair so far", count == m.at.index && len(found) == count)
	w.arePairs(wanted, found, o.Without == WithoutNothing)
}
