package register

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// nextBallot is a ballot for the next client, or for the same one if the current ballot
// fails. A node begins it while it waits for votes, unless it was overtaken. So a node
// that alone uses a register needs one phase for a request: the other has ended with the
// request before.
//
// The zero nextBallot is none.
type nextBallot struct {
	ballot  paxos.Ballot
	found   paxos.Vote // the highest vote that was promised with
	answers quorum.Set
}

// usable reports whether nobody has begun a higher ballot, as far as n knows.
func (b *nextBallot) usable(n *Node) bool {
	return b.ballot != (paxos.Ballot{}) && b.ballot == n.acceptor.Promised() && b.ballot.Round > n.heard
}

// mayPrepareNext reports whether the node waits for votes without a rival, and has no
// next ballot yet.
func (n *Node) mayPrepareNext() bool {
	return n.phase == accepting && n.failed == 0 && n.next.ballot == paxos.Ballot{} && n.acceptor.Promised() == n.ballot
}

// prepareNext begins the next ballot (action PrepareNext in spec/paxos/Register.tla). It is
// called after the step that has asked for votes, and before its messages and records
// leave: so both ballots share them.
func (n *Node) prepareNext(out *machine.Output) {
	if !n.mayPrepareNext() {
		return
	}
	out.Action = ActionPrepareNext
	n.next = nextBallot{ballot: paxos.Ballot{Round: n.ballot.Round + 1, Proposer: n.id}}
	n.record(out, paxos.PromiseRecord{Ballot: n.next.ballot})
	n.broadcast(paxos.Prepare{Ballot: n.next.ballot}, out)
}

// countNext notes a promise for the next ballot.
func (n *Node) countNext(from machine.NodeID, m paxos.Promise, out *machine.Output) {
	if answers := n.nodes.Add(n.next.answers, from); answers != n.next.answers {
		out.Action = ActionCountPromise
		n.next.answers = answers
		if m.Vote.Ballot.Compare(n.next.found.Ballot) > 0 {
			n.next.found = m.Vote
		}
	}
}

// useNext makes the next ballot the current one.
func (n *Node) useNext(out *machine.Output) {
	n.phase, n.ballot, n.heard, n.answers, n.found = preparing, n.next.ballot, 0, n.next.answers, n.next.found
	n.next = nextBallot{}
	if vote := n.acceptor.Vote(); vote.Ballot.Compare(n.found.Ballot) > 0 {
		n.found = vote
	}
	if n.nodes.Add(n.answers, n.id) == n.answers {
		out.SetTimer(n.timer())
		n.goOn(out)
	}
}
