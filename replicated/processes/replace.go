package processes

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/harness/services/ledger"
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
	return r.report, r.perform(ctx, processtest.Options{Nodes: 2 * nodeCount}, r.replace)
}

// replace is the script of Replace.
func (r *run) replace(ctx context.Context, s faultrun.Stage) error {
	clients, replaced := r.begin(ctx, s), false
	var done atomic.Int64
	s.Go(func() {
		operator := clients[0].Local.(ledger.Endpoint).Group(0).(*replicated.Client)
		for i := range nodeCount {
			var err error
			if s.Block(func() { err = replaceOne(ctx, operator, &done, r.cluster.Members[i], r.cluster.Members[nodeCount+i]) }); err != nil {
				r.cluster.Violate("node %d was not replaced: %v", i+1, err)
				return
			}
		}
		replaced = true
	})
	s.Together(len(clients), func(i int) {
		for ; !replaced; s.Sleep(s.Jitter(s.Duration("think"))) {
			if err := s.In(clients[i], processtest.HealTime, s.Workload.Operate); err != nil {
				r.cluster.Violate("a client has seen an error: %v", err)
			}
			done.Add(1)
		}
	})
	for _, m := range r.cluster.Members[nodeCount:] {
		r.work.CheckReplica(m.ID)
	}
	return nil
}

// replaceOne replaces a node. done counts the operations of the clients.
func replaceOne(ctx context.Context, operator *replicated.Client, done *atomic.Int64, old, next *processtest.Member) error {
	ctx, cancel := context.WithTimeout(ctx, 2*processtest.HealTime)
	defer cancel()
	next.Start(ctx)
	for _, step := range []func() error{
		func() error { return operator.Transfer(ctx, old.ID) },
		func() error { return operator.Add(ctx, replicated.Member{ID: next.ID, Address: next.Address()}) },
		func() error { return old.Retire(ctx, func() error { return operator.Remove(ctx, old.ID) }) },
	} {
		if err := step(); err != nil {
			return err
		}
		goal := done.Load() + operationsBetween
		if err := processtest.Await(ctx, processtest.HealTime, func(context.Context) error {
			if done.Load() < goal {
				return errors.New("the clients are not served")
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return ctx.Err()
}
