//go:build proof

package raft

// Which configuration is the last one of a log, in the code and in the rules.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// configEntry is a configuration of the rules, with its index.
type configEntry struct {
	index   Index
	command proof.Atom
}

// configAt returns the configuration of an entry with some data, or the first one.
func configAt(i Index, data string) configEntry {
	if i == 0 {
		return configEntry{}
	}
	return configEntry{i, membersCommand(data)}
}

func membersCommand(data string) proof.Atom { return Entry{Kind: Members, Data: data}.command() }

func (m *members) entry() configEntry { return configAt(m.index, m.data) }

func isConfig(command proof.Atom) bool { return proof.Holds(`$1 \in Config`, command) }

//proof:axiom only entries of the kind `Members` are configurations of the rules
func isNoConfig(e Entry) {
	proof.Given(func() { proof.Assert("the entry has no members", e.Kind != Members) })
	proof.Assert("the entry is no configuration", !isConfig(e.command()))
}

// isLastOf says that c is the last configuration that a leader has up to index i.
func (c configEntry) isLastOf(leader Term, i Index) {
	proof.Assert("the members are those of the last configuration",
		proof.Holds(`$3 <= $2 /\ HasConfig($1, $3, $4) /\ HasNoConfig($1, $3, $2)`, leader, i, c.index, c.command))
}

// isLastAt says that c is the last configuration of the log that ends with e.
func (c configEntry) isLastAt(e position) {
	proof.Assert("a leader has created the entry", leaderHas(e.term, e))
	c.isLastOf(e.term, e.index)
}

func (s SnapshotMeta) hasConfig() {
	proof.Assert("the snapshot has its bytes, and members only with their index", !s.Bare && (s.MembersIndex > 0 || s.Members == ""))
	configAt(s.MembersIndex, s.Members).isLastAt(s.end())
}

// The members of a node.

// hasMembers is the part of the invariant about the members.
func (n *Node) hasMembers() {
	n.config.hasFirstMembers()
	proof.Assert("the node has members", n.members != nil)
	n.hasMembersAt(n.members.index, n.members.data, n.log.end())
	n.members.areValid()
	proof.Assert("a leader knows its members", n.role != Leader || n.members.areKnown())
}

func (c *Config) hasFirstMembers() {
	proof.Assert("the first members have no entry", c != nil && c.first != nil && c.first.index == 0 && c.first.data == "")
	c.first.areValid()
}

// hasMembersAt says that up to i, the last members in the node's log or snapshot are
// those with an index and data.
func (n *Node) hasMembersAt(index Index, data string, i Index) {
	l, s := &n.log, n.snapshot
	proof.Assert("the members are in the log", index <= i)
	if index > s.Index {
		e := l.entries[index-l.base-1]
		proof.Assert("the members are those of their entry", e.Kind == Members && e.Data == data)
	} else {
		proof.Assert("the members are those of the snapshot", index == s.MembersIndex && data == s.Members)
	}
	l.hasNoMembers(max(index, s.Index), i)
}

func (l *log) hasNoMembers(after, last Index) {
	proof.Each(after-l.base, last-l.base, func(k Index) {
		proof.Assert("no later entry has members", l.entries[k].Kind != Members)
	})
}

// mayFindMembers is what a search for the members at i needs.
func (n *Node) mayFindMembers(i Index) {
	proof.Assert("there is a node", n != nil)
	n.config.hasFirstMembers()
	l, s := &n.log, n.snapshot
	bounded(l.base)
	proof.Assert("the search begins after the snapshot", l.base <= s.Index && s.Index <= i && i <= l.end())
	proof.Assert("the snapshot has valid members",
		s.MembersIndex <= s.Index && (s.MembersIndex > 0 || s.Members == "") && isConfig(configAt(s.MembersIndex, s.Members).command))
	proof.Each(0, i-l.base, func(k Index) {
		e := l.entries[k]
		proof.Assert("the entries have valid members", e.Kind != Members || isConfig(e.command()))
	})
}

//proof:contract (*Node).findMembers
func findMembersContract(n *Node, i Index) *members {
	n.mayFindMembers(i)
	m := n.findMembers(i)
	proof.Assert("members are found", m != nil)
	n.hasMembersAt(m.index, m.data, i)
	m.areValid()
	return m
}

//proof:loop (*Node).findMembers 1
func findMembersLoop(n *Node, at, i Index) {
	proof.Assert("the search stays after the snapshot", n.snapshot.Index <= at && at <= i)
	n.log.hasNoMembers(at, i)
}

// isGoneContract leaves the result open: safety does not depend on who is dismissed.
//
//proof:contract (*Node).isGone
func isGoneContract(n *Node, id machine.NodeID) bool {
	proof.Assert("the node has members", n != nil && n.members != nil)
	n.mayFindMembers(n.commitIndex)
	return n.isGone(id)
}

//proof:contract (*Node).snapshotAt
func snapshotAtContract(n *Node, index Index) SnapshotMeta {
	n.hasLogUpTo(index)
	n.hasMembers()
	s := n.snapshotAt(index)
	proof.Assert("the snapshot ends with the entry", s.end() == n.log.at(index))
	proof.Assert("it has the node's members, unless they are later",
		n.members.index > index || s.MembersIndex == n.members.index && s.Members == n.members.data)
	n.findsConfig(s.MembersIndex, s.Members, index)
	s.hasConfig()
	return s
}

// From the node's members to the rules.

// hasLogUpTo says that the node's snapshot and written log follow the rules, and that
// i lies between their ends.
func (n *Node) hasLogUpTo(i Index) {
	proof.Assert("there is a node", n != nil)
	n.log.isWellFormed(n.snapshot)
	proof.Assert("the index is in the written log", n.snapshot.Index <= i && i <= n.writtenEnd() && n.writtenEnd() <= n.log.end())
	n.log.descends(n.writtenEnd())
	n.snapshot.hasConfig()
}

//proof:lemma
func (n *Node) findsConfig(index Index, data string, i Index) {
	proof.Given(func() {
		n.hasLogUpTo(i)
		n.hasMembersAt(index, data, i)
	})
	l, s := &n.log, n.snapshot
	leader := l.termAt(n.writtenEnd())
	n.hasEntriesOf(leader, index, i)
	proof.Use("TypeOK")
	inherits(leader, s.end())
	inherits(leader, l.at(i))
	// Without these two steps, the solver needs its second attempt, which has a time limit.
	c := configAt(index, data)
	proof.Assert("the members are a configuration", isConfig(c.command))
	proof.Assert("the leader has no later configuration", proof.Holds(`HasNoConfig($1, $2, $3)`, leader, c.index, i))
	c.isLastAt(l.at(i))
}

// hasEntriesOf is a step of findsConfig, which names the entries for the solver.
func (n *Node) hasEntriesOf(leader Term, after, last Index) {
	l := &n.log
	isFunction(leader)
	proof.Every(func(e position) {
		if max(after, n.snapshot.Index) < e.index && e.index <= last && leaderHas(leader, e) {
			entry := l.entries[e.index-l.base-1]
			proof.Assert("the leader has no configuration there", entry.Term == e.term && isCommand(e.index, entry) && !isConfig(entry.command()))
		}
	})
}

// lastWritten returns the last configuration that the rules know.
func (n *member) lastWritten() configEntry {
	if m := n.Machine; m.members.index <= m.writtenEnd() {
		return m.members.entry()
	}
	return n.followed
}

// consultsConfig shows that lastWritten is the last configuration of the written log.
func (n *member) consultsConfig() {
	if m := n.Machine; m.members.index <= m.writtenEnd() {
		m.findsConfig(m.members.index, m.members.data, m.writtenEnd())
	}
}

// awaitsFlush is true of a leader that uses a configuration before it writes the entry.
// The rules do not know that one yet, so it must have the quorums of the one before.
func (n *member) awaitsFlush() {
	m := n.Machine
	if m.members.index <= m.writtenEnd() {
		return
	}
	next := m.members.entry()
	m.view().mayReconfigure(n.followed, next)
	proof.Assert("an unwritten configuration has the same quorums",
		proof.Holds(`Old[$1] = Old[$2] /\ New[$1] = New[$2]`, n.followed.command, next.command))
}

// mayReconfigure says that a leader may append next, after its last configuration.
func (v view) mayReconfigure(last, next configEntry) {
	last.isLastAt(v.end)
	proof.Assert("a leader has committed its last configuration, and an entry of its term", last.index <= v.commit && v.start <= v.commit)
	follows(last.command, next.command)
}

// passesTo shows that each leader with an entry has the configuration of that entry.
//
//proof:lemma
func (c configEntry) passesTo(leader Term, e position) {
	proof.Given(func() {
		c.isLastAt(e)
		proof.Assert("the leader has the entry", leaderHas(leader, e))
	})
	proof.Use("TypeOK")
	inherits(leader, e)
	c.isLastOf(leader, e.index)
}

// isUsedBy states the last configuration of a node's log as the rules do.
//
//proof:lemma
func (c configEntry) isUsedBy(id machine.NodeID, leader Term, end position) {
	proof.Given(func() {
		c.isLastOf(leader, end.index)
		proof.Assert("the log ends with an entry of the leader", leaderHas(leader, end) && proof.Holds(`Ends(log[$1], $2, $3)`, id, end.index, end.term))
	})
	proof.Use("TypeOK", "LogsAreRooted", "LogsAreInherited", "OneCommand")
	inherits(leader, end)
	proof.Assert("the node uses the configuration", proof.Holds(`Uses(log[$1], $2, $3)`, id, c.index, c.command))
}

// isUsedIn is like isUsedBy, for the log of the leader of a term.
//
//proof:lemma
func (c configEntry) isUsedIn(leader Term, end position) {
	proof.Given(func() {
		c.isLastAt(end)
		proof.Assert("the leader's log ends there", proof.Holds(`Ends(leaderLog[$1], $2, $3)`, leader, end.index, end.term))
	})
	c.passesTo(leader, end)
	proof.Use("TypeOK", "LogsAreRooted", "OneCommand")
	proof.Assert("the leader uses the configuration", proof.Holds(`Uses(leaderLog[$1], $2, $3)`, leader, c.index, c.command))
}
