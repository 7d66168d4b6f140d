package driver_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/compat/raft/internal/driver"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func noDeadline() time.Time { return time.Time{} }

func TestEachAcceptedEventRunsDespiteAStop(t *testing.T) {
	for round := range 50 {
		pump := driver.NewPump()
		var accepted atomic.Int64
		var ran, jobsEnded int64 // only the loop writes them
		var callers sync.WaitGroup
		event := func() {
			ran++
			if ran > int64(round) {
				pump.Stop()
			}
			pump.Go(func() func() { return func() { jobsEnded++ } })
		}
		for range 4 {
			callers.Go(func() {
				for pump.Do(event) {
					accepted.Add(1)
				}
			})
		}
		pump.Run(noDeadline, func() {})
		callers.Wait()
		require.Equal(t, accepted.Load(), ran)
		require.Equal(t, ran, jobsEnded)
		require.False(t, pump.Do(event))
	}
}

func TestRunWaitsForJobsAndForThoseThatTheyStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pump := driver.NewPump()
		release := make(chan struct{})
		var order []string
		note := func(what string) func() { return func() { order = append(order, what) } }
		pump.Do(func() {
			pump.Go(func() func() {
				<-release
				return func() { pump.Go(func() func() { return note("second job") }) }
			})
			pump.Stop()
		})
		go func() {
			pump.Run(noDeadline, note("stop"))
			note("return")()
		}()
		synctest.Wait()
		require.Equal(t, []string{"stop"}, order)
		close(release)
		synctest.Wait()
		require.Equal(t, []string{"stop", "second job", "return"}, order)
	})
}

func TestAFullQueueBlocksDoUntilStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pump := driver.NewPump()
		accepted, ran := 0, 0
		go func() {
			for pump.Do(func() { ran++ }) {
				accepted++
			}
		}()
		synctest.Wait()
		require.Equal(t, 1024, accepted)
		pump.Stop()
		synctest.Wait()
		pump.Run(noDeadline, func() {})
		require.Equal(t, 1024, ran)
	})
}

func TestSettleRunsAtItsLatestDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pump := driver.NewPump()
		start := time.Now()
		deadline := start.Add(time.Hour)
		var firedAt time.Time
		settle := func() time.Time {
			if firedAt.IsZero() && !time.Now().Before(deadline) {
				firedAt = time.Now()
				pump.Stop()
			}
			return deadline
		}
		time.AfterFunc(time.Second, func() { pump.Do(func() { deadline = start.Add(time.Minute) }) })
		pump.Run(settle, func() {})
		require.Equal(t, time.Minute, firedAt.Sub(start))
	})
}

func TestALaneStartsAJobAfterTheEventOfTheLast(t *testing.T) {
	var started []driver.Job
	var order []string
	lane := driver.NewLane(func(job driver.Job) { started = append(started, job) })
	job := func(name string, then func()) driver.Job {
		return func() func() {
			order = append(order, name)
			return func() {
				then()
				order = append(order, name+" ended")
			}
		}
	}
	require.True(t, lane.Idle())
	lane.Go(job("a", func() { lane.Go(job("c", func() {})) }))
	lane.Go(job("b", func() {}))

	for i := range 3 {
		require.False(t, lane.Idle())
		event := started[i]()
		require.Len(t, started, i+1, "a job has started before the last one's event")
		event()
	}
	require.True(t, lane.Idle())
	require.Equal(t, []string{"a", "a ended", "b", "b ended", "c", "c ended"}, order)
}
