package raft

import "github.com/tenet-go/tenet/machine"

// Pacer implements machine.Paced.
func (n *Node) Pacer() machine.Pacer { return &pacer{n: n} }

type pacer struct {
	n *Node
	// last is the latest AppendResponse. notice is the response to the latest
	// request that had only a new commit index, until it has been dropped.
	last, notice AppendResponse
	// end is the last index of the latest request with entries.
	end Index
}

// Redundant implements machine.Dropper. It reports a repeated acknowledgment if
// the request had only a new commit index. That is a quarter of the messages for
// a single entry. The leader may be waiting for any other repetition: a transfer
// begins with one.
func (p *pacer) Redundant(_ machine.NodeID, m machine.Message) bool {
	r, ok := m.(AppendResponse)
	if !ok {
		return false
	}
	if r == p.last && p.last == p.notice {
		p.notice = AppendResponse{}
		return true
	}
	p.last = r
	return false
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

// Receiving reports no message as stale. It records requests for Redundant.
func (p *pacer) Receiving(_ machine.NodeID, m machine.Message) bool {
	r, _ := m.(AppendRequest)
	if decoded, ok := m.(*AppendRequest); ok {
		r = *decoded
	}
	if len(r.Entries) > 0 {
		p.end = r.PrevIndex + Index(len(r.Entries))
	} else if r.PrevIndex == p.end && p.n.commitIndex < p.end && p.end <= r.Commit && p.n.log.matches(p.end, r.PrevTerm) {
		p.notice = AppendResponse{Term: r.Term, Index: r.PrevIndex}
	}
	return false
}
