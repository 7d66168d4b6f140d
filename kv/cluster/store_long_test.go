//go:build extended

package cluster

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestAllNodesAreReplacedAndLosePower(t *testing.T) {
	simulate(t, 1, nil, func(t *testing.T, w *world) {
		w.fill(2, 1)
		for id := machine.NodeID(4); id <= 6; id++ {
			w.start(id)
		}
		require.ErrorIs(t, w.at(1).Change(t.Context(), members(4, 5, 6)...), replicated.ErrMembers)
		require.NoError(t, w.at(1).Change(within(t, time.Minute), members(1, 4, 5)...))
		w.fill(1, 2)
		require.NoError(t, w.at(4).Change(within(t, time.Minute), members(4, 5, 6)...))
		for id := machine.NodeID(1); id <= 3; id++ {
			require.ErrorIs(t, w.at(id).Wait(within(t, time.Minute)), replicated.ErrRemoved)
		}
		for id := machine.NodeID(4); id <= 6; id++ {
			w.crash(id)
		}
		for id := machine.NodeID(4); id <= 6; id++ {
			w.start(id)
		}
		w.fill(6, 3)
		time.Sleep(5 * time.Second) // virtual
		w.filled(5, 1, 2, 3)
	})
}
