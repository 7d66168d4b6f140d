package loop

import (
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// Application is the part of host.Application that a Loop calls. It may also implement
// the following interfaces. Only the group's goroutine calls their methods.
type Application interface {
	Apply(machine.Command)
	Reply(machine.RequestID, machine.Result)
	Refused(machine.RequestID, machine.Op, machine.Machine)
	Stepped(machine.Machine)
}

// mediator is an Application that stands between its machine and the network. The
// machine sees only what a network may do anyway: messages that are late, lost or
// repeated.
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

// waker is an Application whose machine goes quiet when it is idle, and tells its peers
// to do the same.
type waker interface {
	// Wake reports whether the machine is quiet, and if so queues an input that wakes it.
	Wake(_ private.Key, m machine.Machine) (wasQuiet bool)
}

// sizer is an Application that knows which entries of a message its machine has already.
type sizer interface {
	// Unstored returns how many of the bytes of a message the machine may have to store.
	Unstored(_ private.Key, m machine.Machine, message machine.Message, bytes int) int
}
