//go:build extended

package admission

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// At first, such a rise looks like a stall.
func TestRejectionsEndAfterARiseToMostOfTheTimeout(t *testing.T) {
	for _, latency := range []time.Duration{400 * ms, 600 * ms} {
		rejected := func(length time.Duration) int {
			m := newModel(Config{})
			m.offer(parallel(always(2*ms)), 500, time.Second, time.Second)
			return m.offer(parallel(always(latency)), 500, length, time.Second).rejected
		}
		require.LessOrEqual(t, rejected(30*time.Second), rejected(15*time.Second), latency)
	}
}

// lastingOverload returns what happens in a length of time after the onset of an
// overload, which takes two timeouts, as in the contract. offer is deterministic.
func lastingOverload(config Config, newServer func() server, perSecond int, length, timeout time.Duration) tally {
	run := func(length time.Duration) tally {
		m := newModel(config)
		m.offer(serial(ms, ms/100), 2000, time.Second, timeout) // what it learns here is wrong later
		return m.offer(newServer(), perSecond, length, timeout)
	}
	sum := run(2*timeout + length)
	sum.goodput -= run(2 * timeout).goodput
	return sum
}

func TestTheBottleneckStaysBusyWithAShortQueue(t *testing.T) {
	const length, timeout = 20 * time.Second, 5 * time.Second
	for _, test := range []struct{ delay, cost time.Duration }{{ms, 2 * ms}, {ms, 200 * ms}, {300 * ms, 5 * ms}} {
		bothStarts(t, func(t *testing.T, m *model) {
			capacity := int(time.Second / test.cost)
			sum := lastingOverload(m.window.config, func() server { return serial(test.delay, test.cost) }, 10*capacity, length, timeout)
			require.Greater(t, sum.goodput, int(length/test.cost)*9/10, "goodput with %v", test)
			require.LessOrEqual(t, sum.latency, max(3*(test.delay+minWindow*test.cost), timeout/10)+2*WindowSlack, "latency with %v", test)
		})
	}
}

// Syncs of varying length make the window oscillate. The disk completes about 200
// commands a second, and 500 arrive.
func TestAnOscillatingWindowStillRejectsEarly(t *testing.T) {
	bothStarts(t, func(t *testing.T, m *model) {
		sum := lastingOverload(m.window.config, func() server { return disk(always(ms), between(2*ms, 8*ms)) }, 500, 30*time.Second, 10*time.Second)
		require.Greater(t, sum.goodput, 5400, "of 6,000")
		require.Less(t, sum.backlog, 400, "two seconds of work")
	})
}

func TestABurstThatFitsItsDeadlinesIsServed(t *testing.T) {
	bothStarts(t, func(t *testing.T, m *model) {
		sum := m.offer(serial(0, 2*ms), 1000, 9*time.Second, 10*time.Second)
		require.Zero(t, sum.rejected+sum.tooLate)
		require.Greater(t, sum.inTime-sum.goodput, 4000, "calls that were open when the burst ended")
	})
}

func TestALastingOverloadKeepsAShortQueueAndIsForgotten(t *testing.T) {
	bothStarts(t, func(t *testing.T, m *model) {
		sum := m.offer(serial(0, 2*ms), 1000, 40*time.Second, 10*time.Second)
		require.Greater(t, sum.goodput, 19_500)
		require.Less(t, sum.backlog, 550)

		m.now = m.now.Add(2 * period)
		require.Zero(t, m.offer(serial(0, 2*ms), 1000, 5*time.Second, 10*time.Second).rejected)
	})
}
