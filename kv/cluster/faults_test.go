package cluster

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv/shard/workload"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var (
	runs  = flag.Uint64("runs", 1, "how many clusters each test with faults runs on each log")
	first = flag.Uint64("seed", 1, "the seed of the first one")
)

// TestTransactionsUnderFaults checks the histories of all workloads for strict
// serializability. After the faults, every workload must be served at every node.
func TestTransactionsUnderFaults(t *testing.T) {
	if *runs == 1 && *first == 1 { // no flag asks for other runs
		sample.Deep(t)
	}
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		done, unknown := 0, 0
		for seed := *first; seed < *first+*runs; seed++ {
			t.Run(fmt.Sprintf("%s/seed=%d", name, seed), func(t *testing.T) {
				r := workload.New(1, replicated.ErrUnknown)
				simulate(t, seed, func(c *Config) {
					c.Log, c.ElectionTimeout, c.TxnTimeout = log, 200*time.Millisecond, 400*time.Millisecond
				}, func(t *testing.T, w *world) {
					w.transact(r, rand.New(rand.NewPCG(seed, 0)))
				})
				verdicts, err := r.Check(t.Context())
				require.NoError(t, err)
				for _, v := range verdicts {
					require.Equal(t, engine.Valid, v.Outcome, "%s: %s", v.Workload, v.Why)
					done, unknown = done+v.Done, unknown+v.Unknown
				}
			})
		}
		t.Logf("%s: %d clusters with %d faults each: %d transactions, and %d of unknown outcome", name, *runs, faults, done, unknown)
	}
}

const faults = 8

// transact has clients work at each node while there are faults, and once more
// after them.
func (w *world) transact(r *workload.Run, random *rand.Rand) {
	var clients sync.WaitGroup
	healed := make(chan struct{})
	for id := machine.NodeID(1); id <= firstNodes; id++ {
		for _, c := range r.Clients(random) {
			pauses := rand.New(rand.NewPCG(random.Uint64(), 0))
			try := func(limit time.Duration) error {
				ctx, cancel := context.WithTimeout(w.t.Context(), limit)
				defer cancel()
				return c.Try(func(request string) (string, error) { return workload.Serve(ctx, w.at(id), request) })
			}
			clients.Go(func() {
				for {
					select {
					case <-healed:
						if err := try(time.Minute); err != nil {
							w.t.Errorf("node %d does not serve after the faults: %v", id, err)
						}
						return
					case <-time.After(time.Duration(pauses.IntN(100)) * time.Millisecond):
						_ = try(time.Duration(1+pauses.IntN(1000)) * time.Millisecond) // it is in the history; some give up in the middle
					}
				}
			})
		}
	}
	for range faults {
		time.Sleep(time.Duration(300+random.IntN(500)) * time.Millisecond) // virtual
		w.fault(random, 1, 2, 3)
	}
	close(healed)
	clients.Wait()
}

// fault hits some of these nodes, and returns when it is over.
func (w *world) fault(random *rand.Rand, nodes ...machine.NodeID) {
	i, lasts := random.IntN(len(nodes)), time.Duration(random.IntN(1000))*time.Millisecond
	id, next := nodes[i], nodes[(i+1)%len(nodes)]
	switch random.IntN(4) {
	case 0:
		w.crash(id)
		defer w.start(id)
	case 1:
		for _, id := range nodes {
			w.crash(id)
			defer w.start(id) //nolint:gocritic // when the fault is over
		}
	case 2:
		w.net.Isolate(name(id))
		defer w.net.Rejoin(name(id))
	default:
		w.net.Cut(name(id), name(next))
		defer w.net.Heal(name(id), name(next))
	}
	time.Sleep(lasts) // virtual
}
