//go:build extended

package scale_test

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/scale"
)

// Each fault begins one round before a scale-down is due.
func TestLoopFaultsAreReportedAndStopNothing(t *testing.T) {
	type cause func(w *world, stalled fault)
	failing := func(call string, f fault) cause { return func(w *world, _ fault) { w.fail(call, f) } }
	stalling := func(call string) cause { return func(w *world, stalled fault) { w.fail(call, stalled) } }
	measuring := func(load float64) cause { return func(w *world, _ fault) { w.setLoad(load) } }
	listing := func(f func([]scale.Replica) []scale.Replica) cause {
		return func(w *world, _ fault) { w.with(func() { w.distort = f }) }
	}
	adding := func(name string, times int) cause {
		return listing(func(list []scale.Replica) []scale.Replica {
			for range times {
				list = append(list, scale.Replica{Name: name, Ready: true})
			}
			return list
		})
	}
	panics := func(context.Context, string) error { panic("a bug") }
	// A function that mistakes the end of its context for success.
	givesUp := func(ctx context.Context, _ string) error { <-ctx.Done(); return nil }

	for name, c := range map[string]struct {
		cause  cause
		report string
	}{
		"the source fails":               {failing("load", refuse), "measure the load: assert.AnError"},
		"the source hangs":               {failing("load", hang), "measure the load: no result within 2s"},
		"the source ignores its context": {stalling("load"), "measure the load: no result within 2s"},
		"the source panics":              {failing("load", panics), "Load panicked: a bug"},
		"the load is NaN":                {measuring(math.NaN()), "the load is NaN"},
		"the load is negative":           {measuring(-0.5), "the load is -0.5"},
		"the load is infinite":           {measuring(math.Inf(1)), "the load is +Inf"},
		"the list fails":                 {failing("list", refuse), "list the replicas: assert.AnError"},
		"the list ignores its context":   {stalling("list"), "list the replicas: no result within 2s"},
		"the list panics":                {failing("list", panics), "Replicas panicked: a bug"},
		"the list is empty":              {listing(func([]scale.Replica) []scale.Replica { return nil }), "stopped listing api-1 and 2 more"},
		"the list is partial":            {listing(func(l []scale.Replica) []scale.Replica { return l[1:] }), "api-1 was started, but the platform does not list it"},
		"the list has a stranger":        {adding("db-1", 1), `the platform lists "db-1"`},
		"the list has a similar name":    {adding("api-01", 1), `the platform lists "api-01"`},
		"the list has a duplicate":       {adding("api-2", 1), "lists api-2 twice"},
		"the list is endless":            {adding("api-2", 20_000), "more than 20,000"},
		"a drain fails":                  {failing("drain", refuse), "drain api-3, which keeps running until that succeeds: assert.AnError"},
		"a drain hangs":                  {failing("drain", hang), "drain api-3, which keeps running until that succeeds: no result within 10s"},
		"a drain gives up":               {failing("drain", givesUp), "drain api-3, which keeps running until that succeeds: no result within 10s"},
		"a stop fails":                   {failing("stop", refuse), "stop api-3: assert.AnError"},
		"the store fails":                {failing("write", refuse), "write to the store: assert.AnError"},
	} {
		t.Run(name, func(t *testing.T) {
			quiet(t)
			simulate(t, func(t *testing.T, w *world) {
				stalled, release := stall()
				defer release()
				defer w.start("a", func(l *scale.Loop) { l.Store = lateStore{l.Store, w, "a"} }).stop()
				w.settle(300, 3)
				w.setLoad(100)
				time.Sleep(window - every)

				c.cause(w, stalled)
				time.Sleep(2 * window)
				require.NotEmpty(t, w.reported(c.report), "%q", w.reported(""))
				require.Len(t, w.running(), 3)
				if len(w.reported("api-3")) == 0 {
					require.Empty(t, w.called(""))
				}

				release()
				w.with(func() { w.faults, w.distort = map[string]fault{}, nil })
				w.settle(100, 1)
			})
		})
	}
}

// The keys of the loop lie in three shards, and a node of the store stops.
func TestLoopOnAShardedCluster(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		peers := replicated.Peers{1: "kv1:7000", 2: "kv2:7000", 3: "kv3:7000"}
		splits := []string{fmt.Sprintf("scale/api/samples/%019d", time.Now().Add(window/2).UnixNano()), "scale/api/state"}
		var nodes []*cluster.Store
		defer func() {
			for _, node := range nodes {
				assert.NoError(t, node.Close(t.Context()))
			}
		}()
		for id := machine.NodeID(1); id <= 3; id++ {
			node, err := cluster.Start(t.Context(), cluster.Config{Splits: splits, Config: replicated.Config{
				ID: id, Peers: peers, Folder: disktest.New(uint64(id)).Folder(), Network: w.cluster.Network.Host(fmt.Sprint("kv", id)),
			}})
			require.NoError(t, err)
			nodes = append(nodes, node)
		}
		store, err := cluster.Dial(t.Context(), []string{peers[1], peers[2], peers[3]}, replicated.ClientConfig{Network: w.cluster.Network.Host("client")})
		require.NoError(t, err)
		defer func() { assert.NoError(t, store.Close(t.Context())) }()
		sharded := func(l *scale.Loop) { l.Store = store.Strong() }
		a := w.start("a", sharded)
		defer a.stop()
		defer w.start("b", sharded).stop()
		time.Sleep(5 * every)
		w.settle(300, 3)

		w.setLoad(100)
		time.Sleep(window / 2)
		a.kill()
		time.Sleep(window/2 + 2*every)
		require.Len(t, w.running(), 1, "b has continued with the samples of a: %q", w.reported(""))

		require.NoError(t, nodes[0].Close(t.Context()))
		w.settle(500, 5)
		w.settle(200, 2)
	})
}

// The platform checks that nothing stops before it has drained. This test adds that the
// rounds form one sequence, that none removes a needed replica, and that all recovers.
func TestLoopUnderRandomFaults(t *testing.T) {
	for seed := range uint64(10) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			simulate(t, func(t *testing.T, w *world) { disturb(t, w, rand.New(rand.NewPCG(seed, 0))) })
		})
	}
}

func disturb(t *testing.T, w *world, random *rand.Rand) {
	late := func(context.Context, string) error {
		time.Sleep(4 * ttl) // longer than a term may last
		return nil
	}
	start := func(name string) *scaler {
		return w.start(name, func(l *scale.Loop) {
			l.Store = lateStore{l.Store, w, name}
			l.Policy.Down.Window, l.Policy.StartTimeout = 3*every, 5*every // for many scale-downs
		})
	}
	scalers := []*scaler{start("a"), start("b")}
	defer func() {
		for _, s := range scalers {
			s.stop()
		}
	}()

	calls := []string{"load", "list", "start", "drain", "stop", "write"}
	for step := range 60 {
		i := random.IntN(len(scalers))
		switch random.IntN(8) {
		case 0, 1:
			w.setLoad(float64(100 * (1 + random.IntN(8))))
		case 2:
			w.fail(calls[random.IntN(len(calls))], only(scalers[i].name, []fault{refuse, late, late}[random.IntN(3)]))
		case 3:
			scalers[i].kill()
			scalers[i] = start(fmt.Sprint("restart ", step))
		case 4:
			w.cluster.Network.Cut(scalers[i].name, []string{"node1", "store"}[random.IntN(2)])
		default:
			w.cluster.Network.Rejoin(scalers[i].name)
			w.with(func() { clear(w.faults) })
		}
		time.Sleep(time.Duration(random.Int64N(int64(5 * every))))
	}
	require.NotEmpty(t, w.called("stop"), "the run has scaled down")

	// The instances continue one history, although some of its rounds are not reported.
	var sampled time.Time
	for _, d := range w.decided() {
		require.True(t, d.sample.At.After(sampled), "%s has recorded a round out of order", d.by)
		require.GreaterOrEqual(t, float64(100*d.Replicas), min(float64(100*d.sample.Replicas), zeroIfUnknown(d.sample.Load)), d.Why)
		sampled = d.sample.At
	}

	w.with(func() { clear(w.faults) })
	for _, s := range scalers {
		w.cluster.Network.Rejoin(s.name)
	}
	time.Sleep(window)
	w.settle(400, 4)
}

func zeroIfUnknown(load float64) float64 {
	if load > 0 {
		return load
	}
	return 0
}
