package coordinator

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
)

// history has the result of each transaction, and the latest backup.
type history struct {
	mu      sync.Mutex
	results map[string]error
	backup  *disktest.Disk
}

// live starts a process, runs concurrent transactions, and cuts the power. It does
// so before step crashAt, and reports whether that was reached. A step is a sync,
// or a call that changes a database. The backup is taken before call backupAt.
func (h *history) live(w *world, crashAt, backupAt int, txns ...string) bool {
	var steps, calls atomic.Int64
	p := w.process()
	p.before = func(step string) {
		if strings.HasPrefix(step, "Recover") || p.dead.Load() {
			return
		}
		if step != "Sync" && int(calls.Add(1)) == backupAt {
			h.backup = w.backup()
		}
		if int(steps.Add(1)) == crashAt {
			p.dead.Store(true)
			w.disk.Crash()
		}
	}
	p.config.Folder, p.config.Timeout = steppedFolder{p.config.Folder, p.before}, time.Second
	if err := p.open(); err != nil {
		require.True(w.t, p.dead.Load(), "%v", err)
		return true
	}
	parallel(nil, txns, func(_ int, databases string) {
		id, err := p.transact(databases)
		h.mu.Lock()
		defer h.mu.Unlock()
		h.results[id] = err
	})
	runFor(heartbeatInterval * 3 / 2)
	crashed := p.dead.Swap(true)
	w.disk.Crash()
	p.kill()
	return crashed
}

// check recovers, follows the advice for unvouched transactions, and returns their number.
func (h *history) check(w *world) int {
	w.fail()
	p := w.start()
	runFor(3 * scanInterval)
	unvouched := p.inDoubt()
	for _, txn := range unvouched {
		require.Equal(w.t, Unvouched, txn.State)
		require.NoError(w.t, p.Resolve(context.Background(), txn.ID, strings.Contains(w.states(txn.ID), "Commit")))
	}
	for id, err := range h.results {
		if states := w.states(id); err == nil || strings.Contains(states, "Commit") {
			require.NotRegexp(w.t, "Work|Prepare|Abort", states)
			require.NotErrorIs(w.t, err, ErrAborted)
		} else {
			require.NotContains(w.t, states, "Prepare")
			require.NotEqual(w.t, errors.Is(err, ErrAborted), errors.Is(err, ErrUnknown), "%v", err)
		}
	}
	for _, d := range p.ledger().decisions {
		require.NotEqual(w.t, kindCommit, d.kind)
	}
	return len(unvouched)
}

func TestCrashAtEveryStep(t *testing.T) {
	for _, failing := range []string{"", "Prepare c"} {
		step := 1
		for crashed := true; crashed; step++ {
			inWorld(t, func(t *testing.T, w *world) {
				h := history{results: map[string]error{}}
				w.fail(failing)
				crashed = h.live(w, step, 0, "bac")
				require.Zero(t, h.check(w), "step %d", step)
			})
		}
		require.Greater(t, step, 8)
	}
}
