//go:build extended

package overload

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

// traffic runs transactions with different costs and deadlines on one coordinator.
type traffic struct {
	coordinator *coordinator.Coordinator
	calls       sync.WaitGroup
}

// job is the function of a transaction.
type job func(context.Context, *coordinator.Tx) error

// withTraffic runs a test in virtual time, on a coordinator that has learned the
// latency of a quick transaction, and is idle.
func withTraffic(t *testing.T, test func(*testing.T, *traffic)) {
	synctest.Test(t, func(t *testing.T) {
		c, err := coordinator.Open(t.Context(), coordinator.Config{
			Timeout:   time.Minute,
			Folder:    disktest.New(1).Folder(),
			Resources: map[string]coordinator.Resource{"orders": unlimited{}},
		})
		require.NoError(t, err)
		defer func() { require.NoError(t, c.Close()) }()
		require.NoError(t, c.Run(t.Context(), taking(2*time.Millisecond)))
		time.Sleep(3 * time.Second)
		test(t, &traffic{coordinator: c})
	})
}

// send starts calls at intervals, and returns the count of those that fail.
func (tr *traffic) send(calls int, interval, timeout time.Duration, work job) *atomic.Int64 {
	var failed atomic.Int64
	tr.calls.Go(func() {
		for range calls {
			tr.calls.Go(func() {
				ctx, cancel := context.WithTimeout(context.Background(), timeout)
				defer cancel()
				if tr.coordinator.Run(ctx, work) != nil {
					failed.Add(1)
				}
			})
			time.Sleep(interval)
		}
	})
	return &failed
}

// taking returns a job that competes with no other.
func taking(duration time.Duration) job {
	return func(ctx context.Context, _ *coordinator.Tx) error {
		select {
		case <-time.After(duration):
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// takingTurns returns a job of which only one runs at a time.
func takingTurns(duration time.Duration) job {
	turn := make(chan struct{}, 1)
	return func(ctx context.Context, _ *coordinator.Tx) error {
		select {
		case turn <- struct{}{}:
		case <-ctx.Done():
			return ctx.Err()
		}
		time.Sleep(duration)
		<-turn
		return nil
	}
}

func TestPatientCallsCostHastyOnesNothing(t *testing.T) {
	for _, timeout := range []time.Duration{100 * time.Millisecond, 500 * time.Millisecond} {
		withTraffic(t, func(t *testing.T, tr *traffic) {
			hasty := tr.send(1000, 10*time.Millisecond, timeout, taking(2*time.Millisecond))
			patient := tr.send(500, 20*time.Millisecond, 10*time.Second, taking(2*time.Second))
			tr.calls.Wait()
			assert.Zero(t, hasty.Load(), timeout)
			assert.Zero(t, patient.Load(), timeout)
		})
	}
}

func TestManySlowCallsCostFastOnesNothing(t *testing.T) {
	for name, slow := range map[string]struct {
		calls                       int
		interval, duration, timeout time.Duration
	}{
		"a batch":           {300, 0, 900 * time.Millisecond, 2 * time.Second},
		"two in three":      {2000, 5 * time.Millisecond, 8 * time.Second, 10 * time.Second},
		"most of them hang": {2000, 4 * time.Millisecond, time.Hour, 5 * time.Second},
	} {
		withTraffic(t, func(t *testing.T, tr *traffic) {
			fast := tr.send(1500, 10*time.Millisecond, 250*time.Millisecond, taking(2*time.Millisecond))
			time.Sleep(time.Second)
			tr.send(slow.calls, slow.interval, slow.timeout, taking(slow.duration))
			tr.calls.Wait()
			assert.Zero(t, fast.Load(), name)
		})
	}
}

func TestOneSlowCallIsNoQueue(t *testing.T) {
	for name, timeout := range map[string]time.Duration{
		"it still runs":    10 * time.Second,
		"it has timed out": 200 * time.Millisecond,
	} {
		withTraffic(t, func(t *testing.T, tr *traffic) {
			tr.send(1, 0, timeout, taking(900*time.Millisecond))
			time.Sleep(300 * time.Millisecond)
			burst := tr.send(500, 0, time.Second, taking(300*time.Millisecond))
			tr.calls.Wait()
			assert.Zero(t, burst.Load(), name)
		})
	}
}

func TestAnOverloadEndsAlthoughWorkersKeepAQueue(t *testing.T) {
	withTraffic(t, func(t *testing.T, tr *traffic) {
		work := takingTurns(10 * time.Millisecond)
		var stop atomic.Bool
		var workers sync.WaitGroup
		for range 250 {
			workers.Go(func() {
				for !stop.Load() {
					if !assert.NoError(t, tr.coordinator.Run(context.Background(), work)) {
						return
					}
				}
			})
		}
		time.Sleep(10 * time.Second)
		spike := tr.send(1500, time.Millisecond, 5*time.Second, work)
		tr.calls.Wait()
		time.Sleep(10 * time.Second)

		later := tr.send(20, time.Second, 5*time.Second, work)
		tr.calls.Wait()
		stop.Store(true)
		workers.Wait()
		assert.Positive(t, spike.Load())
		assert.Zero(t, later.Load())
	})
}
