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

// Config describes a store. It is the same at all nodes.
type Config struct {
	// Nodes are those of the first ring. A node that is added later is given the
	// same, and learns the current ring from them.
	Nodes []ring.Node
	// Replicas is how many nodes own each key (N), 0 for 3, or for all nodes of
	// the first ring if there are fewer. It cannot be changed.
	Replicas int
	// Partitions is into how many parts the keys are divided, 0 for 256. It cannot
	// be changed.
	Partitions int
	// ReadQuorum (R) and WriteQuorum (W) are how many nodes a read and a write
	// wait for, 0 for a majority of Replicas. If R + W > N and Sloppy is false, a
	// read sees every write that was acknowledged before it began.
	ReadQuorum, WriteQuorum int
	// Sloppy lets nodes that stand in for suspected owners count towards quorums.
	// Then a read may miss an acknowledged write. With Sloppy and quorums of 1, a
	// node that is cut off reads and writes every key.
	Sloppy bool
	// Interval is the mean time between two comparisons of a node with one peer,
	// 0 for 500 ms.
	Interval time.Duration
	// PageKeys is how many keys one message of anti-entropy has at most, 0 for 128.
	PageKeys int
	// Unbatched makes each step write and send at once, instead of at the next
	// machine.Flush. That is the grain of the specification.
	Unbatched bool
	// Place decides which nodes own which keys, nil for ring.New.
	Place func(ring.Config) (Placement, error)
}

// Placement says which nodes own which keys. A *ring.Ring is one. The partition
// of a key must not depend on the nodes.
type Placement interface {
	Partition(key string) int
	Owners(partition int) []machine.NodeID
	Fallbacks(partition int) []machine.NodeID
	Fingerprint() uint64
}

// Protocol makes the nodes of a store. It is a machine.Protocol.
type Protocol struct {
	config Config // without zeros
	first  *view
}

// NewProtocol returns the protocol of a store, or an error that lists all that
// is wrong with the configuration.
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

// Empty returns the storage of a node that has never written. The node need not
// be in the first ring.
func (p *Protocol) Empty(machine.NodeID) machine.Durable {
	return &Storage{protocol: p, view: p.first, parts: make([]partition, p.config.Partitions)}
}

// Recover makes a node from its storage. It panics if the storage is not of the
// type that Empty returns.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	s, ok := storage.(*Storage)
	if !ok {
		panic(fmt.Sprintf("eventual: node %d cannot recover from a %T", id, storage))
	}
	return recoverNode(id, s, out)
}

// Timeout returns the shortest and the longest time for which a timer runs. It
// makes Protocol a machine.Timed.
func (p *Protocol) Timeout(t machine.Timer) (least, most time.Duration) {
	if t == (ResendTimer{}) {
		return p.config.Interval / 2, p.config.Interval / 2
	}
	return p.config.Interval / 2, p.config.Interval + p.config.Interval/2
}

// Sources returns from how many previous owners a new owner must have a
// partition. They meet every write quorum of the previous ring, so it has all
// acknowledged writes. They also meet every read quorum, and have left that ring,
// so it has no quorum any more.
func (p *Protocol) Sources() int {
	c := &p.config
	if c.Sloppy || c.ReadQuorum+c.WriteQuorum <= c.Replicas {
		return 1
	}
	return c.Replicas - min(c.ReadQuorum, c.WriteQuorum) + 1
}
