package admission

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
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
		require.LessOrEqual(t, w.latency, 3*(test.delay+minWindow*test.cost)+2*WindowSlack, "latency with %v", test)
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
		require.LessOrEqual(t, w.latency, 2*(sync+initialWindow*cost)+WindowSlack)
		require.GreaterOrEqual(t, w.limit, initialWindow)
	}
}

func TestWindowKeepsSmallBatchesIfSyncTimesVary(t *testing.T) {
	w, now := &newGate(nil).window, epoch
	var syncing, waiting []slot
	fill := func() {
		for w.open(now) {
			waiting = append(waiting, w.add(now, 1))
		}
	}
	fill()
	syncing, waiting = waiting[:4], waiting[4:]
	for i := range 50 {
		now = now.Add(time.Duration(1+i%10) * 50 * time.Millisecond)
		synced := syncing
		syncing, waiting = waiting, nil
		for _, s := range synced {
			w.remove(s)
			w.measure(now, s)
			fill()
		}
		require.GreaterOrEqual(t, w.limit, smallBatch/2, "after %d syncs", i)
	}
}

func TestMaxBaseLimitsTheTargetUnlessAllCommandsAreSlow(t *testing.T) {
	const maxBase = 100 * time.Millisecond
	for first, base := range map[time.Duration]time.Duration{time.Millisecond: maxBase, time.Second: time.Second} {
		w := &newGate(nil).window
		w.maxBase = maxBase
		complete := func(latency time.Duration) { w.measure(epoch.Add(latency), slot{since: epoch, position: 1}) }
		complete(first)
		complete(time.Second)
		require.Equal(t, 2*base+WindowSlack, w.target())
	}
}

func TestWindowShrinksWhenIdleAndClosesOnBytes(t *testing.T) {
	w := &newGate(nil).window
	now := saturate(w, epoch, 10_000, time.Millisecond, 10*time.Microsecond)
	require.Greater(t, w.limit, 1000)
	now = now.Add(2 * windowDecay)
	require.True(t, w.open(now))
	require.Equal(t, initialWindow, w.limit)
	w.add(now, WindowBytes)
	require.False(t, w.open(now))
}

func TestLeadersQueueIsBounded(t *testing.T) {
	for bytes, want := range map[int]int{1: initialWindow + maxQueued, 1 << 20: (WindowBytes + maxQueuedBytes) >> 20} {
		a := New(nil, Config{Bounded: true})
		accepted, verdicts := -1, map[Verdict]int{}
		for ; verdicts[Deferred] == 0; accepted++ {
			a.Wait(bytes, time.Time{}, func(_ Permit, v Verdict) { verdicts[v]++ })
		}
		require.Equal(t, want, accepted)
		a.Reset()
		require.Equal(t, accepted+1, verdicts[Admitted]+verdicts[Deferred], "each is decided once")
	}
}

// The first commands after an outage have a long latency, which says nothing
// about the next ones.
func TestAnOutageIsNoOverload(t *testing.T) {
	g := newGate(nil)
	first, _ := g.pass(epoch, 1)
	for ok := true; ok; {
		_, ok = g.pass(epoch, 1)
	}
	tickets := make([]ticket, 100)
	for i := range tickets {
		tickets[i].deadline = epoch.Add(10 * time.Second)
		g.wait(epoch, &tickets[i])
	}
	g.leave(epoch.Add(5*time.Second), first, true)
	for i := range tickets {
		require.NotEqual(t, Late, tickets[i].verdict)
	}
}

func TestAWindowOfWritesIgnoresOneFastWriteAndKeepsABatch(t *testing.T) {
	w := &newGate(nil).window
	w.tuneForWrites(2 * time.Second)
	now := saturate(w, epoch, 100, 0, 100*time.Millisecond)
	require.Equal(t, smallBatch/2, w.limit)
	w.measure(now.Add(time.Millisecond), slot{since: now, position: w.limit})
	require.Equal(t, smallBatch/2, w.limit)
}

func TestAnAbandonedWriteRaisesTheExpectedLatency(t *testing.T) {
	w, s := &newGate(nil).window, slot{since: epoch, position: 1}
	w.measure(epoch.Add(100*time.Millisecond), s)
	require.False(t, w.abandon(epoch.Add(200*time.Millisecond), s))
	require.Equal(t, 200*time.Millisecond, w.expected())
	require.True(t, w.abandon(epoch.Add(time.Second), s))
}

// offer sends two commands each millisecond to a patient gate whose server completes
// one. It returns the number of rejections, and the length of the queue at the end of the load.
func offer(load, timeout time.Duration) (rejected, backlog int) {
	g := newGate(nil)
	g.patient = true
	var running []slot
	follow := func(tickets ...*ticket) {
		for _, t := range tickets {
			switch t.verdict {
			case Admitted:
				running = append(running, t.slot)
			case Late:
				rejected++
			}
		}
	}
	for elapsed := time.Duration(0); elapsed < load || len(running) > 0; elapsed += time.Millisecond {
		now := epoch.Add(elapsed)
		if len(running) > 0 {
			follow(g.leave(now, running[0], true)...)
			running = running[1:]
		}
		for i := 0; i < 2 && elapsed < load; i++ {
			if s, ok := g.pass(now, 1); ok {
				running = append(running, s)
				continue
			}
			t := &ticket{deadline: now.Add(timeout)}
			g.wait(now, t)
			follow(t)
			backlog = g.queue.Len()
		}
	}
	return rejected, backlog
}

func TestPatientGateServesABurstThatFitsItsDeadlines(t *testing.T) {
	rejected, backlog := offer(9*time.Second, 10*time.Second)
	require.Zero(t, rejected)
	require.Greater(t, backlog, 8000)
}

func TestPatientGateKeepsAShortQueueUnderLastingOverload(t *testing.T) {
	rejected, backlog := offer(40*time.Second, 10*time.Second)
	require.InDelta(t, 39_000, rejected, 500)
	require.Less(t, backlog, 1100)
}

// Syncs of varying length make the window oscillate. The server completes about 200
// commands a second, and 500 arrive.
func TestAnOscillatingWindowStillRejectsEarly(t *testing.T) {
	const gap, cost = 2 * time.Millisecond, 5 * time.Millisecond
	for seed := range uint64(3) {
		g, random, synced := newGate(nil), rand.New(rand.NewPCG(seed, 0)), epoch
		var syncing, waiting []slot
		for now := epoch; now.Sub(epoch) < 30*time.Second; now = now.Add(gap) {
			if !now.Before(synced) {
				for _, s := range syncing {
					for _, c := range g.leave(now, s, true) {
						if c.verdict == Admitted {
							waiting = append(waiting, c.slot)
						}
					}
				}
				syncing, waiting = waiting, nil
				synced = now.Add(time.Duration(float64(len(syncing)) * float64(cost) * (0.5 + random.Float64())))
			}
			if s, ok := g.pass(now, 1); ok {
				waiting = append(waiting, s)
			} else {
				g.wait(now, &ticket{deadline: now.Add(10 * time.Second)})
			}
		}
		require.Less(t, g.queue.Len(), 400, "two seconds of work, with seed %d", seed)
	}
}
