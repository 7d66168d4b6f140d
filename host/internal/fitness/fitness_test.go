package fitness

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/internal/control"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/internal/clusterid"
)

// behind is a Reporter whose log lacks whatever a peer has seen.
type behind struct{}

func (behind) Enable()                     {}
func (behind) Lacks(control.Progress) bool { return true }

func newGuard(id identity.Identity, failure *error) *Guard {
	fail := func(err error) { *failure = err }
	return New(Config{Identity: id, History: history.New(nil, nil, nil), Progress: behind{}, Fail: fail})
}

func TestIsolationStopsOnlyAnEnforcedHost(t *testing.T) {
	var failure error
	g := newGuard(identity.Identity{}, &failure)
	refused := errors.New("refused")
	g.SetIsolation(refused)
	require.True(t, g.Isolated())
	g.SetIsolation(nil)
	require.NoError(t, g.Enforce())
	require.NoError(t, failure)
	g.SetIsolation(refused)
	require.Equal(t, refused, failure)
}

func TestAnOldCopyStaysUnfitUnlessItWasRepaired(t *testing.T) {
	for repaired, want := range map[bool]error{false: clusterid.ErrRejected, true: nil} {
		var failure error
		g := newGuard(identity.Identity{Repaired: repaired}, &failure)
		g.CheckProgress(2, control.Progress{})
		g.SetIsolation(nil)
		require.False(t, g.Isolated(), "another survey would not help")
		require.ErrorIs(t, g.Enforce(), want)
		require.ErrorIs(t, failure, want)
	}
}
