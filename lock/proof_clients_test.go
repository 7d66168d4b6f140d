//go:build proof

package lock

import (
	"context"
	"math"
	"math/big"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/proof/prooftest"
)

// shortestTickOf returns Tick*(1-drift), rounded up to the resolution of a clock.
func shortestTickOf(drift float64) time.Duration {
	rate := new(big.Rat).Sub(big.NewRat(1, 1), new(big.Rat).SetFloat64(drift))
	exact := rate.Mul(rate, big.NewRat(int64(Tick), 1))
	shortest := time.Duration(new(big.Int).Quo(exact.Num(), exact.Denom()).Int64())
	if !exact.IsInt() {
		shortest++
	}
	return shortest
}

// checkSpan checks the bound on Span that proof_lease.go proves only by hand.
func checkSpan(t *rapid.T) {
	require.Less(t, MaxTTL*Tick, time.Duration(1<<52), "the proof of the bound needs this")
	ttl := rapid.Uint64Range(0, MaxTTL).Draw(t, "ttl")
	// The bound is tight where Tick*drift is a whole number of nanoseconds.
	tight := float64(rapid.Int64Range(0, int64(Tick)).Draw(t, "nanoseconds")) / float64(Tick)
	anywhere := rapid.Float64Range(0, 1).Draw(t, "drift")
	for _, drift := range []float64{math.Nextafter(tight, 0), tight, math.Nextafter(tight, 1), anywhere} {
		span := Span(ttl, drift)
		require.GreaterOrEqual(t, span, time.Duration(0), "drift %v", drift)
		require.LessOrEqual(t, span, time.Duration(ttl)*shortestTickOf(drift), "drift %v", drift)
	}
}

// runLeases runs leaseEndsFirst on the events of a real table. The theorem must
// take each of them for possible.
func runLeases(t *testing.T, calls *prooftest.Calls) {
	const ttl, drift = 3, 0.25
	shortestTick := shortestTickOf(drift)
	shortest := func(n uint64) time.Duration { return time.Duration(n) * shortestTick }
	settings := terms{ttl: ttl, shortestTick: shortestTick, shortest: shortest, span: Span(ttl, drift)}
	lost := 0
	for seed := range uint64(30) {
		run := newLeaseRun(ttl, drift)
		random := rand.New(rand.NewPCG(seed, 0))
		for range 600 {
			run.step(random)
		}
		calls.Run(t, func() { require.Equal(t, len(run.events), leaseEndsFirst(settings, 2, run.events), "seed %d", seed) })
		if !run.view().holds {
			lost++
		}
	}
	require.Positive(t, lost, "no holder has lost its lock")
}

// leaseRun has two clients. The holder's clock is as slow as the drift allows.
type leaseRun struct {
	table   *Table
	watcher *watcher
	drift   float64
	now     time.Duration // on the other client's clock
	leases  [2]Lease
	flying  []flight
	events  []event
}

// flight is a command, or its response once it has one.
type flight struct {
	client  int
	sent    time.Duration
	command Command
	answer  *Answer
}

func newLeaseRun(ttl uint64, drift float64) *leaseRun {
	holder := request{session: 1, number: 1, limit: 1, grant: Grant{Token: 2}}
	r := &leaseRun{table: NewTable(), watcher: &watcher{name: "a", holder: holder}, drift: drift}
	r.apply(Command{Op: Open{TTL: ttl}})
	r.apply(Command{Op: Acquire{Session: 1, Request: 1, Name: "a", Limit: 1}})
	return r
}

func (r *leaseRun) view() holderView {
	return r.watcher.viewOf(r.table).with(r.watcher.sessionIn(r.table))
}

func (r *leaseRun) clock(client int) time.Duration {
	if client == 0 {
		return time.Duration(math.Ceil(float64(r.now) * (1 - r.drift)))
	}
	return r.now
}

func (r *leaseRun) note(client int, e event) {
	e.client = client
	e.now = r.clock(0)
	e.local = r.clock(client)
	r.events = append(r.events, e)
}

func (r *leaseRun) apply(c Command) *Answer {
	a := answerOf(r.table.Apply(0, c.Encode()))
	r.note(0, event{kind: applies, change: change{seen: c.Seen, after: r.view()}})
	return &a
}

func (r *leaseRun) step(random *rand.Rand) {
	r.now += time.Duration(random.IntN(3)) * Tick / 10
	if len(r.flying) == 0 || random.IntN(4) == 0 {
		client := min(1, random.IntN(12)) // the holder renews rarely
		now := r.clock(client)
		stamp := Stamp{Seen: r.leases[client].Seen(now)}
		r.flying = append(r.flying, flight{client: client, sent: now, command: Command{stamp, Renew{uint64(client) + 1}}})
		r.note(client, event{kind: sends})
		return
	}
	at := random.IntN(len(r.flying))
	f := r.flying[at]
	if f.answer == nil {
		r.flying[at].answer = r.apply(f.command)
		return
	}
	r.flying = append(r.flying[:at], r.flying[at+1:]...)
	r.leases[f.client].See(f.answer.Tick, r.clock(f.client))
	r.note(f.client, event{kind: sees, tick: f.answer.Tick})
	if f.answer.Outcome != Gone {
		r.note(f.client, event{kind: renews, sent: f.sent})
	}
}

// runGuard runs the theorems of a Guard on random calls. Their context is done, so
// a call that would have to wait fails, as the contract of wait allows.
func runGuard(t *testing.T, calls *prooftest.Calls) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	random := rand.New(rand.NewPCG(0, 0))
	state, newest := guardState{highest: 1}, Token(1)
	admitted := 0
	calls.Run(t, func() {
		guardStarts(newest)
		for range 1000 {
			guardTellsHighest(state)
			if random.IntN(2) == 0 {
				state = guardLetsLeave(state, newest)
				continue
			}
			token := state.highest - 1 + Token(random.IntN(3))
			guardWaits(ctx, ctx.Err(), token, state, newest)
			var isAdmitted bool
			if state, isAdmitted = guardAdmits(ctx, token, state, newest); isAdmitted {
				newest = token
				admitted++
			}
		}
	})
	require.Positive(t, admitted)
}
