//go:build proof

package raft

// Logs in the code and in the rules. Each log is a prefix of that of the leader
// that created its last entry, so that entry stands for the whole log.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// position is an entry of the rules.
type position struct {
	index Index
	term  Term
}

func (l *log) at(i Index) position { return position{i, l.term(i)} }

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
	return proof.Holds(`<<$1, $2, $3>> \in commands`, i, e.Term, proof.Name(e))
}

// areLeaders says that the leader of t has these entries after prev.
func areLeaders(t Term, prev Index, entries []Entry) {
	bounded(prev)
	proof.Each(0, Index(len(entries)), func(k Index) {
		e := entries[k]
		proof.Assert("a leader has the entries, with their commands and without members",
			leaderHas(t, position{prev + 1 + k, e.Term}) && isCommand(prev+1+k, e) && e.isPlain())
	})
}

func (e Entry) isPlain() bool { return e.Term > 0 && e.Kind != Members }

func (s SnapshotMeta) isPlain() bool { return s.Members == "" && s.MembersIndex == 0 && !s.Bare }

func (l *log) isWellFormed(s SnapshotMeta) {
	bounded(l.base)
	proof.Assert("the log has the snapshot's last entry", l.matches(s.Index, s.Term))
	proof.Assert("the snapshot has no members", s.isPlain())
}

// descends says that up to last, the log is a part of the log that ends there.
func (l *log) descends(last Index) {
	t := l.term(last)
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

// neighbors stands for any memory of entries outside one log. Logs, messages,
// records and the application share such memory, so a log may write only where
// nothing else can see it.
type neighbors struct {
	seen  []Entry // is read by others
	at    int     // any index of seen
	owned []Entry // may be written by another log
}

func (o neighbors) watch() (e Entry) {
	if 0 <= o.at && o.at < len(o.seen) {
		e = o.seen[o.at]
	}
	return e
}

func (l *log) spare() []Entry { return l.entries[len(l.entries):cap(l.entries)] }

func (o neighbors) apart(l *log) {
	proof.Assert("others do not see the log's spare capacity", proof.Disjoint(l.spare(), o.seen))
	proof.Assert("others do not write to the log's memory", proof.Disjoint(l.entries[:cap(l.entries)], o.owned))
}

// lends says that entries which pass to or from the owner of l will not change.
func (o neighbors) lends(l *log, entries []Entry) {
	proof.Assert("no log writes to shared entries", proof.Disjoint(l.spare(), entries) && proof.Disjoint(o.owned, entries))
}

func (n *Node) shares(out *machine.Output, others neighbors) {
	proof.Each(0, len(out.Records), func(i int) { others.lends(&n.log, entriesOf(out.Records[i])) })
	proof.Each(0, len(out.Sends), func(i int) { others.lends(&n.log, entriesOf(out.Sends[i].Message)) })
	proof.Each(0, len(out.Applies), func(i int) { others.lends(&n.log, entriesOf(out.Applies[i].Command)) })
}

func entriesOf(d machine.Data) []Entry {
	switch d := d.(type) {
	case Append:
		return d.Entries
	case AppendRequest:
		return d.Entries
	case ApplyEntries:
		return d.Entries
	}
	return nil
}
