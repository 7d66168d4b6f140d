package session

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// streamOn returns a stream whose session is registered.
func streamOn(rt *sched.Scheduler, c Config) *Stream {
	c.Limits = rsm.DefaultLimits
	b := New(rt, c)
	b.client = b.newRegistration(1)
	return NewStream(rt, StreamConfig{Session: func(context.Context) (*Batcher, error) { return b, nil }})
}

// A simulation ends a process with a panic at each wait. A deferred Unlock is fatal then,
// if the mutex was released for that wait.
func TestAProcessCanBeKilledWhileItWaitsForAStream(t *testing.T) {
	sim := sched.New(1)
	require.NoError(t, sim.Run(func(main *sched.Scheduler) {
		rt := sim.Process("caller", sched.Clock{})
		s := streamOn(rt, Config{Send: func(uint64, *proposal.Batch) {}})
		rt.Go(func() {
			f, err := s.Submit(t.Context(), "never applied")
			assert.NoError(t, err)
			rt.Go(func() {
				_, err := f.Wait(t.Context())
				t.Error("Wait returns", err)
			})
			_, err = s.Close(t.Context())
			t.Error("Close returns", err)
		})
		main.Sleep(time.Second) // virtual
		rt.Kill()
	}))
}

func TestAStreamWhoseSessionExpiresInARetryFailsWithErrForgotten(t *testing.T) {
	kinds := []rsm.Kind{rsm.Unknown, rsm.Expired}
	s := streamOn(nil, Config{
		Send: func(_ uint64, b *proposal.Batch) { b.Refuse() },
		Propose: func(context.Context, string, proposal.Priority) (rsm.Outcome, error) {
			o := rsm.Outcome{Kind: kinds[0]}
			kinds = kinds[1:]
			return o, nil
		},
	})
	f, err := s.Submit(t.Context(), "in doubt")
	require.NoError(t, err)
	_, err = f.Wait(t.Context())
	require.ErrorIs(t, err, rsm.ErrUnknown)
	require.ErrorIs(t, err, ErrForgotten)
}
