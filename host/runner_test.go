package host_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

// withRunner runs a register without backups: a Put waits only for the disk,
// and the machine refuses other requests meanwhile.
func withRunner(t *testing.T, limit int, f func(*testing.T, *host.Runner, *host.Group, *disktest.Disk)) {
	synctest.Test(t, func(t *testing.T) {
		d := disktest.New(1)
		h, err := host.Open(config(transporttest.NewLocal(1), d.Folder(), 1))
		require.NoError(t, err)
		t.Cleanup(func() { d.Resume(); _ = h.Close() })
		g, err := h.Recover(host.GroupConfig{ID: 7, Protocol: register.Protocol{}, Codec: register.Codec{}})
		require.NoError(t, err)
		r := host.NewRunner(g, limit)
		require.NoError(t, g.Start(r))
		time.Sleep(time.Second) // virtual: the next file of the log is prepared
		f(t, r, g, d)
	})
}

var put = host.Request{Op: register.Put{Value: 1}}

// do makes a request with a timeout of 10 ms.
func do(t *testing.T, r *host.Runner, q host.Request) error {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	_, err := r.Do(ctx, q)
	return err
}

func requireOutcome(t *testing.T, err, want error, cause string) {
	t.Helper()
	require.ErrorIs(t, err, want)
	require.NotEqual(t, errors.Is(err, machine.ErrUnknown), errors.Is(err, machine.ErrNotApplied))
	require.ErrorContains(t, err, cause)
}

func TestRunnerLimitCountsAbandonedRequests(t *testing.T) {
	withRunner(t, 1, func(t *testing.T, r *host.Runner, _ *host.Group, d *disktest.Disk) {
		d.Stall("log/*.wal")
		requireOutcome(t, do(t, r, put), machine.ErrUnknown, "deadline exceeded")
		requireOutcome(t, do(t, r, put), machine.ErrNotApplied, "the limit is 1")
		_, err := r.Do(t.Context(), host.Request{Op: put.Op, Deadline: time.Now().Add(time.Millisecond)})
		requireOutcome(t, err, machine.ErrNotApplied, "the limit is 1")
		_, err = r.Start(put)
		requireOutcome(t, err, machine.ErrNotApplied, "the limit is 1")
		d.Resume()
		result, err := r.Do(t.Context(), put)
		require.NoError(t, err)
		require.Equal(t, register.Done{Version: 2}, result, "only the unknown request took effect")
	})
}

func TestRunnerOutcomesWhenTheHostFails(t *testing.T) {
	withRunner(t, 2, func(t *testing.T, r *host.Runner, g *host.Group, d *disktest.Disk) {
		d.Stall("log/*.wal")
		call, err := r.Start(put)
		require.NoError(t, err)
		requireOutcome(t, do(t, r, put), machine.ErrNotApplied, "refused")
		g.Fail(errors.New("broken"))
		_, err = call.Wait(t.Context())
		requireOutcome(t, err, machine.ErrUnknown, "host: closed: broken")
		requireOutcome(t, do(t, r, put), machine.ErrNotApplied, "host: closed: broken")
	})
}

func TestRunnerIgnoresARefusedCancel(t *testing.T) {
	withRunner(t, 1, func(t *testing.T, r *host.Runner, _ *host.Group, d *disktest.Disk) {
		d.Stall("log/*.wal")
		requireOutcome(t, do(t, r, host.Request{Op: put.Op, Cancel: register.Done{}}), machine.ErrUnknown, "deadline exceeded")
		requireOutcome(t, do(t, r, put), machine.ErrNotApplied, "the limit is 1")
	})
}

// With a limit of 1, each step also shows that the previous one freed its slot.
func TestRunnerRequestsToOtherNodes(t *testing.T) {
	withRunner(t, 1, func(t *testing.T, r *host.Runner, _ *host.Group, _ *disktest.Disk) {
		var id machine.RequestID
		lose := func(sent machine.RequestID) { id = sent }
		requireOutcome(t, do(t, r, host.Request{Send: lose}), machine.ErrUnknown, "deadline exceeded")
		late := func(machine.RequestID) { r.Reply(id, register.Done{}) }
		requireOutcome(t, do(t, r, host.Request{Send: late, ReadOnly: true}), machine.ErrNotApplied, "deadline exceeded")
		interrupt := make(chan struct{})
		close(interrupt)
		requireOutcome(t, do(t, r, host.Request{Send: lose, Interrupt: interrupt}), machine.ErrUnknown, "interrupted")

		var ends []error
		_, err := r.Start(host.Request{Send: lose, Deadline: time.Now().Add(time.Second), Done: func(_ machine.Result, err error) { ends = append(ends, err) }})
		require.NoError(t, err)
		r.Expire(errors.New("too early"))
		time.Sleep(time.Second) // virtual
		r.Expire(errors.New("overdue"))
		r.Reply(id, register.Done{})
		require.Len(t, ends, 1)
		requireOutcome(t, ends[0], machine.ErrUnknown, "overdue")
		require.NoError(t, do(t, r, put))
	})
}
