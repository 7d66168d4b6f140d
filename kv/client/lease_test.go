package client_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/rsm"
)

// failingRenewals grants a lease, and fails each renewal at once.
type failingRenewals struct{ err error }

func (f failingRenewals) Do(_ context.Context, action kv.Action) (kv.Answer, error) {
	if _, is := action.(kv.Renew); is {
		return kv.Answer{}, f.err
	}
	return kv.Answer{Outcome: kv.Done}, nil
}

// The store may delete the keys after the TTL, however the renewals have failed.
func TestAFailedRenewalDoesNotExtendALease(t *testing.T) {
	const ttl = 3 * time.Second
	for name, failure := range map[string]error{
		"not applied": rsm.ErrNotApplied,
		"unknown":     rsm.ErrUnknown,
		"timeout":     context.DeadlineExceeded,
		"other":       errors.New("too many requests"),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				lease, err := client.NewLease(t.Context(), failingRenewals{failure}, ttl)
				require.NoError(t, err)

				time.Sleep(ttl / 2) // virtual
				require.NoError(t, lease.Context().Err(), "after one failure, there is time for another attempt")

				time.Sleep(ttl / 2) // virtual
				require.ErrorIs(t, context.Cause(lease.Context()), client.ErrLost)
			})
		})
	}
}
