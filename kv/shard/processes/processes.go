// Package processes runs transactions across shards as they run in production:
// three processes with three shards each, on real disks, connected by TCP.
// Meanwhile package processtest breaks what can break.
//
// It is checked that
//
//   - the histories of the workloads of package workload are strictly serializable;
//   - when all faults are over, each node serves each workload again. So no lock is
//     left by a process that was killed.
//
// Programs that call [Evidence] must begin with processtest.Main.
package processes

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/digits"
	"github.com/tenet-go/tenet/kv/shard/workload"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format"
)

const (
	nodeCount = 3
	// How long there are faults.
	evidenceTime     = 4 * time.Second
	evidenceTimeDeep = time.Hour
	// roundTime is after how much of that time the faults end, and the histories
	// are checked.
	roundTime = 10 * time.Second
)

// Evidence runs transactions at real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	r := &run{time: o.Duration(evidenceTime, evidenceTimeDeep), say: o.Say}
	return r.evidence(ctx, processtest.Options{Program: program, Seed: o.Seed})
}

// run is a run in progress.
type run struct {
	time time.Duration
	say  func(format string, args ...any)

	done, unknown int
	undecided     string
}

func (r *run) evidence(ctx context.Context, o processtest.Options) evidence.Rung {
	o.Nodes, o.Ready = nodeCount, workload.Ready
	report, err := processtest.Run(ctx, o, r.in)
	rung := report.Rung(err)
	switch {
	case rung.Outcome == evidence.NotRun:
		return rung
	case rung.Outcome == evidence.Holds && r.undecided != "":
		rung.Outcome, rung.Result = evidence.Undecided, r.undecided
	case rung.Outcome == evidence.Holds:
		rung.Result = fmt.Sprintf("%s transactions (bank, write skew, long fork, append) on %d shards of %d nodes, and %d of unknown outcome, are strictly serializable; %s; served after healing",
			digits.Grouped(r.done), len(workload.Splits())+1, nodeCount, r.unknown, rung.Result)
	}
	rung.Figures["transactions"], rung.Figures["unknown"] = r.done, r.unknown
	return rung
}

func (r *run) in(ctx context.Context, c *processtest.Cluster) error {
	decks := c.AllDecks()
	c.Start(ctx)
	for round, left := 1, r.time; left > 0 && ctx.Err() == nil && r.undecided == ""; round, left = round+1, left-roundTime {
		r.say("real processes: %.0f of %.0f s, %s transactions", (r.time - left).Seconds(), r.time.Seconds(), digits.Grouped(r.done))
		if err := r.round(ctx, c, decks, round, min(left, roundTime)); err != nil {
			return err
		}
	}
	return nil
}

// client works at one node.
type client struct {
	*workload.Client
	node *processtest.Member
}

func (c client) try(context.Context) error {
	return c.Try(func(request string) (string, error) { return c.node.Ask(context.Background(), request) })
}

// run works until the context ends. The transaction that runs then is completed.
func (c client) run(ctx context.Context) {
	for ctx.Err() == nil {
		wait := 10 * time.Millisecond
		if c.try(ctx) != nil {
			wait = 40 * time.Millisecond // the node may be down
		}
		processtest.Sleep(ctx, wait)
	}
}

func (r *run) round(ctx context.Context, c *processtest.Cluster, decks []*processtest.Deck, round int, d time.Duration) error {
	all, random := workload.New(round, processtest.ErrUnknown), c.Random(uint64(100+round))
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
		if err := processtest.Await(ctx, processtest.HealTime, one.try); err != nil {
			c.Violate("all faults are over since %v, and node %d does not serve: %v", processtest.HealTime, one.node.ID, err)
		}
	}
	verdicts, err := all.Check(context.WithoutCancel(ctx)) // the history up to an interruption is judged too
	for i := range verdicts {
		err = errors.Join(err, r.judge(c, &verdicts[i]))
	}
	return err
}

// judge keeps a history unless it is strictly serializable.
func (r *run) judge(c *processtest.Cluster, v *workload.Verdict) error {
	r.done, r.unknown = r.done+v.Done, r.unknown+v.Unknown
	if v.Outcome == engine.Valid {
		return nil
	}
	path := filepath.Join(c.Dir, v.Workload+".edn")
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	if err := errors.Join(format.Write(file, format.JepsenEDN, v.History), file.Close()); err != nil {
		return err
	}
	if v.Outcome == engine.Undecided {
		r.undecided = fmt.Sprintf("is %s strictly serializable? %s", path, v.Why)
		c.Keep()
		return nil
	}
	c.Violate("%s.edn, what the clients saw, is not strictly serializable:\n%s", v.Workload, v.Why)
	return nil
}
