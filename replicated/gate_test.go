package replicated

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/rsm"
)

var epoch = time.Unix(1e9, 0)

// saturate keeps a window full for this many commands. They take delay on a link
// and then cost each at one server. It returns the time at the end.
func saturate(w *window, now time.Time, commands int, delay, cost time.Duration) time.Time {
	var slots []slot
	var ends []time.Time
	busy := now
	for range commands {
		for w.open(now) {
			if arrives := now.Add(delay); arrives.After(busy) {
				busy = arrives
			}
			busy = busy.Add(cost)
			slots, ends = append(slots, w.add(now, 1)), append(ends, busy)
		}
		now = ends[0]
		w.remove(slots[0])
		w.measure(now, slots[0])
		slots, ends = slots[1:], ends[1:]
	}
	for _, s := range slots {
		w.remove(s)
	}
	return now
}

func TestWindowKeepsTheBottleneckBusyWithAShortQueue(t *testing.T) {
	const ms = time.Millisecond
	for _, test := range []struct{ delay, cost time.Duration }{{ms, ms / 100}, {ms, 2 * ms}, {ms, 200 * ms}, {300 * ms, ms}} {
		w := &newGate(nil).window
		now := saturate(w, epoch, 20_000, ms, ms/100) // what it learns here is wrong later
		now = saturate(w, now, 20_000, test.delay, test.cost)
		end := saturate(w, now, 20_000, test.delay, test.cost)
		require.Less(t, end.Sub(now), 20_000*test.cost*11/10, "throughput with %v", test)
		require.LessOrEqual(t, w.latency, 3*(test.delay+minWindow*test.cost)+2*windowSlack, "latency with %v", test)
	}
}

// The first command of a batch waits for the whole batch, which is no base latency.
func TestWindowStaysBoundedIfAllCommandsShareASync(t *testing.T) {
	const sync, cost = 20 * time.Millisecond, 5 * time.Millisecond
	w, now := &newGate(nil).window, epoch
	for range 10 {
		var batch []slot
		for w.open(now) {
			batch = append(batch, w.add(now, 1))
		}
		now = now.Add(sync + cost*time.Duration(len(batch)))
		for _, s := range batch {
			w.remove(s)
			w.measure(now, s)
		}
		require.LessOrEqual(t, w.latency, 2*(sync+initialWindow*cost)+windowSlack)
		require.GreaterOrEqual(t, w.limit, initialWindow)
	}
}

func TestWindowShrinksWhenIdleAndClosesOnBytes(t *testing.T) {
	w := &newGate(nil).window
	now := saturate(w, epoch, 10_000, time.Millisecond, 10*time.Microsecond)
	require.Greater(t, w.limit, 1000)
	now = now.Add(2 * windowDecay)
	require.True(t, w.open(now))
	require.Equal(t, initialWindow, w.limit)
	w.add(now, MaxCommand)
	require.False(t, w.open(now))
}

func TestLeadersQueueIsBounded(t *testing.T) {
	for bytes, want := range map[int]int{1: initialWindow + maxQueued, 1 << 20: (windowBytes + maxQueuedBytes) >> 20} {
		a := admission{gate: newGate(nil), bounded: true}
		accepted, verdicts := -1, map[verdict]int{}
		for ; verdicts[deferred] == 0; accepted++ {
			a.wait(bytes, time.Time{}, func(_ permit, v verdict) { verdicts[v]++ })
		}
		require.Equal(t, want, accepted)
		a.reset()
		require.Equal(t, accepted+1, verdicts[admitted]+verdicts[deferred], "each is decided once")
	}
}

func TestRetriesBackOff(t *testing.T) {
	var b backoff
	var delays []time.Duration
	for range 9 {
		delays = append(delays, b.next(0)/time.Millisecond)
	}
	require.Equal(t, []time.Duration{0, 5, 10, 20, 40, 80, 160, 250, 250}, delays)
	b.failures = 1000
	require.InEpsilon(t, maxRetryDelay, b.next(0.999), 0.01)
}

func TestRejectionIsFinalOnlyIfNoAttemptIsInDoubt(t *testing.T) {
	applied := rsm.Outcome{Kind: rsm.Applied}
	for _, test := range []struct {
		name     string
		deadline bool
		outcomes []rsm.Outcome // the last one repeats
		want     []error
	}{
		{"rejected", true, []rsm.Outcome{overloaded}, []error{ErrNotApplied, ErrOverloaded}},
		{"no deadline", false, []rsm.Outcome{overloaded, applied}, nil},
		{"in doubt, then applied", true, []rsm.Outcome{{}, overloaded, applied}, nil},
		{"in doubt", true, []rsm.Outcome{{}, overloaded}, []error{ErrUnknown, context.DeadlineExceeded}},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				outcomes, attempts := append([]rsm.Outcome{{Kind: rsm.Registered, Session: 1}}, test.outcomes...), 0
				s := newSession(nil, DefaultLimits, func(context.Context, []byte, time.Time) (rsm.Outcome, error) {
					attempts++
					return outcomes[min(attempts, len(outcomes))-1], nil
				})
				ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
				defer cancel()
				if !test.deadline {
					ctx = t.Context()
				}
				_, err := s.do(ctx, "command")
				require.Equal(t, test.want == nil, err == nil, err)
				for _, want := range test.want {
					require.ErrorIs(t, err, want)
				}
				require.Less(t, attempts, 20, "retries back off")
			})
		})
	}
}
