//go:build proof

package paxos

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// acceptorNode is an acceptor with its disk. The rules' variables promised and
// voted describe the disk.
type acceptorNode struct {
	proof.Node[*Protocol, *Acceptor, *AcceptorStorage]
	future[AcceptorStorage]
}

// The first start also covers any start after the loss of the disk, because it
// assumes nothing about the state of the rules.
//
//proof:node
//proof:split (*Acceptor).Step
//proof:split (*Acceptor).receive
func acceptor() proof.Kind[*acceptorNode, none] {
	return proof.Kind[*acceptorNode, none]{
		Network:    network(),
		New:        constructor(),
		Configured: (*acceptorNode).configured,
		Expects:    (*acceptorNode).expects,
		Invariant:  (*acceptorNode).invariant,
		Recovered:  (*acceptorNode).recovered,
		Stepped:    (*acceptorNode).stepped,
		Synced:     (*acceptorNode).synced,

		MaxRecords: 1,
		Records: proof.Outputs[*acceptorNode, none, proof.Write]{
			Ruled: proof.List(JoinRecord{}, PromiseRecord{}, VoteRecord{}, DecisionRecord{}),
			Rule:  (*acceptorNode).writes,
		},
		Messages: proof.Outputs[*acceptorNode, none, machine.Send]{
			Ruled:    proof.List(Promise{}, Accepted{}, Decision{}),
			Harmless: proof.List(Reject{}, Inquiry{}),
			Rule:     (*acceptorNode).sends,
		},
		Replies: proof.Outputs[*acceptorNode, none, machine.Reply]{Harmless: proof.List(Joined{})},
		Errors:  proof.Outputs[*acceptorNode, none, proof.Refusal]{Harmless: proof.List(proof.PlainError{})},
	}
}

func (n *acceptorNode) configured() {
	proof.Assume(configured, proof.Holds(`$1 \in Acceptors`, n.ID) && lists(n.Protocol.acceptors.Listed(), n.ID))
}

func (n *acceptorNode) expects(in machine.Input) {
	if request, ok := in.(machine.Request); ok {
		proof.Assume("an acceptor that has lost a promise is not asked to `Join` with `New`",
			request.Op != Join{New: true} || n.Machine.state.standing != Silent || n.hasNeverPromised(n.Issued))
	}
}

func (n *acceptorNode) invariant(none) {
	a := n.Machine
	proof.Assert("the acceptor has its ID and Protocol", a.id == n.ID && a.protocol == n.Protocol && proof.Holds(`$1 \in Acceptors`, n.ID))
	n.fits(n.Host, &a.journal, *n.Storage, a.state)
	if d := n.after(n.Synced); d.standing == Voting {
		proof.Assert("the disk has the promise", proof.Holds(`promised[$1] = Number($2)`, n.ID, d.promised))
		proof.Assert("the vote on the disk was cast", d.vote.Ballot == Ballot{} || hasVoted(n.ID, d.vote.Ballot))
		proof.Assert("the disk has the last vote", proof.Holds(`\A b \in voted[$1] : b <= Number($2)`, n.ID, d.vote.Ballot))
	}
	n.after(n.Synced).invariant()
	proof.Each(n.Synced, n.Issued, func(seq machine.Seq) { n.after(seq + 1).invariant() })
}

func (s AcceptorStorage) invariant() {
	proof.Assert("only a voting acceptor has ballots", s.standing == Voting || s.promised == Ballot{})
	proof.Assert("a vote is not above the promise", !isBelow(s.promised, s.vote.Ballot))
	proof.Assert("a vote is for a proposal", s.vote.Ballot == Ballot{} || isProposed(s.vote))
	proof.Assert("an informed acceptor has the chosen value", s.standing != Informed || isChosen(s.vote.Value))
}

// hasNeverPromised reports whether the acceptor has no promise up to a batch.
func (n *acceptorNode) hasNeverPromised(last machine.Seq) bool {
	return proof.Holds(`promised[$1] = 0`, n.ID) &&
		proof.Forall(n.Synced, last, func(seq machine.Seq) bool { return n.after(seq+1).promised == Ballot{} })
}

// writes says that a record leads from the storage before its batch to that after it.
func (n *acceptorNode) writes(w proof.Write, _ none) {
	proof.Assert("a batch has one record", w.Count == 1)
	s := n.after(w.Seq - 1)
	var legal bool
	switch r := w.Record.(type) {
	case JoinRecord:
		legal = r.New == (s.standing == Silent)
		s = AcceptorStorage{}
		if r.New {
			proof.Assert("an acceptor that joins has never promised", n.hasNeverPromised(w.Seq-1))
			s.standing = Voting
		}
	case PromiseRecord:
		legal = s.standing == Voting && isBelow(s.promised, r.Ballot)
		s.promised = r.Ballot
	case VoteRecord:
		legal = s.standing == Voting && !isBelow(r.Vote.Ballot, s.promised) && isBelow(s.vote.Ballot, r.Vote.Ballot)
		s.promised = r.Vote.Ballot
		s.vote = r.Vote
	case DecisionRecord:
		legal = s.standing == Silent
		s = AcceptorStorage{standing: Informed, vote: Vote{Value: r.Value}}
	}
	proof.Assert("a record may follow the earlier ones", legal)
	proof.Assert("each record leads to the next state", s == n.after(w.Seq))
}

// sends says that a message is true by the time that it may leave.
func (n *acceptorNode) sends(s machine.Send, _ none) {
	if s.After <= n.Synced {
		isTrue(n.Epochs, n.ID, s.Message)
		return
	}
	then := n.after(s.After)
	proof.Assert("an acceptor's message waits for a batch in flight", s.After <= n.Issued)
	switch m := s.Message.(type) {
	case Promise:
		proof.Assert("a Promise waits for its record", then.standing == Voting && then.promised == m.Ballot &&
			then.vote == m.Vote && isBelow(m.Vote.Ballot, m.Ballot) && isBegun(n.Epochs, m.Ballot))
	case Accepted:
		proof.Assert("an Accepted waits for its record", then.vote.Ballot == m.Ballot && m.Ballot != Ballot{})
	default:
		isTrue(n.Epochs, n.ID, s.Message)
	}
}

//proof:loop (*Acceptor).inquire 1
func inquiries(out *machine.Output) {
	proof.Each(0, len(out.Sends), func(i int) {
		proof.Assert("all messages are inquiries", out.Sends[i].Message == Inquiry{} && out.Sends[i].After == 0)
	})
}

func (n *acceptorNode) recovered(out *machine.Output) {
	proof.Assert("an acceptor's recovery writes nothing", len(out.Records) == 0)
	n.future = newFuture(*n.Storage)
}

func (n *acceptorNode) stepped(in machine.Input, out *machine.Output) {
	// The assumption about Join excuses a lost promise, so the code must drop none unasked.
	if len(out.Records) > 0 {
		request, _ := in.(machine.Request)
		r, joins := out.Records[0].(JoinRecord)
		proof.Assert("an acceptor joins only as it was asked to", !joins || request.Op == Join(r))
	}
	n.future = n.note(out, n.Machine.state)
}

// synced applies the rule of a record: a write takes effect when it is durable.
func (n *acceptorNode) synced(w proof.Write) {
	proof.Use("TypeOK", "VotesAreProposed")
	switch r := w.Record.(type) {
	case PromiseRecord:
		proof.Rule(`Phase1b($1, Number($2))`, n.ID, r.Ballot)
	case VoteRecord:
		proof.Rule(`Phase2b($1, Number($2), Number($2))`, n.ID, r.Vote.Ballot)
	}
}
