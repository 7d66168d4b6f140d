package rafttest

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/raft/progress"
)

// mapping collects the rule applications of one step. It derives them from what
// the node did, and each quorum from what the node itself has counted.
type mapping struct {
	*explore.Step
	joint         bool // the rules are JointRules
	id            machine.NodeID
	before, after *raft.Node
	all           []rules.Application
}

// applications returns the rules that a step of the code applies, in order.
func applications(step *explore.Step, joint bool) []rules.Application {
	m := &mapping{Step: step, joint: joint, id: step.After.ID}
	switch step.Event.Kind {
	case explore.Recover: // Crash has reloaded the memory
		return nil
	case explore.Crash:
		var inFlight []machine.Record
		for _, b := range step.Before.Unsynced {
			inFlight = append(inFlight, b.Records...)
		}
		m.sync(inFlight[:step.Event.Kept])
		m.do("Crash", m.id)
		return m.all
	case explore.Persist:
		m.sync(step.Before.Unsynced[0].Records)
	default:
	}
	m.before, m.after = raftmodel.NodeOf(step.Before), raftmodel.NodeOf(step.After)
	m.election()
	m.replication()
	m.reads()
	m.effects()
	if m.before.Term() == m.after.Term() && roleOf(m.before) != raft.Follower && roleOf(m.after) == raft.Follower {
		m.do("StepDown", m.id)
	}
	return m.all
}

func (m *mapping) do(rule string, args ...any) {
	if m.joint && (rule == "BecomeLeader" || rule == "Commit" || rule == "ConfirmRead") {
		rule = "Joint" + rule
	}
	m.all = append(m.all, rules.Do(rule, args...))
}

func (m *mapping) appendEntry(leader machine.NodeID, i raft.Index, e raft.Entry) {
	switch {
	case !m.joint:
		m.do("AppendEntry", leader, i, commandOf(e))
	case e.Kind == raft.Members:
		m.do("Reconfigure", leader, i, commandOf(e))
	default:
		m.do("Propose", leader, i, commandOf(e))
	}
}

// sync maps the records that have become durable.
func (m *mapping) sync(records []machine.Record) {
	disk := raftmodel.StorageOf(m.Before).Clone().(*raft.Storage)
	for _, record := range records {
		log := raftmodel.StoredView(disk)
		switch r := record.(type) {
		case raft.HardState:
			if r.Term != disk.Term() {
				m.do("SyncTerm", m.id, r.Term)
			}
			if r.VotedFor == m.id { // a candidate sends itself no messages
				m.do("RequestVotes", m.id, r.Term, log.Last(), termAt(log, log.Last()))
				m.do("Vote", m.id, r.Term, m.id)
			}
		case raft.Append:
			m.do("SyncEntries", m.id, r.PrevIndex, r.PrevIndex+raft.Index(len(r.Entries)))
		case raft.Install:
			if termAt(log, r.Snapshot.Index) != r.Snapshot.Term {
				m.do("SyncEntries", m.id, 0, r.Snapshot.Index)
			}
			m.do("SyncSnapshot", m.id, r.Snapshot.Index)
		case raft.Compact:
			m.do("SyncSnapshot", m.id, r.Snapshot.Index)
		}
		if disk.Add(record) != nil {
			return // the step has this error, too
		}
	}
}

func (m *mapping) election() {
	switch term := m.after.Term(); {
	case term != m.before.Term() && m.after.Role() == raft.Candidate:
		m.do("Campaign", m.id, term)
	case term != m.before.Term():
		m.do("AdvanceTerm", m.id, term)
	case m.before.Role() != raft.Leader && m.after.Role() == raft.Leader:
		last := m.id // whose vote decided the election
		if m.Event.Kind == explore.Deliver {
			last = m.Event.Envelope.From
		}
		m.do("BecomeLeader", m.id, append(m.before.Votes(), last))
	}
}

// leader returns the node as the leader that it was during the step, or nil.
func (m *mapping) leader() *raft.Node {
	switch {
	case m.before.Role() != raft.Leader || m.before.Term() != m.after.Term():
		return nil
	case m.after.Role() != raft.Leader:
		return m.before
	}
	return m.after
}

func (m *mapping) replication() {
	leader, commit := m.leader(), m.before.Commit()
	for _, record := range m.Records {
		switch r := record.(type) {
		case raft.Append:
			if leader == nil {
				m.do("Accept", m.id, r.PrevIndex, r.PrevIndex+raft.Index(len(r.Entries)))
				continue
			}
			for i, e := range r.Entries {
				m.appendEntry(m.id, r.PrevIndex+1+raft.Index(i), e)
			}
		case raft.Install:
			commit = r.Snapshot.Index
			m.do("InstallSnapshot", m.id, commit)
		}
	}
	if leader != nil && leader.Stable() != m.before.Stable() {
		m.do("Acknowledge", m.id, leader.Term(), leader.Stable())
	}
	switch i := m.after.Commit(); {
	case i == commit:
	case leader == nil:
		m.do("LearnCommit", m.id, i)
	default:
		m.do("Commit", m.id, i, counted(leader, leader.Stable() >= i, func(f progress.Follower) bool { return f.Match >= i }))
	}
}

// counted returns the followers that satisfy has, and the leader if self is set.
func counted(leader *raft.Node, self bool, has func(progress.Follower) bool) (ids []machine.NodeID) {
	if self {
		ids = append(ids, leader.ID())
	}
	for f := range leader.Followers() {
		if has(f) {
			ids = append(ids, f.ID)
		}
	}
	return ids
}

// reads maps new reads and new rounds. A read is named by its node and its ID.
func (m *mapping) reads() {
	if _, is := m.Event.Request.Op.(raft.Read); is {
		m.do("BeginRead", rules.Tuple(m.id, m.Event.Request.ID))
	}
	if waiting := m.after.Reads(); len(waiting) > len(m.before.Reads()) {
		r := waiting[len(waiting)-1]
		m.do("ReceiveRead", m.id, rules.Tuple(r.From, r.ID), r.Index)
	}
	round := m.after.Round()
	for _, e := range m.Sends { // a leader may step down in the same step
		if h, is := e.Message.(raft.Heartbeat); is {
			round = h.Round
		}
	}
	if round > m.before.Round() {
		m.do("BeginRound", m.after.Term(), round)
		m.do("Echo", m.id, m.after.Term(), round)
	}
}

// confirm maps the leader's response to a read.
func (m *mapping) confirm(from machine.NodeID, id machine.RequestID, index raft.Index) {
	waiting := m.before.Reads()
	at := slices.IndexFunc(waiting, func(r raft.PendingRead) bool { return r.From == from && r.ID == id && r.Index == index })
	var quorum []machine.NodeID
	if leader := m.leader(); leader != nil && at >= 0 {
		round := waiting[at].Round
		if round == 0 {
			round = m.before.Round() + 1
		}
		quorum = counted(leader, leader.Round() >= round, func(f progress.Follower) bool { return f.Round >= round })
	}
	m.do("ConfirmRead", m.id, rules.Tuple(from, id), index, quorum)
}

// effects maps what has left the node: messages, results and applied entries.
func (m *mapping) effects() {
	for _, e := range m.Sends {
		switch s := e.Message.(type) {
		case raft.VoteRequest:
			if !s.Pre {
				m.do("RequestVotes", m.id, s.Term, s.LastIndex, s.LastTerm)
			}
		case raft.VoteResponse:
			if !s.Pre && s.Granted {
				m.do("Vote", m.id, s.Term, e.To)
			}
		case raft.AppendResponse:
			if !s.Rejected {
				m.do("Acknowledge", m.id, s.Term, s.Index)
			}
		case raft.HeartbeatResponse:
			m.do("Echo", m.id, s.Term, s.Round)
		case raft.ReadResponse:
			m.confirm(e.To, s.ID, s.Index)
		}
	}
	for _, reply := range m.Replies {
		if r, is := reply.Result.(raft.ReadAt); is {
			if _, forwarded := m.Event.Envelope.Message.(raft.ReadResponse); !forwarded {
				m.confirm(m.id, reply.ID, r.Index)
			}
			m.do("EndRead", rules.Tuple(m.id, reply.ID), r.Index)
		}
	}
	for _, a := range m.Applies {
		if c, is := a.Command.(raft.ApplyEntries); is {
			for i, e := range c.Entries {
				m.do("Apply", m.id, c.First+raft.Index(i), e.Term, commandOf(e))
			}
		}
	}
}

// termAt returns the term of the entry at i, or 0 if the log does not know it.
func termAt(log raftmodel.View, i raft.Index) raft.Term {
	if i == log.Base {
		return log.BaseTerm
	}
	e, _ := log.At(i)
	return e.Term
}
