package coordinator

import (
	"context"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/monitor"
	"github.com/tenet-go/tenet/twopc"
)

var _ monitor.Service = (*Coordinator)(nil)

func TestInvalidConfig(t *testing.T) {
	_, err := Open(t.Context(), Config{Timeout: -1, Resources: map[string]Resource{"": nil}})
	require.Regexp(t, `(?s)set Dir.*negative Timeout.*invalid resource name.*is nil`, err)
}

func TestTheLongestBranchID(t *testing.T) {
	id := branchID(transactionID(incarnationID(applicationID("it's"), "01234567", make([]byte, 8)), math.MaxUint64), 255, 255)
	require.Len(t, id, 62)
	require.Regexp(t, validBranch, id)
}

func TestAFailedFunctionAborts(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start()
		var last *Tx
		run := func(then func(context.Context) error) error {
			defer func() { w.expect(last.ID(), "Abort a, Abort b") }()
			return p.Run(t.Context(), func(ctx context.Context, tx *Tx) error {
				last = tx
				require.NoError(t, p.enlist(tx, "aba"))
				return then(ctx)
			})
		}
		require.PanicsWithValue(t, "bug", func() { _ = run(func(context.Context) error { panic("bug") }) })
		require.ErrorIs(t, run(func(ctx context.Context) error { <-ctx.Done(); return nil }), context.DeadlineExceeded)
		require.ErrorContains(t, run(func(context.Context) error { return p.enlist(last, "x") }), `unknown resource "x"`)
		err := run(func(context.Context) error { return ErrUnknown })
		require.ErrorIs(t, err, ErrAborted)
		require.ErrorIs(t, err, twopc.ErrNotApplied)
		require.NotErrorIs(t, err, ErrUnknown)
		require.ErrorContains(t, p.enlist(last, "c"), "has ended")

		_, err = p.transact("")
		require.NoError(t, err)
		require.EqualValues(t, 4, p.Health(t.Context()).Requests.Failed)
		require.NoError(t, p.Shutdown(t.Context()))
	})
}

func TestVotesAfterTheDeadlineDoNotCommit(t *testing.T) {
	inWorld(t, func(_ *testing.T, w *world) {
		p := w.start(delay("Prepare b", 11*time.Second))
		w.expect(p.must(ErrAborted), "Abort a, Abort b")
	})
}

func delay(at string, d time.Duration) func(*process) {
	return func(p *process) {
		p.before = func(step string) {
			if step == at {
				time.Sleep(d)
			}
		}
	}
}

func TestErrorsAreRetried(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start()
		w.fail("Commit a")
		id := p.must(ErrUnknown)
		w.expect(id, "Prepare a, Prepare b")
		require.Contains(t, p.problems(), "committing transactions: 1, such as "+id)
		require.ErrorContains(t, p.Resolve(t.Context(), id, true), "in progress")
		w.fail("Commit b")
		w.expect(id, "Commit a, Prepare b")
		for range maxRetrying - 1 {
			p.must(nil)
		}
		_, err := p.transact("b")
		require.ErrorContains(t, err, "has failed to finish 1024 branches")
		_, err = p.transact("ac")
		require.NoError(t, err)
		w.fail()
		w.expect(id, "Commit a, Commit b")
		require.Empty(t, p.problems())
		require.Empty(t, p.ledger().decisions)
	})
}

func TestAnAbortInsideAResourceIsNotTheResult(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		_, err := w.start(beforeCommit("a", func(context.Context, string) error { return aborted(errDown) })).transact("ab")
		require.ErrorIs(t, err, ErrUnknown)
		require.NotErrorIs(t, err, ErrAborted)
	})
}

func TestAHungResourceDoesNotKeepOthersOut(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start(delay("Prepare c", time.Minute))
		for range 40 {
			go func() { _, _ = p.transact("c") }()
		}
		synctest.Wait()
		begun := time.Now()
		p.must(nil)
		assert.Zero(t, time.Since(begun))

		time.Sleep(2 * maxAdmitted)
		for range 40 {
			go func() { _, _ = p.transact("c") }()
			time.Sleep(maxAdmitted / 10)
		}
		begun = time.Now()
		p.must(nil)
		assert.Zero(t, time.Since(begun), "nor do those that have hung for long")
		time.Sleep(2 * time.Minute)
	})
}

func TestGroupCommit(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start(delay("Sync", time.Millisecond), func(p *process) { p.config.Folder = steppedFolder{p.config.Folder, p.before} })
		syncs := func(callers int) uint64 {
			before := p.Health(t.Context()).Log.Syncs
			parallel(nil, make([]int, callers), func(int, int) {
				for range 10 {
					_, err := p.transact("ab")
					assert.NoError(t, err)
				}
			})
			synctest.Wait()
			return p.Health(t.Context()).Log.Syncs - before
		}
		synctest.Wait()
		require.EqualValues(t, 10, syncs(1))
		require.LessOrEqual(t, syncs(16), uint64(22))
	})
}

func TestShutdownWaitsForTransactions(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start(delay("Prepare b", 5*time.Second))
		time.AfterFunc(time.Second, func() { assert.NoError(t, p.Shutdown(t.Context())) })
		id := p.must(nil)
		p.must(ErrClosed)
		require.False(t, p.Health(t.Context()).Ready)
		w.expect(id, "Commit a, Commit b")
		require.ErrorIs(t, p.Err(), ErrClosed)
	})
}

func TestAStalledDisk(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start()
		w.disk.Stall("*.wal")
		id := p.must(ErrUnknown)
		require.False(t, p.Health(t.Context()).Ready)
		require.Empty(t, p.must(ErrAborted), "a transaction has begun")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.ErrorIs(t, p.Shutdown(ctx), context.DeadlineExceeded)
		w.disk.Resume()
		<-p.Done()
		w.start()
		w.expect(id, "Commit a, Commit b")
	})
}

func TestAFailedSyncStopsTheCoordinator(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start()
		w.disk.FailSync("*.wal")
		id := p.must(ErrUnknown)
		<-p.Done()
		require.ErrorContains(t, p.Err(), "the log has stopped")
		p.must(ErrAborted)
		w.expect(id, "Prepare a, Prepare b")
		h := history{results: map[string]error{id: ErrUnknown}}
		require.Zero(t, h.check(w))
	})
}
