package store

import (
	"cmp"
	"context"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	anomaly "github.com/tenet-go/tenet/kv/shard/workload"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/machine"
)

// anomalies runs the workloads of package kv/shard/workload: bank, write skew, long
// fork and append. Each check ends a round, which has its own keys.
type anomalies struct {
	*service.Run
	tally
	rounds int
	// round is nil until its first request.
	round *anomaly.Run
}

var serve = service.NewOp("store.workload", func(ctx context.Context, h *handle, request string) (string, error) {
	return anomaly.Serve(ctx, h.api, request)
})

func (a *anomalies) operate(ctx context.Context, c *service.Client) error {
	if a.round == nil {
		a.rounds++
		a.round = anomaly.New(a.rounds, machine.ErrUnknown)
	}
	return a.tryEach(ctx, c)
}

// tryEach runs a transaction of each workload.
func (a *anomalies) tryEach(ctx context.Context, c *service.Client) error {
	clients := a.round.Clients(a.Rand())
	errs := make([]error, len(clients))
	c.Together(len(clients), func(i int) {
		errs[i] = clients[i].Try(func(request string) (string, error) { return serve.Call(ctx, c, request) })
	})
	return cmp.Or(errs...)
}

func (a *anomalies) check() {
	if a.round == nil {
		return
	}
	a.Eventually(func() error { return a.Everywhere(a.tryEach) })
	a.endRound()
	for _, prefix := range []string{"a/", "b/", "c/"} {
		purge(a.Run, kv.Prefix(prefix))
	}
}

func (a *anomalies) endRound() {
	if a.round == nil {
		return
	}
	verdicts, err := a.round.Check(context.Background())
	if err != nil {
		panic(err) // the histories are well-formed
	}
	a.round = nil
	for _, v := range verdicts {
		a.done, a.unknown = a.done+v.Done, a.unknown+v.Unknown
		if v.Outcome != engine.Valid && !v.Vacuous() { // availability is another promise
			a.Failf(strictSerializability, "the history of the workload %s is %v: %s", v.Workload, v.Outcome, v.Why)
		}
	}
}
