// Package processes runs the causal store as three real processes under the
// faults of package processtest, for Tenet's own tests. Client sessions carry
// their tokens from node to node. The checks are:
//
//   - The history of the sessions is causally consistent ([Judge]).
//   - After all faults heal and one node is killed, the others converge.
//   - After that node restarts, all nodes converge and serve every session.
//
// A program that calls [Evidence] must begin with processtest.Main.
package processes

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/digits"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/linearizability/history"
)

const nodeCount, sessionCount, keyCount = 3, 5, 8

// Evidence runs the causal store as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = faultrun.Config{
	Program: processtest.Register("causal", start), Nodes: nodeCount, Ready: "{}", Time: 4 * time.Second, DeepTime: 10 * time.Minute,
	New: func() faultrun.Workload { return &run{} },
}

// run is the faultrun.Workload.
type run struct {
	recorder *history.Recorder
	sessions []*session
}

func (r *run) Report() (string, evidence.Figures) {
	var all tally
	for _, s := range r.sessions {
		all = tally{all.answered + s.answered, all.unknown + s.unknown, all.moves + s.moves, all.siblings + s.siblings}
	}
	return fmt.Sprintf("%s operations of %d sessions on %d nodes are causally consistent (%s moves between nodes, %s reads of siblings, "+
			"%d writes with unknown outcome); the nodes converge, also with one node down",
			digits.Grouped(all.answered), sessionCount, nodeCount, digits.Grouped(all.moves), digits.Grouped(all.siblings), all.unknown),
		evidence.Figures{"operations": all.answered, "moves": all.moves, "siblings": all.siblings, "unknown": all.unknown}
}

func (r *run) Run(ctx context.Context, c *faultrun.Cluster) error {
	r.recorder = history.NewRecorder()
	var working []func(context.Context)
	for i := range sessionCount {
		s := &session{name: strconv.Itoa(i), random: c.Random(uint64(100 + i)), recorder: r.recorder, client: r.recorder.Client()}
		r.sessions = append(r.sessions, s)
		working = append(working, func(ctx context.Context) { s.run(ctx, c.Members) })
	}
	victims := c.Random(99)
	c.Exercise(ctx, func() { r.check(ctx, c, victims.IntN(nodeCount)) }, working...)
	return nil
}

// check runs all checks after a round of faults. It kills the member at index
// dead and restarts it.
func (r *run) check(ctx context.Context, c *faultrun.Cluster, dead int) {
	c.Members[dead].Kill()
	living := slices.Delete(slices.Clone(c.Members), dead, dead+1)
	c.Expect(ctx, fmt.Sprintf("node %d was killed", dead+1), func(ctx context.Context) error { return agree(ctx, living) })
	c.Members[dead].Start(ctx)
	c.Expect(ctx, faultrun.Healed, func(ctx context.Context) error { return agree(ctx, c.Members) })
	for _, s := range r.sessions {
		for _, m := range c.Members {
			for key := range keyCount {
				c.Expect(ctx, faultrun.Healed, func(context.Context) error {
					_, err := s.read(m, strconv.Itoa(key))
					return faultrun.At(m, err)
				})
			}
		}
	}
	if err := Judge(ctx, r.recorder.History()); err != nil && ctx.Err() == nil {
		c.Violate("%v", err)
	}
}

// agree returns an error unless the nodes have applied the same writes, and
// return the same values in the same order.
func agree(ctx context.Context, nodes []*processtest.Member) error {
	for key := range keyCount {
		var first answer
		for i, m := range nodes {
			a, err := ask(ctx, m, request{Key: strconv.Itoa(key)})
			if err != nil {
				return faultrun.At(m, err)
			}
			if i == 0 {
				first = a
			}
			if a.Token != first.Token || !slices.Equal(a.Values, first.Values) {
				return fmt.Errorf("node %d has the values %q of key %d with the token %s, and node %d has %q with %s",
					nodes[0].ID, first.Values, key, first.Token, m.ID, a.Values, a.Token)
			}
		}
	}
	return nil
}
