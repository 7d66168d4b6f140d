package logrules

import (
	"cmp"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

const (
	causedElections = "elections have a cause"
	validVotes      = "votes follow the rules"
	safeChanges     = "changes of the members wait"
)

// raftRules is what the rules of Raft keep across terms.
type raftRules struct {
	preVotes map[machine.NodeID]uint64 // the terms of those since the last timeout
	received time.Duration             // when the log last got entries from a leader
	// The state before the step.
	configured, readmitted uint64
	repairing              bool
}

func (n *Node) checkRaft(in machine.Input, m *raft.Node, before position, out *machine.Output) {
	if !m.Quiet() && !m.Standing().Removed {
		n.checkTimers(out)
	}
	n.checkQuorumTimeout(m, before, out)
	if len(out.Records) > 0 {
		n.checkConfiguration(m)
	}
	received, _ := in.(machine.Receive)
	n.checkCampaign(received, m, before, out)
	for _, s := range out.Sends {
		n.checkRaftSend(received.Message, s, m, before)
	}
	if before.leads && n.last.leads {
		n.checkRaftLeader(m, before, out)
	}
	r := &n.raft
	if !before.leads && len(out.Records) > 0 {
		switch out.Records[len(out.Records)-1].(type) {
		case raft.Append, raft.Install:
			r.received = n.clock()
		}
	}
	if last, _ := m.Last(); r.repairing && !m.Repairing() && !m.Standing().Removed && (r.readmitted == 0 || last < r.readmitted) {
		n.failf(validVotes, "ends its repair with %d entries, expected the one that has readmitted it (%d)", last, r.readmitted)
	}
	r.repairing, r.readmitted = m.Repairing(), m.Readmitted()
	_, r.configured = m.Configuration()
}

// checkCampaign checks that only a voter begins a term, after a pre-vote or a transfer.
func (n *Node) checkCampaign(received machine.Receive, m *raft.Node, before position, out *machine.Output) {
	if n.raft.preVotes == nil || out.Action == raft.ActionElectionTimeout {
		n.raft.preVotes = map[machine.NodeID]uint64{}
	}
	if v, ok := received.Message.(raft.VoteResponse); ok && v.Pre && v.Granted {
		n.raft.preVotes[received.From] = uint64(v.Term)
	}
	if m.Role() != raft.Candidate || n.last.term == before.term {
		return
	}
	c, _ := m.Configuration()
	if m.Repairing() || !is(replog.Voter, n.id, c.Old) && !is(replog.Voter, n.id, n.Voters()) {
		n.failf(validVotes, "is a candidate with the standing %v and the members %v", m.Standing(), c)
	}
	if transfer, ok := received.Message.(raft.TimeoutNow); !ok || transfer.Term+1 != m.Term() {
		n.demand("ends a pre-vote", n.raft.preVotes, n.last.term)
	}
}

func is(kind replog.Kind, id machine.NodeID, members []replog.Member) bool {
	m, ok := replog.Find(members, id)
	return ok && m.Kind == kind
}

// checkRaftSend checks a message against the node's state, and the request that has caused it.
func (n *Node) checkRaftSend(request machine.Message, s machine.Send, m *raft.Node, before position) {
	last, lastTerm := m.Last()
	switch sent := s.Message.(type) {
	case raft.VoteResponse:
		q := request.(raft.VoteRequest)
		behind := cmp.Or(cmp.Compare(q.LastTerm, lastTerm), cmp.Compare(q.LastIndex, last)) < 0
		disrupts := before.leader != 0 && !q.Transfer && uint64(q.Term) > before.term
		if sent.Granted && (behind || disrupts || m.Repairing() || sent.Term != q.Term) {
			n.failf(validVotes, "grants %v with a log to %d:%d, the leader %d and the standing %v", q, last, lastTerm, before.leader, m.Standing())
		}
	case raft.AppendResponse:
		if q, ok := request.(raft.AppendRequest); ok && !sent.Rejected {
			n.checkAppended(q, sent, m, before)
		}
	case raft.AppendRequest:
		if end := sent.PrevIndex + uint64(len(sent.Entries)); len(sent.Entries) > 0 && is(replog.Witness, s.To, n.Voters()) &&
			end > m.Commit() && !holds(n.durable, n.last.term, end) {
			n.failf("promises are durable", "sends index %d to the witness %d, but may itself lose that entry", end, s.To)
		}
	case raft.TimeoutNow, raft.SleepRequest:
		if n.acks[s.To] < last {
			n.failf(owedWork, "sends %v to node %d, which has acknowledged %d of %d entries", sent, s.To, n.acks[s.To], last)
		}
	case raft.RepairResponse:
		if sent.Index > m.Commit() {
			n.failf(validVotes, "sends %v before it has committed that entry", sent)
		}
	}
}

// checkAppended checks Log Matching for a request that a follower has accepted.
func (n *Node) checkAppended(q raft.AppendRequest, response raft.AppendResponse, m *raft.Node, before position) {
	base, _ := m.Base()
	has := func(i uint64, t raft.Term) bool {
		return i <= base || i <= m.Written() && m.Entries()[i-base-1].Term == t
	}
	end, matches := q.PrevIndex, has(q.PrevIndex, q.PrevTerm)
	for _, e := range q.Entries {
		end++
		matches = matches && has(end, e.Term)
	}
	if known := max(before.commit, m.Snapshot().Index); !matches || response.Index > max(end, known) || m.Commit() > max(min(q.Commit, end), known) {
		n.failf("logs agree", "responds %v to %.200v, and has then committed %d (the logs match: %t)", response, q, m.Commit(), matches)
	}
	n.acks[n.id] = max(n.acks[n.id], response.Index)
	if m.Written() < n.acks[n.id] {
		n.failf("logs agree", "has %d entries, but has acknowledged %d in this term", m.Written(), n.acks[n.id])
	}
}

// checkRaftLeader checks the wait for earlier leases, membership changes, and flow control.
func (n *Node) checkRaftLeader(m *raft.Node, before position, out *machine.Output) {
	waited := n.clock() - max(n.raft.received, n.started)
	inherited := m.Start() > 1 // the log has entries of earlier leaders
	if n.last.commit > before.commit && inherited && waited < n.group.Lease {
		n.failf(freshReads, "commits %v after it started or last received entries, while an earlier leader may have a lease", waited)
	}
	if c, at := m.Configuration(); at > n.raft.configured {
		if m.Commit() < max(n.raft.configured, m.Start()) {
			n.failf(safeChanges, "appends %v with the commit index %d, expected the last configuration and an entry of its term", c, m.Commit())
		}
		for _, v := range n.Voters() {
			old, known := replog.Find(before.voters[1], v.ID)
			promoted := v.Kind != replog.Learner && (!known || old.Kind == replog.Learner)
			if promoted && n.acks[v.ID] < n.raft.configured {
				n.failf(safeChanges, "gives node %d a vote before it has caught up", v.ID)
			}
		}
	}
	if last, _ := m.Last(); out.Action == raft.ActionHeartbeatTimeout && m.Commit() == last {
		n.checkDrained("uncommitted", field(m, "lead", "uncommitted").Int())
		for f := range m.Followers() {
			if f.Match == last {
				n.checkDrained("in flight", int64(f.Inflight.Total()))
			}
		}
	}
}

// checkConfiguration checks that a Raft node uses the last configuration that it has.
func (n *Node) checkConfiguration(m *raft.Node) {
	base, _ := m.Base()
	index, data := m.Snapshot().MembersIndex, m.Snapshot().Members
	for i, entries := m.Snapshot().Index-base, m.Entries(); i < uint64(len(entries)); i++ {
		if entries[i].Kind == raft.Members {
			index, data = base+i+1, entries[i].Data
		}
	}
	if c, at := m.Configuration(); at != index || at > 0 && c.Data() != data {
		n.failf("the configuration is that of the log", "uses %v of index %d, but the last one in its log or snapshot has index %d", c, at, index)
	}
}
