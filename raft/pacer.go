package raft

import "github.com/tenet-go/tenet/machine"

// Pacer implements machine.Paced.
func (n *Node) Pacer() machine.Pacer { return &pacer{n: n} }

type pacer struct {
	n *Node
	// last is the latest AppendResponse, and repeats counts its repetitions.
	last    AppendResponse
	repeats uint64
}

// Redundant implements machine.Dropper. It reports the first repetition of an
// acknowledgment of committed entries. That is the response to the message with
// the new commit index, and a quarter of the messages for a single entry.
func (p *pacer) Redundant(_ machine.NodeID, m machine.Message) bool {
	r, ok := m.(AppendResponse)
	if !ok {
		return false
	}
	if p.repeats++; r != p.last {
		p.last, p.repeats = r, 0
	}
	return p.repeats == 1 && !r.Rejected && r.Index <= p.n.commitIndex
}

// Sending reports a Heartbeat as spare if other followers that have answered the
// previous round are a quorum. Among those that have, lower IDs are preferred.
func (p *pacer) Sending(to machine.NodeID, m machine.Message) bool {
	h, ok := m.(Heartbeat)
	l := p.n.lead
	if !ok || l == nil || len(l.reads.Waiting) == 0 {
		return false
	}
	prompt := func(id machine.NodeID) bool {
		f := l.follower(id)
		return f == nil || f.Round+1 >= h.Round
	}
	late := !prompt(to)
	return p.n.quorum().Holds(func(id machine.NodeID) bool { return id == p.n.id || prompt(id) && (id < to || late) })
}

func (*pacer) Receiving(machine.NodeID, machine.Message) bool { return false }
