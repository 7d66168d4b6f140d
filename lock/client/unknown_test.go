package client

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/indoubt"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// doubtful is a client whose next command a fault can leave in doubt.
type doubtful struct {
	*Locks
	// other is a client in another process.
	other      *Locks
	beginFault func()
}

// inDoubt runs a test for each fault, and for each place where a caller can be.
func inDoubt(t *testing.T, faults []indoubt.Fault, test func(*testing.T, doubtful)) {
	t.Helper()
	// No session expires during a test. That would free a forgotten lock too.
	config := Config{TTL: time.Hour}
	callers := map[string]func(*testing.T, *replicatedtest.Cluster) *Locks{
		"leader":   func(t *testing.T, c *replicatedtest.Cluster) *Locks { return at(t, c, c.Leader(), config) },
		"follower": func(t *testing.T, c *replicatedtest.Cluster) *Locks { return at(t, c, c.Leader()%3+1, config) },
		"remote":   func(t *testing.T, c *replicatedtest.Cluster) *Locks { return outside(t, c, config) },
	}
	for name, caller := range callers {
		for _, fault := range faults {
			t.Run(name+"/"+fault.Name, func(t *testing.T) {
				cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
					d := doubtful{caller(t, c), outside(t, c, config), func() { fault.Begin(indoubt.Of(c, 3)) }}
					test(t, d)
					require.NoError(t, d.Close(indoubt.Patient(t)))
				})
			})
		}
	}
}

// requireHolders checks a lock once no command is in flight.
func (d doubtful) requireHolders(t *testing.T, name string, want ...*Held) {
	t.Helper()
	indoubt.Settle()
	h, err := d.other.Who(indoubt.Patient(t), name)
	require.NoError(t, err)
	require.Zero(t, h.Waiting, "the waiters for %s", name)
	require.Len(t, h.Holders, len(want), "the holders of %s", name)
	for i, held := range want {
		require.Equal(t, held.Token(), h.Holders[i].Grant.Token)
		require.NoError(t, held.Context().Err())
	}
}

// requests has each kind of request. The name of its lock says which.
var requests = []Request{
	{Name: "Lock"},
	{Name: "RLock", Limit: lock.Unlimited},
	{Name: "TryLock", Try: true},
	{Name: "Acquire", Limit: 2},
	{Name: "Lead", Note: "address"},
}

// abandon makes a request that fails with ErrUnknown. It returns another lock, which
// the client has acquired before in the same session.
func (d doubtful) abandon(t *testing.T, r Request) (earlier *Held) {
	t.Helper()
	earlier = must(t, d.Locks, "before "+r.Name)
	d.beginFault()
	_, err := d.Request(indoubt.Hasty(t), r)
	require.ErrorIs(t, err, replicated.ErrUnknown, r.Name)
	_, awaited := replicated.Await(indoubt.Patient(t), err)
	require.Equal(t, err, awaited, "Await must not report the outcome of one command as that of the request")
	return earlier
}

func TestAfterErrUnknownARequestIsWithdrawn(t *testing.T) {
	inDoubt(t, indoubt.Faults, func(t *testing.T, d doubtful) {
		for _, r := range requests {
			earlier := d.abandon(t, r)
			d.requireHolders(t, r.Name)
			require.NoError(t, earlier.Unlock(indoubt.Patient(t)), "the client has kept its other locks")
		}
	})
}

func TestAfterErrUnknownARequestCanBeRepeated(t *testing.T) {
	inDoubt(t, indoubt.Faults, func(t *testing.T, d doubtful) {
		for _, r := range requests {
			unlockAtClose(d.abandon(t, r))
			held, err := d.Request(indoubt.Patient(t), r)
			if r.Try && err != nil {
				require.ErrorIs(t, err, ErrBusy, "the first request is not yet withdrawn")
				indoubt.Settle()
				held, err = d.Request(indoubt.Patient(t), r)
			}
			require.NoError(t, err, r.Name)
			d.requireHolders(t, r.Name, unlockAtClose(held))
		}
	})
}

func TestAfterErrUnknownUnlockNeedsNoRetry(t *testing.T) {
	// Unlock goes on for 2 s after its deadline.
	inDoubt(t, indoubt.LongFaults, func(t *testing.T, d doubtful) {
		held := must(t, d.Locks, "job")
		err := held.Run(indoubt.Hasty(t), func(context.Context) error {
			d.beginFault()
			return nil
		})
		require.ErrorIs(t, err, replicated.ErrUnknown)
		d.requireHolders(t, "job")
	})
}
