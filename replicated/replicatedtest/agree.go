package replicatedtest

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// Agree returns an error if two running nodes have different states, as
// returned by view. Replicas diverge if Apply reads a clock, draws random
// numbers or depends on map order, or if Restore does not restore what Snapshot
// wrote.
//
// Call it while no commands are in flight. It calls view inside Node.Read on
// each node, and compares the results with reflect.DeepEqual. The error names
// the first field, element or key that differs. Agree skips witnesses and removed
// nodes.
func (c *Cluster) Agree(ctx context.Context, view func(rsm.StateMachine) any) error {
	c.t.Helper()
	var first any
	var at machine.NodeID // where first was read
	for _, id := range c.peers.IDs() {
		n := c.running[id]
		if n == nil {
			continue
		}
		var state any
		if err := n.Read(ctx, func() { state = view(n.app) }); errors.Is(err, replicated.ErrWitness) || errors.Is(err, replicated.ErrRemoved) {
			continue
		} else if err != nil {
			return fmt.Errorf("replicatedtest: read the state of node %d: %w", id, err)
		}
		if at == 0 {
			first, at = state, id
		}
		if p := difference.Find(first, state); p != nil {
			where := ""
			if p.Path != "" {
				where = ", at " + p.Path
			}
			return fmt.Errorf("replicatedtest: the nodes' states differ: node %d has %s, node %d has %s%s", at, p.A, id, p.B, where)
		}
	}
	return nil
}
