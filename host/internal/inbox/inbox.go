// Package inbox queues what waits for a group's goroutine, which takes all of it at once.
package inbox

import (
	"slices"
	"sync"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Kind is the type of an Event.
type Kind uint8

// The kinds of Event, each with the fields that it uses.
const (
	Receive     Kind = iota // From, Message, Size
	ReceivePart             // like Receive, and Blob, Gap
	Request                 // ID, Op
	Decide                  // ID, Choose
	Inspect                 // Inspect
	Summarize               // none
	FireEarly               // Timer
)

// Event is something that waits for a group's goroutine.
type Event struct {
	Kind Kind

	From    machine.NodeID
	Message machine.Message
	// Size is that of the encoded message. An event whose Size is 0 is never dropped.
	Size int
	// Blob is the blob of which the message has brought a part. Gap means that the part
	// was not kept, because it would leave a gap.
	Blob machine.Blob
	Gap  bool

	ID      machine.RequestID
	Op      machine.Op
	Choose  func(machine.Machine) machine.Op
	Inspect func(machine.Machine)
	Timer   func(machine.Machine) machine.Timer
}

// maxBytes and maxEvents bound the messages queued for a group whose disk is stalled.
// Further messages are dropped, as a network may do. The count matters for tiny
// messages, whose events are many times their size.
const (
	maxBytes  = 128 << 20
	maxEvents = 1 << 18
)

// Inbox is safe for concurrent use.
type Inbox struct {
	rt *sched.Scheduler
	// wake has a value if something came since the last Take.
	wake chan struct{}

	mu      sync.Mutex
	events  []Event
	bytes   int // of the messages among the events
	durable machine.Seq
	closed  bool
}

// New returns an empty Inbox.
func New(rt *sched.Scheduler) *Inbox { return &Inbox{rt: rt, wake: make(chan struct{}, 1)} }

// Put adds an event. It returns false if the Inbox is closed, or has no room for a
// message.
func (b *Inbox) Put(e Event) bool {
	b.mu.Lock()
	if b.closed || e.Size != 0 && b.full() {
		b.mu.Unlock()
		return false
	}
	if e.Size > 0 {
		b.rt.Observe(sched.Inbox, b.bytes) // the bound does not cover the newest message
	}
	b.events = append(b.events, e)
	b.bytes += e.Size
	b.mu.Unlock()
	b.signal()
	return true
}

func (b *Inbox) full() bool { return b.bytes >= b.rt.Scale(maxBytes) || len(b.events) >= maxEvents }

// RequestSummary puts a Summarize event.
func (b *Inbox) RequestSummary() { b.Put(Event{Kind: Summarize}) }

// Persisted records that all batches up to seq are durable.
func (b *Inbox) Persisted(seq machine.Seq) {
	b.mu.Lock()
	b.durable = seq
	b.mu.Unlock()
	b.signal()
}

// Durable returns the last batch that is durable.
func (b *Inbox) Durable() machine.Seq {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.durable
}

func (b *Inbox) signal() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// Wake returns a channel that has a value after Put or Persisted.
func (b *Inbox) Wake() <-chan struct{} { return b.wake }

// Take returns the queued events and the last durable batch. It uses the memory of spare
// for the next events.
func (b *Inbox) Take(spare []Event) ([]Event, machine.Seq) {
	b.mu.Lock()
	defer b.mu.Unlock()
	events := b.events
	b.events = spare[:0]
	b.bytes = 0
	return events, b.durable
}

// TakeInspections returns the queued events of the kind Inspect, and leaves the others.
func (b *Inbox) TakeInspections() (taken []Event) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.events = slices.DeleteFunc(b.events, func(e Event) bool {
		if e.Kind == Inspect {
			taken = append(taken, e)
		}
		return e.Kind == Inspect
	})
	return taken
}

// Close refuses further events, and returns those that were not taken.
func (b *Inbox) Close() []Event {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	events := b.events
	b.events = nil
	return events
}

// TrackResources tells a simulation what an idle group must have given back.
func (b *Inbox) TrackResources(stopped <-chan struct{}) {
	b.rt.Track("bytes in a group's inbox", stopped, func() int { return b.bytes })
}
