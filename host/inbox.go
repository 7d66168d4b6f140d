package host

import (
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// eventKind is the type of an event.
type eventKind uint8

const (
	receive eventKind = iota
	arrive            // receive, with a part of a blob
	request
	decide
	call
	summarize
	expire
)

// event is something that waits for a group's goroutine.
type event struct {
	kind eventKind
	// from and message belong to receive and arrive, blob and missing to arrive,
	// id and op to request, id and choose to decide, do to call, and timer to
	// expire.
	from    machine.NodeID
	message machine.Message
	size    int // of the encoded message
	blob    machine.Blob
	missing bool // the part was not kept, because it leaves a gap
	id      machine.RequestID
	op      machine.Op
	choose  func(machine.Machine) machine.Op
	do      func(machine.Machine)
	timer   func(machine.Machine) machine.Timer
}

// inbox is what waits for a group's goroutine, which takes all of it at once.
type inbox struct {
	rt      *sched.Scheduler
	mu      sync.Mutex
	events  []event
	bytes   int // of the messages among them
	durable machine.Seq
	closed  bool
	// wake has a value if something came since the last take.
	wake chan struct{}
}

// inboxBytes and inboxEvents bound the messages queued for a group whose disk is
// stalled. Further messages are dropped, as a network may do. The count matters
// for tiny messages, whose events are many times their size.
const inboxBytes, inboxEvents = 128 << 20, 1 << 18

// put adds an event. It returns false if the group has stopped, or if too much
// waits for it.
func (b *inbox) put(e event) bool {
	b.mu.Lock()
	taken := !b.closed && (e.size == 0 || b.bytes < b.rt.Scale(inboxBytes) && len(b.events) < inboxEvents)
	if taken {
		b.events = append(b.events, e)
		b.bytes += e.size
		if e.size > 0 {
			b.rt.Observe(sched.Inbox, b.bytes-e.size)
		}
	}
	b.mu.Unlock()
	if taken {
		b.signal()
	}
	return taken
}

// persisted records that all batches up to seq are durable.
func (b *inbox) persisted(seq machine.Seq) {
	b.mu.Lock()
	b.durable = seq
	b.mu.Unlock()
	b.signal()
}

// lastDurable returns the last batch that is durable.
func (b *inbox) lastDurable() machine.Seq {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.durable
}

func (b *inbox) signal() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// take returns the events that came, and uses the memory of spare for the next
// ones.
func (b *inbox) take(spare []event) ([]event, machine.Seq) {
	b.mu.Lock()
	defer b.mu.Unlock()
	events := b.events
	b.events, b.bytes = spare[:0], 0
	return events, b.durable
}

// close refuses further events and returns those that were not taken.
func (b *inbox) close() []event {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	events := b.events
	b.events = nil
	return events
}
