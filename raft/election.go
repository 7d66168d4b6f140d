package raft

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// leaderTimeout forgets a leader that has been silent for an election timeout.
// After that the node may vote for others (thesis §4.2.3; action LeaderTimeout
// in spec/raft/Raft.tla).
func (n *Node) leaderTimeout(out *machine.Output) {
	if n.role != Follower || n.leader == None {
		return
	}
	out.Action = ActionLeaderTimeout
	n.leader = None
}

// electionTimeout begins an election (Raft §5.2), or first asks the other nodes
// whether this one could win it (thesis §9.6; action ElectionTimeout in
// spec/raft/Raft.tla). A node that may not lead calls the others instead.
func (n *Node) electionTimeout(out *machine.Output) {
	if n.role == Leader || n.standing.Removed {
		return
	}
	out.Action = ActionElectionTimeout
	if n.leader != None {
		out.StopTimer(LeaderTimer)
	}
	n.leader = None
	out.SetTimer(ElectionTimer)
	if !n.mayLead() {
		n.call(out)
		return
	}
	if !n.config.PreVote {
		n.campaign(false, out)
		return
	}
	n.role = PreCandidate
	n.votes = []machine.NodeID{n.id}
	if n.won() {
		n.campaign(false, out)
		return
	}
	for _, to := range n.quorum().Voters() {
		if to != n.id {
			n.send(to, VoteRequest{n.currentTerm + 1, true, n.log.last(), n.log.lastTerm(), false}, out)
		}
	}
}

// campaign begins the next term as a candidate (Raft §5.2). The requests for
// votes wait until the term and the vote are durable, and so does the node's
// vote for itself.
func (n *Node) campaign(transfer bool, out *machine.Output) {
	n.currentTerm++
	n.votedFor = n.id
	n.role = Candidate
	n.votes = nil
	for _, to := range n.quorum().Voters() {
		if to != n.id {
			n.respond(to, VoteRequest{n.currentTerm, false, n.log.last(), n.log.lastTerm(), transfer}, out)
		}
	}
}

// handlePreVoteRequest answers whether the node would vote for the sender
// (thesis §9.6; action HandlePreVoteRequest in spec/raft/Raft.tla). While the
// node hears a leader, it does not answer. A refusal carries the node's term,
// so that a sender that has missed terms learns the current one and does not
// ask in vain for ever.
func (n *Node) handlePreVoteRequest(from machine.NodeID, m VoteRequest, out *machine.Output) {
	if n.leader != None {
		return
	}
	out.Action = ActionHandlePreVoteRequest
	if m.Term > n.currentTerm && n.upToDate(m) {
		n.send(from, VoteResponse{m.Term, true, true}, out)
		return
	}
	n.send(from, VoteResponse{n.currentTerm, true, false}, out)
}

// handlePreVoteResponse counts a pre-vote. It begins an election once a quorum
// would vote for the node (thesis §9.6; action HandlePreVoteResponse in
// spec/raft/Raft.tla).
func (n *Node) handlePreVoteResponse(from machine.NodeID, m VoteResponse, out *machine.Output) {
	if !m.Granted {
		if m.Term > n.currentTerm {
			out.Action = ActionHandlePreVoteResponse
			n.becomeFollower(m.Term, None, out)
		}
		return
	}
	if n.role != PreCandidate || m.Term != n.currentTerm+1 || !n.mayVote(from) {
		return
	}
	out.Action = ActionHandlePreVoteResponse
	n.addVote(from)
	if n.won() {
		out.SetTimer(ElectionTimer)
		n.campaign(false, out)
	}
}

// handleVoteRequest gives at most one vote in a term, to a candidate whose log
// is up to date (Raft §5.2, §5.4.1; action HandleVoteRequest in
// spec/raft/Raft.tla). With Config.CheckQuorum it ignores candidates while it
// hears a leader, unless that leader has asked for the election (thesis
// §4.2.3).
func (n *Node) handleVoteRequest(from machine.NodeID, m VoteRequest, out *machine.Output) {
	if m.Term > n.currentTerm {
		if n.config.CheckQuorum && n.leader != None && !m.Transfer {
			return
		}
		n.becomeFollower(m.Term, None, out)
	}
	out.Action = ActionHandleVoteRequest
	granted := m.Term == n.currentTerm && (n.votedFor == None || n.votedFor == from) && n.upToDate(m)
	if granted {
		n.votedFor = from
		out.SetTimer(ElectionTimer)
	}
	n.respond(from, VoteResponse{n.currentTerm, false, granted}, out)
}

// upToDate reports whether the candidate's log is at least as up to date as
// this one (Raft §5.4.1): terms are compared first.
func (n *Node) upToDate(m VoteRequest) bool {
	last := n.log.lastTerm()
	return m.LastTerm > last || m.LastTerm == last && m.LastIndex >= n.log.last()
}

// handleVoteResponse counts a vote (Raft §5.2; action HandleVoteResponse in
// spec/raft/Raft.tla).
func (n *Node) handleVoteResponse(from machine.NodeID, m VoteResponse, out *machine.Output) {
	switch {
	case m.Term > n.currentTerm:
		out.Action = ActionHandleVoteResponse
		n.becomeFollower(m.Term, None, out)
	case m.Granted && m.Term == n.currentTerm && n.role == Candidate && n.mayVote(from):
		out.Action = ActionHandleVoteResponse
		n.countVote(from, out)
	}
}

// mayVote reports whether a node is a voter whose vote is not counted yet.
func (n *Node) mayVote(id machine.NodeID) bool {
	return n.quorum().Has(id) && !slices.Contains(n.votes, id)
}

func (n *Node) addVote(id machine.NodeID) {
	at, _ := slices.BinarySearch(n.votes, id)
	n.votes = slices.Insert(slices.Clone(n.votes), at, id)
}

func (n *Node) won() bool { return n.quorum().Holds(n.isElector) }

func (n *Node) isElector(id machine.NodeID) bool { return slices.Contains(n.votes, id) }

func (n *Node) countVote(from machine.NodeID, out *machine.Output) {
	n.addVote(from)
	if n.won() {
		n.becomeLeader(out)
	}
}

// becomeLeader makes the node the leader. It appends an entry of the new term:
// when that entry is committed, all entries before it are, too (Raft §5.4.2,
// §8).
func (n *Node) becomeLeader(out *machine.Output) {
	last := n.log.last()
	n.role = Leader
	n.leader = n.id
	n.lead = &leadership{start: last + 1, written: last, stable: last, reliance: n.firstReliance()}
	n.votes = nil
	n.enlist()
	if n.barrier == notKnown {
		n.raiseBarrier()
	}
	for i := n.commitIndex; i < last; i++ {
		n.lead.uncommitted += n.log.entries[i-n.log.base].size()
	}
	n.add(Entry{Term: n.currentTerm, Kind: NoOp})
	out.StopTimer(ElectionTimer)
	out.SetTimer(HeartbeatTimer)
	out.SetTimer(QuorumTimer)
}

// quorumTimeout runs at a leader after each election timeout (action
// QuorumTimeout in spec/raft/Raft.tla). With Config.CheckQuorum the leader
// steps down if no quorum has answered since the last timeout (thesis §6.2). A
// chunk of a snapshot that has been on its way since then counts as lost and is
// sent again. A leadership transfer that has not ended by now has failed (R23
// in mutants/scenarios.md).
func (n *Node) quorumTimeout(out *machine.Output) {
	if n.role != Leader {
		return
	}
	out.Action = ActionQuorumTimeout
	active := func(id machine.NodeID) bool {
		f := n.lead.follower(id)
		return f == nil || f.Active
	}
	if n.config.CheckQuorum && !n.quorum().Holds(active) {
		n.becomeFollower(n.currentTerm, None, out)
		return
	}
	if id := n.lead.transfer.id; id != 0 {
		out.Reply(id, TransferFailed{}, 0)
		n.lead.transfer = transfer{}
	}
	for i := range n.lead.followers {
		f := &n.lead.followers[i]
		if f.Look() {
			n.sendChunk(f, out)
		}
	}
	n.lead.reliance = n.nextReliance()
	if n.config.Quiet {
		n.lead.idle = min(n.lead.idle+1, idleTimeouts)
	}
	out.SetTimer(QuorumTimer)
}

// becomeFollower makes the node a follower in a term that is at least the
// current one (Raft §5.1). leader is None if the leader is not known. A node
// that was the leader drops the entries that it has neither written nor sent,
// as if they had never been proposed.
func (n *Node) becomeFollower(term Term, leader machine.NodeID, out *machine.Output) {
	if n.role == Leader {
		n.abdicate(out)
	}
	if term > n.currentTerm {
		n.currentTerm = term
		n.votedFor = None
	}
	switch {
	case leader != None:
		out.SetTimer(LeaderTimer)
		out.SetTimer(ElectionTimer)
	case n.role == Leader:
		out.SetTimer(ElectionTimer)
	case n.leader != None:
		out.StopTimer(LeaderTimer)
	}
	n.role = Follower
	n.leader = leader
	n.votes = nil
}

// abdicate ends the leadership, and drops the entries that are not written.
func (n *Node) abdicate(out *machine.Output) {
	n.answerClients(out)
	out.StopTimer(HeartbeatTimer)
	out.StopTimer(QuorumTimer)
	written := n.lead.written
	n.lead = nil
	n.log.truncate(written)
	n.members = n.membersAt(written)
}

// answerClients answers the requests that end with the leadership.
func (n *Node) answerClients(out *machine.Output) {
	n.answerChange(Unknown{}, out)
	n.lead.reads.Fail(n.id, ReadFailed{}, out)
	if id := n.lead.transfer.id; id != 0 {
		out.Reply(id, LeadershipTransferred{}, 0)
	}
	proposalQueue.DropUnwritten(&n.proposals, uint64(n.currentTerm), n.lead.written, out)
}
