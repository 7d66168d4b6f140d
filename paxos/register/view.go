package register

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// View is what a node does for its client, for tests and tools.
type View struct {
	// Phase is "idle", "preparing", "holding", "accepting" or "entering", and Kind
	// "read", "change", "write", "delete" or "move".
	Phase, Kind string
	// Ballot is the current ballot, and Heard the highest round that was named in a
	// rejection in this phase, or 0.
	Ballot paxos.Ballot
	Heard  uint64
	// Failed is how many ballots for this request have failed.
	Failed uint64
	// Found is the highest vote that was promised with, and then what is proposed. Its
	// value is a Cell.
	Found paxos.Vote
	// Change names the change of a write. Before and After are the cells before and
	// after it. Included says whether what is proposed has the change.
	Change        paxos.Ballot
	Before, After string
	Included      bool
	// To is where a move goes.
	To Membership
	// Answers are the nodes that have answered in this phase.
	Answers []machine.NodeID
	// Next is the next ballot if it was begun already. NextFound is the highest vote
	// that it was promised with, by the nodes NextAnswers.
	Next        paxos.Ballot
	NextFound   paxos.Vote
	NextAnswers []machine.NodeID
	// Ended is the last state of a deleted register that is only in memory, or
	// "". See Protocol.Remembering.
	Ended string
}

var kinds = [...]string{"read", "change", "write", "delete", "move"}

// View returns what the node does for its client.
func (n *Node) View() View {
	return View{
		Phase: n.phase.String(), Kind: kinds[n.task.kind], Ballot: n.ballot, Heard: n.heard, Failed: n.failed, Found: n.found,
		Change: n.task.change, Before: n.task.before, After: n.task.after, Included: n.task.in, Answers: n.nodes.Nodes(n.answers),
		To: n.task.to, Next: n.next.ballot, NextFound: n.next.found, NextAnswers: n.nodes.Nodes(n.next.answers), Ended: n.ended,
	}
}
