package explore

import (
	"encoding/binary"
	"sync"

	"github.com/tenet-go/tenet/tla/value"
)

// mostParts is how many parts are remembered. When there are more, all are
// forgotten.
const mostParts = 1 << 12

// Remembering returns the abstraction with a cache of the parts of recent
// nodes. It speeds up drivers that map the state after each step, because a
// step changes few nodes.
func (a *Abstraction) Remembering() *Abstraction {
	type site struct {
		node   *Node
		inbox  *posted // the first of the envelopes, nil if there is none
		length int
	}
	var mu sync.Mutex
	known := map[site]value.Value{}
	same := *a
	same.Node = func(n *Node, inbox Inbox) value.Value {
		at := site{node: n, length: len(inbox.list)}
		if at.length > 0 {
			at.inbox = &inbox.list[0]
		}
		mu.Lock()
		part, ok := known[at]
		mu.Unlock()
		if ok {
			return part
		}
		part = a.Node(n, inbox)
		mu.Lock()
		defer mu.Unlock()
		if len(known) >= mostParts {
			clear(known)
		}
		known[at] = part
		return part
	}
	return &same
}

// Remembering returns the system with a cache of recent node steps. It speeds
// up drivers that list all transitions after each step, because a step changes
// few nodes. It is not safe for concurrent use.
func (s *System) Remembering() *System {
	same := *s
	same.tried = map[trial]*Step{}
	return &same
}

// mostTrials is how many steps are remembered. When there are more, all are
// forgotten.
const mostTrials = 1 << 12

// trial is an event that was tried at a node.
type trial struct {
	node  *Node
	event string
}

// step lets an event happen at a node, like Node.Step.
func (s *System) step(n *Node, e Event) *Step {
	if s.tried == nil {
		return n.Step(s.Protocol, e)
	}
	at := trial{n, string(e.appendTo(nil))}
	step, known := s.tried[at]
	if !known {
		if len(s.tried) >= mostTrials {
			clear(s.tried)
		}
		step = n.Step(s.Protocol, e)
		s.tried[at] = step
	}
	return step
}

// appendTo appends what tells the event from others at its node.
func (e Event) appendTo(b []byte) []byte {
	b = append(b, byte(e.Kind))
	switch e.Kind {
	case Deliver, Drop:
		return e.Envelope.AppendTo(b)
	case Fire:
		return e.Timer.AppendTo(b)
	case Ask:
		return e.Request.Op.AppendTo(binary.AppendUvarint(b, uint64(e.Request.ID)))
	case Crash:
		return binary.AppendUvarint(b, uint64(e.Kept))
	case Flush, Persist, Recover, Tick:
	}
	return b
}
