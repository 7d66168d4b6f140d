package processes

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/lists"
)

// operators move the registers concurrently, without coordination.
type operators struct {
	cluster *processtest.Cluster
	random  [2]*rand.Rand
	moves   atomic.Int64 // successful calls
}

func newOperators(ctx context.Context, c *processtest.Cluster) lists.Beside {
	for _, m := range c.Members {
		for which := 1; which <= lists.Count; which++ {
			lists.Await(ctx, c, m, lists.Request(join, which, 0))
		}
	}
	return &operators{cluster: c, random: [...]*rand.Rand{c.Random(98), c.Random(99)}}
}

// Work implements lists.Beside. It completes the moves in progress.
func (o *operators) Work(ctx context.Context) {
	var both sync.WaitGroup
	for _, r := range o.random {
		both.Go(func() {
			for ctx.Err() == nil {
				nodes := r.Perm(nodeCount)
				request := lists.Request(move, 1+r.IntN(lists.Count), int64(nodes[1]+1))
				if _, err := o.cluster.Members[nodes[0]].Ask(context.WithoutCancel(ctx), request); err == nil {
					o.moves.Add(1)
				}
				processtest.Sleep(ctx, processtest.Between(r, 0, 40*time.Millisecond))
			}
		})
	}
	both.Wait()
}

// Settle implements lists.Beside: each register moves to all nodes.
func (o *operators) Settle(ctx context.Context) (err error) {
	for which := 1; which <= lists.Count; which++ {
		for _, m := range o.cluster.Members {
			if _, err = m.Ask(ctx, lists.Request(move, which, 0)); err == nil {
				break
			}
		}
		if err != nil {
			return fmt.Errorf("no node can move register %d: %w", which, err)
		}
	}
	return nil
}

func (o *operators) String() string {
	return fmt.Sprintf("%d concurrent calls of Move", o.moves.Load())
}
