package assumed

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// raftNode is the core of a raft.Node.
type raftNode struct {
	*hosted
	protocol machine.Protocol
	machine  *raft.Node
}

func (n raftNode) recovered(s start) {
	n.checkConfig()
	n.checkStorage(s)
}

func (n raftNode) checkConfig() {
	id := n.place.Identity.Node
	_, hasLeases := n.protocol.(*raft.Leased)
	n.scope(NoLeases, !hasLeases)

	// A node without storage has the members of its Config.
	fresh := n.protocol.Recover(id, n.protocol.Empty(id), new(machine.Output)).(*raft.Node)
	first := fresh.Membership().Members
	n.scope(NoWitnesses, !hasWitness(first))

	if joins := len(first) == 0; !joins {
		n.checkFirstNodes(fmt.Sprint(first))
	}
}

func hasWitness(members []replog.Member) bool {
	return slices.ContainsFunc(members, func(m replog.Member) bool { return m.Kind == replog.Witness })
}

func (n raftNode) stepping(in machine.Input) {
	request, isRequest := in.(machine.Request)
	if !isRequest {
		return
	}
	switch op := request.Op.(type) {
	case raft.ChangeMembers:
		n.scope(NoWitnesses, !hasWitness(op.Members))
	case raft.Read:
		n.require(NewReadIDs, !n.node.reads[request.ID], "a second read has the ID %d", request.ID)
		n.node.reads[request.ID] = true
	case raft.Propose:
		n.checkProposals(request.ID, 1, n.waiting())
	case raft.ProposeAll:
		n.checkProposals(request.ID, uint64(len(op.Data)), n.waiting())
	}
}

// waiting returns the IDs of the proposals that wait at the node.
func (n raftNode) waiting() (ids []machine.RequestID) {
	for _, p := range n.machine.Proposals() {
		ids = append(ids, p.ID)
	}
	return ids
}

func (n raftNode) stepped(out *machine.Output) {
	last, _ := n.machine.Last()
	largest := max(uint64(n.machine.Term()), last, n.machine.Round())
	n.require(SmallCounters, largest < 1<<62, "a term, an index or a round is %d", largest)

	for _, r := range out.Records {
		appended, _ := r.(raft.Append)
		for _, e := range appended.Entries {
			if e.Kind == raft.Members {
				n.checkEncoding(e.Data)
			}
		}
	}
}

func (n raftNode) checkEncoding(data string) {
	c, err := raft.DecodeConfiguration(data)
	byID := func(a, b replog.Member) int { return cmp.Compare(a.ID, b.ID) }
	isOrdered := slices.IsSortedFunc(c.Old, byID) && slices.IsSortedFunc(c.New, byID)
	n.require(TrueEncoding, err == nil && isOrdered && c.Data() == data, "it stores the members %q, which decode to %v with the error %v", data, c, err)
}
