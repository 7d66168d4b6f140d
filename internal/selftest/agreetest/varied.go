package agreetest

import (
	"strings"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/rsm"
)

// varied is the replica that batches, takes and installs snapshots, and restarts.
type varied[A rsm.StateMachine] struct {
	*replica[A]
	log     *log
	reached goals
	// open is a snapshot that is taken but not written, or nil.
	open *rsm.Snapshot
	// stored is the latest snapshot that was written or installed, or "".
	stored string
	// synced is the index that a database must not lose.
	synced uint64
	states map[uint64][]state
}

// maxRestarts ensures that a run ends, although a restart goes back in the log.
const maxRestarts = 6

// runVaried applies the log, and returns the replica's states at some indexes.
func runVaried[A rsm.StateMachine](t *rapid.T, m Machine[A], log *log, reached goals) map[uint64][]state {
	v := &varied[A]{log: log, reached: reached, states: map[uint64][]state{}}
	v.replica = start(t, m, m.New(t), log.limits, drawAsBatcher(t))
	defer func() {
		// After a failure, an open snapshot would keep a database from closing.
		if v.open != nil {
			require.NoError(t, v.open.Close())
		}
	}()
	restarts, hasKeptLarge := 0, false
	for v.Applied() < log.last() {
		v.applyBatch()
		// A large result is soon acknowledged, so a random restart would miss it.
		if v.ResultBytes() > LargeResult && !hasKeptLarge {
			hasKeptLarge = true
			v.takeSnapshot()
			v.sync()
			v.restart()
		}
		switch Pick(t, "event", "none", "commit", "sync", "snapshot", "snapshot", "write", "install", "restart") {
		case "commit":
			require.NoError(t, v.Commit())
		case "sync":
			v.sync()
		case "snapshot":
			v.takeSnapshot()
		case "write":
			v.writeSnapshot()
		case "install":
			v.install()
		case "restart":
			if restarts < maxRestarts {
				restarts++
				v.restart()
			}
		}
	}
	v.writeSnapshot()
	v.noteState()
	return v.states
}

func drawAsBatcher(t *rapid.T) bool { return !OneIn(t, 4, "not as a Batcher") }

func (v *varied[A]) applyBatch() {
	size := Pick[uint64](v.t, "batch", 1, 1, 2, 3, 4, 6, 8, 16)
	for _, batch := range v.follow(v.log, min(v.Applied()+size, v.log.last())) {
		v.reached.countBatch(batch)
	}
}

func (v *varied[A]) sync() {
	if app, isPersistent := any(v.app).(rsm.Persistent); isPersistent {
		require.NoError(v.t, v.Commit())
		require.NoError(v.t, app.Sync())
		v.synced = v.Applied()
	}
}

func (v *varied[A]) takeSnapshot() {
	v.writeSnapshot()
	v.open = v.Snapshot()
}

// writeSnapshot writes the open snapshot, if there is one.
func (v *varied[A]) writeSnapshot() {
	if v.open == nil {
		return
	}
	v.reached.countIf(v.open.Index() < v.Applied(), writtenLate)
	v.stored = written(v.t, v.open)
	v.open = nil
}

// install skips to the leader's next snapshot, if there is one. The application
// is not new, so Restore must also discard what it has.
func (v *varied[A]) install() {
	for index := v.Applied() + 1; index <= v.log.last(); index++ {
		if snapshot := v.log.at(index).snapshot; snapshot != "" {
			// Restore may wait until all snapshots are closed.
			v.writeSnapshot()
			v.stored = snapshot
			require.NoError(v.t, v.Restore(strings.NewReader(snapshot)))
			require.Equal(v.t, index, v.Applied())
			v.reached[installed]++
			v.noteRestored()
			return
		}
	}
}

// restart continues from the database, or else from the stored snapshot.
func (v *varied[A]) restart() {
	t, m := v.t, v.machine
	v.writeSnapshot()
	before := v.Applied()
	if _, isPersistent := any(v.app).(rsm.Persistent); isPersistent {
		v.replica = start(t, m, m.Reopen(t, v.app), v.log.limits, false)
		require.GreaterOrEqual(t, v.Applied(), v.synced, "the database has lost synced commits")
	} else {
		v.replica = start(t, m, m.New(t), v.log.limits, drawAsBatcher(t))
	}
	// A new application may have a database, though the old one had none.
	if v.Applied() == 0 && v.stored != "" {
		require.NoError(t, v.Restore(strings.NewReader(v.stored)))
	}
	v.reached.countIf(v.Applied() > 0, resumed)
	v.reached.countIf(v.Applied() < before, replayed)
	v.noteRestored()
}

func (v *varied[A]) noteRestored() {
	v.reached.countIf(v.ResultBytes() > LargeResult, largeRestored)
	v.noteState()
}

func (v *varied[A]) noteState() {
	v.states[v.Applied()] = append(v.states[v.Applied()], v.state())
}
