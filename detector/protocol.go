package detector

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Protocol creates the members of a group. It implements [machine.Protocol],
// [machine.Timed] and [machine.Clocked].
type Protocol struct{ settings *settings }

// New returns the protocol of a group. Its error lists every invalid field of
// c, and wraps [ErrConfig].
func New(c Config) (*Protocol, error) {
	s, err := c.complete()
	if err != nil {
		return nil, err
	}
	return &Protocol{s}, nil
}

// Node is a member's machine: a *Prober, or a *Watcher if the members send
// heartbeats.
type Node interface {
	machine.Machine
	// ID returns this node's ID.
	ID() machine.NodeID
	// Members returns the node's view of all members, including itself, sorted by
	// ID.
	Members() []Member
	// Member returns the node's view of one member, or false if the member is
	// unknown.
	Member(id machine.NodeID) (Member, bool)
	// HasLeft reports whether the node has left the group.
	HasLeft() bool
}

// ReadsClock implements machine.Clocked.
func (*Protocol) ReadsClock() {}

// Empty implements machine.Protocol.
func (*Protocol) Empty(machine.NodeID) machine.Durable { return &Storage{} }

// Recover implements machine.Protocol. The machine starts participating once
// its incremented restart counter is durable.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	s, ok := storage.(*Storage)
	if !ok {
		panic(fmt.Sprintf("detector: the storage of node %d is a %T, expected *detector.Storage", id, storage))
	}
	n := newNode(p.settings, id, s.life)
	out.Action = ActionRecover
	if n.left {
		out.Apply(Change{Member{id, n.own(), Dead}}, 0)
	} else {
		out.Persist(n.journal.Next(), Life{n.own().Life()})
	}
	if p.settings.method != nil {
		return newWatcher(n)
	}
	return &Prober{node: n}
}

// Timeout implements machine.Timed.
func (p *Protocol) Timeout(t machine.Timer) (least, most time.Duration) {
	s := p.settings
	var d time.Duration
	switch t := t.(type) {
	case ProbeTimer:
		d = strained(s.Interval, t.Strain)
	case BeatTimer:
		d = t.After
	case AckTimer:
		d = strained(s.AckTimeout, t.Strain)
	case JudgeTimer:
		d = s.Interval / 8
	case SpreadTimer:
		d = s.Interval / 5
	}
	return d, d
}

// strained returns how long a timer runs at a node that finds itself
// overloaded.
func strained(d time.Duration, strain uint8) time.Duration { return d * time.Duration(1+strain) }

// Interval returns the time between two probes or heartbeats.
func (p *Protocol) Interval() time.Duration { return p.settings.Interval }
