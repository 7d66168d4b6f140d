package admission

import (
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

const ms = time.Millisecond

var epoch = time.Unix(1e9, 0)

// A server returns when a command that starts now completes. The time is a pointer,
// because a later command can prolong a sync that it shares.
type server func(now time.Time) *time.Time

// serial takes delay on a link, and then cost for one command at a time.
func serial(delay, cost time.Duration) server {
	var busy time.Time
	return func(now time.Time) *time.Time {
		if arrives := now.Add(delay); arrives.After(busy) {
			busy = arrives
		}
		busy = busy.Add(cost)
		return new(busy)
	}
}

// parallel has no bottleneck.
func parallel(latency func() time.Duration) server {
	return func(now time.Time) *time.Time { return new(now.Add(latency())) }
}

// disk syncs the commands together that have arrived during its previous sync.
func disk(sync, cost func() time.Duration) server {
	start, end := time.Time{}, &time.Time{}
	return func(now time.Time) *time.Time {
		if now.After(start) {
			start = slices.MaxFunc([]time.Time{now, *end}, time.Time.Compare)
			end = new(start.Add(sync()))
		}
		*end = end.Add(cost())
		return end
	}
}

func always(d time.Duration) func() time.Duration { return func() time.Duration { return d } }

// between draws from a fixed seed.
func between(least, most time.Duration) func() time.Duration {
	r := rand.New(rand.NewPCG(1, 2))
	return func() time.Duration { return least + time.Duration(r.Int64N(int64(most-least))) }
}

// model runs a gate in steps of a millisecond. A command keeps its slot until the
// server completes it.
type model struct {
	*gate
	now     time.Time
	running []running
}

type running struct {
	slot
	end             *time.Time
	since, deadline time.Time
}

// tally counts what has happened during a load, and while it drained.
type tally struct {
	delayed, rejected, inTime, tooLate int
	// goodput and backlog are inTime and the queue's length at the end of the load.
	goodput, backlog int
	latency          time.Duration // of the last command in the window
}

func newModel(c Config) *model { return &model{gate: newGate(nil, c), now: epoch} }

// offer starts calls at a constant rate, and returns when all have ended.
func (m *model) offer(s server, perSecond int, length, timeout time.Duration) (sum tally) {
	follow := func(tickets ...*ticket) {
		for _, t := range tickets {
			switch t.verdict {
			case Admitted:
				m.running = append(m.running, running{t.slot, s(m.now), m.now, t.deadline})
			case Late:
				sum.rejected++
			}
		}
	}
	for started, elapsed := 0, time.Duration(0); elapsed < length || len(m.running) > 0; elapsed += ms {
		m.now = m.now.Add(ms)
		var ended []running
		m.running = slices.DeleteFunc(m.running, func(r running) bool {
			if r.end.After(m.now) {
				return false
			}
			ended = append(ended, r)
			return true
		})
		for _, r := range ended {
			if m.now.After(r.deadline) {
				sum.tooLate++
			} else {
				sum.inTime++
			}
			follow(m.leave(m.now, r.slot, served)...)
		}
		if elapsed >= length {
			continue
		}
		for ; started <= int(elapsed.Seconds()*float64(perSecond)); started++ {
			t := &ticket{deadline: m.now.Add(timeout), verdict: Admitted}
			var ok bool
			if t.slot, ok = m.pass(m.now, 0, t.deadline); !ok {
				sum.delayed++
				t.verdict = queued
				m.wait(m.now, t)
			}
			follow(t)
		}
		sum.goodput, sum.backlog = sum.inTime, m.queue.Len()
		if len(ended) > 0 {
			sum.latency = m.now.Sub(ended[0].since)
		}
	}
	return sum
}

func bothStarts(t *testing.T, f func(*testing.T, *model)) {
	t.Run("at once", func(t *testing.T) { f(t, newModel(Config{})) })
	t.Run("slow start", func(t *testing.T) { f(t, newModel(Config{SlowStart: true})) })
}

func TestMixedLatenciesDelayNothing(t *testing.T) {
	mix := func(percent int, slow time.Duration) func() time.Duration {
		r := rand.New(rand.NewPCG(3, 4))
		return func() time.Duration {
			if r.IntN(100) < percent {
				return slow
			}
			return 2 * ms
		}
	}
	for name, test := range map[string]struct {
		latency func() time.Duration
		timeout time.Duration
	}{
		"few are slow":          {mix(5, 500*ms), 10 * time.Second},
		"half are very slow":    {mix(50, 8*time.Second), 10 * time.Second},
		"most are slow":         {mix(90, 900*ms), 10 * time.Second},
		"near a short deadline": {mix(30, 900*ms), time.Second},
		"all are slow":          {always(600 * ms), time.Second},
		"evenly spread":         {between(ms, 3*time.Second), 10 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			sum := newModel(Config{}).offer(parallel(test.latency), 200, 10*time.Second, test.timeout)
			require.Zero(t, sum.delayed)
		})
	}
}

// goodputInRandomOrder overloads a server that takes a random one of the commands
// that wait, as database/sql does.
func goodputInRandomOrder(length time.Duration) int {
	r, busy, turns := rand.New(rand.NewPCG(5, 6)), epoch, []*time.Time{}
	random := func(now time.Time) *time.Time {
		turns = slices.DeleteFunc(turns, func(end *time.Time) bool { return end.Sub(now) < 20*ms })
		busy = slices.MaxFunc([]time.Time{now, busy}, time.Time.Compare).Add(20 * ms)
		own := new(busy)
		turns = append(turns, own)
		other := turns[r.IntN(len(turns))]
		*own, *other = *other, *own
		return own
	}
	return newModel(Config{}).offer(random, 500, length, 2*time.Second).goodput
}

func TestAQueueThatIsNotFIFOIsLimited(t *testing.T) {
	const warmUp = 4 * time.Second // as in the contract
	goodput := goodputInRandomOrder(warmUp+20*time.Second) - goodputInRandomOrder(warmUp)
	require.Greater(t, goodput, 800, "of 1,000")
}

func TestARiseInLatencyRejectsNothing(t *testing.T) {
	bothStarts(t, func(t *testing.T, m *model) {
		m.offer(parallel(always(2*ms)), 200, time.Second, 10*time.Second)
		require.Zero(t, m.offer(parallel(always(time.Second)), 200, 20*time.Second, 10*time.Second).rejected)
	})
	for _, latency := range []time.Duration{100 * ms, 200 * ms, 300 * ms} {
		t.Run(latency.String(), func(t *testing.T) {
			m := newModel(Config{})
			m.offer(parallel(always(2*ms)), 500, time.Second, time.Second)
			sum := m.offer(parallel(always(latency)), 500, 10*time.Second, time.Second)
			require.Zero(t, sum.rejected+sum.tooLate)
		})
	}
}

// A smaller window does not make a sync faster.
func TestSlowSyncsKeepTheirBatches(t *testing.T) {
	bothStarts(t, func(t *testing.T, m *model) {
		sum := m.offer(disk(between(50*ms, 500*ms), always(0)), 15, time.Minute, 3*time.Second)
		require.Zero(t, sum.rejected+sum.tooLate)
	})
}

func TestShortCallsThatFailDoNotRejectLongOnes(t *testing.T) {
	bothStarts(t, func(t *testing.T, m *model) {
		s := serial(0, 2*ms)
		require.NotZero(t, m.offer(s, 5000, 2*time.Second, time.Second).rejected)
		require.Zero(t, m.offer(s, 5000, 500*ms, 10*time.Second).rejected)
	})
}

func TestASlowStartReturnsWhenIdleAndTheWindowClosesOnBytes(t *testing.T) {
	m := newModel(Config{SlowStart: true})
	m.offer(parallel(always(20*ms)), 50_000, 500*ms, time.Second)
	require.Greater(t, m.window.limit, 1000)
	_, ok := m.pass(m.now.Add(2*period), WindowBytes, time.Time{})
	require.True(t, ok)
	require.Equal(t, smallWindow, m.window.limit)
	require.False(t, m.window.open())
}

func TestLeadersQueueIsBounded(t *testing.T) {
	for bytes, want := range map[int]int{1: smallWindow + maxQueued, 1 << 20: (WindowBytes + maxQueuedBytes) >> 20} {
		a := New(nil, Config{SlowStart: true, Bounded: true})
		accepted, verdicts := -1, map[Verdict]int{}
		for ; verdicts[Deferred] == 0; accepted++ {
			a.WaitWith(nil, bytes, time.Time{}, func(_ Permit, v Verdict) { verdicts[v]++ })
		}
		require.Equal(t, want, accepted)
		a.Reset()
		require.Equal(t, accepted+1, verdicts[Admitted]+verdicts[Deferred], "each is decided once")
	}
}

// The first commands after an outage have a long latency, which says nothing
// about the next ones.
func TestAnOutageIsNoOverload(t *testing.T) {
	bothStarts(t, func(t *testing.T, m *model) {
		m.offer(serial(0, ms), 100, time.Second, 10*time.Second)
		back, s := m.now.Add(7*time.Second), serial(0, ms)
		down := func(now time.Time) *time.Time { return s(slices.MaxFunc([]time.Time{now, back}, time.Time.Compare)) }
		sum := m.offer(down, 100, 10*time.Second, 10*time.Second)
		require.Zero(t, sum.rejected+sum.tooLate)
	})
}

func TestAServiceThatHasNeverRespondedIsLimited(t *testing.T) {
	g := newGate(nil, Config{})
	now := epoch
	var slots []slot
	for range 100 {
		now = now.Add(10 * ms)
		s, ok := g.pass(now, 0, now.Add(time.Second))
		require.True(t, ok, "a call may take most of its timeout")
		slots = append(slots, s)
	}
	now = now.Add(10 * ms)
	g.leave(now, slots[0], expired)
	g.leave(now, slots[1], expired)
	_, ok := g.pass(now, 0, now.Add(time.Second))
	require.False(t, ok)
}

// At the leader's gate, a call that gets no answer ends with an unknown outcome.
func TestACallBehindPatientOnesIsRejectedBeforeItsDeadline(t *testing.T) {
	g := newGate(nil, Config{SlowStart: true, MaxCommands: 1})
	running, _ := g.pass(epoch, 0, time.Time{})
	for range 100 {
		g.wait(epoch, &ticket{})
	}
	hasty := &ticket{deadline: epoch.Add(time.Second)}
	g.wait(epoch, hasty)
	for now := epoch.Add(60 * ms); now.Before(hasty.deadline); now = now.Add(60 * ms) {
		running = g.leave(now, running, served)[0].slot
	}
	require.Equal(t, Late, hasty.verdict)
}

func TestAHeldSlotIsFreedOnlyIfNothingIsServed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := New(nil, Config{})
		inFlight := func() int {
			a.mu.Lock()
			defer a.mu.Unlock()
			return a.gate.window.commands
		}
		hung, _ := a.Enter(t.Context(), time.Time{}, 0)
		finish := a.Hold(hung, time.Second)
		time.Sleep(900 * ms)
		other, _ := a.Enter(t.Context(), time.Time{}, 0)
		a.Hold(other, time.Second)(nil)
		time.Sleep(900 * ms)
		require.Equal(t, 1, inFlight())
		time.Sleep(200 * ms)
		require.Zero(t, inFlight())
		finish(nil)
		require.Zero(t, inFlight(), "it is freed once")
	})
}

func TestRenewalsOvertakeOnEveryOtherTurn(t *testing.T) {
	controller := New(nil, Config{MaxCommands: 1})
	var order []string
	var running Permit
	enter := func(name string, renews bool) (cancel func() bool) {
		return controller.WaitWith(&Group{Renews: renews}, 1, time.Time{}, func(p Permit, _ Verdict) {
			order = append(order, name)
			running = p
		})
	}
	for _, name := range []string{"a", "b", "c"} {
		enter(name, false)
	}
	cancel := enter("canceled", true)
	for _, name := range []string{"R1", "R2", "R3", "R4", "R5"} {
		enter(name, true)
	}
	enter("d", false)
	require.True(t, cancel())

	want := []string{"a", "R1", "b", "R2", "c", "R3", "R4", "R5", "d"}
	for range want {
		controller.Leave(running, true)
	}
	require.Equal(t, want, order)
}
