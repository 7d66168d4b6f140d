//go:build proof

package raft

// The records in flight, and what the disk will become.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// image is a state that the disk has or will have.
type image struct {
	term     Term
	votedFor machine.NodeID
	snapshot SnapshotMeta
	incoming Incoming
	base     Index
	end      position
	removed  bool
}

func (s *Storage) image() image {
	return image{s.term, s.votedFor, s.snapshot, s.incoming, s.log.base, s.log.at(s.log.end()), s.standing.Removed}
}

// image returns the state of the disk after all records in flight.
func (n *Node) image() image {
	return image{n.currentTerm, n.votedFor, n.snapshot, n.incoming, n.log.base, n.log.at(n.writtenEnd()), n.standing.Removed}
}

func (v image) isOnDisk(id machine.NodeID) {
	proof.Assert("the disk has the term of the rules", proof.Holds(`diskTerm[$1] = $2`, id, v.term))
	proof.Assert("the disk has the snapshot of the rules", proof.Holds(`snapshot[$1] = $2`, id, v.snapshot.Index))
	proof.Assert("the disk has the log of the rules", proof.Holds(`Ends(diskLog[$1], $2, $3)`, id, v.end.index, v.end.term))
	proof.Assert("the disk has the vote that the node gave in its term",
		proof.Holds(`\A <<n, t, c>> \in votes : n = $1 /\ t = $2 => c = $3 /\ c # 0`, id, v.term, v.votedFor))
	proof.Assert("a node that requested votes has voted for itself",
		proof.Holds(`\A <<c, t, i, u>> \in requests : c = $1 /\ t = $2 => c = $3 /\ c # 0`, id, v.term, v.votedFor))
}

// leadsTo says that record r takes a disk from image v to next, by steps of the
// rules. It stays true until the node crashes.
func (v image) leadsTo(id machine.NodeID, next image, r machine.Record) {
	proof.Assert("a leader has created the image's last entry", v.end.covers(v.end))
	switch r := r.(type) {
	case HardState:
		v.takesVote(id, r)
		v.term, v.votedFor = r.Term, r.VotedFor
	case Append:
		v.takesEntries(r)
		v.end = r.end()
	case Compact:
		v.takesSnapshot(r)
		v.snapshot, v.base = r.Snapshot, r.Base
	case Chunk:
		proof.Assert("a chunk continues its snapshot", (v.incoming.Snapshot != r.Snapshot || v.incoming.Offset < r.Offset) &&
			0 < r.Offset && r.Offset < r.Snapshot.Size)
		v.incoming = Incoming(r)
	case Install:
		s := r.Snapshot
		s.isCommitted(v.term)
		proof.Assert("an installed snapshot is newer", v.snapshot.Index < s.Index)
		if !v.end.covers(s.end()) {
			v.end = s.end()
		}
		v.snapshot, v.base, v.incoming = s, s.Index, Incoming{}
	case Standing:
		proof.Assert("a removal is final", !v.removed)
		v.removed = r.Removed
	}
	proof.Assert("the records lead to the state in memory", next == v)
}

func (v image) takesVote(id machine.NodeID, r HardState) {
	proof.Assert("a term has one vote", r.Term > v.term || r.Term == v.term && v.votedFor == None)
	proof.Assert("the disk is not ahead of the node", proof.Holds(`$2 <= term[$1]`, id, r.Term))
	if r.VotedFor == id {
		proof.Assert("a node votes for itself only in a new term", r.Term > v.term && id != None)
		proof.Assert("a candidate keeps its log", proof.Holds(
			`role[$1] = "candidate" /\ term[$1] = $2 => <<$3, $4>> \in log[$1]`, id, r.Term, v.end.index, v.end.term))
	}
}

func (v image) takesEntries(r Append) {
	proof.Assert("entries are written after the snapshot", len(r.Entries) > 0 && r.PrevIndex >= v.snapshot.Index)
	areLeaders(v.term, r.PrevIndex, r.Entries)
	proof.Assert("entries are written after a matching one", v.end.matches(v.term, r.PrevIndex))
	proof.Assert("only new entries are written", !v.end.covers(r.end()))
}

func (v image) takesSnapshot(r Compact) {
	s := r.Snapshot
	s.hasConfig()
	proof.Assert("a snapshot covers what is dropped", max(v.snapshot.Index, 1) <= s.Index && v.base <= r.Base && r.Base <= s.Index)
	proof.Assert("the log has the snapshot's last entry", v.end.covers(s.end()))
	s.end().isSettled(v.term)
}

// advances applies the rules of a record that has reached the disk.
//
//proof:lemma
//proof:split (image).advances
func (v image) advances(id machine.NodeID, next image, r machine.Record) {
	proof.Given(func() {
		v.isOnDisk(id)
		requestsAreCurrent(id)
		v.leadsTo(id, next, r)
	})
	proof.Use("TypeOK", "DisksAreInherited")
	switch r := r.(type) {
	case HardState:
		v.syncVote(id, r)
	case Append:
		proof.Rule(`SyncEntries($1, $2, $3)`, id, r.PrevIndex, r.end().index)
	case Install:
		if !v.end.covers(r.Snapshot.end()) {
			proof.Rule(`SyncEntries($1, 0, $2)`, id, r.Snapshot.Index)
		}
		proof.Rule(`SyncSnapshot($1, $2)`, id, r.Snapshot.Index)
	case Compact:
		proof.Rule(`SyncSnapshot($1, $2)`, id, r.Snapshot.Index)
	}
	next.isOnDisk(id)
	requestsAreCurrent(id)
	if next.campaigns(id, r) {
		sent(id, None, VoteRequest{Term: next.term, LastIndex: next.end.index, LastTerm: next.end.term})
		sent(id, id, VoteResponse{Term: next.term, Granted: true})
	}
}

func (v image) syncVote(id machine.NodeID, r HardState) {
	proof.Use("VotesAreDurable", "TermsAscend")
	if r.Term != v.term {
		proof.Rule(`SyncTerm($1, $2)`, id, r.Term)
	}
	if r.VotedFor == id { // a candidate sends itself no messages
		proof.Rule(`RequestVotes($1, $2, $3, $4)`, id, r.Term, v.end.index, v.end.term)
		proof.Rule(`Vote($1, $2, $1)`, id, r.Term)
	}
}

// campaigns reports whether r, which has led to v, is the node's vote for itself.
func (v image) campaigns(id machine.NodeID, r machine.Record) bool {
	hard, ok := r.(HardState)
	return ok && hard == HardState{v.term, id}
}

// owes says that a disk with image v backs a vote or an acknowledgment.
func (v image) owes(to machine.NodeID, m machine.Message) {
	switch m := m.(type) {
	case VoteResponse:
		proof.Assert("the disk will have the vote", m.Term == v.term && to == v.votedFor && to != None)
		proof.Assert("the candidate's log is up to date", proof.Holds(
			`\E <<c, t, i, u>> \in requests : c = $1 /\ t = $2 /\ ($4 < u \/ ($4 = u /\ $3 <= i))`, to, m.Term, v.end.index, v.end.term))
	case AppendResponse:
		proof.Assert("the disk will have the acknowledged entries", m.Term == v.term && v.end.matches(v.term, m.Index))
	default:
		proof.Assert("only votes and acknowledgments are owed", false)
	}
}

// pays applies the rule of a vote or an acknowledgment that the disk backs.
//
//proof:lemma
//proof:split (image).pays
func (v image) pays(id, to machine.NodeID, m machine.Message) {
	proof.Given(func() {
		v.isOnDisk(id)
		v.owes(to, m)
	})
	proof.Use("TypeOK", "TermsAscend", "DisksAreInherited")
	switch m := m.(type) {
	case VoteResponse:
		proof.Rule(`Vote($1, $2, $3)`, id, m.Term, to)
	case AppendResponse:
		proof.Rule(`Acknowledge($1, $2, $3)`, id, m.Term, m.Index)
	}
	v.isOnDisk(id)
	sent(id, to, m)
}

func lastRecord(out *machine.Output) machine.Record {
	if len(out.Records) == 0 {
		return nil
	}
	return out.Records[len(out.Records)-1]
}

// logRecord returns the record of a step that may change the log. Only a Standing follows it.
func logRecord(out *machine.Output) machine.Record {
	if count := len(out.Records); count > 1 && is[Standing](out.Records[count-1]) {
		return out.Records[count-2]
	}
	return lastRecord(out)
}
