package benor

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// Config describes a cluster.
type Config struct {
	// Nodes lists 1 to 64 nodes. It must be the same on all nodes and across
	// restarts, or two majorities may decide differently.
	Nodes []machine.NodeID
	// ResendInterval is how long an undecided node waits before it repeats its
	// vote, in case the message was lost: 100 µs to 2 years, or 0 for 200 ms.
	// Resending changes no state, so every interval is both safe and live.
	ResendInterval time.Duration
}

// Protocol creates the nodes of a cluster. It is a machine.Protocol.
type Protocol struct {
	nodes  quorum.System
	resend time.Duration
}

// New returns the protocol, or an error that lists all problems of c.
func New(c Config) (*Protocol, error) {
	nodes, err := quorum.Majority(c.Nodes...)
	if err = errors.Join(err, durations.Check("ResendInterval", c.ResendInterval)); err != nil {
		return nil, fmt.Errorf("benor: configuration: %w", err)
	}
	return &Protocol{nodes, cmp.Or(c.ResendInterval, 200*time.Millisecond)}, nil
}

// Timeout implements machine.Timed.
func (p *Protocol) Timeout(machine.Timer) (least, most time.Duration) { return p.resend, p.resend }

// Empty returns the storage of a node that has never voted. It panics if the
// node is not in the cluster.
func (p *Protocol) Empty(id machine.NodeID) machine.Durable {
	if !p.nodes.Has(id) {
		panic(fmt.Sprintf("benor: node %d is not in the cluster", id))
	}
	return &Storage{}
}

// Recover creates a node from its storage (action Recover in
// spec/benor/BenOr.tla). The node sends its vote again, and counts from zero.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	s, ok := storage.(*Storage)
	if !ok || !p.nodes.Has(id) {
		panic(fmt.Sprintf("benor: node %d cannot recover from a %T", id, storage))
	}
	out.Action = ActionRecover
	n := &Node{id: id, protocol: p, vote: s.vote}
	if n.vote != (Vote{}) {
		n.announce(n.vote, out)
	}
	return n
}

// Storage is a node's durable state: its latest vote.
type Storage struct{ vote Vote }

// Vote returns the latest vote, or the zero Vote.
func (s *Storage) Vote() Vote { return s.vote }

// Add replaces the vote with a later one.
func (s *Storage) Add(r machine.Record) error {
	v, _ := r.(Vote)
	if !v.valid() || !s.vote.Before(v) {
		return fmt.Errorf("benor: record %q cannot follow %q", r, s.vote)
	}
	s.vote = v
	return nil
}

// Records implements machine.Summarized.
func (s *Storage) Records() []machine.Record {
	if s.vote == (Vote{}) {
		return nil
	}
	return []machine.Record{s.vote}
}

// Clone returns a copy.
func (s *Storage) Clone() machine.Durable { return &Storage{s.vote} }

// AppendTo appends the canonical encoding to b.
func (s *Storage) AppendTo(b []byte) []byte { return s.vote.AppendTo(b) }

func (s *Storage) String() string { return s.vote.String() }
