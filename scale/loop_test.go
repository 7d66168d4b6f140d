package scale_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/scale"
)

func TestLoopFollowsTheLoad(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		a, b := w.start("a"), w.start("b")
		defer a.stop()
		defer b.stop()
		w.settle(0, 1)
		w.settle(400, 4)

		// One of the older replicas does not serve.
		w.with(func() { w.replicas["api-2"].readyAt = time.Now().Add(time.Hour) })
		w.fail("drain", func(ctx context.Context, _ string) error {
			_, err := lock.TokenFrom(ctx)
			return err
		})
		w.setLoad(200)
		w.until("two are left", func() bool { return len(w.running()) == 2 })
		require.Equal(t, []string{"api-1", "api-3"}, w.running(), "the unready one goes first, and then the newest")
		require.Equal(t, []string{"a: drain api-4", "a: stop api-4"}, w.called("api-4"))
		require.False(t, slices.ContainsFunc(w.decided(), func(d decided) bool { return d.by != "a" }), "one instance acts")
		leader, err := b.locks.Who(t.Context(), "scale/api")
		require.NoError(t, err)
		require.Equal(t, "a", leader.Holders[0].Note)

		w.settle(300, 3)
		require.Equal(t, []string{"api-1", "api-3", "api-5"}, w.running(), "a retired name does not return")

		for range 2 {
			time.Sleep(every)
			stored, err := w.store.Get(t.Context(), kv.Get(kv.Prefix("scale/api/samples/")), 0)
			require.NoError(t, err)
			require.Len(t, stored.Results[0].Pairs, int(window/every)+1, "each round deletes the oldest sample")
		}
	})
}

func TestLoopScalesToZeroAndBack(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		defer w.start("a", func(l *scale.Loop) { l.Policy.Min = 0 }).stop()
		w.settle(50, 1)
		w.settle(0, 0)
		w.settle(250, 3)
	})
}

func TestLoopRestartsAReplicaThatDies(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		defer w.start("a").stop()
		w.settle(300, 3)
		w.fail("load", refuse) // that needs no decision
		w.with(func() { delete(w.replicas, "api-2") })
		time.Sleep(3 * every)
		require.Equal(t, []string{"a: start api-2"}, w.called(""))
		require.Len(t, w.reported("has stopped listing api-2, which"), 1)
	})
}

func TestLoopScalesUpDuringADrain(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		defer w.start("a").stop()
		w.settle(300, 3)
		w.fail("drain", hang)
		w.setLoad(200)
		w.until("a drain begins", func() bool { return len(w.called("drain")) > 0 })
		w.setLoad(400)
		time.Sleep(2 * every)
		require.ElementsMatch(t, []string{"a: drain api-3", "a: start api-4", "a: start api-5"}, w.called(""))
		w.fail("drain", nil)
		w.settle(400, 4)
	})
}

func TestLoopFailoverInADrain(t *testing.T) {
	for name, end := range map[string]func(*scaler){"killed": (*scaler).kill, "stopped": func(s *scaler) { s.stop() }} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, w *world) {
				a, b := w.start("a"), w.start("b")
				defer a.stop()
				defer b.stop()
				w.settle(300, 3)
				w.fail("drain", only("a", hang))
				w.setLoad(200)
				w.until("a drain begins", func() bool { return len(w.called("drain")) > 0 })
				end(a)
				w.until("it is finished", func() bool { return len(w.running()) == 2 })
				require.Equal(t, []string{"a: drain api-3", "b: drain api-3", "b: stop api-3"}, w.called(""))
				require.Empty(t, w.reported("drain"), "an interrupted drain is no fault")
				w.settle(200, 2)
			})
		})
	}
}

// The leader is paused in a call until its successor has changed the replicas. It is
// partitioned from the lock service only, so it could still reach the store.
func TestLoopDeposedLeaderDoesNoHarm(t *testing.T) {
	// pause runs a until a load makes it stall in a call, and lets b take over.
	pause := func(w *world, call string, load float64) (resume, stop func()) {
		stalled, release := stall()
		entered := false
		paused := only("a", func(ctx context.Context, instance string) error {
			w.with(func() { entered = true })
			return stalled(ctx, instance)
		})
		a := w.start("a", func(l *scale.Loop) { l.Store = lateStore{l.Store, w, "a"} })
		b := w.start("b")
		w.settle(300, 3)
		w.setLoad(load)
		if call == "scale-down" {
			time.Sleep(window - every)
			call = "write"
		}
		w.fail(call, paused)
		w.until("a stalls", func() (is bool) {
			w.with(func() { is = entered })
			return is
		})
		w.cluster.Network.Cut("a", "node1")
		return release, func() {
			release()
			a.stop()
			b.stop()
		}
	}
	t.Run("its late decision is not recorded", func(t *testing.T) {
		simulate(t, func(t *testing.T, w *world) {
			resume, stop := pause(w, "scale-down", 100)
			defer stop()
			w.setLoad(500)
			w.until("b scales up", func() bool { return len(w.running()) == 5 })
			w.forget()
			resume()
			time.Sleep(3 * every)
			require.NotEmpty(t, w.reported("a: scale: api: this instance has stopped acting: another instance"))
			require.Empty(t, w.reported("b: "))
			require.Empty(t, w.called(""))
		})
	})
	t.Run("its late stop hits no needed replica", func(t *testing.T) {
		simulate(t, func(t *testing.T, w *world) {
			resume, stop := pause(w, "stop", 200)
			defer stop()
			w.setLoad(300)
			w.until("b replaces it", func() bool { return slices.Equal(w.running(), []string{"api-1", "api-2", "api-4"}) })
			w.forget()
			resume()
			time.Sleep(3 * every)
			require.Empty(t, w.called(""))
		})
	})
	t.Run("its late start is undone", func(t *testing.T) {
		simulate(t, func(t *testing.T, w *world) {
			resume, stop := pause(w, "start", 400)
			defer stop()
			w.until("b starts it", func() bool { return len(w.running()) == 4 })
			w.setLoad(300)
			w.until("b stops it", func() bool { return len(w.running()) == 3 })
			w.forget()
			resume()
			time.Sleep(3 * every)
			require.Equal(t, []string{"a: start api-4", "b: drain api-4", "b: stop api-4"}, w.called(""))
		})
	})
}

// lateStore has the fault "write". A write that was delayed still arrives, as one
// that is in the network when its context ends.
type lateStore struct {
	kv.Store
	world    *world
	instance string
}

func (s lateStore) Txn(ctx context.Context, txn kv.Txn) (kv.Answer, error) {
	if err := (&scaler{world: s.world, name: s.instance}).inject(ctx, "write"); err != nil {
		return kv.Answer{}, err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	return s.Store.Txn(ctx, txn)
}

func TestLoopEndsWhenItsClientIsClosed(t *testing.T) {
	for _, after := range []time.Duration{0, 3*every + every/2} {
		simulate(t, func(t *testing.T, w *world) {
			s := w.prepare("a")
			defer s.stop()
			result := make(chan error, 1)
			go func() { result <- s.loop.Run(t.Context()) }()
			time.Sleep(after)
			require.NoError(t, s.locks.Close(t.Context()))
			require.ErrorIs(t, <-result, replicated.ErrClosed)
		})
	}
}
