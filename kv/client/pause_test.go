package client_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/client"
)

// direct is a log that applies commands at once, in a simulated process.
type direct struct {
	*client.Service
	process *sched.Scheduler
}

func (d direct) Scheduler() *sched.Scheduler { return d.process }

func (d direct) Do(_ context.Context, command string) (string, error) {
	return d.Apply(0, command), nil
}

func (d direct) Query(_ context.Context, question string) (string, error) {
	return d.Service.Query(question), nil
}

// The goroutine that renews the lease is paused, so only the clock can end it.
func TestTheContextOfALeaseEndsWhileItsProcessIsPaused(t *testing.T) {
	for name, ended := range map[string]func(context.Context) bool{
		"Err": func(ctx context.Context) bool { return ctx.Err() != nil },
		"Done": func(ctx context.Context) bool {
			select {
			case <-ctx.Done():
				return true
			default:
				return false
			}
		},
	} {
		simulation := sched.New(1)
		require.NoError(t, simulation.Run(func(main *sched.Scheduler) {
			holder := simulation.Process("holder", sched.Clock{})
			var lease *client.Lease
			holder.Go(func() {
				var err error
				lease, err = client.New(direct{client.NewService(), holder}).Lease(t.Context(), time.Second)
				assert.NoError(t, err)
			})
			main.Sleep(5 * time.Second)
			assert.False(t, ended(lease.Context()), "%s, while the lease is renewed", name)
			holder.Pause(time.Minute)
			main.Sleep(time.Second)
			assert.True(t, ended(lease.Context()), name)
			assert.ErrorIs(t, context.Cause(lease.Context()), client.ErrLost)
		}))
	}
}
