package outcome_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"testing"

	"github.com/stretchr/testify/require"

	counter "github.com/tenet-go/tenet/counter/group"
	detector "github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/internal/outcome"
	locks "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/twopc"
)

func TestServicesShareTheirErrors(t *testing.T) {
	kinds := [][]error{
		{machine.ErrUnknown, rsm.ErrUnknown, replicated.ErrUnknown, twopc.ErrUnknown, counter.ErrUnknown, register.ErrUnknown},
		{machine.ErrNotApplied, rsm.ErrNotApplied, replicated.ErrNotApplied, twopc.ErrNotApplied},
		{host.ErrClosed, replicated.ErrClosed, detector.ErrClosed, locks.ErrClosed},
		{wal.ErrClosed}, // a failure of the host, if it sees it
	}
	for i, kind := range kinds {
		for j, other := range kinds {
			for _, err := range kind {
				for _, target := range other {
					require.Equal(t, i == j, errors.Is(fmt.Errorf("call: %w", err), target), "%v, %v", err, target)
				}
			}
		}
	}
}

func TestOnlyTheOuterOutcomeShows(t *testing.T) {
	reason := &fs.PathError{Op: "write", Path: "log", Err: replicated.ErrClosed}
	for _, inner := range []error{
		reason,
		outcome.NotApplied(reason),
		outcome.Unknown(reason),
		errors.Join(outcome.NotApplied(reason), outcome.Unknown(reason)),
	} {
		for want, err := range map[error]error{
			machine.ErrNotApplied: outcome.NotApplied(inner),
			machine.ErrUnknown:    outcome.Unknown(inner),
			nil:                   outcome.Cause(inner),
		} {
			for _, kind := range []error{machine.ErrNotApplied, machine.ErrUnknown} {
				require.Equal(t, errors.Is(want, kind), errors.Is(err, kind), "%v", err)
			}
			require.ErrorIs(t, err, host.ErrClosed)
			require.ErrorAs(t, err, new(*fs.PathError))
		}
	}
	require.NoError(t, outcome.NotApplied(nil))
	require.NoError(t, outcome.Unknown(nil))
	require.EqualError(t, outcome.Unknown(outcome.NotApplied(context.Canceled)), "outcome unknown: context canceled")
}

func TestContextErrIgnoresErrorsOfOtherCalls(t *testing.T) {
	shutdown := errors.New("shutdown")
	for cause, want := range map[error]error{
		shutdown:                     shutdown,
		outcome.NotApplied(shutdown): context.Canceled,
		outcome.Unknown(shutdown):    context.Canceled,
	} {
		ctx, cancel := context.WithCancelCause(t.Context())
		require.NoError(t, outcome.ContextErr(ctx))
		cancel(cause)
		require.Equal(t, want, outcome.ContextErr(ctx))
	}
}
