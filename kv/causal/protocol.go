package causal

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Config describes the nodes of a store. Safety depends on none of it, and nodes
// may have different ones.
type Config struct {
	// Nodes are those to which a node pushes its updates, and which it asks for
	// theirs. It answers others too.
	Nodes []machine.NodeID
	// Interval is the mean time between two digests of a node, 0 for 100 ms. It
	// sends one to each peer in turn. That repairs lost messages, and brings the
	// updates of nodes that it cannot reach.
	Interval time.Duration
	// Patience is how long a node waits for the next part of an image, in addition
	// to two rounds of digests, before it asks other nodes. 0 is 5 s.
	Patience time.Duration
	// MessageBytes is how many bytes of updates a message has at most, 0 for
	// 256 KiB. A larger update travels alone. A node that is behind catches up by
	// one message for each round trip.
	MessageBytes int
	// LogBytes is how many bytes of recent updates a node keeps, 0 for 16 MiB, at
	// most 128 MiB. A peer that lacks older ones gets an image of all values.
	LogBytes int
	// HoldBytes is how many bytes of messages a node holds that have come before
	// what they depend on, 0 for 8 MiB. Each counts for HoldOverhead more than its
	// updates. Beyond that the oldest are dropped, and digests bring them again.
	HoldBytes int
	// SkipSilent stops the pushes to a peer that has sent nothing for Patience
	// plus two rounds of digests, until its next message. That peer then
	// catches up by its digests. Package group sets it, so that pushes do not
	// queue up for a node that is down.
	SkipSilent bool
	// Observer, if not nil, is notified when a node's replica changes. A
	// protocol with an Observer is for one node.
	Observer Observer
}

// HoldOverhead is what a message counts for in Config.HoldBytes, besides its
// updates. It bounds their number, and so the time that it takes to look at all.
const HoldOverhead = 4096

// Protocol makes the nodes of a store. It is a machine.Protocol.
type Protocol struct{ config Config }

// NewProtocol returns the protocol, or an error that lists all that is wrong with
// the configuration.
func NewProtocol(c Config) (*Protocol, error) {
	var wrong []error
	if len(c.Nodes) == 0 {
		wrong = append(wrong, errors.New("there are no nodes"))
	}
	if len(distinct(c.Nodes)) != len(c.Nodes) {
		wrong = append(wrong, fmt.Errorf("a node is named twice in %v", c.Nodes))
	}
	wrong = append(wrong,
		setting("Interval", &c.Interval, 100*time.Millisecond, time.Hour),
		setting("Patience", &c.Patience, 5*time.Second, time.Hour),
		setting("MessageBytes", &c.MessageBytes, 256<<10, recordBytes),
		setting("LogBytes", &c.LogBytes, 16<<20, 128<<20),
		setting("HoldBytes", &c.HoldBytes, 8<<20, 128<<20))
	if err := errors.Join(wrong...); err != nil {
		return nil, fmt.Errorf("causal: configuration: %w", err)
	}
	c.Nodes = distinct(c.Nodes)
	return &Protocol{c}, nil
}

// setting checks a setting, and replaces 0 by the default.
func setting[T int | time.Duration](name string, value *T, byDefault, most T) error {
	if *value < 0 || *value > most {
		return fmt.Errorf("%s is %v, expected 0 to %v", name, *value, most)
	}
	*value = cmp.Or(*value, byDefault)
	return nil
}

func distinct(nodes []machine.NodeID) []machine.NodeID {
	return slices.Compact(slices.Sorted(slices.Values(nodes)))
}

// Empty returns the storage of a node that has never written.
func (p *Protocol) Empty(machine.NodeID) machine.Durable {
	return &Replica{logBytes: p.config.LogBytes}
}

// Recover makes a node from its storage. It panics if the storage is not of the
// type that Empty returns.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	r, ok := storage.(*Replica)
	if !ok {
		panic(fmt.Sprintf("causal: node %d cannot recover from a %T", id, storage))
	}
	return recoverNode(&p.config, id, r, out)
}

// Timer is a timer of a node. It is called by the action that it starts:
// ActionGossip, ActionGiveUp, ActionDiscard or ActionSuspect.
type Timer struct {
	Action machine.Action
	Peer   machine.NodeID
}

func (t Timer) String() string { return fmt.Sprintf("%s %d", t.Action, t.Peer) }

// AppendTo appends the canonical encoding to b.
func (t Timer) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(wire.AppendString(b, string(t.Action)), uint64(t.Peer))
}

// Timeout returns the shortest and the longest time for which a timer runs. It
// makes Protocol a machine.Timed.
func (p *Protocol) Timeout(timer machine.Timer) (least, most time.Duration) {
	round := p.config.Interval * time.Duration(max(1, len(p.config.Nodes)-1))
	patience := p.config.Patience + 2*round
	switch t, _ := timer.(Timer); t.Action {
	case ActionGiveUp, ActionSuspect:
		return patience, patience
	case ActionDiscard:
		return 2 * patience, 2 * patience
	}
	return round / 2, round + round/2
}
