//go:build proof

package generated

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

var rules = proof.Rules{Config: "paxos/Proof.cfg", Constants: "Acceptors = Nat\nValues = Nat \\ {0}\nLast = 9"}

type member struct {
	proof.Node[*Protocol, *Node, *Storage]
	ghost int
}

type kind = proof.Kind[*member, int]

func sent(e proof.Envelope) {
	if m, ok := e.Message.(Known); ok {
		proof.Assert("a message has the number 1", m.Number == 1)
	}
}

func owner(step proof.Step, id machine.NodeID) proof.Owner {
	if step.Has("a") && step.Holds("a = $1", id) {
		return proof.Disk
	}
	return proof.Anyone
}

// faulty returns a kind whose clients ask for one fault.
func faulty(fault int) kind {
	return kind{
		Network: proof.Network{Sent: sent, Owner: owner},
		Expects: func(_ *member, in machine.Input) {
			if request, ok := in.(machine.Request); ok {
				proof.Assume("clients ask for one fault", request.Op == Op{Fault: fault})
			}
		},
		Invariant: func(n *member, _ int) {
			issued, acknowledged := n.Machine.journal.Counts()
			proof.Assert("the node is whole", !n.Machine.broken && n.Machine.protocol != nil)
			proof.Assert("the journal counts the batches", issued == n.Issued && acknowledged == n.Acknowledged)
		},
		MachineMemory: func(n *member) {
			proof.Own(n.Machine.list)
			proof.Own(n.Machine.records)
		},
		Stepped:    func(n *member, _ machine.Input, _ *machine.Output) { n.ghost = 1 },
		MaxRecords: 1,
		Records: proof.Outputs[*member, int, proof.Write]{
			Ruled: proof.List(Known{}),
			Rule: func(_ *member, w proof.Write, _ int) {
				proof.Assert("a record has the number 1", w.Record.(Known).Number == 1)
			},
		},
		Messages: proof.Outputs[*member, int, machine.Send]{
			Ruled: proof.List(Known{}),
			Rule:  func(_ *member, s machine.Send, _ int) { sent(proof.Envelope{Message: s.Message}) },
		},
		Replies: proof.Outputs[*member, int, machine.Reply]{Harmless: proof.List(Known{})},
		Errors:  proof.Outputs[*member, int, proof.Refusal]{Harmless: proof.List(proof.PlainError{})},
	}
}

//proof:node
func sound() kind { return faulty(noFault) }
