package assumed

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
)

// The bounds of the register's proof.
const (
	maxRounds        = 9_000_000_000_000
	maxFailedBallots = 1_000_000_000_000
)

// registerNode is the core of a register.Node.
type registerNode struct {
	*hosted
	protocol machine.Protocol
	machine  *register.Node
}

func (n registerNode) recovered(s start) {
	// The proof covers a node that has lost all of its disk, but not an old copy.
	hasLostAll := s.hadFault && s.isEmpty
	if !s.isFirst && !hasLostAll {
		n.checkRecovery(s)
	}
	if !s.isFirst {
		n.notePromise(s.former)
	}

	// A node without storage has the first nodes of its Protocol.
	id := n.place.Identity.Node
	first := n.protocol.Recover(id, n.protocol.Empty(id), new(machine.Output)).(*register.Node).Nodes()
	if first.Has(id) {
		n.checkFirstNodes(first.Encode())
	}
}

func (n registerNode) notePromise(in machine.Durable) {
	if in.(*paxos.AcceptorStorage).Promised() != (paxos.Ballot{}) {
		n.node.hasPromised = true
	}
}

func (n registerNode) stepping(in machine.Input) {
	n.notePromise(n.storage.Durable) // before a step can drop it
	request, _ := in.(machine.Request)
	if request.Op != (paxos.Join{New: true}) {
		return
	}
	// Any other node refuses the request.
	state := n.machine.Acceptor()
	if state.Standing() == paxos.Silent && n.machine.View().Ended == "" {
		// The nodes of a twin cluster rightly join as new ones.
		isNew := !n.node.hasPromised && n.storage.Synced()
		n.requireUnless(n.cluster.hasTwin, OneJoin, isNew, "it is asked to join as a new node, but has had storage before")
	}
}

func (n registerNode) stepped(*machine.Output) {
	state := n.machine.Acceptor()
	rounds := state.Promised().Round % register.EpochRounds
	failed := n.machine.View().Failed
	n.require(SmallCounters, rounds <= maxRounds && failed < maxFailedBallots, "its epoch has %d rounds, and its request %d failed ballots", rounds, failed)
}
