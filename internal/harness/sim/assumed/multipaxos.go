package assumed

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
)

// multiPaxosNode is the core of a multipaxos.Node.
type multiPaxosNode struct {
	*hosted
	protocol machine.Protocol
	machine  *multipaxos.Node
}

func (n multiPaxosNode) recovered(s start) {
	_, hasLeases := n.protocol.(*multipaxos.Leased)
	n.scope(NoLeases, !hasLeases)

	// A node without storage has the members and the life of its Config.
	id := n.place.Identity.Node
	fresh := n.protocol.Recover(id, n.protocol.Empty(id), new(machine.Output)).(*multipaxos.Node)
	isFounder := fresh.Life() == 0
	n.scope(NoJoin, isFounder)
	if isFounder {
		n.checkFirstNodes(fresh.Roster().Nodes().Encode())
	}

	n.checkStorage(s)
}

func (n multiPaxosNode) stepping(in machine.Input) {
	request, isRequest := in.(machine.Request)
	if !isRequest {
		return
	}
	_, isChange := request.Op.(multipaxos.Change)
	n.scope(NoChange, !isChange)

	switch op := request.Op.(type) {
	case multipaxos.Propose:
		n.checkProposals(request.ID, 1, n.waiting())
	case multipaxos.ProposeAll:
		n.checkProposals(request.ID, uint64(len(op.Data)), n.waiting())
	}
}

// waiting returns the IDs of the proposals that wait at the node.
func (n multiPaxosNode) waiting() (ids []machine.RequestID) {
	for _, p := range n.machine.Proposals() {
		ids = append(ids, p.ID)
	}
	return ids
}

func (n multiPaxosNode) stepped(*machine.Output) {
	largest := max(n.machine.Last(), n.machine.Round())
	round := n.machine.Promised().Round
	n.require(SmallCounters, largest < 1<<62 && round < 1<<63, "a slot or a round of reads is %d, and the round of its ballot %d", largest, round)
}
