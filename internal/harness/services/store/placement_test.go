//go:build extended

package store

import (
	"context"
	"errors"
	"flag"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
)

var logScenarios = flag.Bool("events", false, "print the events of the placement scenarios")

// scenario runs a service of PlacementSystem without faults, with settings like "a=1 b=2".
func scenario(t *testing.T, seed uint64, settings string, build func(*placedRun) sim.Service) *sim.Result {
	t.Helper()
	system, plan := *PlacementSystem, sim.Plan{Seed: seed, Settings: map[string]string{}}
	for setting := range strings.FieldsSeq(settings) {
		name, value, _ := strings.Cut(setting, "=")
		plan.Settings[name] = value
	}
	system.New = func(w *sim.World) sim.Service { return build(newPlacedRun(w)) }
	var log io.Writer
	if *logScenarios {
		log = t.Output()
	}
	result := system.Run(plan, log)
	require.Nil(t, result.Violation, "seed %d", seed)
	return result
}

// before runs steps before the final checks.
func before(steps func(*placedRun)) func(*placedRun) sim.Service {
	return func(r *placedRun) sim.Service {
		s := r.service()
		check := s.Check
		s.Check = func() {
			r.w.Quantize(2 * time.Millisecond)
			r.w.Eventually(r.settled)
			steps(r)
			check()
		}
		return s
	}
}

// drive calls op at some nodes, in each period or as fast as it returns, until
// stop is called. Any error is a violation.
func (r *placedRun) drive(ids []machine.NodeID, period time.Duration, op service.Call) (stop func() (calls int)) {
	calls, running, stopped := 0, len(ids), false
	for _, id := range ids {
		n := r.c.Node(id)
		n.Go(func() {
			n.Sleep(n.Jitter(period))
			for next := n.Now(); !stopped; n.Sleep(n.Until(next)) {
				ctx, cancel := n.WithTimeout(context.Background(), 30*time.Second)
				if err := op(ctx, n.Client(n.Local)); err != nil && !errors.Is(err, errDeclined) {
					r.w.Failf("clients see no error", "%s: %v", n.Name, err)
				}
				cancel()
				calls, next = calls+1, next.Add(period)
			}
			running--
		})
	}
	return func() int {
		stopped = true
		r.w.Await("the clients stop", func() bool { return running == 0 })
		return calls
	}
}

func (r *placedRun) layout(id machine.NodeID) client.Layout { return shardsOf(r.c.Node(id)).Layout() }

func TestHandoffsCauseNoErrors(t *testing.T) {
	sample.Deep(t)
	for i := range uint64(4) {
		result := scenario(t, sample.Seed(t)+i, "nodes=4 keys=4 latency=5ms election-timeout=300ms quiet=on", before(func(r *placedRun) {
			stop := r.drive(r.c.Replicas(), 100*time.Millisecond, r.work.lists.operate)
			for step := range 12 {
				if step == 6 {
					r.c.Grow(1)
				}
				r.w.Eventually(r.rearrange)
			}
			stop()
		}))
		require.Positive(t, result.Reached["shard: a transaction starts again after a handoff"])
		require.Positive(t, result.Reached["shard: a function continues after a handoff"])
	}
}

func TestTheStoreSurvivesTheLossOfARegion(t *testing.T) {
	sample.Deep(t)
	for lost := range machine.NodeID(3) { // the first is the leaders'
		scenario(t, sample.Seed(t), "nodes=6 regions=3 shards=2 keys=3 latency=5ms election-timeout=300ms dead-after=10s txn-timeout=500ms quiet=on", before(func(r *placedRun) {
			w, region := r.w, r.region(lost+1)
			survivors := slices.DeleteFunc(r.c.Replicas(), func(id machine.NodeID) bool { return r.region(id) == region })
			stop := r.drive(r.c.Replicas(), 200*time.Millisecond, r.work.lists.operate)
			w.Sleep(2 * time.Second)
			stop()
			w.Eventually(r.work.wellPlaced)

			// Each survivor reads all keys before any replica is replaced. The final
			// check of the history shows that they have lost no write.
			release, begun := r.powerOff(region), w.Elapsed()
			readAndWrite := func(ctx context.Context, c *service.Client) error {
				if err := r.work.lists.readAll(ctx, c); err != nil {
					return err
				}
				return r.work.lists.appends(ctx, c, 2)
			}
			stop = r.drive(survivors, 100*time.Millisecond, readAndWrite)
			// A survivor begins within one period, which the quantized clock may round up.
			w.Sleep(110 * time.Millisecond)
			if calls := stop(); calls < len(survivors) || w.Elapsed()-begun > 6*time.Second {
				w.Failf("liveness", "%d survivors were served in %v", calls, w.Elapsed()-begun)
			}
			stop = r.drive(survivors, time.Second, r.work.lists.operate)
			w.Sleep(w.Duration("dead-after"))
			stop()
			w.Eventually(r.settled) // with three replicas on the survivors

			release()
			w.Await("the region runs", func() bool { return r.c.Node(lost+1) != nil && r.c.Node(lost+4) != nil })
			w.Eventually(r.work.wellPlaced)
		}))
	}
}
