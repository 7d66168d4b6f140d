package roster

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// joining is a node that has received nothing from its cluster.
type joining struct{ Service }

func (joining) View() View            { return View{Joining: true} }
func (joining) Done() <-chan struct{} { return nil }

func TestAJoiningNodeWaitsUntilItIsReleased(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &Roster{config: Config{Logger: quiet}, stored: record{ID: 2}, last: survey{cards: []card{{Report: clusterid.Report{ID: 1, Quorum: true}}}, leaving: true}}
		time.AfterFunc(2*leaderlessTime, func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.last.cards[0].Released = []machine.NodeID{2}
		})
		r.Leave(t.Context(), joining{})
		require.True(t, r.released())
	})
}
