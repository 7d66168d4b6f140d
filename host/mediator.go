package host

import (
	"time"

	"github.com/tenet-go/tenet/machine"
)

// mediator is an Application that stands between its machine and the network. The
// machine sees only what a network may do anyway: messages that are
// late, lost or repeated. The group's goroutine calls the methods.
type mediator interface {
	// Outgoing returns what is sent in place of a message, or nil.
	Outgoing(to machine.NodeID, m machine.Message) machine.Message
	// Incoming returns what the machine receives, and a response to the sender.
	// Each may be nil.
	Incoming(from machine.NodeID, m machine.Message) (received, response machine.Message)
}

// postponer is an Application that knows when a timeout is premature.
type postponer interface {
	// Postpone returns how much longer a timer runs that is due, or 0.
	Postpone(machine.Timer) time.Duration
}

func (l *loop) outgoing(to machine.NodeID, m machine.Message) machine.Message {
	if l.mediator == nil {
		return m
	}
	return l.mediator.Outgoing(to, m)
}

// incoming returns what the machine receives of a message, or nil.
func (l *loop) incoming(from machine.NodeID, m machine.Message) machine.Message {
	if l.mediator == nil {
		return m
	}
	received, response := l.mediator.Incoming(from, m)
	if response != nil {
		l.pacing.send(from, response)
	}
	return received
}

func (l *loop) postponement(t machine.Timer) time.Duration {
	if p, ok := l.app.(postponer); ok {
		return p.Postpone(t)
	}
	return 0
}
