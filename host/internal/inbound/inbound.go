// Package inbound turns what peers send to a group's machine into events of its inbox. It
// runs in the goroutines of the connections, so that the group's goroutine neither
// decodes messages nor waits for the disk.
package inbound

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/host/internal/blobs"
	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/inbox"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/machine"
)

var (
	markPart      = sched.NewMark("host: a part of a snapshot arrives")
	markRejected  = sched.NewMark("host: a snapshot arrives with a wrong checksum")
	markThrottled = sched.NewMark("host: a message arrives at a throttled group")
)

// warningInterval is the least time between two warnings about a peer's undecodable
// messages. Those that follow the first are seldom better.
const warningInterval = time.Hour

// Config connects a Receiver to its group.
type Config struct {
	Group   uint64
	Codec   machine.Codec
	Inbox   *inbox.Inbox
	Blobs   *blobs.Keeper
	Network control.Sender
	Logger  *slog.Logger
	// Destroyed reports whether a group's ID can never be used again.
	Destroyed func(group uint64) bool
	// Ignores and Throttled are the methods of host.Filter and host.Throttler, or nil.
	Ignores   func(from machine.NodeID) bool
	Throttled func() bool
}

// Receiver is safe for concurrent use.
type Receiver struct {
	rt     *sched.Scheduler
	config Config

	mu sync.Mutex
	// warned has the time of the last warning about each peer.
	warned map[machine.NodeID]time.Time
	// unwritten describes the last part that the disk has not taken, at the time unwrittenAt.
	unwritten   string
	unwrittenAt time.Time
}

// New returns the Receiver of a group.
func New(rt *sched.Scheduler, c Config) *Receiver {
	return &Receiver{rt: rt, config: c, warned: map[machine.NodeID]time.Time{}}
}

// Message passes a message to the machine, unless it is filtered out or undecodable.
func (r *Receiver) Message(from machine.NodeID, b []byte) {
	if r.config.Ignores != nil && r.config.Ignores(from) {
		return
	}
	m, ok := r.decode(from, b)
	if !ok {
		return
	}
	m = r.throttle(m)
	if m == nil {
		return
	}
	r.config.Inbox.Put(inbox.Event{Kind: inbox.Receive, From: from, Message: m, Size: len(b)})
}

// throttle returns what the machine receives of a message, or nil.
func (r *Receiver) throttle(m machine.Message) machine.Message {
	if r.config.Throttled == nil || !r.config.Throttled() {
		return m
	}
	r.rt.Reach(markThrottled)
	switch m := m.(type) {
	case machine.Bulk:
		return nil
	case machine.Express:
		// The rest would report the dropped entries, and have them sent again.
		urgent, _ := m.Express()
		return urgent
	}
	return m
}

func (r *Receiver) decode(from machine.NodeID, b []byte) (machine.Message, bool) {
	m, err := r.config.Codec.DecodeMessage(b)
	if err != nil {
		r.warnUndecodable(from, err)
		return nil, false
	}
	return m, true
}

func (r *Receiver) warnUndecodable(from machine.NodeID, err error) {
	now := r.rt.Now()
	r.mu.Lock()
	last, warned := r.warned[from]
	if warned && now.Sub(last) < warningInterval {
		r.mu.Unlock()
		return
	}
	// An old warning suppresses nothing, and may be about a peer that has left.
	maps.DeleteFunc(r.warned, func(_ machine.NodeID, at time.Time) bool {
		return now.Sub(at) >= warningInterval
	})
	r.warned[from] = now
	r.mu.Unlock()
	r.config.Logger.Warn("dropping undecodable messages: "+
		"the peer may run another version, or have other settings",
		"group", r.config.Group, "from", from, "error", err)
}

// Part makes the bytes that came with a message durable, and then passes the message to
// the machine.
func (r *Receiver) Part(from machine.NodeID, message, body []byte) {
	c := &r.config
	m, ok := r.decode(from, message)
	if !ok {
		return
	}
	withPart, ok := m.(machine.PartMessage)
	if !ok || withPart.Part().Length != uint64(len(body)) {
		c.Logger.Warn("dropped a message whose attachment does not match it",
			"group", c.Group, "from", from, "message", m, "bytes", len(body))
		return
	}
	r.rt.Reach(markPart)
	part := withPart.Part()

	// The storage names the blob only after the machine has handled the part. The group's
	// goroutine releases the blob then.
	c.Blobs.Hold(part.Blob)
	err := c.Blobs.Store.WritePart(part, body)
	// A part that would leave a gap is not kept. The machine is still notified, so that
	// it can request the right one.
	gap := errors.Is(err, blob.ErrGap)
	if err != nil && !gap {
		r.dropPart(from, part.Blob, err)
		return
	}
	queued := c.Inbox.Put(inbox.Event{
		Kind:    inbox.ReceivePart,
		From:    from,
		Message: m,
		Size:    len(message),
		Blob:    part.Blob,
		Gap:     gap,
	})
	if !queued {
		c.Blobs.Release(part.Blob)
	}
}

// dropPart handles a part that could not be written.
func (r *Receiver) dropPart(from machine.NodeID, b machine.Blob, err error) {
	c := &r.config
	if c.Destroyed(c.Group) {
		return // its directory may be gone
	}
	c.Logger.Warn("a part of a snapshot could not be written", "group", c.Group, "error", err)
	c.Blobs.Release(b)
	if !errors.Is(err, blob.ErrDamaged) {
		r.noteUnwritten(b, err)
		return
	}
	r.rt.Reach(markRejected)
	// The machine would request the last part forever. Only another blob helps.
	c.Network.Send(from, control.Channel, control.Message{Group: c.Group, Rejected: b})
}

// problemTime is how long a failed write is reported. The sender repeats its part much sooner.
const problemTime = 30 * time.Second

func (r *Receiver) noteUnwritten(b machine.Blob, err error) {
	remedy := cmp.Or(shortage.Remedy(err), "check the disk")
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unwritten = fmt.Sprintf("group %d cannot catch up, because it cannot store a snapshot of %d bytes: %v; %s",
		r.config.Group, b.Size, err, remedy)
	r.unwrittenAt = r.rt.Now()
}

// Problem says why a snapshot cannot be received, or is "".
func (r *Receiver) Problem() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.unwritten == "" || r.rt.Since(r.unwrittenAt) > problemTime {
		return ""
	}
	return r.unwritten
}
