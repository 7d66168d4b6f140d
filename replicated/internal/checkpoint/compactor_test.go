package checkpoint

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/rsm/replog"
)

const usual = applier.MinBacklog

var (
	checkpointAt5 = machine.Blob{Index: 5, Size: uint64(len(text))}
	snapshotAt10  = machine.Blob{Index: 10, Size: 1000}
)

// node has applied the log up to index 10.
type node struct {
	Progress
	Taker
}

func (node) Reached() uint64 { return 10 }
func (node) LastSize() int64 { return 0 }

func newCompactor(connected bool) *Compactor {
	return New(nil, Config{
		Logger:        slog.New(slog.DiscardHandler),
		SnapshotBytes: usual,
		Taker:         node{},
		Progress:      node{},
		Connected:     func(machine.NodeID) bool { return connected },
	})
}

func logWith(newest machine.Blob, match uint64) replog.State {
	return replog.State{Committed: 10, Snapshot: newest, Followers: []replog.Follower{{ID: 2, Match: match}}}
}

func TestWhenACheckpointIsTaken(t *testing.T) {
	for name, c := range map[string]struct {
		grown            int64
		log              replog.State
		connected, ready bool
	}{
		"the log is short":                {grown: usual - 1, log: logWith(checkpointAt5, 10)},
		"the log has grown":               {grown: usual, log: logWith(checkpointAt5, 10), ready: true},
		"a follower lags":                 {grown: 3 * usual, log: logWith(checkpointAt5, 9), connected: true},
		"it has lagged for too long":      {grown: 4 * usual, log: logWith(checkpointAt5, 9), connected: true, ready: true},
		"it may be restarting":            {grown: usual, log: logWith(checkpointAt5, 9)},
		"it is down, and the log is long": {grown: 2 * usual, log: logWith(checkpointAt5, 9), ready: true},
		"it needs the snapshot":           {log: logWith(snapshotAt10, 9), connected: true},
		"it has the snapshot":             {log: logWith(snapshotAt10, 10), ready: true},
	} {
		compactor := newCompactor(c.connected)
		compactor.Grow(c.grown)
		require.Equal(t, c.ready, compactor.updatePlan(c.log), name)
	}
}

func TestAnAbsentFollowerIsGivenUp(t *testing.T) {
	c := newCompactor(false)
	for range maxAbsent {
		require.False(t, c.updatePlan(logWith(snapshotAt10, 9)))
	}
	require.True(t, c.updatePlan(logWith(snapshotAt10, 9)))
}

func TestWhichTransfersAreIntercepted(t *testing.T) {
	c := newCompactor(true)
	require.False(t, c.Intercept(host.Transfer{Blob: snapshotAt10}))
	c.shared.Store(&snapshotAt10)
	require.True(t, c.Intercept(host.Transfer{Blob: snapshotAt10}))
	require.False(t, c.Intercept(host.Transfer{Blob: snapshotAt10, RejectedBy: 2}))
	require.Empty(t, c.wanted)
	require.True(t, c.Intercept(host.Transfer{Blob: checkpointAt5}))
	require.Len(t, c.wanted, 1)
}
