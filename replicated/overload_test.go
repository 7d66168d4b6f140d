package replicated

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
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/tick"
	"github.com/tenet-go/tenet/rsm"
)

// ticking takes 20 ms for each command, and always waits for the next tick.
type ticking struct {
	silent
	keeper *tick.Keeper
	ticks  atomic.Uint64
}

func (a *ticking) Apply(_ uint64, command string) string {
	time.Sleep(20 * time.Millisecond) // virtual
	if command == "tick" {
		a.keeper.See(a.ticks.Add(1), true)
	}
	return ""
}

// Leases and locks expire by ticks.
func TestOverloadDoesNotStarveTicks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		app := &ticking{}
		app.keeper = tick.NewKeeper(app, 500*time.Millisecond, func(uint64) string { return "tick" })
		n, err := Start(t.Context(), app, Config{
			ID: 1, Peers: Peers{1: "host1:1"}, Folder: disktest.New(1).Folder(), Network: transporttest.New(1).Host("host1"), SegmentBytes: 1 << 16,
		})
		require.NoError(t, err)
		_, err = n.Do(t.Context(), "registers the session")
		require.NoError(t, err)
		var calls sync.WaitGroup
		load, stop := context.WithCancel(t.Context())
		for range 300 { // 6 s of work at the session's gate, and as much at the leader's
			calls.Go(func() { _, _ = n.Do(load, "command") })
			calls.Go(func() { _, _ = newSession(nil, DefaultLimits, n.propose).do(load, "command") })
		}
		app.keeper.Start(n)
		app.keeper.See(0, true)
		time.Sleep(8 * time.Second) // virtual
		assert.GreaterOrEqual(t, app.ticks.Load(), uint64(8), "of 16; each waits for the commands that were admitted")
		stop()
		calls.Wait()
		require.NoError(t, n.Close(t.Context()))
	})
}

// Calls must be rejected at the gate, not wait for a number until their deadlines.
func TestOverloadFailsFastWithFewOutstandingCommands(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limits, applying := DefaultLimits, make(chan struct{}, 1)
		limits.Outstanding = 1
		s := newSession(nil, limits, func(context.Context, []byte, time.Time) (rsm.Outcome, error) {
			applying <- struct{}{}
			time.Sleep(40 * time.Millisecond) // virtual
			<-applying
			return rsm.Outcome{Kind: rsm.Applied}, nil
		})
		s.client = rsm.NewClient(1, limits)
		var calls sync.WaitGroup
		for i := range 750 {
			calls.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				if _, err := s.do(ctx, "command"); err != nil && i >= 500 {
					assert.ErrorIs(t, err, ErrOverloaded)
				}
			})
			time.Sleep(4 * time.Millisecond) // virtual
		}
		calls.Wait()
	})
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

// A goroutine that outlives Close fails a test in virtual time.
func TestCloseEndsABackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.New(1)
		n := startTalker(t, network)
		c, err := Dial(t.Context(), []string{"host1:1"}, ClientConfig{Network: network.Host("client")})
		require.NoError(t, err)
		var ended atomic.Int32
		n.session.propose = func(context.Context, []byte, time.Time) (rsm.Outcome, error) { return rsm.Outcome{}, n.Err() }
		n.serving.Add(maxServing) // rejects all requests
		for _, call := range []func(context.Context, string) (string, error){c.Do, c.Query, n.session.do} {
			go func() {
				_, _ = call(t.Context(), "")
				ended.Add(1)
			}()
		}
		time.Sleep(3 * time.Second) // virtual
		require.NoError(t, c.Close())
		require.NoError(t, n.Close(t.Context()))
		synctest.Wait()
		require.EqualValues(t, 3, ended.Load())
	})
}

// A leader of release 20c9781 drops a forward with a timeout. Viewstamped
// Replication starts in term 0, and two Multi-Paxos leaders may share a term.
func TestTimeoutsGoOnlyToTheLeaderThatReadsThem(t *testing.T) {
	n, v := &Node{}, &view{leader: 2}
	n.view.Store(v)
	require.False(t, n.sendsTimeouts(v))
	application{n}.Tell(2, readsTimeouts.AppendTo(nil))
	require.True(t, n.sendsTimeouts(&view{leader: 2}))
	require.False(t, n.sendsTimeouts(&view{leader: 3}))
	require.False(t, n.sendsTimeouts(&view{leader: 2, term: 1}))
}
