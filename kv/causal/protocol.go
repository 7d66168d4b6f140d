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

// Config configures a node. Safety does not depend on it, and it may differ
// between nodes.
type Config struct {
	// Nodes lists the peers that a node pushes to and pulls from. The node also
	// responds to unlisted nodes.
	Nodes []machine.NodeID
	// Interval is the mean time between the digests that a node sends, to each
	// peer in turn; 0 means 100 ms. Digests recover lost messages and the updates
	// of unreachable nodes.
	Interval time.Duration
	// Patience is the timeout for the next part of an image, on top of two rounds
	// of digests. After it, the node tries other peers. 0 means 5 s.
	Patience time.Duration
	// MessageBytes limits the size of the updates in one message; 0 means 256
	// KiB. A larger update is sent alone. A lagging node catches up by one
	// message per round trip.
	MessageBytes int
	// LogBytes limits the log of recent updates, up to 128 MiB; 0 means 16 MiB. A
	// peer that needs older updates gets an image of all values.
	LogBytes int
	// HoldBytes limits the messages that are buffered until their dependencies
	// arrive; 0 means 8 MiB. Each counts as its updates plus HoldOverhead. Beyond
	// the limit, the oldest are dropped and later recovered through digests.
	HoldBytes int
	// SkipSilent suspends pushes to a peer that has sent nothing for Patience
	// plus two rounds of digests, until its next message. The peer then catches
	// up through digests. Package group sets it, so that pushes do not queue up
	// for a node that is down.
	SkipSilent bool
	// Observer, if not nil, is notified when the replica changes. A Protocol with
	// an Observer must be used for only one node.
	Observer Observer
}

// HoldOverhead is the fixed cost of a message against Config.HoldBytes. It
// bounds the number of held messages, and so the time to scan them.
const HoldOverhead = 4096

// Protocol creates the nodes of a store. It implements machine.Protocol.
type Protocol struct{ config Config }

// NewProtocol returns the protocol for c. If c is invalid, the error lists
// every problem.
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

// Empty returns the initial storage of a node.
func (p *Protocol) Empty(machine.NodeID) machine.Durable {
	return &Replica{logBytes: p.config.LogBytes}
}

// Recover creates a node from its storage. It panics if storage is not a
// *Replica.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	r, ok := storage.(*Replica)
	if !ok {
		panic(fmt.Sprintf("causal: node %d cannot recover from a %T", id, storage))
	}
	return recoverNode(&p.config, id, r, out)
}

// Timer identifies a node's timer by the action that it triggers: ActionGossip,
// ActionGiveUp, ActionDiscard or ActionSuspect.
type Timer struct {
	Action machine.Action
	Peer   machine.NodeID
}

func (t Timer) String() string { return fmt.Sprintf("%s %d", t.Action, t.Peer) }

// AppendTo appends the canonical encoding to b.
func (t Timer) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(wire.AppendString(b, string(t.Action)), uint64(t.Peer))
}

// Timeout returns the minimum and maximum duration of a timer. It implements
// machine.Timed.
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
