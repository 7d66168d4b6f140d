package election

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

const turn = 10 * time.Millisecond

func TestFirstTurns(t *testing.T) {
	three := replog.Voters(1, 2, 3)
	for name, test := range map[string]struct {
		view    *view.View
		group   uint64
		created bool
		want    turns
	}{
		"the only voter":         {fake.View(0, 4, replog.Voters(1)...), 1, false, turns{0, turn}},
		"no voter":               {fake.View(0, 0, replog.Voters(2)...), 1, true, turns{}},
		"a group of Start":       {fake.View(0, 0, three...), 3, false, turns{}},
		"first in its group":     {fake.View(0, 0, three...), 3, true, turns{0, turn / 2}},
		"last in its group":      {fake.View(0, 0, three...), 2, true, turns{2 * turn, 3 * turn}},
		"a group that has begun": {fake.View(0, 1, three...), 3, true, turns{}},
	} {
		got, ok := firstTurns(test.view, test.group, test.created, turn)
		require.Equal(t, test.want, got, name)
		require.Equal(t, test.want != turns{}, ok, name)
	}
}

func TestAFollowerCampaignsUntilThereIsANewTerm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := fake.NewNode()
		n.Elect(2, 1, replog.Voters(1, 2, 3)...)
		begun := time.Now()
		var fired []time.Duration
		s := New(nil, Config{
			Life:            n.Life,
			Views:           n.Views,
			Logger:          fake.Logger,
			ElectionTimeout: turnsPerTimeout * turn,
			LeaderTimer:     raft.LeaderTimer,
			ElectionTimer:   raft.ElectionTimer,
			FireEarly: func(func(machine.Machine) machine.Timer) {
				fired = append(fired, time.Since(begun))
				if len(fired) == 3 {
					n.Elect(1, 2)
				}
			},
		})
		s.PeerStopped(3)
		require.Empty(t, fired, "node 3 does not lead")
		s.PeerStopped(2)
		<-n.Life.TasksEnded()
		require.Equal(t, []time.Duration{0, turn / 2, turn/2 + 2*turn}, fired)
	})
}
