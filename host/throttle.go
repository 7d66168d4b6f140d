package host

import (
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// Throttler is an Application that can apply backpressure. While it is
// throttled, the group drops each incoming machine.Bulk, but still responds to
// heartbeats.
type Throttler interface {
	// Throttled is called for each message, from goroutines other than the
	// group's.
	Throttled() bool
}

// Filter is an Application that can keep a node's messages from the machine.
type Filter interface {
	// Ignores is called for each message, from goroutines other than the group's.
	Ignores(from machine.NodeID) bool
}

// withholder is an Application that drops its machine's messages to some nodes.
type withholder interface {
	// Withholds is called for each message, in the group's goroutine.
	Withholds(_ private.Key, to machine.NodeID) bool
}

// throttle returns what the machine receives of a message, or nil.
func (g *Group) throttle(m machine.Message) machine.Message {
	if t, ok := g.app.(Throttler); !ok || !t.Throttled() {
		return m
	}
	g.rt.Reach(markThrottled)
	switch m := m.(type) {
	case machine.Bulk:
		return nil
	case machine.Express:
		// The rest would report the dropped entries, and have them sent again.
		part, _ := m.Express()
		return part
	}
	return m
}
