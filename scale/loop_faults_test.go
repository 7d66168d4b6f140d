package scale_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/scale"
)

// quiet returns the output of the default logger, until the test ends.
func quiet(t *testing.T) *bytes.Buffer {
	var output bytes.Buffer
	before := slog.Default()
	slog.SetDefault(slog.New(slog.NewTextHandler(&output, nil)))
	t.Cleanup(func() { slog.SetDefault(before) })
	return &output
}

func TestLoopLogsWithoutCallbacks(t *testing.T) {
	output := quiet(t)
	simulate(t, func(t *testing.T, w *world) {
		w.fail("load", refuse)
		// All defaults.
		a := w.start("a", func(l *scale.Loop) {
			*l = scale.Loop{Name: l.Name, Policy: scale.New(100, 2, 5), Load: l.Load, Platform: l.Platform, Election: l.Election, Store: l.Store}
		})
		time.Sleep(20 * time.Second)
		a.stop()
		require.Len(t, w.running(), 2, "the minimum needs no load, and outlives the loop")
		require.Equal(t, 2, bytes.Count(output.Bytes(), []byte("scale: api: measure the load")))
	})
}

func TestLoopScalesUpWithoutAList(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		defer w.start("a").stop()
		w.settle(100, 1)
		w.fail("list", refuse)
		w.setLoad(300)
		time.Sleep(window)
		require.Len(t, w.running(), 3)
		require.Empty(t, w.reported("api-1"), "a failed list is no evidence that a replica is gone")
	})
}

// unreadable is a store in which the reads of some keys fail.
type unreadable struct {
	kv.Store
	prefix string
}

func (s unreadable) Get(ctx context.Context, get kv.Op, age time.Duration) (kv.Answer, error) {
	if strings.HasPrefix(get.Key, s.prefix) {
		return kv.Answer{}, assert.AnError
	}
	return s.Store.Get(ctx, get, age)
}

func TestLoopDoesNotTakeAFailedReadForAnEmptyStore(t *testing.T) {
	for _, prefix := range []string{"scale/api/state", "scale/api/samples/"} {
		simulate(t, func(t *testing.T, w *world) {
			defer w.start("a", func(l *scale.Loop) { l.Store = unreadable{l.Store, prefix} }).stop()
			time.Sleep(3 * every)
			require.NotEmpty(t, w.reported("read from the store: assert.AnError"))
			require.Empty(t, w.decided())
		})
	}
}

func TestLoopLowersItsMaximumOnlyWithData(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		a := w.start("a")
		defer a.stop()
		w.settle(500, 5)
		a.stop()
		w.fail("load", refuse)
		defer w.start("b", func(l *scale.Loop) { l.Policy.Max = 2 }).stop()
		time.Sleep(window)
		require.Empty(t, w.called(""))
		require.Equal(t, scale.Decision{
			Replicas: 5, Rule: scale.Blocked,
			Why: "Stay at 5, because the source of the load or the platform has a problem; the count would otherwise be 2.",
		}, w.lastDecision().Decision)
		w.fail("load", nil)
		w.settle(500, 2)
	})
}

func TestLoopGivesUpReplicasThatCannotStart(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		defer w.start("a").stop()
		w.settle(300, 3)
		w.fail("start", refuse) // a quota
		w.setLoad(600)
		time.Sleep(window)
		require.NotEmpty(t, w.reported("start api-6: assert.AnError"))
		require.Equal(t, 6, w.lastDecision().Replicas, "failed starts do not add up")
		w.settle(200, 2)
	})
}

func TestLoopScalesDownOneStepAtATime(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		defer w.start("a").stop()
		w.settle(300, 3)
		// The platform reports success, and keeps the replica.
		w.with(func() {
			w.distort = func(l []scale.Replica) []scale.Replica { return append(l[:2], scale.Replica{Name: "api-3"}) }
		})
		w.setLoad(150)
		w.until("the first step", func() bool { return len(w.running()) == 2 })
		w.setLoad(50)
		time.Sleep(2 * window)
		require.Len(t, w.running(), 2)
		require.Contains(t, w.lastDecision().Why, "the replicas of the last scale-down have not stopped yet")
		require.NotEmpty(t, w.reported("api-3 was stopped, but the platform still lists it"))
		w.with(func() { w.distort = nil })
		w.settle(50, 1)
	})
}

func TestLoopReportsAReplicaThatStaysUnready(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		defer w.start("a").stop()
		w.settle(300, 3)
		w.with(func() { w.replicas["api-2"].readyAt = time.Now().Add(time.Hour) })
		time.Sleep(window - every)
		require.Empty(t, w.reported(""))
		time.Sleep(3 * every)
		require.NotEmpty(t, w.reported("api-2: not ready for 20s (Policy.StartTimeout): end a replica to have it started again"))
		w.with(func() { delete(w.replicas, "api-2") })
		w.settle(300, 3)
	})
}

func TestLoopHandsOverWhenOnlyTheLeaderHasAFault(t *testing.T) {
	for name, cause := range map[string]func(*world){
		"source":       func(w *world) { w.fail("load", only("a", refuse)) },
		"platform":     func(w *world) { w.fail("list", only("a", hang)) },
		"store":        func(w *world) { w.cluster.Network.Cut("a", "store") },
		"lock service": func(w *world) { w.cluster.Network.Cut("a", "node1") },
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, w *world) {
				defer w.start("a").stop()
				defer w.start("b").stop()
				w.settle(100, 1)
				cause(w)
				time.Sleep(window)
				require.NotEmpty(t, w.reported("a: scale: api: this instance has stopped acting"))
				require.Equal(t, name == "lock service", len(w.reported("the lock service does not respond")) > 0)
				require.Equal(t, "b", w.lastDecision().by)
				w.setLoad(200)
				w.until("b scales up", func() bool { return len(w.called("b: start api-2")) == 1 })
			})
		})
	}
}

func TestLoopKeepsLeadingThroughAShortFault(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		defer w.start("a").stop()
		defer w.start("b").stop()
		w.settle(100, 1)
		w.fail("load", refuse)
		time.Sleep(timeout + 2*every)
		w.fail("load", nil)
		time.Sleep(3 * every)
		require.Equal(t, "a", w.lastDecision().by)
	})
}

func TestLoopBoundsTheCallsThatNeverReturn(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		stalled, release := stall()
		defer release()
		w.fail("start", stalled)
		defer w.start("a", func(l *scale.Loop) { l.Policy.Min = 20 }).stop()
		w.until("no more calls are made", func() bool { return len(w.reported("100 earlier calls have not returned")) > 0 })
		time.Sleep(window)
		// The limit is checked when a call begins, and 20 calls run at a time.
		require.InDelta(t, 110, len(w.reported("no result within")), 10)
		release()
		w.settle(0, 20)
	})
}

func (w *world) write(ops ...kv.Op) {
	_, err := w.store.Txn(w.t.Context(), kv.Txn{Then: ops})
	require.NoError(w.t, err)
}

func TestLoopAdoptsItsReplicasAfterTheStateIsLost(t *testing.T) {
	for _, value := range []string{"", "{}", `{"next": 2, "wanted": [1, 2]}`, `{"next": 9, "wanted": [2, 2]}`} {
		simulate(t, func(t *testing.T, w *world) {
			defer w.start("a").stop()
			w.settle(300, 3)
			w.write(kv.Put("scale/api/state", value))
			time.Sleep(5 * every)
			require.NotEmpty(t, w.reported("delete the key to adopt the running replicas"), value)

			w.write(kv.Delete(kv.Span{Key: "scale/api/state"}))
			time.Sleep(5 * every)
			require.Len(t, w.reported("adopted api-1 and 2 more"), 1)
			require.Empty(t, w.called(""))
			w.settle(400, 4)
			w.settle(100, 1)
		})
	}
}

// An earlier leader has left 2,500 samples of a low load.
func TestLoopTakesOverStoredSamples(t *testing.T) {
	const count = 2500
	for name, c := range map[string]struct {
		age    time.Duration // of the latest
		extra  []kv.Op
		usable bool
		report string
	}{
		"recent":                 {age: every, usable: true},
		"a clock a little ahead": {age: -3 * every, usable: true},
		"old":                    {age: time.Hour},
		"a clock far ahead":      {age: -time.Hour, report: "synchronize the clocks"},
		"a bad value":            {age: every, extra: []kv.Op{kv.Put("scale/api/samples/0", "x")}, report: "is not a sample"},
		"a bad key":              {age: every, extra: []kv.Op{kv.Put("scale/api/samples/x", "{}")}, report: "is not a sample"},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, w *world) {
				ops := []kv.Op{kv.Put("scale/api/state", `{"leader": 1, "next": 3, "wanted": [1, 2]}`)}
				ops = append(ops, c.extra...)
				for i := range count {
					at := time.Now().Add(-c.age - time.Duration(i)*every)
					ops = append(ops, kv.Put(fmt.Sprintf("scale/api/samples/%019d", at.UnixNano()), `{"replicas": 2, "starting": 0, "load": 50}`))
				}
				w.write(ops...)
				w.replicas["api-1"], w.replicas["api-2"] = &replica{}, &replica{}
				w.setLoad(50)

				defer w.start("a").stop()
				time.Sleep(3 * every)
				require.Equal(t, c.usable, len(w.running()) == 1, w.lastDecision().Why)
				require.Equal(t, c.report != "", len(w.reported(c.report)) == 1, "%q", w.reported(""))

				w.settle(50, 1)
				stored, err := w.store.Get(t.Context(), kv.Get(kv.Prefix("scale/api/samples/")), 0)
				require.NoError(t, err)
				require.Len(t, stored.Results[0].Pairs, int(window/every)+1)
			})
		})
	}
}

func TestLoopValidates(t *testing.T) {
	err := scale.Loop{Instance: string(make([]byte, 1<<20)), Every: -1, Timeout: -1, DrainTimeout: -1}.Run(t.Context())
	for _, field := range []string{"Name", "Instance", "Load", "Platform", "Election", "Store", "Every", "Timeout", "DrainTimeout"} {
		require.ErrorContains(t, err, "Loop."+field+" is ")
	}
	require.ErrorContains(t, err, "Target is 0")

	var missing *client.Locks
	err = scale.Loop{Election: scale.ElectedBy(missing)}.Run(t.Context())
	require.ErrorContains(t, err, "Loop.Election is unset")

	month := scale.New(1, 1, 10_000)
	month.Predict = scale.Predictive(time.Minute)
	month.Predict.Days = 28
	require.NotRegexp(t, "Name|Every|Max", scale.Loop{Name: "api", Policy: month}.Run(t.Context()).Error())
	for want, l := range map[string]scale.Loop{
		"without a slash":                 {Name: "a/b", Policy: month},
		"Every is 1s, expected at least":  {Name: "api", Policy: month, Every: time.Second},
		"less than Policy.MaxAge (1m30s)": {Name: "api", Policy: month, Every: 90 * time.Second},
		"Policy.Max is 10001":             {Name: "api", Policy: scale.New(1, 1, 10_001)},
	} {
		require.ErrorContains(t, l.Run(t.Context()), want)
	}
}
