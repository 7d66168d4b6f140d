//go:build proof

package raft

// A host may replace all records of a node with those of Storage.Records. They
// add up to an equal storage, so every invariant of the disk stays true.
//
// recordsRebuild shows that for each storage that is consistent and tidy. The
// two lemmas at the end show that the storage of a node is always both.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// recordsRebuild adds all records in their order. It takes one type at a time,
// so that the verifier executes only one branch of Add for each.
//
//proof:theorem
func recordsRebuild(s *Storage) {
	if s == nil || !s.isConsistent() || !s.image().isTidy() {
		return
	}
	records := s.Records()

	rebuilt := &Storage{}
	next := addAny[Standing](rebuilt, records, 0)
	proof.Assert("the records have the standing", rebuilt.standing == s.standing)

	next = addAny[HardState](rebuilt, records, next)
	// Records omits a vote in term 0. No candidate has that term.
	proof.Assert("the records have the term and the vote", rebuilt.term == s.term && (s.term == 0 || rebuilt.votedFor == s.votedFor))

	next = addAny[Install](rebuilt, records, next)
	proof.Assert("the records have the base of the log", rebuilt.log.at(rebuilt.log.base) == s.log.at(s.log.base))

	for next < len(records) && is[Append](records[next]) {
		next = addAny[Append](rebuilt, records, next)
	}
	proof.Assert("the records have all entries", rebuilt.log.end() == s.log.end())

	next = addAny[Compact](rebuilt, records, next)
	next = addAny[Chunk](rebuilt, records, next)
	proof.Assert("there are no other records", next == len(records))
	proof.Assert("the records add up to the same storage", rebuilt.equals(s))
}

// addAny adds record i if it exists and is a T. It returns the position of the
// first record that is not added.
func addAny[T machine.Record](s *Storage, records []machine.Record, i int) int {
	if i == len(records) {
		return i
	}
	r, ok := records[i].(T)
	if !ok {
		return i
	}
	hasValidSnapshot(r)
	err := s.Add(r)
	proof.Assert("the storage accepts each of the records", err == nil)
	return i + 1
}

// hasValidSnapshot lets the verifier see without quantifiers that the branches
// for corrupt snapshots stay unreachable, as proof_excluded.go says.
func hasValidSnapshot(r machine.Record) {
	switch r := r.(type) {
	case Install:
		proof.Assert("a record has a valid snapshot", r.Snapshot.isValid())
	case Compact:
		proof.Assert("a record has a valid snapshot", r.Snapshot.isValid())
	}
}

// equals compares all fields, except for a vote in term 0.
func (s *Storage) equals(other *Storage) bool {
	hasVote := s.term == other.term && (s.term == 0 || s.votedFor == other.votedFor)
	hasSnapshots := s.snapshot == other.snapshot && s.incoming == other.incoming
	hasBounds := s.log.base == other.log.base && s.log.baseTerm == other.log.baseTerm && s.log.end() == other.log.end()
	return hasVote && hasSnapshots && s.standing == other.standing && hasBounds && s.log.isPrefixOf(&other.log)
}

func (l *log) isPrefixOf(other *log) bool {
	return len(l.entries) <= len(other.entries) &&
		proof.Forall(0, len(l.entries), func(k int) bool { return l.entries[k] == other.entries[k] })
}

// isConsistent reports whether the log, the snapshot and the term fit together.
func (s *Storage) isConsistent() bool {
	l := &s.log
	hasBase := l.base < 1<<63 && l.baseTerm <= s.term && (l.base > 0 || l.baseTerm == 0)
	return hasBase && l.holds(s.snapshot.Index, s.snapshot.Term) && s.snapshot.isValid() && l.hasValidEntries(s.term)
}

func (s SnapshotMeta) isValid() bool {
	hasMembers := s.MembersIndex == 0 && s.Members == "" || s.MembersIndex > 0 && isConfig(membersCommand(s.Members))
	return !s.Bare && s.MembersIndex <= s.Index && hasMembers
}

// hasValidEntries reports whether the terms ascend up to at most last, and all
// members can be decoded.
func (l *log) hasValidEntries(last Term) bool {
	return proof.Forall(0, len(l.entries), func(k int) bool {
		e := l.entries[k]
		isInOrder := proof.Forall(0, k, func(before int) bool { return l.entries[before].Term <= e.Term })
		return isInOrder && max(l.baseTerm, 1) <= e.Term && e.Term <= last && (e.Kind != Members || isConfig(e.command()))
	})
}

// isTidy reports whether an absent snapshot is the zero value, and an incoming
// one is incomplete.
func (v image) isTidy() bool {
	if v.snapshot.Index == 0 && v.snapshot != (SnapshotMeta{}) {
		return false
	}
	return v.incoming == Incoming{} || 0 < v.incoming.Offset && v.incoming.Offset < v.incoming.Snapshot.Size
}

// reachedBy returns the last index of a log with a base, after some records.
// Those from first on are Appends.
func reachedBy(records []machine.Record, first int, base Index) Index {
	if len(records) <= first {
		return base
	}
	r, _ := records[len(records)-1].(Append)
	return r.PrevIndex + Index(len(r.Entries))
}

func areSame[T comparable](a, b machine.Record) bool {
	first, isT := a.(T)
	second, isAlsoT := b.(T)
	return isT && isAlsoT && first == second
}

//proof:loop (*Storage).Records 1
func recordsLoop(s *Storage, records, records0 []machine.Record, prev Index) {
	l, first := &s.log, len(records0)
	proof.Assert("records are only appended", first <= len(records))
	proof.Each(0, 3, func(k int) { // the standing, the vote and the base
		if k < first {
			old := atEntry(func() machine.Record { return records0[k] })
			now := records[k]
			proof.Assert("the first records stay", areSame[Standing](old, now) || areSame[HardState](old, now) || areSame[Install](old, now))
		}
	})
	proof.Each(first, len(records), func(k int) {
		r, ok := records[k].(Append)
		count := Index(len(r.Entries))
		proof.Assert("a record has some entries of the log", ok && count > 0 && l.spans(r.PrevIndex) && r.PrevIndex+count <= l.end())
		proof.Assert("the entries are at their index", proof.Same(r.Entries, l.part(r.PrevIndex+1, r.PrevIndex+count)))
		proof.Assert("the entries begin after the base", k > first || r.PrevIndex == l.base)
		// With k-1 in place of a second variable, each instance would trigger the next.
		proof.Each(first, k, func(before int) {
			proof.Assert("the entries have no gap", before+1 < k || r.PrevIndex == reachedBy(records[:before+1], first, l.base))
		})
	})
	proof.Assert("the records have the entries so far", l.spans(prev) && prev == reachedBy(records, first, l.base))
}

//proof:loop recordsRebuild 1
func rebuiltLoop(s, rebuilt *Storage, records []machine.Record, next, next0 int) {
	proof.Assert("only Appends are added", next0 <= next && next <= len(records) && (next == next0 || is[Append](records[next-1])))
	proof.Assert("the log ends with the last record's entries", rebuilt.log.end() == reachedBy(records[:next], next0, s.log.base))
	proof.Assert("the log has the same entries", rebuilt.log.isPrefixOf(&s.log))
}

// The invariant of a node's storage implies that it is consistent.
//
//proof:lemma
func (s *Storage) staysConsistent(id machine.NodeID) {
	proof.Given(func() { s.invariant(id) })
	proof.Use("LogsAreRooted", "DisksAreInherited", "EntriesAreOlder")
	leader := s.log.termAt(s.log.end())
	proof.Assert("the log begins at index 0 in term 0", leaderHas(leader, position{}))
	ascends(leader)
	proof.Assert("the storage of a node is consistent", s.isConsistent())
}

// An empty storage is tidy, and each record that a node writes keeps it so.
//
//proof:lemma
func (v image) staysTidy(id machine.NodeID, next image, r machine.Record) {
	proof.Given(func() { v.leadsTo(id, next, r) })
	proof.Assert("an empty storage is tidy", image{}.isTidy())
	proof.Assert("a record keeps the storage tidy", !v.isTidy() || next.isTidy())
}
