package session

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// scripted returns a Batcher all of whose attempts go to propose.
func scripted(limits rsm.Limits, propose func(context.Context, string, proposal.Priority) (rsm.Outcome, error)) *Batcher {
	return New(nil, Config{Limits: limits, Propose: propose, Send: func(_ uint64, b *proposal.Batch) {
		go func() {
			for i, entry := range b.Entries {
				o, _ := propose(context.Background(), entry, proposal.Priority{Deadline: b.Deadlines[i]})
				b.Settle(i, o)
			}
		}()
	}})
}

// The answer to the first attempt is lost, and the session has expired before
// the second: the command may have been applied, so it must not get a new
// number.
func TestScenarioR31_CommandOfUnknownFateIsNotRepeated(t *testing.T) {
	answers := []rsm.Outcome{{Kind: rsm.Registered, Session: 1}, {Kind: rsm.Unknown}, {Kind: rsm.Expired}}
	s := scripted(rsm.DefaultLimits, func(context.Context, string, proposal.Priority) (rsm.Outcome, error) {
		require.NotEmpty(t, answers, "something else was proposed")
		next := answers[0]
		answers = answers[1:]
		return next, nil
	})
	_, err := s.Do(t.Context(), time.Time{}, "command")
	require.ErrorIs(t, err, rsm.ErrUnknown)
	require.Empty(t, answers)
}

// Calls must be rejected at the gate, not wait for a number until their deadlines.
func TestOverloadFailsFastWithFewOutstandingCommands(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limits, applying := rsm.DefaultLimits, make(chan struct{}, 1)
		limits.Outstanding = 1
		s := scripted(limits, func(context.Context, string, proposal.Priority) (rsm.Outcome, error) {
			applying <- struct{}{}
			time.Sleep(40 * time.Millisecond) // virtual
			<-applying
			return rsm.Outcome{Kind: rsm.Applied}, nil
		})
		s.client = s.newRegistration(1)
		var calls sync.WaitGroup
		for i := range 750 {
			calls.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				if _, err := s.Do(ctx, deadline.Of(ctx), "command"); err != nil && i >= 500 {
					assert.ErrorIs(t, err, admission.ErrOverloaded)
				}
			})
			time.Sleep(4 * time.Millisecond) // virtual
		}
		calls.Wait()
	})
}

func TestRejectionIsFinalOnlyIfNoAttemptIsInDoubt(t *testing.T) {
	applied := rsm.Outcome{Kind: rsm.Applied}
	for _, test := range []struct {
		name     string
		deadline bool
		outcomes []rsm.Outcome // the last one repeats
		want     []error
	}{
		{"rejected", true, []rsm.Outcome{proposal.Overloaded}, []error{rsm.ErrNotApplied, admission.ErrOverloaded}},
		{"no deadline", false, []rsm.Outcome{proposal.Overloaded, applied}, nil},
		{"in doubt, then applied", true, []rsm.Outcome{{}, proposal.Overloaded, applied}, nil},
		{"in doubt", true, []rsm.Outcome{{}, proposal.Overloaded}, []error{rsm.ErrUnknown, context.DeadlineExceeded}},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				outcomes, attempts := append([]rsm.Outcome{{Kind: rsm.Registered, Session: 1}}, test.outcomes...), 0
				s := scripted(rsm.DefaultLimits, func(context.Context, string, proposal.Priority) (rsm.Outcome, error) {
					attempts++
					return outcomes[min(attempts, len(outcomes))-1], nil
				})
				ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
				defer cancel()
				if !test.deadline {
					ctx = t.Context()
				}
				_, err := s.Do(ctx, deadline.Of(ctx), "command")
				require.Equal(t, test.want == nil, err == nil, err)
				for _, want := range test.want {
					require.ErrorIs(t, err, want)
				}
				require.Less(t, attempts, 20, "retries back off")
			})
		})
	}
}
