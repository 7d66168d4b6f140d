//go:build proof

package multipaxos

// A host may replace all records of a node with those of Storage.Records. They add
// up to a storage with the same state and the same votes, which is what the safety
// of the disk rests on. The ballot of the base is compared only before the votes are added.
//
// recordsRebuild shows that for each storage that is consistent, and
// staysConsistent that the storage of a node always is. The facts that only these two
// need are aside, so that they do not slow down the proof of the steps.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// successors gives a later slot with a vote for each slot without one.
type successors = proof.Map[Index, Index]

// recordsRebuild gets the storage, and the ballots of its votes, from n.
//
//proof:theorem
func recordsRebuild(n *member, nextVote successors) {
	if n == nil || n.Storage == nil || n.Storage.log.base >= 1<<62 || !n.Storage.isConsistent(n.durable, nextVote) {
		return
	}
	n.rebuild(n.Storage, n.durable, nextVote)
}

// rebuild adds all records in their order. It takes one type at a time, so that
// the verifier executes only one branch of Add for each.
func (n *member) rebuild(s *Storage, voted ballots, nextVote successors) {
	began := proof.Now()
	_ = began // for rebuiltLoop
	records := s.Records()
	first, end := s.headerOf(records), s.trailerOf(records)
	s.recall(records, first, end, first, voted)

	rebuilt := &Storage{}
	next := addAny[Promised](rebuilt, records, 0)
	next = addAny[Install](rebuilt, records, next)
	next = addAny[Promised](rebuilt, records, next)
	proof.Assert("the records have the promise and the base",
		rebuilt.promised == s.promised && rebuilt.log.base == s.log.base && rebuilt.log.baseBallot == s.log.baseBallot)
	proof.Assert("the votes come next", next == first)

	for next = first; next < end; {
		s.recall(records, first, end, next, voted)
		rebuilt.mayTake(records[next].(Voted), voted, nextVote)
		next = addAny[Voted](rebuilt, records, next)
	}
	proof.Assert("the records have all votes", rebuilt.log.end() == s.log.end())

	next = addAny[Compact](rebuilt, records, next)
	next = addAny[Chunk](rebuilt, records, next)
	proof.Assert("there are no other records", next == len(records))
	proof.Assert("the records add up to the same state", rebuilt.state() == s.state() && rebuilt.life == s.life && rebuilt.roster == s.roster)
	rebuilt.log.isWellFormed(voted)
	rebuilt.log.copies(&s.log, voted)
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
	err := s.Add(r)
	proof.Assert("the storage accepts each of the records", err == nil)
	return i + 1
}

// mayTake lets the verifier see without quantifiers that the branches for corrupt
// votes stay unreachable, as proof_excluded.go says.
func (s *Storage) mayTake(r Voted, voted ballots, nextVote successors) {
	end := s.log.end()
	proof.Assert("votes follow the log", len(r.Entries) > 0 && end < r.First && (r.First == end+1 || isNone(voted(end+1))))
	proof.Assert("votes leave a limited gap", (r.First == end+1 || r.First <= nextVote(end+1)) && r.First-1 <= end+mostGap)
	proof.Assert("votes are promised", r.Ballot == voted(r.First) && !isNone(r.Ballot) && !isBelow(s.promised, r.Ballot))
}

// copies says that a log has the entries of another one, and no-ops in its gaps.
func (l *log) copies(original *log, voted ballots) {
	eachEntry(l.base+1, l.entries, func(slot Index, e Entry) {
		var want Entry
		if !isNone(voted(slot)) {
			want = original.entry(slot)
		}
		proof.Assert("the records have the entries of the votes", e == want)
	})
}

// isTidy reports whether an absent snapshot is the zero value, an incoming one is
// incomplete, and a base has a ballot that was promised.
func (s *Storage) isTidy() bool {
	if s.snapshot.Index == 0 && s.snapshot != (machine.Blob{}) {
		return false
	}
	if isNone(s.log.baseBallot) != (s.log.base == 0) || isBelow(s.promised, s.log.baseBallot) {
		return false
	}
	return s.incoming == Incoming{} || 0 < s.incoming.Offset && s.incoming.Offset < s.incoming.Snapshot.Size
}

// hasShortGaps reports whether a vote follows each slot without one, and so closely
// that Add accepts it.
func (l *log) hasShortGaps(voted ballots) bool {
	base, end := l.base, l.end()
	return proof.Forall(base+1, end+1, func(gap Index) bool {
		return !isNone(voted(gap)) || proof.Some(func(s Index) bool { return endsGap(voted, gap, s, end) })
	})
}

func endsGap(voted ballots, gap, s, end Index) bool {
	return gap < s && s <= end && s-gap <= mostGap && !isNone(voted(s))
}

// successorsIn returns those of a log that has short gaps.
func successorsIn(l *log, voted ballots) successors {
	end := l.end()
	return func(gap Index) Index {
		next, _ := proof.Find(func(s Index) bool { return endsGap(voted, gap, s, end) })
		return next
	}
}

// isConsistent has the parts of the disk's invariant that Records relies on.
func (s *Storage) isConsistent(voted ballots, nextVote successors) bool {
	l := &s.log
	if l.base >= 1<<63 || s.life != 0 || s.roster != "" || !s.isTidy() {
		return false
	}
	base, end := l.base, l.end()
	isInLog := base <= s.snapshot.Index && s.snapshot.Index <= s.chosen && s.chosen <= end
	endsWithVote := end == base || !isNone(voted(end))
	// Unlike hasShortGaps, this does not lead the solver from slot to slot without end.
	hasSuccessors := proof.Forall(base+1, end+1, func(gap Index) bool {
		return !isNone(voted(oneWay(gap))) || endsGap(voted, gap, nextVote(gap), end)
	})
	hasBallots := proof.Forall(base+1, end+1, func(slot Index) bool {
		return !isBelow(s.promised, voted(slot)) && (slot > s.chosen || !isNone(voted(slot)))
	})
	hasProposals := proof.Forall(0, Index(len(l.entries)), func(k Index) bool {
		slot, e := oneWay(base+1+k), l.entries[k]
		return isGenuine(slot, e) && (isNone(voted(slot)) || isProposed(voted(slot), slot, e))
	})
	return isInLog && endsWithVote && hasSuccessors && hasBallots && hasProposals && l.isSpelled(voted)
}

// isSpelled is isWellFormed as a condition.
func (l *log) isSpelled(voted ballots) bool {
	spans, base := l.spans, l.base
	return endOf(spans, base) == l.end() && proof.Forall(0, len(spans), func(k int) bool {
		isInOrder := base < spans[k].last && proof.Forall(0, k, func(j int) bool { return spans[j].last < spans[k].last })
		return isInOrder && proof.All(func(s Index) bool {
			return s <= endOf(spans[:k], base) || s > spans[k].last || voted(s) == spans[k].ballot
		})
	})
}

//proof:lemma
func (n *member) staysConsistent() {
	proof.Given(func() { n.stored(0) })
	s, voted := n.Storage, n.durable
	proof.Aside(func() {
		proof.Assert("the storage of a node is consistent", s.isConsistent(voted, successorsIn(&s.log, voted)))
	})
}

// hasVotes says that v are votes of the log, after slot i.
func (l *log) hasVotes(v Votes, voted ballots, i Index) {
	proof.Assert("listed votes are in the log", len(v.Entries) > 0 && i < v.First && v.First <= l.end() && v.end()-1 <= l.end() && !isNone(v.Ballot))
	proof.Assert("listed votes have the log's entries", proof.Same(v.Entries, l.part(v.First, v.end()-1)))
	proof.Each(v.First, v.end(), func(s Index) { proof.Assert("listed votes have the log's ballot", voted(s) == v.Ballot) })
}

// listsInOrder is what only Records needs of the result of votes.
func (l *log) listsInOrder(all []Votes, voted ballots, i Index) {
	proof.Aside(func() {
		proof.Each(0, len(all), func(k int) { l.hasVotes(all[k], voted, i) })
		proof.Each(0, len(all), func(k int) {
			proof.Each(0, k, func(before int) { proof.Assert("votes are listed in order", all[before].end() <= all[k].First) })
		})
	})
}

// skipsNoVote says that the slots between two have no votes.
func skipsNoVote(voted ballots, last, next Index) {
	proof.Assert("the records are in order", last < next)
	proof.Every(func(s Index) { proof.Assert("the records skip only gaps", s <= last || s >= next || isNone(voted(s))) })
}

// reachedBy returns the last slot of some votes, or i if there are none.
func reachedBy(all []Votes, i Index) Index {
	if len(all) == 0 {
		return i
	}
	return all[len(all)-1].end() - 1
}

// headerOf returns the number of records before the votes, and says what they are.
func (s *Storage) headerOf(records []machine.Record) (count int) {
	l := &s.log
	has := func(r machine.Record) {
		proof.Assert("the first records have the base and the promise", count < len(records) && records[count] == r)
		count++
	}
	if l.base > 0 {
		base := machine.Blob{Index: l.base}
		if s.snapshot.Index == l.base {
			base = s.snapshot
		}
		has(Promised{l.baseBallot, 0})
		has(Install{base, ""})
	}
	if s.promised != l.baseBallot {
		has(Promised{s.promised, l.base})
	}
	return count
}

func votesOf(r machine.Record) Votes {
	voted, _ := r.(Voted)
	return voted.Votes
}

// writtenBy returns the last slot of a log with a base, after some records. Those
// from first on are votes.
func writtenBy(records []machine.Record, first int, base Index) Index {
	if len(records) <= first {
		return base
	}
	return votesOf(records[len(records)-1]).end() - 1
}

// areVotes says that the records from first to before end have the first votes of
// the log, in order.
func (s *Storage) areVotes(records []machine.Record, first, end int, voted ballots) {
	l := &s.log
	proof.Each(first, end, func(k int) { s.isVoted(records[k], voted) })
	if first < end {
		skipsNoVote(voted, l.base, votesOf(records[first]).First)
	}
	proof.Each(first, end, func(k int) {
		// With k-1 in place of a second variable, each instance would trigger the next.
		proof.Each(first, k, func(before int) {
			if before+1 == k {
				skipsNoVote(voted, votesOf(records[before]).end()-1, votesOf(records[k]).First)
			}
		})
	})
}

func (s *Storage) isVoted(record machine.Record, voted ballots) {
	r, ok := record.(Voted)
	proof.Assert("the next records are votes", ok)
	s.log.hasVotes(r.Votes, voted, s.log.base)
	proof.Assert("a record calls its slots chosen, as far as they are", r.Chosen == min(s.chosen, r.end()-1))
}

// recall is areVotes for one record. The facts about all of them stay hidden,
// because they would slow the solver down.
func (s *Storage) recall(records []machine.Record, first, end, at int, voted ballots) {
	proof.Separately(func() { s.hasVotesAt(records, first, end, at, voted) })
}

//proof:lemma
func (s *Storage) hasVotesAt(records []machine.Record, first, end, at int, voted ballots) {
	proof.Given(func() {
		proof.Assert("the positions are in order", s != nil && 0 <= first && first <= at && end <= len(records))
		s.areVotes(records, first, end, voted)
	})
	if at < end {
		s.isVoted(records[at], voted)
		skipsNoVote(voted, writtenBy(records[:at], first, s.log.base), votesOf(records[at]).First)
	}
}

// trailerOf says what the last records are, and returns where they begin.
func (s *Storage) trailerOf(records []machine.Record) (at int) {
	at = len(records)
	has := func(r machine.Record) {
		at--
		proof.Assert("the last records have the snapshots", at >= 0 && records[at] == r)
	}
	if s.incoming.Offset > 0 {
		has(Chunk(s.incoming))
	}
	if s.snapshot.Index > s.log.base {
		has(Compact{s.snapshot, s.log.base})
	}
	return at
}

//proof:contract (*Storage).Records
func recordsContract(s *Storage, voted ballots) []machine.Record {
	proof.Assert("the storage is one of the first members", s != nil && s.life == 0 && s.roster == "")
	l := &s.log
	proof.Assert("the log ends with a vote", l.base < 1<<62 && l.base <= s.chosen && (len(l.entries) == 0 || !isNone(voted(l.end()))))
	proof.Hide(func() { // only the contract of votes needs these
		l.isWellFormed(voted)
		l.hasProposals(voted, l.end())
	})

	records := s.Records()

	first, end := s.headerOf(records), s.trailerOf(records)
	proof.Assert("the records have the last vote", first <= end && writtenBy(records[:end], first, l.base) == l.end())
	proof.Hide(func() { s.areVotes(records, first, end, voted) })
	return records
}

//proof:loop (*Storage).Records 1
//proof:loop (*Storage).Records 2
func recordsLoop(s *Storage, records []machine.Record, i Index, voted ballots) {
	l, first := &s.log, s.headerOf(records)
	proof.Assert("the records have the votes so far", l.base <= i && i <= l.end() && i == writtenBy(records, first, l.base))
	proof.Separately(func() { s.areVotes(records, first, len(records), voted) })
}

//proof:loop (*Storage).Records 1
func recordsEndLoop(s *Storage, i Index, more bool) {
	proof.Aside(func() { proof.Assert("the records end with the last vote", more || i == s.log.end()) })
}

//proof:loop (*Storage).Records 2
func recordsPartLoop(s *Storage, votes []Votes, i, i0 Index, done int, voted ballots) {
	followsRecords := func() {
		proof.Assert("the records have the listed votes", i == reachedBy(votes[:done], i0))
		if done < len(votes) {
			s.log.hasVotes(votes[done], voted, i)
			skipsNoVote(voted, i, votes[done].First)
		}
	}
	// The first call proves it from the facts that are aside. The second one lets
	// recordsLoop use it without them.
	proof.Aside(followsRecords)
	followsRecords()
}

//proof:loop (*member).rebuild 1
func rebuiltLoop(s, rebuilt *Storage, records []machine.Record, first, end, next int, began proof.Moment, voted ballots) {
	l, entries := &rebuilt.log, s.log.entries
	proof.Assert("only votes are added", first <= next && next <= end)
	proof.Assert("the log ends with the last record's votes", l.end() == writtenBy(records[:next], first, s.log.base) && l.end() <= s.log.end())
	proof.Assert("the log's slots are chosen, as far as they were", rebuilt.chosen == min(s.chosen, l.end()))
	proof.Assert("the log has memory of its own", proof.Fresh(began, l.entries) && proof.Fresh(began, l.spans))
	proof.Each(0, len(entries), func(k int) {
		proof.Assert("the original entries stay", entries[k] == proof.At(began, func() Entry { return entries[k] }))
	})
	l.isWellFormed(voted)
	l.copies(&s.log, voted)
}
