package scale

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const tick = 15 * time.Second

// loop is a scaler whose decisions are carried out.
type loop struct {
	Policy
	Decision
	now     time.Time
	history History
}

// settled returns a scaler that has had 10 replicas at their target of 100 for a
// long time.
func settled() *loop {
	l := &loop{Policy: New(100, 1, 100), Decision: Decision{Replicas: 10}, now: time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)}
	l.run(20*time.Minute, Sample{Load: 1000})
	return l
}

// run gives the scaler the same sample in each tick, and returns the replicas.
func (l *loop) run(d time.Duration, s Sample) int {
	for range d / tick {
		l.now = l.now.Add(tick)
		s.At, s.Replicas = l.now, l.Replicas
		l.history = append(l.Trim(l.history), s)
		l.Decision = l.Decide(l.now, l.history)
	}
	return l.Replicas
}

func TestScenarioB06_StartingReplicasAndFlappingLoadChangeNothing(t *testing.T) {
	l := settled()
	require.Equal(t, 10, l.run(time.Hour, Sample{Load: 1050, Starting: 5}), "the ready ones are hot, but help is on its way")
	require.Equal(t, 10, l.run(time.Hour, Sample{Load: 500, Starting: 5}), "the ready ones are at their target")
	for range 5 {
		require.Equal(t, 10, l.run(5*time.Minute-tick, Sample{Load: 100}))
		require.Equal(t, 10, l.run(tick, Sample{Load: 1000}))
	}
	require.Equal(t, 1, l.run(5*time.Minute, Sample{Load: 100}))
}

func TestScenarioB11_AMissingMetricIsNotAnIdleReplica(t *testing.T) {
	l := settled()
	require.Equal(t, 10, l.run(time.Hour, Sample{Load: 850, Missing: 1}))
	require.Equal(t, 10, l.run(time.Hour, Sample{Missing: 10}))
	require.Equal(t, NoData, l.Rule)
	require.Equal(t, 3, l.run(time.Hour, Sample{Load: 200, Missing: 1}))
}

func TestScenarioB12_ARestartedScalerWaitsForAWholeWindow(t *testing.T) {
	l := settled()
	l.history = nil
	require.Equal(t, 10, l.run(5*time.Minute, Sample{}))
	require.Equal(t, ShortHistory, l.Rule)
	require.Equal(t, 1, l.run(tick, Sample{}))
	l.history = nil
	require.Equal(t, 4, l.run(tick, Sample{Load: 400}), "a rise does not wait")
}

func TestScenarioB13_StartsAreNotUndone(t *testing.T) {
	l := settled()
	require.Equal(t, 20, l.run(tick, Sample{Load: 2000}))
	require.Equal(t, 20, l.run(l.StartTimeout-tick, Sample{Load: 500, Starting: 10}))
	require.Equal(t, Starting, l.Rule)
	require.Equal(t, 5, l.run(tick, Sample{Load: 500, Starting: 10}), "replicas that never start do not block forever")
}

func TestScenarioB14_NoDataAfterABurst(t *testing.T) {
	l := settled()
	require.Equal(t, 20, l.run(tick, Sample{Load: 2000}))
	l.now = l.now.Add(time.Hour)
	d := l.Decide(l.now, l.history)
	require.Equal(t, 20, d.Replicas)
	require.Equal(t, NoData, d.Rule)
	require.Equal(t, 20, l.run(5*time.Minute, Sample{Load: 100}), "the gap is not a quiet hour")
	require.Equal(t, 1, l.run(tick, Sample{Load: 100}))
	require.Equal(t, 20, l.Decide(l.now.Add(time.Hour), l.history).Replicas, "an old sample removes nothing")
}

// A failed scrape means the same whether it is reported or left out.
func TestFailedScrapesBlockNothing(t *testing.T) {
	for _, failed := range []Sample{{Load: math.NaN()}, {Load: -1}, {Load: math.Inf(1)}, {Missing: 100}} {
		for load, want := range map[float64]int{5000: 50, 100: 1, 0: 0} {
			l := settled()
			l.Min, l.Up.Window = 0, 2*time.Minute
			for range 30 {
				l.run(tick, failed)
				l.run(3*tick, Sample{Load: load})
			}
			require.Equal(t, want, l.Replicas, "%+v: %s", failed, l.Why)
		}
	}
}

func TestFailedScrapesAreAGapBeyondMaxAge(t *testing.T) {
	l := settled()
	l.run(l.MaxAge, Sample{Load: math.NaN()})
	require.Equal(t, 10, l.run(l.Down.Window, Sample{Load: 100}))
	require.Equal(t, ShortHistory, l.Rule)
	require.Equal(t, 1, l.run(tick, Sample{Load: 100}))
}

func TestOverloadAddsReplicasWhileNoneIsReady(t *testing.T) {
	for name, ready := range map[string]int{"none is ready": 0, "the ready ones are silent": 2} {
		l := settled()
		overload := func(d time.Duration, load float64) int {
			for range d / tick {
				l.run(tick, Sample{Load: load, Starting: l.Replicas - ready, Missing: ready})
			}
			return l.Replicas
		}
		require.Equal(t, 20, overload(tick, 5000), "%s: the rate limit applies", name)
		require.Equal(t, 50, overload(time.Hour, 5000), "%s: starting replicas count", name)
		require.Equal(t, 50, overload(time.Hour, 100), "%s: no replica confirms the low load", name)
		require.Equal(t, 50, overload(time.Hour, 0), name)
		require.Equal(t, NoData, l.Rule, name)

		l.Up.Window = time.Minute
		overload(time.Minute, 100)
		require.Equal(t, 50, overload(time.Minute-tick, 8000), "%s: the window applies", name)
		require.Equal(t, 80, overload(tick, 8000), name)
	}
}

// MaxAge bridges one sample without a ready replica, but its load is not forgotten.
func TestAPeakWithoutAReadyReplicaBlocksScalingDown(t *testing.T) {
	l := settled()
	l.run(4*time.Minute, Sample{Load: 100})
	l.run(tick, Sample{Load: 1000, Starting: 10})
	require.Equal(t, 10, l.run(l.Down.Window-tick, Sample{Load: 100}))
	require.Equal(t, 1, l.run(tick, Sample{Load: 100}))
}
