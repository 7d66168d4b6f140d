package client

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// eachClient runs a story with a client in the process of a node, and with a remote one.
// rival is another client.
func eachClient(t *testing.T, story func(t *testing.T, l, rival *Locks)) {
	t.Run("embedded", func(t *testing.T) {
		cluster(t, func(t *testing.T, c *replicatedtest.Cluster) { story(t, at(t, c, 2, Config{}), at(t, c, 1, Config{})) })
	})
	t.Run("remote", func(t *testing.T) {
		cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
			story(t, outside(t, c, Config{}), at(t, c, 1, Config{}))
		})
	})
}

// cleansUpFor returns a work that takes a while to return after its context has ended.
func cleansUpFor(d time.Duration) func(context.Context) error {
	return func(ctx context.Context) error {
		<-ctx.Done()
		time.Sleep(d) // virtual
		return context.Cause(ctx)
	}
}

// unlocksAfter returns a work that also holds another lock.
func unlocksAfter(work func(context.Context) error, other *Held) func(context.Context) error {
	return func(ctx context.Context) error {
		defer func() { _ = other.Unlock(ctx) }() // the tests check who gets the lock
		return work(ctx)
	}
}

// acquiredAt waits for a lock in the background, and releases it at once.
func acquiredAt(t *testing.T, l *Locks, name string) <-chan time.Time {
	acquired := make(chan time.Time, 1)
	ctx := limited(t, time.Hour)
	go func() {
		defer close(acquired)
		if held, err := l.Lock(ctx, name); err == nil {
			acquired <- time.Now()
			_ = held.Unlock(ctx) // the test may have ended
		}
	}()
	return acquired
}

func TestUnlockWaitsForTheWork(t *testing.T) {
	eachClient(t, func(t *testing.T, l, rival *Locks) {
		// The second work outlasts the wait.
		for _, cleanup := range []time.Duration{stopTimeout / 2, 2 * stopTimeout} {
			held := must(t, l, "job")
			acquired := acquiredAt(t, rival, "job")
			ran := waits(func() error { return held.Run(t.Context(), cleansUpFor(cleanup)) })

			returns := time.Now().Add(cleanup)
			if err := held.Unlock(t.Context()); cleanup < stopTimeout {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, "the lock stays held")
			}
			require.ErrorIs(t, <-ran, ErrReleased)
			require.False(t, (<-acquired).Before(returns))
			require.ErrorIs(t, held.Unlock(t.Context()), ErrReleased)
		}
		require.NoError(t, errors.Join(l.Close(t.Context()), rival.Close(t.Context())))
	})
}

func TestUnlockOfAWorkOutlastsItsContext(t *testing.T) {
	eachClient(t, func(t *testing.T, l, rival *Locks) {
		held := must(t, l, "job")
		ran := waits(func() error { return held.Run(t.Context(), cleansUpFor(patience/2)) })
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		require.NoError(t, held.Unlock(canceled))
		require.ErrorIs(t, <-ran, ErrReleased)
		require.NoError(t, errors.Join(l.Close(t.Context()), rival.Close(t.Context())))
	})
}

func TestCloseWaitsForTheWork(t *testing.T) {
	eachClient(t, func(t *testing.T, l, rival *Locks) {
		const cleanup = 3 * defaultTTL // so the session must be renewed meanwhile
		held := must(t, l, "job")
		used := must(t, l, "used by the job")
		job, other := acquiredAt(t, rival, "job"), acquiredAt(t, rival, "used by the job")
		ran := waits(func() error { return held.Run(t.Context(), unlocksAfter(cleansUpFor(cleanup), used)) })

		returns := time.Now().Add(cleanup)
		require.NoError(t, l.Close(limited(t, time.Minute)))
		require.Equal(t, ErrClosed, <-ran)
		require.WithinRange(t, <-job, returns, returns.Add(time.Second))
		require.WithinRange(t, <-other, returns, returns.Add(time.Second))
	})
}

func TestWorkThatOutlastsCloseKeepsItsLock(t *testing.T) {
	eachClient(t, func(t *testing.T, l, rival *Locks) {
		const cleanup = 3 * defaultTTL
		held := must(t, l, "job")
		used := must(t, l, "used by the job")
		job, other := acquiredAt(t, rival, "job"), acquiredAt(t, rival, "used by the job")
		waits(func() error { return held.Run(t.Context(), unlocksAfter(cleansUpFor(cleanup), used)) })

		begun := time.Now()
		err := l.Close(limited(t, time.Second))
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorContains(t, err, `the work under "job" has not ended`)
		require.Equal(t, time.Second, time.Since(begun))

		returns := begun.Add(cleanup)
		require.WithinRange(t, <-job, returns, returns.Add(time.Second))
		require.WithinRange(t, <-other, returns, returns.Add(time.Second))
		require.NoError(t, l.Close(t.Context()))
	})
}

func TestASlowReleaseIsNoWorkThatOutlastsClose(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		var config Config
		config.Intercept(private.Key{}, func(ctx context.Context, command string, send func(context.Context, string) (string, error)) (string, error) {
			time.Sleep(500 * time.Millisecond) // virtual, and longer than waits
			return send(ctx, command)
		})
		l := at(t, c, 2, config)
		held := must(t, l, "job")
		unlockAtClose(must(t, l, "other"))
		waits(func() error { return held.Run(t.Context(), func(context.Context) error { return nil }) })

		ended, cancel := context.WithCancel(t.Context())
		cancel()
		require.NoError(t, l.Close(ended))
		_, err := at(t, c, 1, Config{}).TryLock(t.Context(), "other")
		require.NoError(t, err)
	})
}

func TestCloseWaitsForTheUnlockOfALockOutsideRun(t *testing.T) {
	eachClient(t, func(t *testing.T, l, rival *Locks) {
		const cleanup = 2 * defaultTTL // so the lock must be renewed meanwhile
		held := must(t, l, "plain")
		acquired := acquiredAt(t, rival, "plain")
		worked := waits(func() error {
			_ = cleansUpFor(cleanup)(held.Context())
			return held.Unlock(t.Context())
		})

		ends := time.Now().Add(cleanup)
		require.NoError(t, l.Close(limited(t, time.Minute)))
		require.NoError(t, <-worked)
		require.WithinRange(t, <-acquired, ends, ends.Add(time.Second))
	})
}

func TestALockThatIsNotUnlockedOutlastsClose(t *testing.T) {
	eachClient(t, func(t *testing.T, l, rival *Locks) {
		held := must(t, l, "plain")
		acquired := acquiredAt(t, rival, "plain")

		begun := time.Now()
		err := l.Close(t.Context())
		require.ErrorContains(t, err, `the work under "plain" has not ended`)
		require.ErrorContains(t, err, "call Unlock")
		require.Equal(t, stopTimeout, time.Since(begun))
		err = held.Run(t.Context(), func(context.Context) error { panic("it runs after Close") })
		require.ErrorIs(t, err, ErrClosed)
		require.ErrorContains(t, held.Unlock(t.Context()), "blocks others until its TTL expires")
		closed := time.Now()
		require.WithinRange(t, <-acquired, closed.Add(defaultTTL/2), closed.Add(2*defaultTTL), "it expires")
	})
}

func TestConcurrentClosesAgreeOnALockOutsideRun(t *testing.T) {
	for name, secondLimit := range map[string]time.Duration{"both wait": time.Minute, "the second gives up": time.Second} {
		t.Run(name, func(t *testing.T) {
			eachClient(t, func(t *testing.T, l, _ *Locks) {
				held := must(t, l, "plain")
				worked := waits(func() error {
					_ = cleansUpFor(5 * time.Second)(held.Context())
					return held.Unlock(t.Context())
				})
				first := waits(func() error { return l.Close(limited(t, time.Minute)) })
				require.Positive(t, held.Remaining(), "it is still held")

				isComplete := secondLimit == time.Minute
				require.Equal(t, isComplete, l.Close(limited(t, secondLimit)) == nil)
				require.Equal(t, isComplete, <-first == nil)
				require.Equal(t, isComplete, <-worked == nil)
			})
		})
	}
}

func TestCloseDoesNotWaitForAReleasedLock(t *testing.T) {
	eachClient(t, func(t *testing.T, l, _ *Locks) {
		require.NoError(t, must(t, l, "done").Run(t.Context(), func(context.Context) error { return nil }))
		require.NoError(t, must(t, l, "plain").Unlock(t.Context()))

		begun := time.Now()
		require.NoError(t, l.Close(limited(t, time.Minute)))
		require.Less(t, time.Since(begun), 100*time.Millisecond)
	})
}

func TestCloseFailsARequestForWhichTheWorkWaits(t *testing.T) {
	eachClient(t, func(t *testing.T, l, rival *Locks) {
		unlockAtClose(must(t, rival, "taken"))
		held := must(t, l, "job")
		ran := waits(func() error {
			return held.Run(t.Context(), func(context.Context) error {
				_, err := l.Lock(t.Context(), "taken")
				return err
			})
		})
		require.NoError(t, l.Close(limited(t, time.Second)))
		require.ErrorIs(t, <-ran, ErrReleased)
		require.NoError(t, rival.Close(t.Context()))
	})
}

func TestRunReleasesAtTheEndOfTheWork(t *testing.T) {
	eachClient(t, func(t *testing.T, l, rival *Locks) {
		requireFree := func() {
			held, err := rival.TryLock(t.Context(), "job")
			require.NoError(t, err)
			require.NoError(t, held.Unlock(t.Context()))
		}

		failure := errors.New("the work has failed")
		held := must(t, l, "job")
		require.Equal(t, failure, held.Run(t.Context(), func(ctx context.Context) error {
			token, err := lock.TokenFrom(ctx)
			require.NoError(t, err)
			require.Equal(t, held.Token(), token)
			require.ErrorContains(t, held.Run(ctx, nil), "twice")
			require.NoError(t, held.Context().Err(), "the second Run has released nothing")
			return failure
		}))
		requireFree()

		require.Panics(t, func() { _ = must(t, l, "job").Run(t.Context(), func(context.Context) error { panic("boom") }) })
		requireFree()

		err := must(t, l, "job").Run(limited(t, time.Second), func(ctx context.Context) error {
			cause := cleansUpFor(2 * defaultTTL)(ctx)
			_, err := rival.TryLock(t.Context(), "job")
			require.ErrorIs(t, err, ErrBusy, "the end of ctx releases nothing")
			return cause
		})
		require.Equal(t, context.DeadlineExceeded, err)
		requireFree()
	})
}

func TestRunReportsALostLock(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		held := must(t, at(t, c, 2, Config{}), "job")
		next := acquiredAt(t, at(t, c, 1, Config{}), "job")
		c.Isolate(2)
		err := held.Run(t.Context(), func(ctx context.Context) error {
			derived, cancel := context.WithCancel(ctx)
			defer cancel()
			<-derived.Done()
			require.ErrorIs(t, context.Cause(ctx), ErrLost)
			require.Empty(t, next)
			return nil
		})
		require.ErrorIs(t, err, ErrLost)
		require.NotZero(t, <-next)
	})
}
