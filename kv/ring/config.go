package ring

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

const (
	// DefaultReplicas is the default of Config.Replicas.
	DefaultReplicas = 3
	// DefaultPartitions is the default of Config.Partitions.
	DefaultPartitions = 256
	// MaxPartitions is the maximum of Config.Partitions.
	MaxPartitions = 1 << 14
	// MaxNodes is the maximum number of nodes. A ring takes 4 bytes per node and
	// partition.
	MaxNodes = 1 << 10
)

// Node is a member of a ring.
type Node struct {
	// ID determines which partitions the node owns.
	ID machine.NodeID
	// Zone is the node's failure domain, such as a rack or data center. The empty
	// string is an ordinary zone name.
	Zone string
}

// Config describes a ring. All nodes of a store must use the same one.
type Config struct {
	// Nodes lists 1 to MaxNodes members with distinct IDs, in any order.
	Nodes []Node
	// Replicas is the number of owners of each partition, at most len(Nodes). 0
	// means DefaultReplicas, or len(Nodes) if that is smaller.
	Replicas int
	// Partitions is the number of partitions, at most MaxPartitions. 0 means
	// DefaultPartitions. More partitions balance large clusters better. Changing
	// the number moves nearly all keys.
	Partitions int
}

// complete returns c with its defaults and with a sorted copy of its nodes, or
// an error that lists what is wrong.
func (c Config) complete() (Config, error) {
	c.Nodes = slices.SortedFunc(slices.Values(c.Nodes), func(a, b Node) int { return cmp.Compare(a.ID, b.ID) })
	c.Replicas = cmp.Or(c.Replicas, min(DefaultReplicas, len(c.Nodes)))
	c.Partitions = cmp.Or(c.Partitions, DefaultPartitions)

	var wrong []error
	if n := len(c.Nodes); n < 1 || n > MaxNodes {
		wrong = append(wrong, fmt.Errorf("ring: Config.Nodes has %d nodes, want 1 to %d", n, MaxNodes))
	}
	for i := 1; i < len(c.Nodes); i++ {
		if id := c.Nodes[i].ID; id == c.Nodes[i-1].ID && (i == 1 || id != c.Nodes[i-2].ID) {
			wrong = append(wrong, fmt.Errorf("ring: Config.Nodes has node %d more than once, want different IDs", id))
		}
	}
	if c.Replicas < 0 || c.Replicas > len(c.Nodes) {
		wrong = append(wrong, fmt.Errorf("ring: Config.Replicas is %d, want 0 to %d, the number of nodes", c.Replicas, len(c.Nodes)))
	}
	if c.Partitions < 0 || c.Partitions > MaxPartitions {
		wrong = append(wrong, fmt.Errorf("ring: Config.Partitions is %d, want 0 to %d", c.Partitions, MaxPartitions))
	}
	return c, errors.Join(wrong...)
}
