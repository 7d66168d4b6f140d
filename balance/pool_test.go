package balance

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
	"pgregory.net/rapid"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestPickAllocatesNothing(t *testing.T) {
	eachPolicy(t, Config{}, func(t *testing.T, p *Pool) {
		ctx := WithKey(t.Context(), "key")
		require.Zero(t, testing.AllocsPerRun(100, func() {
			_, done := p.Pick(ctx)
			done(nil)
			_, done = p.PickKey("key")
			done(context.Canceled)
		}), "are Pick and PickKey still inlined?")
	})
}

func TestKeys(t *testing.T) {
	for policy := range Maglev + 1 {
		require.Equal(t, policy == BoundedHash || policy == Rendezvous || policy == Maglev, policy.Keyed(), policy)
	}
	p, without := newPool(t, four, Config{Policy: Rendezvous}), map[string]bool{}
	rapid.Check(t, func(t *rapid.T) {
		key := rapid.StringN(1, -1, -1).Draw(t, "key")
		direct, _ := p.PickKey(key)
		b, _ := p.Pick(WithKey(t.Context(), key))
		require.Equal(t, direct, b)
	})
	for range 100 {
		b, _ := p.PickKey("")
		without[b.Address] = true
	}
	require.Len(t, without, 4)
}

func TestConcurrentUse(t *testing.T) {
	eachPolicy(t, Config{SlowStart: time.Second, EjectFor: time.Second}, func(t *testing.T, p *Pool) {
		var all sync.WaitGroup
		for i := range 4 {
			all.Go(func() {
				p.Update(four[i:])
				for round := range 5 {
					send(p, 20, "c")
					p.SetHealthy("d", round%2 == 0)
					time.Sleep(time.Second / 2)
				}
			})
		}
		all.Wait()
		for _, s := range p.Status() {
			require.Zero(t, s.Open)
		}
	})
}

func TestWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := New(four[1:], RoundRobin)
		require.ErrorContains(t, p.Watch(t.Context(), Check{}), "Probe is nil")
		var hangs atomic.Bool
		check := Check{Timeout: time.Second, Probe: func(ctx context.Context, b Backend) error {
			if b.Address == "a" && hangs.Load() {
				<-ctx.Done()
			}
			return ctx.Err()
		}}
		require.ErrorContains(t, p.Watch(t.Context(), Check{Probe: check.Probe, Fall: -1}), "Fall -1")
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- p.Watch(ctx, check) }()
		time.Sleep(1500 * time.Millisecond)
		p.Update(four)
		const probes, down = "xx.xxx.x..xx", ".....xxxx..."
		for i := range probes {
			hangs.Store(probes[i] == 'x')
			time.Sleep(2 * time.Second)
			require.Equal(t, down[i] == 'x', send(p, 4)["a"] == 0, "after probe %d", i)
		}
		time.Sleep(time.Second)
		stop()
		require.NoError(t, <-ended)
		require.False(t, p.Status()[0].Down, "a probe that is stopped has not failed")
	})
}

func TestAProbeMayTakeUntilTheNext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		require.NoError(t, New(four[:1], RoundRobin).Watch(ctx, Check{Every: time.Minute, Probe: func(ctx context.Context, _ Backend) error {
			defer stop()
			deadline, _ := ctx.Deadline()
			assert.Equal(t, time.Minute, time.Until(deadline))
			return nil
		}}))
	})
}

func TestOneProbeCanBeEnough(t *testing.T) {
	p := New(four[:1], RoundRobin)
	w := &watch{pool: p, check: Check{Rise: 1, Fall: 1, Timeout: time.Hour}}
	for _, err := range []error{nil, errRefused, nil} {
		w.check.Probe = func(context.Context, Backend) error { return err }
		w.round(t.Context())
		require.Equal(t, err != nil, p.Status()[0].Down)
	}
}

// Requests that hang at a backend which no longer serves are nobody's share.
func TestTheBoundLeavesOutBackendsThatDoNotServe(t *testing.T) {
	for name, drop := range map[string]func(*Pool){
		"removed": func(p *Pool) { p.Update(four[1:]) },
		"down":    func(p *Pool) { p.Update(four); p.SetHealthy("a", false) },
	} {
		p := newPool(t, four[:1], Config{Policy: BoundedHash, LoadFactor: 1})
		var hanging []func(error)
		for range 100 {
			_, done := p.PickKey("hot")
			hanging = append(hanging, done)
		}
		drop(p)
		var order []string
		for _, done := range hanging[:30] {
			b, _ := p.PickKey("hot")
			order = append(order, b.Address)
			done(nil)
		}
		require.ElementsMatch(t, []string{"b", "c", "d"}, order[:3], name)
		require.Equal(t, slices.Repeat(order[:3], 10), order, name)
	}
}
