package eventual

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// Config configures a store. It must be the same on all nodes.
type Config struct {
	// Nodes lists the members of the initial ring. A node that is added later
	// gets the same list and learns the current ring from its peers.
	Nodes []ring.Node
	// Replicas is the number of nodes that should own each key; 0 means 3. The N of a
	// ring with fewer nodes is smaller: see [Protocol.ReplicasFor].
	Replicas int
	// Partitions is the number of partitions; 0 means 256. It cannot be changed.
	Partitions int
	// ReadQuorum (R) and WriteQuorum (W) are the numbers of nodes that a read and
	// a write wait for; 0 means a majority of N, and a value above N counts as N. If R + W > N and Sloppy
	// is false, a read sees every write that was acknowledged before it began.
	ReadQuorum, WriteQuorum int
	// Sloppy lets fallback nodes count toward quorums in place of suspected
	// owners. A read may then miss an acknowledged write. With Sloppy and quorums
	// of 1, a partitioned node can read and write every key.
	Sloppy bool
	// Interval is the mean time between anti-entropy rounds with each peer; 0
	// means 500 ms.
	Interval time.Duration
	// PageKeys is the maximum number of keys in an anti-entropy message; 0 means
	// 128.
	PageKeys int
	// Unbatched makes each step persist and send immediately instead of at the
	// next machine.Flush, which matches the granularity of the specification.
	Unbatched bool
	// Place assigns keys to nodes; nil means ring.New.
	Place func(ring.Config) (Placement, error)
}

// Placement assigns keys to nodes. *ring.Ring implements it. A key's partition
// must not depend on the set of nodes.
type Placement interface {
	Partition(key string) int
	Owners(partition int) []machine.NodeID
	Fallbacks(partition int) []machine.NodeID
	Fingerprint() uint64
}

// Protocol creates the nodes of a store. It implements machine.Protocol.
type Protocol struct {
	config Config // without zeros, and with the N, R and W of the first ring
	// target is Config.Replicas, and read and write are the quorums as they were given.
	target, read, write int
	first               *view
}

// NewProtocol returns the protocol for c. If c is invalid, the error lists
// every problem.
func NewProtocol(c Config) (*Protocol, error) {
	p := &Protocol{target: cmp.Or(c.Replicas, ring.DefaultReplicas), read: c.ReadQuorum, write: c.WriteQuorum}
	c.Replicas = min(p.target, len(c.Nodes))
	c.Partitions = cmp.Or(c.Partitions, ring.DefaultPartitions)
	c.Interval, c.PageKeys = cmp.Or(c.Interval, 500*time.Millisecond), cmp.Or(c.PageKeys, 128)
	c.Nodes = slices.Clone(c.Nodes)
	if c.Place == nil {
		c.Place = func(c ring.Config) (Placement, error) { return ring.New(c) }
	}
	p.config = c
	first := p.Quorums(c.Replicas)
	p.config.ReadQuorum, p.config.WriteQuorum = first.Read, first.Write
	var err error
	p.first, err = p.view(Ring{Replicas: c.Replicas, Partitions: c.Partitions, Nodes: c.Nodes})
	wrong := []error{err}
	if c.ReadQuorum < 0 || c.ReadQuorum > p.target {
		wrong = append(wrong, fmt.Errorf("ReadQuorum is %d, expected 1 to Replicas, which is %d", c.ReadQuorum, p.target))
	}
	if c.WriteQuorum < 0 || c.WriteQuorum > p.target {
		wrong = append(wrong, fmt.Errorf("WriteQuorum is %d, expected 1 to Replicas, which is %d", c.WriteQuorum, p.target))
	}
	if c.Interval < 0 {
		wrong = append(wrong, fmt.Errorf("the Interval is %v, expected 0 or more", c.Interval))
	}
	if c.PageKeys < 0 {
		wrong = append(wrong, fmt.Errorf("PageKeys is %d, expected 0 or more", c.PageKeys))
	}
	if err := errors.Join(wrong...); err != nil {
		return nil, fmt.Errorf("eventual: configuration: %w", err)
	}
	return p, nil
}

// Config returns the configuration, with the defaults filled in. Replicas and the quorums are
// those of the first ring.
func (p *Protocol) Config() Config { return p.config }

// Empty returns the initial storage of a node. The node need not be in the
// initial ring.
func (p *Protocol) Empty(machine.NodeID) machine.Durable {
	return &Storage{protocol: p, view: p.first, parts: make([]partition, p.config.Partitions)}
}

// Recover creates a node from its storage. It panics if storage is not a
// *Storage.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	s, ok := storage.(*Storage)
	if !ok {
		panic(fmt.Sprintf("eventual: node %d cannot recover from a %T", id, storage))
	}
	return recoverNode(id, s, out)
}

// Timeout returns the minimum and maximum duration of a timer. It implements
// machine.Timed.
func (p *Protocol) Timeout(t machine.Timer) (least, most time.Duration) {
	if t == (ResendTimer{}) {
		return p.config.Interval / 2, p.config.Interval / 2
	}
	return p.config.Interval / 2, p.config.Interval + p.config.Interval/2
}

// Target returns the number of nodes that should own each key.
func (p *Protocol) Target() int { return p.target }

// ReplicasFor returns the N for a ring of that many nodes. It is never below that of the first
// ring, so a store cannot shrink below that many nodes.
func (p *Protocol) ReplicasFor(nodes int) int { return max(p.config.Replicas, min(p.target, nodes)) }

// Quorums are the numbers that follow from the N of a ring.
type Quorums struct {
	// Replicas, Read and Write are N, R and W.
	Replicas, Read, Write int
	// Sources is the number of this ring's owners from which an owner of the next ring must
	// copy a partition. That many owners intersect every write quorum, so the new owner gets
	// all acknowledged writes. They also intersect every read quorum and have left the ring,
	// so it can no longer form a quorum.
	Sources int
}

// Quorums returns those of a ring with this N.
func (p *Protocol) Quorums(replicas int) Quorums {
	majority := replicas/2 + 1
	q := Quorums{Replicas: replicas, Read: min(cmp.Or(p.read, majority), replicas), Write: min(cmp.Or(p.write, majority), replicas), Sources: 1}
	if !p.config.Sloppy && q.Read+q.Write > replicas {
		q.Sources = replicas - min(q.Read, q.Write) + 1
	}
	return q
}
