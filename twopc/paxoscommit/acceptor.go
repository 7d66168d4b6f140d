package paxoscommit

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/twopc"
)

// acceptor is the state of an acceptor, in memory and in storage.
type acceptor struct {
	reports  table[Report]  // none is behind a horizon
	horizons table[Horizon] // one for each coordinator
}

// report returns what the acceptor knows of t, which may be nothing.
func (a *acceptor) report(t twopc.Txn) Report {
	if r := a.reports.find(t); r != nil {
		return *r
	}
	return Report{Txn: t}
}

func (a *acceptor) clone() acceptor {
	return acceptor{slices.Clone(a.reports), slices.Clone(a.horizons)}
}

func (a *acceptor) appendTo(b []byte) []byte { return a.horizons.appendTo(a.reports.appendTo(b)) }

// Reports returns what the node knows as an acceptor, in order.
func (n *Node) Reports() []Report { return slices.Clone(n.acceptor.reports) }

// handleVote accepts yes in ballot 0 of the sender's instance (action
// HandleVote in spec/paxoscommit/PaxosCommit.tla). Votes are written and
// reported together, after the last one (Gray and Lamport, section 4.3). Until
// then a crash may lose them, as the network might have.
func (n *Node) handleVote(from machine.NodeID, m Vote, out *machine.Output) {
	r := n.acceptor.report(m.Txn)
	if n.acceptor.gone(m.Txn) || r.Promised != (paxos.Ballot{}) || r.Yes.Has(from) {
		return
	}
	if !m.Voters.Has(from) || len(r.Voters) > 0 && !r.Voters.Equal(m.Voters) {
		return // no node of this protocol sends that
	}
	out.Action = ActionHandleVote
	r.Values = Values{m.Voters, r.Yes.With(from)}
	n.acceptor.reports.put(r)
	if r.Outcome() == twopc.Committed {
		n.write(r, out)
		n.answer(m.Txn.Coordinator, m.Txn, out)
	}
}

// handleClaim promises a ballot, unless the acceptor has seen a higher one
// (action HandleClaim in spec/paxoscommit/PaxosCommit.tla).
func (n *Node) handleClaim(from machine.NodeID, m Claim, out *machine.Output) {
	if m.Ballot.Round == 0 {
		return
	}
	out.Action = ActionHandleClaim
	if r := n.acceptor.report(m.Txn); m.Ballot.Compare(r.Promised) > 0 {
		r.Promised = m.Ballot
		n.keep(r, out)
	}
	n.answer(from, m.Txn, out)
}

// handleProposal accepts values, unless the acceptor has seen a higher ballot
// (action HandleProposal in spec/paxoscommit/PaxosCommit.tla).
func (n *Node) handleProposal(from machine.NodeID, m Proposal, out *machine.Output) {
	if m.Ballot.Round == 0 {
		return
	}
	out.Action = ActionHandleProposal
	if r := n.acceptor.report(m.Txn); m.Ballot.Compare(r.Promised) >= 0 && m.Ballot != r.Accepted {
		n.keep(Report{m.Txn, m.Ballot, m.Ballot, m.Values}, out)
	}
	n.answer(from, m.Txn, out)
}

// keep makes r the acceptor's state, unless its transaction is gone.
func (n *Node) keep(r Report, out *machine.Output) {
	if !n.acceptor.gone(r.Txn) {
		n.acceptor.reports.put(r)
		n.write(r, out)
	}
}

// answer reports the acceptor's state once it is durable. An acceptor that has
// forgotten a transaction must not report that it has accepted nothing.
func (n *Node) answer(leader machine.NodeID, t twopc.Txn, out *machine.Output) {
	if n.acceptor.gone(t) {
		out.Send(leader, Gone{t}, 0)
		return
	}
	out.Send(leader, n.acceptor.report(t), n.written())
}
