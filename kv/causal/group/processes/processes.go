// Package processes runs a causal store as it runs in production: three processes,
// each with a folder on a real disk, connected by TCP. Sessions carry their tokens
// from node to node. Meanwhile package processtest breaks what can break.
//
// It is checked that
//
//   - the history of the sessions is causally consistent ([Judge]);
//   - when all faults are over and one node is dead, the others come to the same
//     values;
//   - when that node is back, each node serves each session, and all have the same
//     values.
//
// Programs that call [Evidence] must begin with processtest.Main.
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
	"github.com/tenet-go/tenet/linearizability/history"
)

const (
	nodeCount    = 3
	sessionCount = 5
	keyCount     = 8
	// How long there are faults.
	evidenceTime     = 4 * time.Second
	evidenceTimeDeep = 10 * time.Minute
)

// Evidence runs a causal store as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	r := &run{program: program, time: o.Duration(evidenceTime, evidenceTimeDeep), patience: processtest.HealTime, say: o.Say}
	return r.evidence(ctx, processtest.Options{Seed: o.Seed})
}

// run is a run in progress.
type run struct {
	program string
	time    time.Duration
	// patience is how long the nodes may take to agree, without faults.
	patience time.Duration
	say      func(format string, args ...any)
	recorder *history.Recorder
	sessions []*session
}

func (r *run) evidence(ctx context.Context, o processtest.Options) evidence.Rung {
	o.Program, o.Nodes, o.Ready = r.program, nodeCount, "{}"
	report, err := processtest.Run(ctx, o, r.in)
	rung := report.Rung(err)
	if rung.Outcome == evidence.NotRun {
		return rung
	}
	var all tally
	for _, s := range r.sessions {
		all = tally{all.answered + s.answered, all.unknown + s.unknown, all.moves + s.moves, all.siblings + s.siblings}
	}
	if rung.Outcome == evidence.Holds {
		rung.Result = fmt.Sprintf("%s operations of %d sessions on %d nodes, %s moves to another node, %s reads of siblings, %d writes of unknown outcome: "+
			"causally consistent, and the same values in the end, also with one node dead; %s",
			digits.Grouped(all.answered), sessionCount, nodeCount, digits.Grouped(all.moves), digits.Grouped(all.siblings), all.unknown, rung.Result)
	}
	rung.Figures["operations"], rung.Figures["moves"], rung.Figures["siblings"], rung.Figures["unknown"] = all.answered, all.moves, all.siblings, all.unknown
	return rung
}

func (r *run) in(ctx context.Context, c *processtest.Cluster) error {
	r.recorder = history.NewRecorder()
	var working []func(context.Context)
	for i := range sessionCount {
		s := &session{name: strconv.Itoa(i), random: c.Random(uint64(100 + i)), recorder: r.recorder, client: r.recorder.Client()}
		r.sessions = append(r.sessions, s)
		working = append(working, func(ctx context.Context) { s.run(ctx, c.Members) })
	}
	c.Start(ctx)
	victims := c.Random(99)
	c.Rounds(ctx, r.time, r.say, func() { r.judge(ctx, c, victims.IntN(nodeCount)) }, working...)
	return nil
}

// judge checks all that must hold when the faults are over.
func (r *run) judge(ctx context.Context, c *processtest.Cluster, dead int) {
	await := func(when string, check func(context.Context) error) {
		if err := processtest.Await(ctx, r.patience, check); err != nil {
			c.Violate("%s since %v: %v", when, r.patience, err)
		}
	}
	c.Members[dead].Kill()
	living := slices.Delete(slices.Clone(c.Members), dead, dead+1)
	await(fmt.Sprintf("only node %d is dead", dead+1), func(ctx context.Context) error { return agree(ctx, living) })
	c.Members[dead].Start(ctx)
	await("all faults are over", func(ctx context.Context) error { return agree(ctx, c.Members) })
	for _, s := range r.sessions {
		for _, m := range c.Members {
			for key := range keyCount {
				await("all faults are over", func(context.Context) error {
					_, err := s.read(m, strconv.Itoa(key))
					return err
				})
			}
		}
	}
	if err := Judge(ctx, r.recorder.History()); err != nil && ctx.Err() == nil {
		c.Violate("%v", err)
	}
}

// agree returns an error unless the nodes show the same writes, and the same values
// in the same order.
func agree(ctx context.Context, nodes []*processtest.Member) error {
	for key := range keyCount {
		var first answer
		for i, m := range nodes {
			a, err := ask(ctx, m, request{Key: strconv.Itoa(key)})
			if err != nil {
				return fmt.Errorf("node %d: %w", m.ID, err)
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
