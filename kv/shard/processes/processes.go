// Package processes runs cross-shard transactions on three real processes, with
// three shards each, under the faults of package processtest, for Tenet's own
// tests. The checks are:
//
//   - The histories of all workloads of package workload are strictly
//     serializable.
//   - After all faults heal, every node serves every workload. So a killed
//     process leaves no lock behind.
//
// [Growth] checks the same while nodes join and leave, and shards split, merge
// and move. A program that calls either must begin with processtest.Main.
package processes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/digits"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/kv/shard/workload"
	"github.com/tenet-go/tenet/linearizability/engine"
)

const (
	nodeCount = 3
	// roundTime is how long faults last before the histories are checked.
	roundTime = 10 * time.Second
)

// Evidence runs a sharded store as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = faultrun.Config{
	Program: program, Nodes: nodeCount, Ready: workload.Ready, Time: 4 * time.Second, DeepTime: time.Hour,
	New: func() faultrun.Workload { return &run{} },
}

// run is the faultrun.Workload.
type run struct{ rounds, done, unknown int }

func (r *run) Report() (string, evidence.Figures) {
	return fmt.Sprintf("%s transactions (bank, write skew, long fork, append) on %d shards of %d nodes are strictly serializable (%d more with unknown outcome); all nodes recovered",
			digits.Grouped(r.done), len(workload.Splits())+1, nodeCount, r.unknown),
		evidence.Figures{"transactions": r.done, "unknown": r.unknown}
}

func (r *run) Run(ctx context.Context, c *faultrun.Cluster) error {
	decks := c.AllDecks()
	c.Start(ctx)
	return c.Split(ctx, roundTime, func(d time.Duration) error { return r.round(ctx, c, decks, d) })
}

// client runs transactions at one node.
type client struct {
	*workload.Client
	node *processtest.Member
}

func (c client) try(context.Context) error {
	return faultrun.At(c.node, c.Try(func(request string) (string, error) { return c.node.Ask(context.Background(), request) }))
}

// run works until the context ends. It completes the current transaction.
func (c client) run(ctx context.Context) {
	for ctx.Err() == nil {
		wait := 10 * time.Millisecond
		if c.try(ctx) != nil {
			wait = 40 * time.Millisecond // the node may be down
		}
		processtest.Sleep(ctx, wait)
	}
}

func (r *run) round(ctx context.Context, c *faultrun.Cluster, decks []*processtest.Deck, d time.Duration) error {
	r.rounds++
	all, random := workload.New(r.rounds, processtest.ErrUnknown), c.Random(uint64(100+r.rounds))
	var clients []client
	var working []func(context.Context)
	for _, m := range c.Members {
		for _, one := range all.Clients(random) {
			clients = append(clients, client{one, m})
			working = append(working, client{one, m}.run)
		}
	}
	c.Suffer(ctx, d, decks, working...)
	for _, one := range clients {
		c.Expect(ctx, faultrun.Healed, one.try)
	}
	return r.check(ctx, c, all)
}

func (r *run) check(ctx context.Context, c *faultrun.Cluster, all *workload.Run) error {
	verdicts, err := all.Check(context.WithoutCancel(ctx)) // an interrupted run is checked too
	for i := range verdicts {
		err = errors.Join(err, r.report(c, &verdicts[i]))
	}
	return err
}

// report counts a history, and saves it unless it is strictly serializable.
func (r *run) report(c *faultrun.Cluster, v *workload.Verdict) error {
	r.done, r.unknown = r.done+v.Done, r.unknown+v.Unknown
	if v.Outcome == engine.Valid {
		return nil
	}
	path, err := faultrun.SaveHistory(c.Cluster, v.Workload+".edn", v.History)
	if v.Outcome == engine.Undecided {
		c.Undecided(fmt.Sprintf("cannot decide whether %s is strictly serializable: %s", path, v.Why))
	} else {
		c.Violate("the client history %s.edn is not strictly serializable:\n%s", v.Workload, v.Why)
	}
	return err
}
