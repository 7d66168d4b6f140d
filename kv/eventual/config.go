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
	// Replicas (N) is the number of nodes that own each key; 0 means 3, or the
	// size of the initial ring if that is smaller. It cannot be changed.
	Replicas int
	// Partitions is the number of partitions; 0 means 256. It cannot be changed.
	Partitions int
	// ReadQuorum (R) and WriteQuorum (W) are the numbers of nodes that a read and
	// a write wait for; 0 means a majority of Replicas. If R + W > N and Sloppy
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
	config Config // without zeros
	first  *view
}

// NewProtocol returns the protocol for c. If c is invalid, the error lists
// every problem.
func NewProtocol(c Config) (*Protocol, error) {
	c.Replicas = cmp.Or(c.Replicas, min(ring.DefaultReplicas, len(c.Nodes)))
	c.Partitions = cmp.Or(c.Partitions, ring.DefaultPartitions)
	c.ReadQuorum, c.WriteQuorum = cmp.Or(c.ReadQuorum, c.Replicas/2+1), cmp.Or(c.WriteQuorum, c.Replicas/2+1)
	c.Interval, c.PageKeys = cmp.Or(c.Interval, 500*time.Millisecond), cmp.Or(c.PageKeys, 128)
	c.Nodes = slices.Clone(c.Nodes)
	if c.Place == nil {
		c.Place = func(c ring.Config) (Placement, error) { return ring.New(c) }
	}
	p := &Protocol{config: c}
	var err error
	p.first, err = p.view(Ring{Replicas: c.Replicas, Partitions: c.Partitions, Nodes: c.Nodes})
	wrong := []error{err}
	if c.ReadQuorum < 1 || c.ReadQuorum > c.Replicas {
		wrong = append(wrong, fmt.Errorf("ReadQuorum is %d, expected 1 to Replicas, which is %d", c.ReadQuorum, c.Replicas))
	}
	if c.WriteQuorum < 1 || c.WriteQuorum > c.Replicas {
		wrong = append(wrong, fmt.Errorf("WriteQuorum is %d, expected 1 to Replicas, which is %d", c.WriteQuorum, c.Replicas))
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

// Config returns the configuration, with the defaults filled in.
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

// Sources returns the number of previous owners from which a new owner must
// copy a partition. That many owners intersect every write quorum of the
// previous ring, so the new owner gets all acknowledged writes. They also
// intersect every read quorum and have left that ring, so it can no longer form
// a quorum.
func (p *Protocol) Sources() int {
	c := &p.config
	if c.Sloppy || c.ReadQuorum+c.WriteQuorum <= c.Replicas {
		return 1
	}
	return c.Replicas - min(c.ReadQuorum, c.WriteQuorum) + 1
}
