package group

import (
	"fmt"
	"log/slog"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/running"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/twopc"
)

// guarded is a Manager that keeps track of the calls of another, and returns a panic as
// an error. Its methods are called one at a time.
type guarded struct {
	inner  Manager
	rt     *sched.Scheduler
	group  *host.Group
	calls  *running.Calls
	panics callback.Panics
	// broken is the panic after which the manager's state is unknown.
	broken error
}

// Enlist only takes locks, so the node can continue after a panic.
func (m *guarded) Enlist(t twopc.Txn, work string) (answer string, _ error) {
	if m.broken != nil {
		return "", m.broken
	}
	err := m.calls.Run("Manager.Enlist", func() (err error) {
		answer, err = m.inner.Enlist(t, work)
		return err
	})
	if err != nil {
		m.panics.Note(slog.Default(), m.rt.Now(), err)
	}
	return answer, err
}

func (m *guarded) Restore(t twopc.Txn, work string) error {
	return m.change("Manager.Restore", t, func() error { return m.inner.Restore(t, work) })
}

func (m *guarded) Commit(t twopc.Txn, work string) error {
	return m.change("Manager.Commit", t, func() error { return m.inner.Commit(t, work) })
}

func (m *guarded) Abort(t twopc.Txn) error {
	return m.change("Manager.Abort", t, func() error { return m.inner.Abort(t) })
}

func (m *guarded) Forget(t twopc.Txn) {
	_ = m.change("Manager.Forget", t, func() error { // it has reported a panic
		m.inner.Forget(t)
		return nil
	})
}

// change makes a call that changes the manager's state. A panic stops the host, even
// with a DurableManager: a retry could apply the work twice, or not at all.
func (m *guarded) change(name string, t twopc.Txn, f func() error) error {
	if m.broken != nil {
		return m.broken
	}
	err := m.calls.Run(name, f)
	if running.IsPanic(err) {
		m.broken = err
		m.group.Fail(fmt.Errorf("paxoscommit: %v: %w", t, running.WithStack(err)))
	}
	return err
}
