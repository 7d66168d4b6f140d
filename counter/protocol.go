package counter

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Config configures the nodes of a counter.
type Config struct {
	// Nodes lists the nodes that gossip with each other. The lists may differ
	// between nodes during a rolling restart. Two nodes exchange updates only if
	// at least one of them lists the other.
	Nodes []machine.NodeID
	// Bounded keeps the counter from going below zero; see [Counter.Rights]. It
	// must be the same on all nodes and cannot be changed.
	Bounded bool
	// Interval is the mean time between the digests that a node sends; 0 means
	// 100 ms. A node contacts its peers in turn, so with n peers an update
	// reaches a connected node after about n/2 intervals.
	Interval time.Duration
}

// Protocol creates the nodes of a counter. It implements machine.Protocol.
type Protocol struct {
	nodes    []machine.NodeID // in order
	kind     kind
	interval time.Duration
}

// NewProtocol returns the protocol for c. If c is invalid, the error lists
// every problem.
func NewProtocol(c Config) (*Protocol, error) {
	p := &Protocol{slices.Compact(slices.Sorted(slices.Values(c.Nodes))), kind{bounded: c.Bounded}, cmp.Or(c.Interval, 100*time.Millisecond)}
	var wrong []error
	if len(p.nodes) == 0 {
		wrong = append(wrong, errors.New("there are no nodes"))
	}
	if len(p.nodes) != len(c.Nodes) {
		wrong = append(wrong, fmt.Errorf("a node is named twice in %v", c.Nodes))
	}
	if c.Interval < 0 {
		wrong = append(wrong, fmt.Errorf("the Interval is %v, expected 0 or more", c.Interval))
	}
	if err := errors.Join(wrong...); err != nil {
		return nil, fmt.Errorf("counter: configuration: %w", err)
	}
	return p, nil
}

func (p *Protocol) has(id machine.NodeID) bool {
	_, found := slices.BinarySearch(p.nodes, id)
	return found
}

// Empty returns the initial storage of a node. It panics if the node is not in
// the configuration.
func (p *Protocol) Empty(id machine.NodeID) machine.Durable {
	if !p.has(id) {
		panic(fmt.Sprintf("counter: node %d is not among %v", id, p.nodes))
	}
	return &Storage{kind: p.kind}
}

// Recover creates a node from its storage. It panics if storage is not a
// *Storage or the node is not in the configuration.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	s, ok := storage.(*Storage)
	if !ok || !p.has(id) {
		panic(fmt.Sprintf("counter: node %d of %v cannot recover from a %T", id, p.nodes, storage))
	}
	return recoverNode(p, id, s, out)
}

// Timeout returns the minimum and maximum duration of a timer. It implements
// machine.Timed.
func (p *Protocol) Timeout(machine.Timer) (least, most time.Duration) {
	round := p.interval * time.Duration(len(p.nodes)-1)
	return round / 2, round + round/2
}
