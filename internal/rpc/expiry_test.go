package rpc

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	// valueSize takes copyTime on a link of slowRate.
	valueSize = 700_000
	slowRate  = 70_000
	copyTime  = 10 * time.Second
)

// unnoticed is a context whose deadline passes without a cancellation, as when that waits
// behind large requests.
type unnoticed struct {
	context.Context
	deadline time.Time
}

func (u unnoticed) Deadline() (time.Time, bool) { return u.deadline, true }

func TestResponsesThatNobodyAwaitsAreDropped(t *testing.T) {
	for name, impatient := range map[string]func(context.Context) context.Context{
		"the caller cancels": func(ctx context.Context) context.Context {
			ctx, cancel := context.WithCancel(ctx)
			time.AfterFunc(time.Second, cancel)
			return ctx
		},
		"the deadline passes": func(ctx context.Context) context.Context { return unnoticed{ctx, time.Now().Add(time.Second)} },
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, p *pair) {
				p.echo(t, nil)
				p.net.Slow("server", "client", slowRate)
				ctx, cancel := context.WithTimeout(t.Context(), 2*copyTime+5*time.Second)
				var calls sync.WaitGroup
				defer calls.Wait()
				defer cancel()
				for range 10 {
					calls.Go(func() { _, _ = p.client.Call(impatient(ctx), address, make([]byte, valueSize)) })
				}
				time.Sleep(2 * time.Second)

				response, err := p.client.Call(ctx, address, make([]byte, valueSize))
				require.NoError(t, err, "only the response that has begun is ahead of it")
				require.Len(t, response, valueSize)
			})
		})
	}
}

func TestALateResponseCanBeAwaited(t *testing.T) {
	run(t, func(t *testing.T, p *pair) {
		p.net.Slow("server", "client", slowRate)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := p.client.Call(ctx, address, make([]byte, valueSize))
		require.ErrorIs(t, err, context.DeadlineExceeded)

		var late *LateError
		require.ErrorAs(t, err, &late)
		response, err := late.Await(t.Context())
		require.NoError(t, err)
		require.Len(t, response, valueSize)
	})
}

// An older client sends no remaining time either.
func TestACallerWithoutADeadlineGetsItsResponse(t *testing.T) {
	run(t, func(t *testing.T, p *pair) {
		p.net.Slow("server", "client", slowRate)
		var calls sync.WaitGroup
		for range 5 {
			calls.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				_, err := p.client.Call(ctx, address, make([]byte, valueSize))
				assert.ErrorIs(t, err, context.DeadlineExceeded) //nolint:testifylint // require must not be used in a goroutine
				p.echo(t, make([]byte, valueSize))
			})
		}
		calls.Wait()
	})
}
