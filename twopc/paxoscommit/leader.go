package paxoscommit

import (
	"encoding/binary"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/twopc"
)

// Lead is a ballot that a node leads, in all instances of one transaction.
type Lead struct {
	Txn twopc.Txn
	// Ballot is the zero Ballot while the coordinator waits for the votes.
	Ballot paxos.Ballot
	// Proposing says that phase 1 is over.
	Proposing bool
	// Heard are the acceptors that have agreed in this phase.
	Heard quorum.Set
	// Values are those of the highest ballot that was reported, which is
	// Accepted. They are what is proposed.
	Accepted paxos.Ballot
	Values
	// Outbid is the round of a higher ballot that was reported, or 0.
	Outbid uint64
	// Backoff counts the ballots that were outbid, up to MaxBackoff.
	Backoff uint8
	// Request waits for the outcome. It is 0 if none does.
	Request machine.RequestID
}

// MaxBackoff is the highest Backoff of a Lead and of a Timer.
const MaxBackoff = 5

// AppendTo appends the canonical encoding to b.
func (l Lead) AppendTo(b []byte) []byte {
	b = append(Report{l.Txn, l.Ballot, l.Accepted, l.Values}.AppendTo(b), l.Backoff, 0)
	if l.Proposing {
		b[len(b)-1] = 1
	}
	b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(l.Heard)), l.Outbid)
	return binary.AppendUvarint(b, uint64(l.Request))
}

// Leads returns the ballots that the node leads, in order.
func (n *Node) Leads() []Lead { return slices.Clone(n.leads) }

// Round returns the highest round that the node has used.
func (n *Node) Round() uint64 { return n.round }

// resolve answers how a transaction has ended (action Resolve in
// spec/paxoscommit/PaxosCommit.tla). If the node does not know that as the
// coordinator, the answer waits for a ballot.
func (n *Node) resolve(id machine.RequestID, t twopc.Txn, out *machine.Output) {
	out.Action = ActionResolve
	if outcome := n.Outcome(t); outcome != twopc.OutcomeUnknown {
		out.Reply(id, twopc.Ended{Txn: t, Outcome: outcome}, 0)
		return
	}
	if n.leads.find(t) == nil {
		n.claim(t, out)
	}
	n.leads.find(t).Request = id
}

// takeOver starts a ballot, because a decision has not come in time (Gray and
// Lamport, section 4.2; action TakeOver in spec/paxoscommit/PaxosCommit.tla).
func (n *Node) takeOver(t twopc.Txn, out *machine.Output) {
	out.Action = ActionTakeOver
	n.claim(t, out)
}

// claim starts phase 1 of a ballot that this node has never used.
func (n *Node) claim(t twopc.Txn, out *machine.Output) {
	lead := Lead{Txn: t, Values: Values{Voters: n.voters(t)}}
	if old := n.leads.find(t); old != nil {
		lead.Request = old.Request
		if old.Outbid > 0 {
			lead.Backoff = min(old.Backoff+1, MaxBackoff)
		}
		n.round = max(n.round, old.Outbid)
	}
	n.round++
	lead.Ballot = paxos.Ballot{Round: n.round, Proposer: n.id}
	n.leads.put(lead)
	n.write(RoundRecord{n.round}, out)
	n.ask(&lead, out)
}

// voters returns the voters of t, if this node is one and knows them.
func (n *Node) voters(t twopc.Txn) twopc.NodeSet {
	if txn := n.txns.find(t); txn != nil {
		return txn.Voters
	}
	if b := n.branches.find(t); b != nil {
		return b.Voters
	}
	return nil
}

// ask sends the message of the ballot's phase to the acceptors. A claim waits
// for the record of its round.
func (n *Node) ask(lead *Lead, out *machine.Output) {
	if lead.Proposing {
		sendAll(n.protocol.acceptors, Proposal{lead.Txn, lead.Ballot, lead.Values}, 0, out)
	} else {
		sendAll(n.protocol.acceptors, Claim{lead.Txn, lead.Ballot}, n.written(), out)
	}
}

// repeatBallot asks again in a ballot that nobody has outbid (action
// RepeatBallot in spec/paxoscommit/PaxosCommit.tla). So a leader never
// interrupts itself, however slow the acceptors are.
func (n *Node) repeatBallot(lead *Lead, out *machine.Output) {
	out.Action = ActionRepeatBallot
	n.ask(lead, out)
}

// handleReport counts the answer of an acceptor (action HandleReport in
// spec/paxoscommit/PaxosCommit.tla). A majority of promises starts phase 2, and
// a majority of acceptances decides.
func (n *Node) handleReport(from machine.NodeID, m Report, out *machine.Output) {
	lead, quorums := n.leads.find(m.Txn), n.protocol.quorums
	if lead == nil {
		return
	}
	heard := quorums.Add(lead.Heard, from)
	switch {
	case m.Promised.Compare(lead.Ballot) > 0 && m.Promised.Round > lead.Outbid:
		lead.Outbid = m.Promised.Round
	case m.Promised != lead.Ballot || heard == lead.Heard:
		return
	case !lead.Proposing:
		lead.Heard = heard
		lead.adopt(m)
		if quorums.Phase1(heard) {
			lead.Proposing, lead.Heard = true, 0
			n.ask(lead, out)
		}
	case m.Accepted != lead.Ballot || !m.Yes.Equal(lead.Yes):
		return
	default:
		lead.Heard = heard
		if quorums.Phase2(heard) {
			n.decide(m.Txn, lead.Values, out)
		}
	}
	out.Action = ActionHandleReport
}

// adopt keeps, for each instance, the value of the highest ballot. Ballot 0 may
// have a value in only some of the instances; all others have one in each.
func (l *Lead) adopt(m Report) {
	switch order := m.Accepted.Compare(l.Accepted); {
	case order > 0:
		l.Accepted, l.Yes = m.Accepted, m.Yes
	case order == 0:
		l.Yes = l.Yes.Union(m.Yes)
	}
	l.Voters = l.Voters.Union(m.Voters)
}

// decide carries out and tells the outcome of the values that are chosen.
func (n *Node) decide(t twopc.Txn, chosen Values, out *machine.Output) {
	outcome := chosen.Outcome()
	sendAll(chosen.Voters.With(t.Coordinator).Without(n.id), twopc.Decision{Txn: t, Outcome: outcome}, 0, out)
	n.learn(t, outcome, out)
}

// resign ends the node's ballot for t, and answers the request that waits.
func (n *Node) resign(t twopc.Txn, outcome twopc.Outcome, out *machine.Output) {
	if lead := n.leads.find(t); lead != nil && lead.Request != 0 {
		out.Reply(lead.Request, twopc.Ended{Txn: t, Outcome: outcome}, 0)
	}
	n.leads.drop(t)
}
