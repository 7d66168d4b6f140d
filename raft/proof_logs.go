//go:build proof

package raft

// Logs in the code and in the rules. Each log is a prefix of that of the leader
// that created its last entry, so that entry stands for the whole log.

import "github.com/tenet-go/tenet/internal/proof"

// position is an entry of the rules.
type position struct {
	index Index
	term  Term
}

// The functions below say what the fields of a log mean. The code has its own,
// which a proof must not call: a bug in them would change the claims too.

func (l *log) end() Index { return l.base + Index(len(l.entries)) }

func (l *log) spans(i Index) bool { return l.base <= i && i <= l.end() }

func (l *log) termAt(i Index) Term {
	if i == l.base {
		return l.baseTerm
	}
	return l.entries[i-l.base-1].Term
}

func (l *log) holds(i Index, t Term) bool { return l.spans(i) && l.termAt(i) == t }

// part returns the entries from first to last, without spare capacity.
func (l *log) part(first, last Index) []Entry {
	return l.entries[first-l.base-1 : last-l.base : last-l.base]
}

// writtenEnd returns the last index that the node has passed to its disk.
func (n *Node) writtenEnd() Index {
	if n.lead != nil {
		return n.lead.written
	}
	return n.log.end()
}

// bounded says that an index is far enough from overflowing.
func bounded(i Index) { proof.Assert("an index is below 2^63", i < 1<<63) }

func (l *log) at(i Index) position { return position{i, l.termAt(i)} }

func (s SnapshotMeta) end() position { return position{s.Index, s.Term} }

func (r Append) end() position {
	return position{r.PrevIndex + Index(len(r.Entries)), r.Entries[len(r.Entries)-1].Term}
}

func leaderHas(leader Term, e position) bool {
	return proof.Holds(`<<$2, $3>> \in leaderLog[$1]`, leader, e.index, e.term)
}

// covers reports whether the log that ends with end has e.
func (end position) covers(e position) bool { return e.index <= end.index && leaderHas(end.term, e) }

// matches reports whether that log has the leader's entry at i.
func (end position) matches(leader Term, i Index) bool {
	return i <= end.index && proof.Holds(`Matches(leaderLog[$1], $2, $3)`, end.term, leader, i)
}

func isCommand(i Index, e Entry) bool {
	return proof.Holds(`<<$1, $2, $3>> \in commands`, i, e.Term, e.command())
}

// command returns the command of the rules that an entry has.
func (e Entry) command() proof.Atom { return proof.Name(Entry{Kind: e.Kind, Data: e.Data}) }

// areLeaders says that the leader of t has these entries after prev.
func areLeaders(t Term, prev Index, entries []Entry) {
	bounded(prev)
	proof.Each(0, Index(len(entries)), func(k Index) {
		e := entries[k]
		proof.Assert("a leader has the entries, with their commands",
			leaderHas(t, position{prev + 1 + k, e.Term}) && isCommand(prev+1+k, e) && e.isWellFormed())
	})
}

func (e Entry) isWellFormed() bool { return e.Term > 0 && (e.Kind == Members) == isConfig(e.command()) }

func (l *log) isWellFormed(s SnapshotMeta) {
	bounded(l.base)
	proof.Assert("the log has the snapshot's last entry", l.holds(s.Index, s.Term))
}

// descends says that up to last, the log is a part of the log that ends there.
func (l *log) descends(last Index) {
	t := l.termAt(last)
	proof.Assert("the leader has the log's base", leaderHas(t, l.at(l.base)))
	areLeaders(t, l.base, l.entries[:last-l.base])
}

func agree(a, b Term, i Index) bool {
	return proof.Holds(`Agree(leaderLog[$1], leaderLog[$2], $3)`, a, b, i)
}

//proof:lemma
func inherits(leader Term, e position) {
	proof.Given(func() { proof.Assert("the leader has the entry", leaderHas(leader, e)) })
	proof.Use("LeaderLogsAreInherited")
	proof.Assert("a leader has the log of an entry's creator", leaderHas(e.term, e) && agree(leader, e.term, e.index))
}

//proof:lemma
func compare(a, b Term, e position) {
	proof.Use("LeaderLogsAreInherited")
	proof.Assert("logs that share an entry agree up to it", !leaderHas(a, e) || !leaderHas(b, e) || agree(a, b, e.index))
}

//proof:lemma
func isFunction(t Term) {
	proof.Use("TermsAscend")
	proof.Assert("a log has one entry at an index", proof.Holds(`\A d, e \in leaderLog[$1] : d[1] = e[1] => d[2] = e[2]`, t))
}

//proof:lemma
func ascends(t Term) {
	proof.Use("TermsAscend", "EntriesAreOlder")
	proof.Assert("terms ascend along a log", proof.Holds(`\A d, e \in leaderLog[$1] : d[1] <= e[1] => d[2] <= e[2]`, t))
	proof.Assert("no leader has entries of later terms", proof.Holds(`\A e \in leaderLog[$1] : e[2] <= $1`, t))
}
