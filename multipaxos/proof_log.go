//go:build proof

package multipaxos

// What a log means, and the contracts of its methods. The spans of a log spell a
// function from slots to ballots, which the proof keeps as ghost state. Each contract
// finds that function in the variable voted.

import (
	"math"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/paxos"
)

// ballots has the ballot of a node's vote for each slot, or the zero ballot.
type ballots = proof.Map[Index, paxos.Ballot]

// The functions below say what the fields of a log mean. The code has its own, which
// a proof must not call: a bug in them would change the claims too.

func (l *log) end() Index { return l.base + Index(len(l.entries)) }

func (l *log) entry(s Index) Entry { return l.entries[s-l.base-1] }

// part returns the entries from first to last, without spare capacity.
func (l *log) part(first, last Index) []Entry {
	return l.entries[first-l.base-1 : last-l.base : last-l.base]
}

// endOf returns the last slot of some spans that begin after base.
func endOf(spans []span, base Index) Index {
	if len(spans) == 0 {
		return base
	}
	return spans[len(spans)-1].last
}

// end returns the slot after the last one.
func (v Votes) end() Index { return v.First + Index(len(v.Entries)) }

func (v Votes) has(s Index) bool { return v.First <= s && s < v.end() }

// bounded says that a slot is far enough from overflowing.
func bounded(s Index) { proof.Assert("a slot is below 2^63", s < 1<<63) }

func isNone(b paxos.Ballot) bool { return b == paxos.Ballot{} }

func isBelow(a, b paxos.Ballot) bool {
	return a.Round < b.Round || a.Round == b.Round && a.Proposer < b.Proposer
}

// spells says that the spans are in order, and have the ballots of their slots.
func (l *log) spells(voted ballots) {
	spans, base := l.spans, l.base
	proof.Each(0, len(spans), func(k int) {
		proof.Assert("a span ends after the base", base < spans[k].last)
		proof.Each(0, k, func(j int) { proof.Assert("the spans are in order", spans[j].last < spans[k].last) })
		proof.Every(func(s Index) {
			if endOf(spans[:k], base) < s && s <= spans[k].last {
				proof.Assert("a span has the ballot of its slots", voted(s) == spans[k].ballot)
			}
		})
	})
}

func (l *log) isWellFormed(voted ballots) {
	bounded(l.base)
	l.spells(voted)
	proof.Assert("the spans end with the entries", endOf(l.spans, l.base) == l.end())
}

func isProposed(b paxos.Ballot, s Index, e Entry) bool {
	return proof.Holds(`proposal[Number($1)][$2] = $3`, b, s, proof.Name(e))
}

// isGenuine reports whether e is a no-op, or the command that its ballot has proposed
// for the slot. So it is no roster, and its ballot identifies it.
func isGenuine(s Index, e Entry) bool {
	return e == Entry{} || e.Ballot.Round > 0 && isProposed(e.Ballot, s, e)
}

// oneWay returns slot s, in a form that the solver does not take as a trigger. Without
// it, facts about two slices that may share memory would trigger each other without end.
func oneWay(s Index) Index { return max(s, 1) }

// eachEntry makes a claim for the entries from a slot on. The solver uses it for the
// entries that are read.
func eachEntry(first Index, entries []Entry, claim func(s Index, e Entry)) {
	proof.Each(0, Index(len(entries)), func(k Index) { claim(oneWay(first+k), entries[k]) })
}

func areGenuine(first Index, entries []Entry) {
	eachEntry(first, entries, func(s Index, e Entry) {
		proof.Assert("an entry is a no-op or a proposed command", isGenuine(s, e))
	})
}

// areProposed says that votes are for the proposals of their ballot.
func (v Votes) areProposed() {
	bounded(v.First)
	proof.Assert("slots begin at 1", len(v.Entries) == 0 || v.First > 0)
	areGenuine(v.First, v.Entries)
	eachEntry(v.First, v.Entries, func(s Index, e Entry) {
		proof.Assert("a vote is for the proposal of its ballot", isProposed(v.Ballot, s, e))
	})
}

// areListed is areProposed for votes in a list, whose entries cannot be triggers. The
// solver uses these facts for the slots whose proposal is mentioned.
func (v Votes) areListed() {
	bounded(v.First)
	proof.Assert("listed votes have a slot", len(v.Entries) > 0 && v.First > 0)
	proof.Each(v.First, v.end(), func(s Index) {
		e := v.Entries[s-v.First]
		proposed := isProposed(v.Ballot, s, e)
		proof.Assert("a listed vote is for a no-op or a proposed command", !proposed || isGenuine(s, e))
		proof.Assert("a listed vote is for the proposal of its ballot", proposed)
	})
}

// hasProposals says that the votes up to last are for the proposals of their ballots.
func (l *log) hasProposals(voted ballots, last Index) {
	areGenuine(l.base+1, l.entries[:last-l.base])
	eachEntry(l.base+1, l.entries[:last-l.base], func(s Index, e Entry) {
		proof.Assert("the log has the proposals that it has voted for", isNone(voted(s)) || isProposed(voted(s), s, e))
	})
}

// areFinal says that the votes for the slots after i up to last are in ballots that
// propose only the decided values there.
func areFinal(voted ballots, i, last Index) {
	proof.Every(func(s Index) {
		if i < s && s <= last {
			proof.Assert("the vote for a chosen slot is final", !isNone(voted(s)) && isReached(voted(s), s))
		}
	})
}

func isReached(b paxos.Ballot, s Index) bool { return proof.Holds(`$2 <= reached[Number($1)]`, b, s) }

// The methods that change a log.

// marking returns the ballots after votes in b, for a log that ended at end.
func marking(voted ballots, end, first, last Index, b paxos.Ballot) ballots {
	return func(s Index) paxos.Ballot {
		switch {
		case first <= s && s <= last:
			return b
		case s > end:
			return paxos.Ballot{}
		}
		return voted(s)
	}
}

// isReused says that a slice is in its old memory, or in new memory.
func isReused[E any](then proof.Moment, now, old []E) {
	proof.Assert("a slice keeps its memory, or has new memory", proof.Fresh(then, now) || proof.Same(now[:0], old[:0]))
}

//proof:contract (*log).vote
func voteContract(l *log, v Votes, voted ballots) {
	l.isWellFormed(voted)
	bounded(v.First)
	proof.Assert("votes are after the base, and leave a limited gap", len(v.Entries) > 0 && l.base < v.First && v.First-1 <= l.end()+mostGap)
	proof.Assert("votes are not in the log's spare capacity", proof.Disjoint(v.Entries, spare(l.entries)))
	areGenuine(l.base+1, l.entries)
	areGenuine(v.First, v.Entries)
	proof.Modifies(&l.entries, &l.spans, spare(l.entries), l.spans)
	then, old := proof.Now(), *l

	l.vote(v)

	end := old.base + Index(len(old.entries))
	proof.Assert("the log ends with its last vote", l.end() == max(end, v.end()-1))
	l.isWellFormed(marking(voted, end, v.First, v.end()-1, v.Ballot))
	eachEntry(l.base+1, l.entries, func(s Index, now Entry) {
		var e Entry
		if v.has(s) {
			e = proof.At(then, func() Entry { return v.Entries[s-v.First] })
		} else if s <= end {
			e = proof.At(then, func() Entry { return old.entries[s-old.base-1] })
		}
		proof.Assert("the votes replace the entries of their slots", now == e)
	})
	isReused(then, l.entries, old.entries)
	isReused(then, l.spans, old.spans)
}

//proof:loop slices.EqualFunc 1
func equalLoop(s1, s2 []Entry, done int) {
	proof.Each(0, done, func(k int) { proof.Assert("entries of one ballot and slot are equal", s1[k] == s2[k]) })
}

//proof:contract (*log).mark
//proof:split (*log).mark
//proof:split (*log).vote
//nolint:unparam // the linter takes Modifies for the end of the function
func markContract(l *log, first, last Index, b paxos.Ballot, voted ballots) {
	l.spells(voted)
	proof.Assert("slots after the base are marked", l.base < first && first <= last)
	proof.Modifies(&l.spans, l.spans)
	then, old, end := proof.Now(), l.spans, endOf(l.spans, l.base)
	marked := marking(voted, end, first, last, b)

	l.mark(first, last, b)

	l.spells(marked)
	proof.Assert("the spans end with the last vote", endOf(l.spans, l.base) == max(end, last))
	isReused(then, l.spans, old)
}

//proof:loop (*log).mark 1
func markBeforeLoop(l *log, old []span, first Index, marked ballots, done int) {
	l.spells(marked)
	proof.Assert("the spans before the votes are copied", endOf(l.spans, l.base) == min(endOf(old[:done], l.base), first-1))
}

//proof:loop (*log).mark 2
func markAfterLoop(l *log, old []span, last Index, marked ballots, done int) {
	l.spells(marked)
	proof.Assert("the spans after the votes are copied", endOf(l.spans, l.base) == max(endOf(old[:done], l.base), last))
}

//proof:contract (*log).truncate
func truncateContract(l *log, last Index, voted ballots) {
	l.isWellFormed(voted)
	proof.Assert("slots of the log are dropped", l.base <= last && last <= l.end())
	proof.Modifies(&l.entries, &l.spans)
	then, old := proof.Now(), *l

	l.truncate(last)

	l.isTruncated(then, old, last, voted)
}

func (l *log) isTruncated(then proof.Moment, old log, last Index, voted ballots) {
	l.isWellFormed(voted)
	entries := old.entries
	isWhole := last-l.base == Index(len(entries))
	proof.Assert("a log without later slots stays", !isWhole || proof.Same(l.entries, entries))
	proof.Assert("dropped entries are not overwritten", isWhole || proof.Same(l.entries, entries[:last-l.base:last-l.base]))
	isReused(then, l.spans, old.spans)
}

//proof:loop (*log).truncate 1
func truncateLoop(l *log, old []span, last Index, voted ballots, done int) {
	l.spells(voted)
	proof.Assert("the spans up to the slot are copied", endOf(l.spans, l.base) == min(endOf(old[:done], l.base), last))
}

//proof:contract (*log).rebase
//nolint:unparam // the linter takes Modifies for the end of the function
func rebaseContract(l *log, base Index, b paxos.Ballot, voted ballots) {
	l.isWellFormed(voted)
	bounded(base)
	proof.Assert("the new base is in the log", l.base <= base && base <= l.end())
	proof.Modifies(l)
	then, end, kept := proof.Now(), l.end(), l.entries[base-l.base:]

	l.rebase(base, b)

	proof.Assert("the log has the later slots, in new memory", l.base == base && l.end() == end && proof.Fresh(then, l.entries) && proof.Fresh(then, l.spans))
	proof.Assert("the base has its ballot", l.baseBallot == b)
	l.isWellFormed(voted)
	eachEntry(base+1, l.entries, func(s Index, e Entry) { proof.Assert("the later entries stay", e == kept[s-base-1]) })
}

//proof:loop (*log).rebase 1
func rebaseLoop(l *log, old []span, voted ballots, done int) {
	l.spells(voted)
	proof.Assert("the spans after the base are copied", endOf(l.spans, l.base) == max(endOf(old[:done], l.base), l.base))
}

// The methods that read a log.

//proof:contract (*log).through
func throughContract(l *log, i Index, b paxos.Ballot, voted ballots) Index {
	l.isWellFormed(voted)
	proof.Assert("votes after a slot of the log are asked for", l.base <= i && i < math.MaxUint64 && !isNone(b))
	last := l.through(i, b)
	proof.Assert("the slots are in the log", i <= last && last <= max(i, l.end()))
	proof.Every(func(s Index) {
		proof.Assert("the slots have votes in the ballot", s <= i || s > last || voted(s) == b)
	})
	return last
}

// aroundAccepted gives the contract of through the ballots after the votes of the step.
//
//proof:around (*Node).accepted
func aroundAccepted(n *Node, issued ballots, missing Votes) Index {
	voted := raised(issued, missing.First, missing.end(), missing.Ballot)
	_ = voted
	return n.accepted()
}

//proof:contract (*log).complete
func completeContract(l *log, i Index, voted ballots) Index {
	l.isWellFormed(voted)
	proof.Assert("the slot is in the log", l.base <= i)
	last := l.complete(i)
	proof.Assert("the next slot has no vote", i <= last && (last >= l.end() || isNone(voted(last+1))))
	proof.Assert("the slots are in the log", last <= max(i, l.end()))
	return last
}

//proof:loop (*log).complete 1
func completeLoop(l *log, i, i0 Index) {
	proof.Assert("the slot grows", i0 <= i && i <= max(i0, l.end()))
}

//proof:contract (*log).votes
func votesContract(l *log, i Index, bytes int, voted ballots) ([]Votes, bool) {
	l.isWellFormed(voted)
	l.hasProposals(voted, l.end())
	proof.Assert("votes after the base are listed", l.base <= i && l.base < 1<<62 && bytes >= 0)
	then := proof.Now()

	all, more := l.votes(i, bytes)

	proof.Assert("the list is new, and has a vote if there are more", proof.Fresh(then, all) && (!more || len(all) > 0))
	l.shares(all)
	areProposed(all)
	proof.Every(func(s Index) {
		if i < s && s <= l.end() && !isLeftOut(all, more, s) {
			proof.Assert("no vote is omitted", isListed(all, s, voted(s)))
		}
	})
	l.listsInOrder(all, voted, i)
	return all, more
}

//proof:loop (*log).votes 1
func votesLoop(l *log, i, i0 Index, bytes int, all []Votes, voted ballots) {
	proof.Assert("the slot grows, and the first vote has room", i0 <= i && (len(all) > 0 || bytes >= 0))
	l.shares(all)
	proof.Assert("the list ends at the slot", len(all) == 0 || all[len(all)-1].First < 1<<63 && all[len(all)-1].end() <= min(i, l.end())+1)
	areProposed(all)
	proof.Every(func(s Index) {
		if i0 < s && s <= i {
			proof.Assert("no vote is omitted", isListed(all, s, voted(s)))
		}
	})
	l.listsInOrder(all, voted, i0)
	proof.Aside(func() {
		proof.Each(0, len(all), func(k int) { proof.Assert("listed votes were visited", all[k].end()-1 <= i) })
	})
}

// shares says that a list of votes has none of the log's spare capacity.
func (l *log) shares(all []Votes) {
	proof.Each(0, cap(all), func(k int) {
		entries := all[:cap(all)][k].Entries
		proof.Assert("votes share only the used part of the log", proof.Disjoint(entries[:cap(entries)], spare(l.entries)))
	})
}

func areProposed(all []Votes) {
	proof.Each(0, len(all), func(k int) { all[k].areListed() })
}

// isLeftOut reports whether a Promise leaves slot s to a later one.
func isLeftOut(all []Votes, more bool, s Index) bool {
	return more && len(all) > 0 && s >= all[len(all)-1].end()
}

// isListed reports whether a list has the vote in b for slot s, if that is one.
func isListed(all []Votes, s Index, b paxos.Ballot) bool {
	isAt := func(k int) bool { return all[k].has(s) && all[k].Ballot == b }
	isLast := len(all) > 0 && isAt(len(all)-1) // spares the solver a search
	return isNone(b) || isLast || proof.Exists(0, len(all), isAt)
}

//proof:contract (*log).from
func fromContract(l *log, first, last Index, bytes int) ([]Entry, int) {
	bounded(l.base)
	proof.Assert("entries of the log are asked for", l.base < first && first <= last && last <= l.end() && bytes >= 0)
	entries, size := l.from(first, last, bytes)
	count := Index(len(entries))
	proof.Assert("the first entries are returned", 0 < count && first+count-1 <= last && proof.Same(entries, l.part(first, first+count-1)))
	proof.Assert("the size is not negative", size >= 0)
	return entries, size
}

//proof:loop (*log).from 1
func fromLoop(first, end, last Index, size int) {
	proof.Assert("the end is in the range", first <= end && end <= last+1 && size >= 0 && (end > first || size == 0))
}

//proof:contract (*log).size
func sizeContract(l *log, first, last Index) int {
	bounded(l.base)
	proof.Assert("entries of the log are counted", last <= l.end())
	return l.size(first, last)
}

//proof:loop (*log).size 1
func sizeLoop(i, i0 Index) { proof.Assert("the slot grows", i0 <= i) }

//proof:contract (*log).before
func beforeContract(l *log, i Index, entries uint64, bytes int) Index {
	bounded(l.base)
	proof.Assert("the slot is in the log", 0 < i && l.base <= i && i <= l.end())
	base := l.before(i, entries, bytes)
	proof.Assert("the new base is between the old one and the slot, and is not 0", l.base <= base && base <= i && 0 < base)
	return base
}

//proof:loop (*log).before 1
func beforeLoop(at, i Index) { proof.Assert("the slot falls", at <= i) }
