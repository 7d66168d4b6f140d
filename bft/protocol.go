package bft

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

const (
	// Window is how many views beyond its own a node accepts messages for.
	// Only finalizations are exempt.
	Window = 16
	// maxBackoff limits how often the view timeout doubles.
	maxBackoff = 10
	// One response to a Status covers up to catchUpBlocks committed blocks, or
	// catchUpSize times Config.MaxBlockBytes.
	catchUpBlocks, catchUpSize = 64, 4
	// maxHeld limits the responses to one peer that wait for one write.
	maxHeld = 1024
	// maxFetchPeriods limits the retransmission periods between two requests for
	// a block.
	maxFetchPeriods = 16
	// maxNodes and maxSignatureBytes bound the memory of a certificate.
	maxNodes, maxSignatureBytes = 1000, 1024
	// The default and the upper limit of Config.MaxBlockBytes.
	defaultBlockBytes, largestBlockBytes = 1 << 20, 64 << 20
)

// Config describes a cluster. Nodes and MaxBlockBytes must be equal on all
// nodes, and must never change.
type Config struct {
	// Nodes are the members, at most 1,000. It takes 3f+1 of them to tolerate f
	// faulty ones.
	Nodes []machine.NodeID
	// Keys signs and verifies votes; see [Ed25519].
	Keys Keys
	// Timeout is how long a node waits for a view to end. It should exceed
	// five message delays, two of them to fetch a withheld block, and three disk
	// writes. It doubles with each further view without a commit, up to 1,024
	// times its value. 0 means 500 ms.
	Timeout time.Duration
	// MaxBlockBytes limits the commands of a block, each of which counts as its
	// length plus 16. 0 means 1 MiB. The [Codec] needs the same value.
	MaxBlockBytes int
	// MaxQueueBytes limits the queued commands likewise. 0 means 16 blocks.
	MaxQueueBytes int
}

// Protocol creates the nodes of a cluster. It is a machine.Protocol, and is
// machine.Timed.
type Protocol struct{ config Config }

// New returns the protocol of a cluster, or an error that lists all that is
// wrong with the configuration.
func New(c Config) (*Protocol, error) {
	c.Nodes = slices.Sorted(slices.Values(c.Nodes))
	c.Timeout = cmp.Or(c.Timeout, 500*time.Millisecond)
	c.MaxBlockBytes = cmp.Or(c.MaxBlockBytes, defaultBlockBytes)
	c.MaxQueueBytes = cmp.Or(c.MaxQueueBytes, 16*c.MaxBlockBytes)
	var wrong []error
	require := func(ok bool, format string, args ...any) {
		if !ok {
			wrong = append(wrong, fmt.Errorf(format, args...))
		}
	}
	require(len(c.Nodes) > 0 && len(c.Nodes) <= maxNodes, "there are %d nodes, expected 1 to %d", len(c.Nodes), maxNodes)
	require(len(slices.Compact(slices.Clone(c.Nodes))) == len(c.Nodes), "a node is listed twice in %v", c.Nodes)
	require(c.Keys != nil, "there are no keys")
	require(c.Timeout > 0 && c.Timeout <= time.Hour, "Timeout is %v, expected 0 to 1h", c.Timeout)
	require(c.MaxBlockBytes > commandOverhead && c.MaxBlockBytes <= largestBlockBytes, "MaxBlockBytes is %d, expected 17 bytes to 64 MiB", c.MaxBlockBytes)
	require(c.MaxQueueBytes >= c.MaxBlockBytes, "MaxQueueBytes is %d, expected at least MaxBlockBytes", c.MaxQueueBytes)
	if len(wrong) > 0 {
		return nil, fmt.Errorf("bft: configuration: %w", errors.Join(wrong...))
	}
	return &Protocol{c}, nil
}

// Faulty returns f, the number of faulty nodes that the cluster tolerates.
func (p *Protocol) Faulty() int { return (len(p.config.Nodes) - 1) / 3 }

// Quorum returns the smallest size at which any two sets of nodes share f+1.
func (p *Protocol) Quorum() int { return (len(p.config.Nodes)+p.Faulty())/2 + 1 }

// Leader returns the leader of a view. The lowest node ID leads view 1.
func (p *Protocol) Leader(view uint64) machine.NodeID {
	return p.config.Nodes[(view-1)%uint64(len(p.config.Nodes))]
}

func (p *Protocol) index(id machine.NodeID) (int, bool) {
	return slices.BinarySearch(p.config.Nodes, id)
}

// Timeout implements machine.Timed.
func (p *Protocol) Timeout(t machine.Timer) (least, most time.Duration) {
	if t, ok := t.(ViewTimer); ok {
		d := p.config.Timeout << min(t.Backoff, maxBackoff)
		return d, d
	}
	return p.config.Timeout / 2, p.config.Timeout
}

// Empty returns the storage of a node that has never written.
func (p *Protocol) Empty(machine.NodeID) machine.Durable { return &Storage{} }

// Recover creates a [Node] from its storage, and delivers the stored log and
// proofs of equivocation to the application.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	stored, ok := storage.(*Storage)
	if _, member := p.index(id); !ok || !member {
		panic(fmt.Sprintf("bft: node %d of %v cannot recover from a %T", id, p.config.Nodes, storage))
	}
	n := &Node{id: id, protocol: p, state: stored.clone(), peers: make([]peer, len(p.config.Nodes))}
	for _, proof := range n.state.proofs {
		out.Apply(proof, 0)
	}
	s := step{Node: n, out: out}
	s.finish("Recover")
	return n
}
