package sched_test

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/sched"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// both runs f on the Go runtime and in simulations: they must behave alike.
func both(t *testing.T, f func(*sched.Scheduler)) {
	t.Helper()
	synctest.Test(t, func(*testing.T) { f(nil) })
	for seed := range uint64(20) {
		require.NoError(t, sched.New(seed).Run(f))
	}
}

func TestSelectCompletesOneOperation(t *testing.T) {
	both(t, func(s *sched.Scheduler) {
		a, b, semaphore := make(chan int, 1), make(chan int, 1), make(chan struct{}, 1)
		a <- 1
		b <- 2
		sum := 0
		for done := range 3 {
			assert.Equal(t, 3-done, len(a)+len(b)+1-len(semaphore))
			select {
			case n := <-sched.Case(s, a):
				sum += n
			case sched.Slot(s, semaphore) <- struct{}{}:
				sum += 4
			case n := <-sched.Wait(s, b):
				sum += n
			}
		}
		assert.Equal(t, 7, sum)
		s.AfterFunc(time.Second, func() { close(a) })
		_, open := <-sched.Wait(s, a)
		assert.False(t, open)
	})
}

func TestTimers(t *testing.T) {
	both(t, func(s *sched.Scheduler) {
		start, timer, ticker := s.Now(), s.NewTimer(time.Second), s.NewTicker(3*time.Second)
		defer ticker.Stop()
		s.Sleep(2 * time.Second)
		assert.True(t, timer.Reset(5*time.Second), "its time was not received")
		<-sched.Wait(s, timer.C)
		assert.Equal(t, 7*time.Second, s.Since(start))
		assert.False(t, timer.Stop())
		<-sched.Wait(s, ticker.C)
		<-sched.Wait(s, ticker.C)
		assert.Equal(t, 9*time.Second, s.Since(start))
	})
}

func TestContexts(t *testing.T) {
	both(t, func(s *sched.Scheduler) {
		start := s.Now()
		outer, cancel := s.WithTimeout(context.Background(), time.Second)
		defer cancel()
		inner, cancel := s.WithTimeout(outer, time.Hour)
		defer cancel()
		deadline, _ := inner.Deadline()
		assert.Equal(t, time.Second, deadline.Sub(start))
		called := make(chan struct{})
		stop := s.OnDone(inner, func() { close(called) })
		assert.True(t, s.OnDone(inner, func() { t.Error("it was stopped") })())
		<-sched.Wait(s, called)
		assert.False(t, stop())
		assert.Equal(t, context.DeadlineExceeded, inner.Err())
		assert.Equal(t, time.Second, s.Since(start))
	})
}

func TestCondAndWaitGroup(t *testing.T) {
	both(t, func(s *sched.Scheduler) {
		var mu sync.Mutex
		var all sched.WaitGroup
		var turn sched.Cond
		turn.L = &mu
		var order []int
		for i := range 4 {
			all.Go(s, func() {
				mu.Lock()
				defer mu.Unlock()
				for len(order) != i {
					turn.Wait(s)
				}
				order = append(order, i)
				turn.Broadcast()
			})
		}
		all.Wait(s)
		assert.Equal(t, []int{0, 1, 2, 3}, order)
	})
}

func TestTheSeedDecidesTheOrder(t *testing.T) {
	run := func(seed uint64) (order string, trace uint64) {
		sim := sched.New(seed)
		require.NoError(t, sim.Run(func(s *sched.Scheduler) {
			var mu sync.Mutex
			var all sched.WaitGroup
			for i := range 3 {
				all.Go(s, func() {
					s.Lock(&mu)
					defer mu.Unlock()
					order += fmt.Sprint(i)
					s.Sleep(time.Second)
				})
			}
			all.Wait(s)
		}))
		assert.Equal(t, 3*time.Second, sim.Elapsed())
		return order, sim.Trace()
	}
	orders := map[string]bool{}
	for seed := range uint64(100) {
		order, trace := run(seed)
		again, traceAgain := run(seed)
		require.Equal(t, order, again)
		require.Equal(t, trace, traceAgain)
		orders[order] = true
	}
	assert.Len(t, orders, 6)
}

func TestProcesses(t *testing.T) {
	sim := sched.New(1)
	require.NoError(t, sim.Run(func(s *sched.Scheduler) {
		p := sim.Process("fast", sched.Clock{Offset: time.Hour, Drift: 1})
		ticks, unwound := 0, false
		p.Go(func() {
			defer func() { unwound = true }()
			for ; ; ticks++ {
				p.Sleep(2 * time.Second)
			}
		})
		s.Sleep(10*time.Second + time.Millisecond)
		assert.Equal(t, 10, ticks)
		assert.Equal(t, time.Hour+sim.Elapsed(), p.Now().Sub(s.Now()))
		p.Pause(5 * time.Second)
		s.Sleep(4 * time.Second)
		assert.Equal(t, 10, ticks)
		s.Sleep(1500 * time.Millisecond)
		assert.Equal(t, 11, ticks)
		p.Kill()
		s.Sleep(time.Minute)
		assert.Equal(t, 11, ticks)
		assert.True(t, unwound)
	}))
}

func TestFailures(t *testing.T) {
	run := func(f func(*sched.Scheduler)) error { return sched.New(1).Run(f) }
	require.ErrorIs(t, run(func(s *sched.Scheduler) { <-sched.Wait(s, make(chan int)) }), sched.ErrDeadlock)
	require.ErrorContains(t, run(func(*sched.Scheduler) { panic("boom") }), "panic in main: boom")
	require.ErrorContains(t, run(func(*sched.Scheduler) { runtime.Goexit() }), "Goexit")
	require.ErrorIs(t, run(func(s *sched.Scheduler) {
		for {
			s.Sleep(0)
		}
	}), sched.ErrLivelock)
}

func TestAnEscapedGoroutineIsShown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		plain := make(chan struct{})
		defer close(plain)
		err := sched.New(1).Run(func(s *sched.Scheduler) {
			s.Go(func() { s.Sleep(time.Hour) })
			s.Sleep(time.Second)
			s.Go(func() { blockOn(plain) })
			s.Sleep(time.Second)
		})
		require.ErrorIs(t, err, sched.ErrEscaped)
		require.ErrorContains(t, err, "blockOn")
	})
}

func blockOn(c chan struct{}) { <-c }

func TestIdleLagBoundsTheDelay(t *testing.T) {
	sim := sched.New(1)
	sim.IdleLag = time.Second
	var woken time.Duration
	require.NoError(t, sim.Run(func(main *sched.Scheduler) {
		s, c := sim.Process("node", sched.Clock{}), make(chan struct{})
		s.Go(func() {
			<-sched.Wait(s, c)
			woken = sim.Elapsed()
		})
		s.AfterFunc(10*time.Second, func() {}) // after which all are polled
		s.AfterFunc(10*time.Second+time.Millisecond, func() { close(c) })
		main.Sleep(time.Minute)
	}))
	require.Equal(t, 11*time.Second, woken)
}

func TestStarveStopsOnlySomeGoroutines(t *testing.T) {
	sim := sched.New(1)
	began := map[time.Duration]int{}
	require.NoError(t, sim.Run(func(main *sched.Scheduler) {
		s := sim.Process("node", sched.Clock{})
		count := func() { began[sim.Elapsed()]++ }
		s.Go(count)
		s.Starve(time.Second)
		for range 100 {
			s.AfterFunc(time.Millisecond, count)
		}
		main.Sleep(time.Minute)
	}))
	require.Zero(t, began[0])
	require.InDelta(t, 13, began[time.Second], 8)
	require.Equal(t, 101, began[time.Millisecond]+began[time.Second])
}

// Whether a sync.Pool returns an old channel or a new one depends on the garbage collector.
func TestTheTraceDoesNotDependOnTheReuseOfChannels(t *testing.T) {
	trace := func(reuse bool) uint64 {
		sim := sched.New(1)
		require.NoError(t, sim.Run(func(s *sched.Scheduler) {
			var channels [8]chan struct{}
			for i := range channels {
				channels[i] = make(chan struct{}, 1)
				s.Go(func() {
					for {
						<-sched.Wait(s, channels[i])
						if !reuse {
							channels[i] = make(chan struct{}, 1)
						}
					}
				})
			}
			for range 50 {
				s.Sleep(time.Second)
				for _, c := range channels {
					c <- struct{}{}
				}
			}
		}))
		return sim.Trace()
	}
	require.Equal(t, trace(true), trace(false))
}
