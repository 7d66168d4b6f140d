package processes

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/replicated"
)

// operationsBetween is how many operations clients complete after each step of
// a replacement.
const operationsBetween = 200

// Replace replaces all three nodes of a cluster, one at a time and each while it
// is the leader. Meanwhile clients run that were given only the addresses of the
// original nodes. It is a violation if a client gets an error, if the history is
// not linearizable, or if a removed node does not stop. Replace injects no
// faults, and uses only the options Log, Seed and Dir.
func Replace(ctx context.Context, o Options) (*Report, error) {
	r := &run{Options: o, report: &Report{Seed: o.Seed}}
	seen, err := processtest.Run(ctx, processtest.Options{Program: string(cmp.Or(o.Log, Raft)), Nodes: 2 * nodeCount, Seed: o.Seed, Dir: o.Dir}, r.replace)
	r.report.Violation, r.report.Evidence = seen.Violation, seen.Evidence
	return r.report, err
}

func (r *run) replace(ctx context.Context, c *processtest.Cluster) (err error) {
	r.cluster = c
	if r.tls, err = newCredentials(c.Dir); err != nil {
		return err
	}
	for _, m := range c.Members[:nodeCount] {
		m.Start(ctx)
	}
	defer r.hangUp()
	if err := r.dial(ctx); err != nil {
		return err
	}
	w := &workload{
		timeout: processtest.HealTime, recorder: history.NewRecorder(), last: &r.last,
		failed: func(err error) { c.Violate("a client has seen an error: %v", err) },
	}
	clients := r.clients(w)[:remoteClients]
	asking, stop := context.WithCancel(ctx)
	var working sync.WaitGroup
	for _, client := range clients {
		working.Go(func() { client.run(asking) })
	}
	for i := 0; i < nodeCount && ctx.Err() == nil; i++ {
		if err := r.replaceOne(ctx, w, c.Members[i], c.Members[nodeCount+i]); err != nil && ctx.Err() == nil {
			c.Violate("node %d was not replaced: %v", i+1, err)
		}
	}
	stop()
	working.Wait()
	r.recover(ctx, w, clients)
	return r.check(ctx, w.recorder.History())
}

func (r *run) replaceOne(ctx context.Context, w *workload, old, next *processtest.Member) error {
	ctx, cancel := context.WithTimeout(ctx, 2*processtest.HealTime)
	defer cancel()
	operator := r.remotes[0]
	next.Start(ctx)
	for _, step := range []func() error{
		func() error { return operator.Transfer(ctx, old.ID) },
		func() error { return operator.Add(ctx, replicated.Member{ID: next.ID, Address: next.Address()}) },
		func() error { return old.Retire(ctx, func() error { return operator.Remove(ctx, old.ID) }) },
	} {
		if err := step(); err != nil {
			return err
		}
		goal := w.done.Load() + operationsBetween
		if err := processtest.Await(ctx, processtest.HealTime, func(context.Context) error {
			if w.done.Load() < goal {
				return errors.New("the clients are not served")
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return ctx.Err()
}
