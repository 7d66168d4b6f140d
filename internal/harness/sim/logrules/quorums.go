package logrules

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
)

const backedByQuorum = "a quorum backs each decision"

// responses is what a node has sent and received in its current term.
type responses struct {
	// The nodes that have voted, and their highest indexes and heartbeat rounds.
	votes, acks, rounds map[machine.NodeID]uint64
	// period numbers the intervals between quorum timeouts, from 1.
	period uint64
	// The last period in which each node:
	heard   map[machine.NodeID]uint64 // sent any message
	follows map[machine.NodeID]uint64 // responded to a heartbeat
	served  map[machine.NodeID]uint64 // was sent a snapshot part, or needed none
	// ranges has the acknowledgments of Multi-Paxos that follow a gap.
	ranges map[machine.NodeID][]multipaxos.Accepted
	// logs were reported in a view change.
	logs map[machine.NodeID]vr.Stamp
	// start is the length of the log with which a view has begun.
	start uint64
	// reported is the highest commit index in a message of a chain.
	reported uint64
	// sent has the times at which a leader began its rounds or sent its entries.
	sent []sending
	// waiting has the leader's heartbeat round at the arrival of each read.
	waiting map[request]uint64
	// With views, any node serves reads. confirmed has the latest one that each
	// node has confirmed.
	confirmed map[machine.NodeID]read
	arrivals  uint64 // the number of the last read
}

func (n *Node) beginTerm(m replog.Node) {
	n.responses = responses{
		votes: map[machine.NodeID]uint64{}, acks: map[machine.NodeID]uint64{}, rounds: map[machine.NodeID]uint64{},
		period: 1, heard: map[machine.NodeID]uint64{}, follows: map[machine.NodeID]uint64{}, served: map[machine.NodeID]uint64{},
		ranges: map[machine.NodeID][]multipaxos.Accepted{}, logs: map[machine.NodeID]vr.Stamp{},
		waiting: map[request]uint64{}, confirmed: map[machine.NodeID]read{}, reported: n.last.commit,
	}
	if m, ok := m.(*vr.Node); ok {
		n.logs[n.id] = vr.Stamp{Normal: m.State().LastTerm, Op: m.State().Last}
	}
}

func (n *Node) noteInput(in machine.Input, before position, out *machine.Output) {
	switch in := in.(type) {
	case machine.Receive:
		n.noteMessage(in.From, in.Message, before)
	case machine.Request:
		if out.Action == raft.ActionRead || out.Action == raft.ActionForwardRead {
			n.noteRead(in.ID)
		}
	}
}

func (n *Node) noteMessage(from machine.NodeID, m machine.Message, before position) {
	seated := func(life uint64) bool { return slices.Contains(before.seats, multipaxos.Seat{ID: from, Life: life}) }
	n.heard[from] = n.period
	raise := func(responses map[machine.NodeID]uint64, term, value uint64, counts bool) {
		if counts && term == n.last.term {
			responses[from] = max(responses[from], value)
		}
	}
	switch m := m.(type) {
	case raft.VoteResponse:
		raise(n.votes, uint64(m.Term), 1, m.Granted && !m.Pre)
	case raft.AppendResponse:
		raise(n.acks, uint64(m.Term), m.Index, !m.Rejected)
	case raft.HeartbeatResponse:
		raise(n.rounds, uint64(m.Term), m.Round, true)
		raise(n.follows, uint64(m.Term), n.period, true)
	case raft.ReadRequest:
		n.noteWaiting(request{from, m.ID})

	case multipaxos.Promise:
		raise(n.votes, m.Ballot.Round, 1, !m.More && seated(m.Life))
	case multipaxos.Accepted:
		if !seated(m.Life) { // as after the loss of its storage
			delete(n.follows, from)
			return
		}
		raise(n.acks, m.Ballot.Round, m.Last, m.After == 0)
		if m.After > 0 && m.Ballot.Round == n.last.term {
			n.ranges[from] = append(n.ranges[from], m)
		}
	case multipaxos.HeartbeatResponse:
		raise(n.rounds, m.Ballot.Round, m.Round, seated(m.Life))
		raise(n.follows, m.Ballot.Round, n.period, seated(m.Life))
	case multipaxos.ReadRequest:
		n.noteWaiting(request{from, m.ID})

	case vr.DoViewChange:
		if m.View == n.last.term {
			n.logs[from] = m.Stamp
		}
	case vr.PrepareOK:
		raise(n.acks, m.View, m.Op, true)
		n.reported = max(n.reported, n.acks[from])
	case vr.Prepare:
		n.reported = max(n.reported, m.Commit)
	case vr.NewState:
		n.reported = max(n.reported, m.Commit)
	case vr.Chunk:
		n.reported = max(n.reported, m.Snapshot.Index)
	case vr.Confirm:
		n.reported = max(n.reported, m.Commit)
		if r := n.reads[m.ID]; m.View == n.last.term && r.number > n.confirmed[from].number {
			n.confirmed[from] = r
		}
	}
}

// isQuorum reports whether a majority of each set of voters agrees.
func (p *position) isQuorum(agrees func(machine.NodeID) bool) bool {
	for _, members := range p.voters {
		voters, agreed := 0, 0
		for _, m := range members {
			if m.Kind == replog.Learner {
				continue
			}
			voters++
			if agrees(m.ID) {
				agreed++
			}
		}
		if 2*agreed <= voters {
			return false
		}
	}
	return true
}

// demand checks that this node and those that have responded with at least a value are a quorum.
func (n *Node) demand(decision string, responses map[machine.NodeID]uint64, least uint64) {
	if !n.last.isQuorum(func(id machine.NodeID) bool { return id == n.id || responses[id] >= least }) {
		n.failf(backedByQuorum, "%s in term %d with the responses %v, expected at least %d from a quorum of each of %v",
			decision, n.last.term, responses, least, n.last.voters)
	}
}

// checkElection checks the votes of a new leader, and Leader Completeness.
func (n *Node) checkElection(m replog.Node) {
	length := m.State().Last
	if _, views := m.(*vr.Node); views {
		n.checkView(length)
	} else {
		n.demand("becomes the leader", n.votes, 1)
	}
	if m, ok := m.(*multipaxos.Node); ok && m.Stop() != 0 {
		return // later slots belong to other voters
	}
	if g := n.group; n.last.term > g.commitTerm && length < g.committed {
		n.failf("logs agree", "leads term %d with %d entries, but term %d has committed %d", n.last.term, length, g.commitTerm, g.committed)
	}
}

// checkCommit checks that the entries which a node has decided to commit are durable.
func (n *Node) checkCommit(m replog.Node, before position) {
	term, commit := n.last.term, n.last.commit
	if n.group.Chain && commit > n.reported && !holds(n.durable, term, commit) { // Backed covers the members before the tail
		n.failf(backedByQuorum, "commits index %d in view %d before its own log has made that durable", commit, term)
	}
	if n.group.Chain || !before.leads {
		return
	}
	if m, ok := m.(*raft.Node); ok {
		if base, _ := m.Base(); m.Entries()[commit-base-1].Term != m.Term() {
			n.failf(backedByQuorum, "commits index %d, an entry from before its term %d, by counting replicas", commit, term)
		}
	}
	own := holds(n.durable, term, commit)
	for i := before.commit + 1; i <= commit; i++ {
		if !before.isQuorum(func(id machine.NodeID) bool {
			if id == n.id {
				return own || holds(n.durable, term, i)
			}
			return n.acks[id] >= i || slices.ContainsFunc(n.ranges[id], func(a multipaxos.Accepted) bool { return a.After < i && i <= a.Last })
		}) {
			n.failf(backedByQuorum, "commits index %d in term %d with the responses %v, expected it to be durable at a quorum of each of %v", i, term, n.acks, before.voters)
		}
	}
}
