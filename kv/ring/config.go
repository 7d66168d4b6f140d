package ring

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

const (
	// DefaultReplicas is Config.Replicas if that is 0 and there are enough nodes.
	DefaultReplicas = 3
	// DefaultPartitions is Config.Partitions if that is 0.
	DefaultPartitions = 256
	// MaxPartitions is the largest Config.Partitions.
	MaxPartitions = 1 << 14
	// MaxNodes is the largest number of nodes. A ring takes 4 bytes for each pair
	// of a node and a partition.
	MaxNodes = 1 << 10
)

// Node is a member of a ring.
type Node struct {
	// ID decides which partitions the node gets.
	ID machine.NodeID
	// Zone names the nodes that may fail together, such as those of a rack or a
	// data center. The empty name is a zone like any other.
	Zone string
}

// Config describes a ring. All nodes of a store must use the same one.
type Config struct {
	// Nodes are the members, 1 to MaxNodes with different IDs, in any order.
	Nodes []Node
	// Replicas is how many nodes own each partition, at most all of them. 0 means
	// DefaultReplicas, or all nodes if there are fewer.
	Replicas int
	// Partitions is into how many parts the keys are divided, at most
	// MaxPartitions. 0 means DefaultPartitions. More partitions spread the keys
	// more evenly over many nodes. Changing the number moves nearly all keys.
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
