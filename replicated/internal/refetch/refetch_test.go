package refetch

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/rsm/replog"
)

type stateOf struct {
	applier.Snapshot
	id machine.NodeID
}

// newFetcher returns node 1, whose log begins after index 5. Node 2 has a status, and
// node 3 has the state, but fails this many times.
func newFetcher(second Status, failures int, sleeps *[]time.Duration) *Fetcher {
	log := replog.State{Committed: 9, Snapshot: machine.Blob{Index: 5}}
	statuses := map[machine.NodeID]Status{1: {Applied: 9}, 2: second, 3: {Applied: 9}}
	return New(nil, Config{
		Self:            1,
		ElectionTimeout: 4 * time.Second,
		Logger:          slog.New(slog.DiscardHandler),
		Applier:         applier.New(nil, applier.Config{Owner: struct{ applier.Owner }{}}),
		Witness:         func() bool { return false },
		LogState:        func() (replog.State, bool) { return log, true },
		Members:         func() []replog.Member { return replog.Voters(1, 2, 3) },
		Status:          func(id machine.NodeID) (Status, bool) { return statuses[id], true },
		Fetch: func(id machine.NodeID, _ time.Duration) (applier.Snapshot, error) {
			if failures > 0 {
				failures--
				return nil, errors.New("connection lost")
			}
			return stateOf{id: id}, nil
		},
		Sleep: func(d time.Duration) bool {
			*sleeps = append(*sleeps, d/time.Second)
			return true
		},
	})
}

func TestTheSourceHasARecentAndUndisputedState(t *testing.T) {
	for second, source := range map[Status]machine.NodeID{
		{Applied: 5}:                 2,
		{Applied: 4}:                 3,
		{Applied: 5, Paused: true}:   3,
		{Applied: 5, Disputed: true}: 3,
	} {
		f := newFetcher(second, 0, nil)
		require.Nil(t, f.Run(), "nothing was requested")
		f.MarkMissing(errors.New("empty"))
		require.Equal(t, stateOf{id: source}, f.Run(), "%+v", second)
	}
}

func TestFailuresAreRetriedAndReported(t *testing.T) {
	var sleeps []time.Duration
	f := newFetcher(Status{}, 4, &sleeps)
	f.MarkMissing(errors.New("empty"))
	require.NotNil(t, f.Run())
	require.Equal(t, []time.Duration{2, 4, 8, 8}, sleeps)
	require.Contains(t, *f.config.Applier.Lacking.Load(), "node 3: connection lost")
}
