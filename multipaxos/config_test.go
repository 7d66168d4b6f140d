package multipaxos_test

import (
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/quorum"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// small returns a configuration whose limits are reached with a few entries. phase2
// nodes are a quorum of phase 2. Without nodes, it is that of a node that joins.
func small(nodes, phase2 int) multipaxos.Config {
	ids := make([]machine.NodeID, nodes)
	for i := range ids {
		ids[i] = machine.NodeID(i + 1)
	}
	c := multipaxos.Config{
		MaxMessageBytes: 192, MaxInflightEntries: 16, MaxInflightBytes: 256,
		MaxWaitingBytes: 256, ChunkBytes: 96, TrailingEntries: 4, ElectionTimeout: 200 * time.Millisecond,
	}
	if nodes == 0 {
		c.Join = 1
	} else {
		c.Nodes = must(quorum.Flexible(nodes+1-phase2, phase2, ids...))
	}
	return c
}
