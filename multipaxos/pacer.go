package multipaxos

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// Pacer implements machine.Paced.
func (n *Node) Pacer() machine.Pacer { return &pacer{n: n} }

const (
	// maxUnanswered bounds the requests that a pacer remembers for one follower.
	maxUnanswered = 1024
	// maxIdle is that bound for a follower that has all entries. Older requests
	// are probably lost, and each would delay the repetition of a lost entry by
	// one heartbeat.
	maxIdle = 10
)

// pacer matches each Accepted with its request: an Accept with entries, or a
// heartbeat that asks. The leader takes an Accepted without progress for the
// response to its latest heartbeat, and repeats all entries in flight. If a round
// trip takes longer than the heartbeat interval, that is wrong, and each copy
// makes the round trip longer.
type pacer struct {
	n      *Node
	ballot paxos.Ballot
	// unanswered has, for each request in order, the slot after the last one that
	// was sent until then.
	unanswered map[machine.NodeID][]Index
}

func (p *pacer) follower(id machine.NodeID) *follower {
	if p.n.lead == nil {
		return nil
	}
	if p.unanswered == nil || p.ballot != p.n.promised {
		p.ballot, p.unanswered = p.n.promised, map[machine.NodeID][]Index{}
	}
	return p.n.lead.follower(id)
}

func (p *pacer) Sending(to machine.NodeID, m machine.Message) bool {
	f := p.follower(to)
	if f == nil {
		return false
	}
	switch m := m.(type) {
	case Accept:
		if len(m.Entries) > 0 {
			p.expect(f, m.last()+1)
		}
	case Heartbeat:
		if !m.Ask {
			return p.spare(f, m.Round)
		}
		p.expect(f, f.next)
	}
	return false
}

func (p *pacer) expect(f *follower, next Index) {
	requests := p.unanswered[f.id]
	if silent := f.sending == Probe && !f.active; silent || len(requests) >= maxUnanswered {
		requests = nil
	}
	p.unanswered[f.id] = append(requests, next)
}

// spare reports whether other followers that have answered the previous round
// are a quorum. Among those that have, lower IDs are preferred.
func (p *pacer) spare(f *follower, round uint64) bool {
	others, late := p.n.lead.self, f.round+1 < round
	for i := range p.n.lead.followers {
		if g := &p.n.lead.followers[i]; g.round+1 >= round && (g.id < f.id || late) {
			others |= g.self
		}
	}
	return p.n.roster.nodes.Phase2(others)
}

// Receiving reports an Accepted as stale if it would cause a repetition, although
// it covers all entries that were sent before its request. After a sign of a lost
// message, the requests so far cannot be matched.
func (p *pacer) Receiving(from machine.NodeID, m machine.Message) bool {
	a, ok := m.(Accepted)
	if !ok {
		return false
	}
	f := p.follower(from)
	requests := p.unanswered[from]
	if f == nil || a.Ballot != p.ballot || len(requests) == 0 {
		return false
	}
	if a.Life != f.life || a.After != 0 || a.Last+1 < requests[0] {
		delete(p.unanswered, from)
		return false
	}
	if requests = requests[1:]; a.Last+1 >= f.next {
		requests = requests[max(len(requests)-maxIdle, 0):]
	}
	p.unanswered[from] = requests
	return f.late && a.Last == f.match
}
