package multipaxos

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// leaderTimeout forgets a leader that has been silent for an election timeout.
// After that the node may promise the ballots of others (action LeaderTimeout in
// spec/multipaxos/MultiPaxos.tla).
func (n *Node) leaderTimeout(out *machine.Output) {
	if n.role == Leader || n.leader == None {
		return
	}
	out.Action = ActionLeaderTimeout
	n.leader = None
}

// electionTimeout asks the other nodes whether they would promise the next ballot
// of this one (action ElectionTimeout in spec/multipaxos/MultiPaxos.tla). A node
// that has tried before tries again: messages may have been lost. A node that may
// not lead asks too, but only to be told if it is removed.
func (n *Node) electionTimeout(out *machine.Output) {
	if n.role == Leader {
		return
	}
	out.Action = ActionElectionTimeout
	n.follow(n.promised, None, out)
	out.SetTimer(ElectionTimer)
	if n.removed || n.bound(paxos.Ballot{}) {
		return
	}
	if n.mayLead() {
		n.role, n.answers = Canvassing, n.own()
	}
	if n.roster.nodes.Phase1(n.answers) {
		n.prepare(paxos.Ballot{}, out)
		return
	}
	n.sendAll(Canvass{n.nextBallot(), n.chosen, n.log.last()}, 0, out)
}

// nextBallot returns the lowest ballot of this node that is above the promised
// one.
func (n *Node) nextBallot() paxos.Ballot {
	return paxos.Ballot{Round: n.promised.Round + 1, Proposer: n.id}
}

// handleCanvass answers whether the node would promise a ballot (action
// HandleCanvass in spec/multipaxos/MultiPaxos.tla). While it hears a leader, it
// does not answer. It does not support a node that has missed slots that this one
// knows to be chosen: the node that knows most of them can always win.
func (n *Node) handleCanvass(from machine.NodeID, m Canvass, out *machine.Output) {
	if n.isRetired(from) {
		out.Action = ActionHandleCanvass
		n.send(from, Dismiss{}, out)
		return
	}
	if n.leader != None {
		return
	}
	if m.Ballot.Compare(n.promised) <= 0 {
		out.Action = ActionHandleCanvass
		n.reject(from, out)
		return
	}
	if m.Chosen < n.log.base || m.Last < n.chosen {
		return
	}
	out.Action = ActionHandleCanvass
	n.send(from, Support{m.Ballot, n.life}, out)
}

// handleSupport begins the next ballot once a quorum of phase 1 would promise it
// (action HandleSupport in spec/multipaxos/MultiPaxos.tla).
func (n *Node) handleSupport(from machine.NodeID, m Support, out *machine.Output) {
	answers := n.answers | n.roster.vote(Seat{from, m.Life})
	if n.role != Canvassing || m.Ballot != n.nextBallot() || answers == n.answers {
		return
	}
	out.Action = ActionHandleSupport
	n.answers = answers
	if n.roster.nodes.Phase1(answers) {
		out.SetTimer(ElectionTimer)
		n.prepare(paxos.Ballot{}, out)
	}
}

// prepare begins a ballot (PMS, phase 1a). Its messages wait until the node's own
// promise is durable, so that it never begins the same ballot again after a
// crash (P06 in mutants/scenarios.md).
func (n *Node) prepare(succeeds paxos.Ballot, out *machine.Output) {
	n.grant.Until = 0
	n.promised = n.nextBallot()
	n.role = Preparing
	n.answers = 0
	n.highest = n.log.findingsAfter(n.chosen)
	n.sendAll(Prepare{n.promised, n.chosen, succeeds}, waits, out)
}

// handlePrepare promises to take part in no lower ballot, and tells the votes of
// this node (phase 1b; action HandlePrepare in spec/multipaxos/MultiPaxos.tla).
// It ignores other proposers while it hears a leader, unless that leader has
// asked for the ballot. It cannot promise if it no longer has all votes that the
// proposer needs (P08 in mutants/scenarios.md).
func (n *Node) handlePrepare(from machine.NodeID, m Prepare, out *machine.Output) {
	order := m.Ballot.Compare(n.promised)
	if order < 0 {
		out.Action = ActionHandlePrepare
		n.reject(from, out)
		return
	}
	if m.After < n.log.base || n.leader != None && (order == 0 || m.Succeeds.Round == 0) {
		return
	}
	if n.bound(m.Succeeds) {
		return
	}
	n.grant.Until = 0
	out.Action = ActionHandlePrepare
	if order > 0 {
		n.follow(m.Ballot, None, out)
	}
	out.SetTimer(ElectionTimer)
	votes, more := n.log.votes(m.After, n.config.MaxMessageBytes)
	n.respond(from, Promise{m.Ballot, votes, more, n.life}, out)
}

// handlePromise takes over the votes of an acceptor where they are the highest,
// and counts its promise (action HandlePromise in
// spec/multipaxos/MultiPaxos.tla). If the acceptor has more votes, it is asked for
// them first: it is only asked for later votes when the earlier ones have come,
// so a message without more is the last that was missing.
func (n *Node) handlePromise(from machine.NodeID, m Promise, out *machine.Output) {
	if n.role != Preparing || m.Ballot != n.promised || m.More && len(m.Votes) == 0 {
		return
	}
	vote := n.roster.vote(Seat{from, m.Life})
	if vote == 0 {
		return
	}
	out.Action = ActionHandlePromise
	for _, v := range m.Votes {
		n.highest.merge(v)
	}
	if m.More {
		out.SetTimer(ElectionTimer)
		n.send(from, Prepare{m.Ballot, m.Votes[len(m.Votes)-1].last(), paxos.Ballot{}}, out)
		return
	}
	n.countPromise(vote, out)
}

func (n *Node) countPromise(vote quorum.Set, out *machine.Output) {
	n.answers |= vote
	if n.roster.nodes.Phase1(n.answers) {
		n.becomeLeader(out)
	}
}

// becomeLeader makes the node the leader. It votes in its own ballot for what
// phase 1 has found: the entry with the highest vote in each slot, and no-ops in
// the gaps (PMS, section 3; P14 in mutants/scenarios.md). No slot needs a phase 1
// again, up to the next roster: what comes after that is for other voters to choose
// (P20). The first leader of a roster has at least a no-op chosen, which ends the
// change.
func (n *Node) becomeLeader(out *machine.Output) {
	found := Votes{n.promised, n.chosen + 1, n.highest.entries()}
	var stop Index
	if next := n.roster.next(found.First, found.Entries); next != nil {
		stop = next.Index
		found.Entries = found.Entries[:stop-n.chosen]
	}
	if n.changing() && len(found.Entries) == 0 {
		found.Entries = []Entry{{}}
	}
	if len(found.Entries) > 0 {
		n.log.vote(found)
		out.Records = append(out.Records, Voted{found, n.chosen})
	}
	last := found.last()
	n.role, n.leader, n.answers, n.highest = Leader, n.id, 0, findings{}
	n.lead = &leadership{
		self: n.own(), start: last, written: last, stable: n.chosen, tally: tally{chosen: n.chosen},
		waiting: n.log.size(n.chosen+1, last), stop: stop,
	}
	n.enlist()
	out.StopTimer(ElectionTimer)
	out.SetTimer(QuorumTimer)
	n.heartbeat(out)
}

// reject tells the sender of a message in a lower ballot which one this node has
// promised. The answer does not wait for the disk: if this node forgets its
// promise in a crash, that does no harm to a node that has adopted it.
func (n *Node) reject(from machine.NodeID, out *machine.Output) {
	n.send(from, Reject{n.promised}, out)
}

// handleReject adopts the promise of another node, so that the next ballot of this
// one is above it (action HandleReject in spec/multipaxos/MultiPaxos.tla). A
// leader steps down.
func (n *Node) handleReject(m Reject, out *machine.Output) {
	if m.Ballot.Round > paxos.MaxRound || m.Ballot.Compare(n.promised) <= 0 {
		return
	}
	out.Action = ActionHandleReject
	n.follow(m.Ballot, None, out)
}

// quorumTimeout runs at a leader after each election timeout (action
// QuorumTimeout in spec/multipaxos/MultiPaxos.tla). The leader steps down if the
// nodes that have answered since the last timeout are no quorum of phase 2 (P21 in
// mutants/scenarios.md): it could have nothing chosen. A chunk of a snapshot that has
// been on its way since then counts as lost and is sent again. A leadership
// transfer that has not ended by now has failed.
func (n *Node) quorumTimeout(out *machine.Output) {
	if n.role != Leader {
		return
	}
	out.Action = ActionQuorumTimeout
	active := n.lead.self
	for i := range n.lead.followers {
		if f := &n.lead.followers[i]; f.active {
			active |= f.self
		}
	}
	if !n.roster.nodes.Phase2(active) {
		n.follow(n.promised, None, out)
		return
	}
	if id := n.lead.transfer.id; id != 0 {
		out.Reply(id, TransferFailed{}, 0)
		n.lead.transfer = transfer{}
	}
	for i := range n.lead.followers {
		n.look(&n.lead.followers[i], out)
	}
	out.SetTimer(QuorumTimer)
}

// look notes that an election timeout has passed. A follower that was silent is
// sent nothing but heartbeats until it answers.
func (n *Node) look(f *follower, out *machine.Output) {
	if f.stalled {
		n.sendChunk(f, out)
	}
	f.stalled = f.paused
	if !f.active && f.sending == Replicate {
		f.begin(Probe, 0)
	}
	f.active = false
	if f.self == 0 {
		f.goal = n.chosen
	}
}

// follow makes the node a follower in a ballot that is at least the promised one.
// leader is None if the ballot has no leader that is heard. A node that was the
// leader drops the entries that it has neither written nor sent, as if they had
// never been proposed.
func (n *Node) follow(b paxos.Ballot, leader machine.NodeID, out *machine.Output) {
	switch {
	case leader != None:
		out.SetTimer(LeaderTimer)
		out.SetTimer(ElectionTimer)
	case n.role == Leader:
		out.SetTimer(ElectionTimer)
	case n.leader != None:
		out.StopTimer(LeaderTimer)
	}
	if n.role == Leader {
		n.abdicate(out)
	}
	n.promised, n.role, n.leader, n.answers, n.highest = b, Follower, leader, 0, findings{}
}

// abdicate ends the leadership. It answers the requests whose outcome is known.
func (n *Node) abdicate(out *machine.Output) {
	out.StopTimer(HeartbeatTimer)
	out.StopTimer(QuorumTimer)
	n.lead.reads.Fail(n.id, ReadFailed{}, out)
	if id := n.lead.transfer.id; id != 0 {
		out.Reply(id, LeadershipTransferred{}, 0)
	}
	if id := n.lead.change.id; id != 0 && n.lead.stop == 0 {
		out.Reply(id, NotApplied{}, 0)
	} else if id != 0 {
		out.Reply(id, Unknown{}, 0)
	}
	written := n.Written()
	proposalQueue.DropUnwritten(&n.proposals, n.promised.Round, written, out)
	n.lead = nil
	n.log.truncate(written)
}
