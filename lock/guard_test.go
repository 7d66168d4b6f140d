package lock

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestGuardRefusesOldTokens(t *testing.T) {
	passed := errors.New("passed")
	pass := func() error { return passed }
	var g Guard
	require.Zero(t, g.Highest())
	require.ErrorIs(t, g.Do(0, pass), ErrNoToken)
	require.ErrorIs(t, g.Do(5, pass), passed)
	require.ErrorIs(t, g.Do(5, pass), passed)
	require.ErrorIs(t, g.Do(7, pass), passed)
	require.EqualError(t, g.Do(5, pass), "lock: guard: old fencing token: got 5, but the highest seen is 7")
	require.Equal(t, Token(7), g.Highest())
	kept := NewGuard(g.Highest())
	require.ErrorIs(t, kept.Do(6, pass), ErrOldToken)
	require.ErrorIs(t, kept.Do(7, pass), passed)
	require.ErrorIs(t, NewGuard(0).Do(1, pass), passed)
}

// TestGuardWaitsForThoseInside has calls begin in this order, one each second, and
// take as long as they say. Who has lost the lock while it waits is refused.
func TestGuardWaitsForThoseInside(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Guard
		var calls sync.WaitGroup
		began := time.Now()
		for i, c := range []struct {
			token     Token
			takes     time.Duration
			from, old int // in seconds; whether it is refused
		}{
			{token: 1, takes: 10, from: 0},
			{token: 1, takes: 20, from: 1},
			{token: 2, old: 1},
			{token: 1, old: 1},
			{token: 3, takes: 5, from: 21},
			{token: 3, takes: 1, from: 21},
		} {
			calls.Go(func() {
				err := g.Do(c.token, func() error {
					require.Equal(t, time.Duration(c.from)*time.Second, time.Since(began), "call %d", i)
					time.Sleep(c.takes * time.Second)
					return nil
				})
				require.Equal(t, c.old == 1, errors.Is(err, ErrOldToken), "call %d", i)
			})
			time.Sleep(time.Second)
		}
		calls.Wait()
	})
}

// TestGuardTellsWhoHasLostTheLock has two calls that run for a minute after they
// were told, beside a third one that ends before. Who waits for them is told too.
func TestGuardTellsWhoHasLostTheLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Guard
		var calls sync.WaitGroup
		var told atomic.Int32
		nothing := func() error { return nil }
		for range 2 {
			calls.Go(func() {
				require.NoError(t, g.DoContext(t.Context(), 1, func(ctx context.Context) error {
					<-ctx.Done()
					told.Add(1)
					time.Sleep(time.Minute)
					return nil
				}))
			})
			synctest.Wait()
		}
		require.NoError(t, g.Do(1, nothing))
		synctest.Wait()
		require.Zero(t, told.Load(), "they hold the lock together")

		began := time.Now()
		calls.Go(func() {
			require.ErrorIs(t, g.Do(2, nothing), ErrOldToken)
			require.Equal(t, time.Second, time.Since(began))
		})
		time.Sleep(time.Second)
		require.EqualValues(t, 2, told.Load())
		require.NoError(t, g.Do(3, nothing))
		require.Equal(t, time.Minute, time.Since(began))
		calls.Wait()
	})
}

// TestGuardEndsWaits has a call that pauses until it is told that it has lost the
// lock, and another one that does not listen.
func TestGuardEndsWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Guard
		var calls sync.WaitGroup
		calls.Go(func() {
			require.NoError(t, g.DoContext(t.Context(), 1, func(ctx context.Context) error {
				<-ctx.Done()
				require.ErrorIs(t, context.Cause(ctx), ErrOldToken)
				return nil
			}))
		})
		synctest.Wait()
		calls.Go(func() { require.NoError(t, g.Do(2, func() error { time.Sleep(time.Hour); return nil })) })
		synctest.Wait()
		short, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		never := func(context.Context) error { panic("called") }
		require.ErrorIs(t, g.DoContext(short, 3, never), context.DeadlineExceeded)
		require.ErrorIs(t, g.Do(2, nil), ErrOldToken, "who holds the lock later was seen")
		began := time.Now()
		require.NoError(t, g.Do(4, func() error { return nil }))
		require.Equal(t, 59*time.Minute, time.Since(began), "it waits for all before, also if others have given up")
		calls.Wait()
	})
}

func TestGuardGoesOnAfterAPanic(t *testing.T) {
	var g Guard
	require.Panics(t, func() { _ = g.Do(1, func() error { panic("of the caller") }) })
	require.NoError(t, g.Do(2, func() error { return nil }))
}

func TestContextsCarryTokens(t *testing.T) {
	_, err := TokenFrom(context.Background())
	require.ErrorIs(t, err, ErrNoToken)
	_, err = TokenFrom(WithToken(context.Background(), 0))
	require.ErrorIs(t, err, ErrNoToken)
	token, err := TokenFrom(WithToken(context.Background(), 7))
	require.NoError(t, err)
	require.Equal(t, Token(7), token)
}
