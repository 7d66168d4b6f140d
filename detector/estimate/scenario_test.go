package estimate

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The scenarios are those of mutants/scenarios.md.

// regular returns the state after n heartbeats, one a second, and the time of
// the last one.
func regular(t *testing.T, s Settings, n int) (e Estimator, now time.Duration) {
	e = method(t, s).Start(0)
	for range n {
		now += second
		e.Heartbeat(now)
	}
	return e, now
}

// TestScenarioF02_FirstHeartbeatsCount: a node becomes suspicious if it is never
// heard of, and if it sends one heartbeat and no second one.
func TestScenarioF02_FirstHeartbeatsCount(t *testing.T) {
	for _, s := range methods {
		for heartbeats := range 3 {
			e, now := regular(t, s, heartbeats)
			require.Greater(t, e.Deadline(), now+second, "%v, %d heartbeats: the next one is not late yet", s, heartbeats)
			require.LessOrEqual(t, e.Deadline(), now+3*second, "%v, %d heartbeats", s, heartbeats)
			require.GreaterOrEqual(t, e.Level(now+3*second), Suspicious)
		}
	}
	// The first interval is learned, and not the time before the first heartbeat.
	e := method(t, Phi{Interval: second, Threshold: 8, Window: 1}).Start(0)
	e.Heartbeat(2 * second)
	e.Heartbeat(2*second + 900*time.Millisecond)
	require.Equal(t, 900*time.Millisecond, e.window[0])
}

// TestScenarioF03_ALongPauseDoesNotHideTheNextCrash: after a pause of a minute,
// silence becomes suspicious almost as soon as before.
func TestScenarioF03_ALongPauseDoesNotHideTheNextCrash(t *testing.T) {
	for _, s := range methods {
		e, now := regular(t, s, 50)
		before := e.Deadline() - now
		now += time.Minute
		require.GreaterOrEqual(t, e.Level(now), Suspicious)
		for range 3 { // two heartbeats were held up
			e.Heartbeat(now)
		}
		require.InDelta(t, before, e.Deadline()-now, float64(second/4), s)
		for range 5 {
			now += second
			require.Less(t, e.Level(now), Suspicious, "%v: the node is back", s)
			e.Heartbeat(now)
		}
		require.InDelta(t, before, e.Deadline()-now, float64(second/4), s)
	}
}

// TestScenarioF03_ASlowerSenderIsLearned: silence that is too long counts
// somewhat, or a sender that has become slower would be suspected for ever.
func TestScenarioF03_ASlowerSenderIsLearned(t *testing.T) {
	e, now := regular(t, Phi{Interval: second, Threshold: 8}, 50)
	mistakes := 0
	for range 50 {
		now += 3 * second
		if now >= e.Deadline() {
			mistakes++
		}
		e.Heartbeat(now)
	}
	require.Positive(t, mistakes)
	require.LessOrEqual(t, mistakes, 10)
}

// TestScenarioF06_PhiIsAlwaysANumber: heartbeats without any deviation, of which
// floating-point numbers make a small negative variance, have a phi, after any
// silence.
func TestScenarioF06_PhiIsAlwaysANumber(t *testing.T) {
	const interval = time.Hour + 1
	m := method(t, Phi{Interval: interval, Threshold: 8, MinDeviation: 1})
	e, now := m.Start(0), time.Duration(0)
	for range 100 {
		now += interval
		e.Heartbeat(now)
		require.Greater(t, e.Deadline(), now+interval)
	}
	require.Equal(t, now+interval+5, e.Deadline(), "5.6 times the least deviation")
	require.Less(t, e.Level(now+interval), Suspicious)
	level := Level(0)
	for silence := interval; silence < Latest/2; silence *= 2 {
		next := e.Level(now + silence)
		require.GreaterOrEqual(t, next, level)
		require.LessOrEqual(t, next, maxLevel)
		level = next
	}
	require.Greater(t, level, 100*Suspicious)
}
