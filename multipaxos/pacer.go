package multipaxos

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// Pacer implements machine.Paced.
func (n *Node) Pacer() machine.Pacer { return &pacer{n: n} }

const (
	// maxUnanswered bounds the requests that a pacer remembers for one follower.
	maxUnanswered = 1024
	// maxDelay is for how many heartbeat intervals responses may be stale. After
	// that, the requests that they were matched with are probably lost. Intervals
	// without a response do not count: the link is busy, maybe with another group.
	maxDelay = 10
)

// pacer matches each Accepted with its request: an Accept with entries, or a
// heartbeat that asks. The leader takes an Accepted without progress for the
// response to its latest heartbeat, and repeats all entries in flight. If a round
// trip takes longer than the heartbeat interval, that is wrong, and each copy
// makes the round trip longer.
type pacer struct {
	n      *Node
	ballot paxos.Ballot
	links  []link // of the followers in this ballot
}

type link struct {
	to machine.NodeID
	flow
}

// flow is what a pacer knows about the requests to one follower.
type flow struct {
	// unanswered has, for each request in order, the slot after the last one that
	// was sent until then.
	unanswered []Index
	// superseded is how many of them precede the latest repetition.
	superseded int
	// delay counts the heartbeat intervals with a stale response since the latest
	// progress or repetition. stale means that the current interval has one.
	delay int
	stale bool
}

func (w *flow) expect(next Index) {
	if len(w.unanswered) >= maxUnanswered {
		*w = flow{}
	}
	w.unanswered = append(w.unanswered, next)
}

// forget removes the oldest n requests.
func (w *flow) forget(n int) {
	w.unanswered, w.superseded = w.unanswered[n:], max(w.superseded-n, 0)
}

// follower returns nil unless this node leads that one.
func (p *pacer) follower(id machine.NodeID) (*follower, *flow) {
	if p.n.lead == nil {
		return nil, nil
	}
	if p.ballot != p.n.promised {
		p.ballot, p.links = p.n.promised, nil
	}
	f := p.n.lead.follower(id)
	if f == nil {
		return nil, nil
	}
	at := slices.IndexFunc(p.links, func(l link) bool { return l.to == id })
	if at < 0 {
		at = len(p.links)
		p.links = append(p.links, link{to: id})
	}
	return f, &p.links[at].flow
}

func (p *pacer) Sending(to machine.NodeID, m machine.Message) bool {
	f, w := p.follower(to)
	if f == nil {
		return false
	}
	switch m := m.(type) {
	case Accept:
		if len(m.Entries) > 0 {
			w.expect(m.last() + 1)
		}
	case Heartbeat:
		if !m.Ask {
			return p.spare(f, m.Round)
		}
		w.expect(f.next)
		if w.stale {
			w.delay, w.stale = w.delay+1, false
		}
	}
	return false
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
// it covers all entries that were sent before its request, or these have been
// repeated since.
func (p *pacer) Receiving(from machine.NodeID, m machine.Message) bool {
	a, ok := m.(Accepted)
	if !ok {
		return false
	}
	f, w := p.follower(from)
	if f == nil || a.Ballot != p.ballot || len(w.unanswered) == 0 {
		return false
	}
	if a.Life != f.life {
		*w = flow{}
		return false
	}
	if a.Last > f.match {
		// New slots identify the request. Earlier requests or their responses are lost.
		w.forget(max(slices.Index(w.unanswered, a.Last+1), 0))
		if a.After == 0 {
			w.delay, w.stale = 0, false
		}
	}
	showsLoss := w.superseded == 0 && a.Last+1 < w.unanswered[0]
	w.forget(1)
	if repeats := f.late && a.After == 0 && a.Last == f.match; !repeats {
		return false
	}
	if w.stale = !showsLoss && w.delay < maxDelay; !w.stale {
		w.delay, w.superseded = 0, len(w.unanswered)
	}
	return w.stale
}
