package benor

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// The actions of spec/benor/BenOr.tla.
const (
	ActionPropose        machine.Action = "Propose"
	ActionCount          machine.Action = "Count"
	ActionFlip           machine.Action = "Flip"
	ActionCatchUp        machine.Action = "CatchUp"
	ActionPersist        machine.Action = "Persist"
	ActionResend         machine.Action = "Resend"
	ActionRepeatDecision machine.Action = "RepeatDecision"
	ActionRecover        machine.Action = "Recover"
)

// Node is the machine of one node. Its state has a constant size: it counts
// only the votes of its current phase, and has at most one write in flight.
type Node struct {
	id       machine.NodeID
	protocol *Protocol // never changes

	vote    Vote       // the latest; it is sent once it is durable
	heard   quorum.Set // the nodes whose votes in this phase were counted
	seen    uint8      // bit v is set if one of these votes has the value v
	writing Vote       // the record in flight, or the zero Vote
	journal machine.Journal
}

// Step processes an input.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		switch op := in.Op.(type) {
		case Propose:
			n.propose(op.Value, out)
		case Flip:
			n.flip(op.Value, out)
		}
	case machine.Receive:
		m, _ := in.Message.(Vote)
		switch {
		case !m.valid() || !n.protocol.nodes.Has(in.From) || m.Round == maxRound && m.Phase != Decided:
		case n.vote.Phase == Decided:
			n.repeatDecision(in.From, m, out)
		case n.vote.Before(m):
			n.catchUp(in.From, m, out)
		case !m.Before(n.vote):
			n.count(in.From, m, out)
		}
	case machine.Fire:
		n.resend(out)
	case machine.Persisted:
		n.persist(in.Seq, out)
	}
}

// propose begins round 1 (action Propose in spec/benor/BenOr.tla).
func (n *Node) propose(v Value, out *machine.Output) {
	if n.vote == (Vote{}) && v.binary() {
		out.Action = ActionPropose
		n.cast(Vote{1, Report, v}, out)
	}
}

// count counts a vote of the current phase, and ends the phase at a majority
// (action Count in spec/benor/BenOr.tla).
func (n *Node) count(from machine.NodeID, m Vote, out *machine.Output) {
	heard := n.protocol.nodes.Add(n.heard, from)
	if heard == n.heard || n.NeedsCoin() {
		return
	}
	out.Action = ActionCount
	n.heard, n.seen = heard, n.seen|1<<m.Value
	switch {
	case !n.protocol.nodes.Phase1(n.heard):
	case m.Phase == Confirm && n.seen == 1<<Abstain: // wait for Flip
	case n.seen == 1<<m.Value:
		n.cast(Vote{m.Round, m.Phase + 1, m.Value}, out)
	case m.Phase != Confirm:
		n.cast(Vote{m.Round, m.Phase + 1, Abstain}, out)
	// Another node may have decided the value that was confirmed.
	case n.Saw(Yes):
		n.cast(Vote{m.Round + 1, Report, Yes}, out)
	default:
		n.cast(Vote{m.Round + 1, Report, No}, out)
	}
}

// flip begins the next round with a random value (action Flip in
// spec/benor/BenOr.tla).
func (n *Node) flip(v Value, out *machine.Output) {
	if n.NeedsCoin() && v.binary() {
		out.Action = ActionFlip
		n.cast(Vote{n.vote.Round + 1, Report, v}, out)
	}
}

// catchUp copies the vote of a node that is ahead, so that no node has to keep
// old or early messages (action CatchUp in spec/benor/BenOr.tla). The votes that
// justify the original also justify the copy.
func (n *Node) catchUp(from machine.NodeID, m Vote, out *machine.Output) {
	out.Action = ActionCatchUp
	n.cast(m, out)
	if m.Phase != Decided {
		n.heard, n.seen = n.protocol.nodes.Add(0, from), 1<<m.Value
	}
}

// cast enters the phase of v. If a write is in flight, persist writes the
// latest vote after it, and votes in between are never sent.
func (n *Node) cast(v Vote, out *machine.Output) {
	n.vote, n.heard, n.seen = v, 0, 0
	if n.writing == (Vote{}) {
		n.write(out)
	}
}

func (n *Node) write(out *machine.Output) {
	n.writing = n.vote
	out.Persist(n.journal.Next(), n.vote)
	out.StopTimer(ResendTimer{})
}

// persist sends a vote that has become durable (action Persist in
// spec/benor/BenOr.tla). So a node that restarts never contradicts itself.
func (n *Node) persist(seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersist
	n.journal.Acknowledge(seq)
	durable := n.writing
	n.writing = Vote{}
	n.announce(durable, out)
	if durable != n.vote {
		n.write(out)
	}
}

// announce sends a durable vote to all nodes, including this one.
func (n *Node) announce(v Vote, out *machine.Output) {
	for _, to := range n.protocol.nodes.Members() {
		out.Send(to, v, 0)
	}
	if v.Phase == Decided {
		out.Apply(v, 0)
	} else {
		out.SetTimer(ResendTimer{})
	}
}

// resend repeats the vote (action Resend in spec/benor/BenOr.tla).
func (n *Node) resend(out *machine.Output) {
	if n.vote != (Vote{}) && n.vote.Phase != Decided && n.writing == (Vote{}) {
		out.Action = ActionResend
		n.announce(n.vote, out)
	}
}

// repeatDecision responds to a node that is still voting (action RepeatDecision
// in spec/benor/BenOr.tla). So a decided node needs no timer.
func (n *Node) repeatDecision(from machine.NodeID, m Vote, out *machine.Output) {
	if from != n.id && m.Phase != Decided && n.writing == (Vote{}) {
		out.Action = ActionRepeatDecision
		out.Send(from, n.vote, 0)
	}
}

// NeedsCoin reports whether the node waits for a [Flip]: a majority has
// abstained in the last phase. Any other majority ends its phase at once.
func (n *Node) NeedsCoin() bool { return n.protocol.nodes.Phase1(n.heard) }

// Vote returns the node's latest vote, which may not be durable yet.
func (n *Node) Vote() Vote { return n.vote }

// Heard returns the nodes whose votes in the current phase were counted.
func (n *Node) Heard() []machine.NodeID { return n.protocol.nodes.Nodes(n.heard) }

// Saw reports whether a counted vote of the current phase has the value v.
func (n *Node) Saw(v Value) bool { return n.seen&(1<<v) != 0 }

// Describe returns the state in lines, for transcripts and pictures.
func (n *Node) Describe() []string {
	lines := []string{"vote: " + n.vote.String(), fmt.Sprint("counted: ", n.Heard())}
	for v := No; v <= Abstain; v++ {
		if n.Saw(v) {
			lines = append(lines, "saw: "+v.String())
		}
	}
	return lines
}

// Clone returns a copy.
func (n *Node) Clone() machine.Machine {
	clone := *n
	return &clone
}

// AppendTo appends the canonical encoding of the state to b.
func (n *Node) AppendTo(b []byte) []byte {
	b = wire.AppendUints(b, uint64(n.id), uint64(n.heard), uint64(n.seen))
	return n.journal.AppendTo(n.writing.AppendTo(n.vote.AppendTo(b)))
}
