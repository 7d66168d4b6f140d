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
	require.NoError(t, g.Enforce(false))
	g.SetIsolation(refused)
	require.NoError(t, failure, "Raft commits nothing alone")
	require.ErrorIs(t, g.Enforce(true), refused)
	require.Equal(t, refused, failure)
}

func TestAnOldCopyStaysUnfit(t *testing.T) {
	for name, c := range map[string]struct {
		id   identity.Identity
		want error
	}{
		"never repaired":        {want: clusterid.ErrRejected},
		"repaired":              {id: identity.Identity{Repaired: true, Repair: 7}, want: clusterid.ErrRejected},
		"repaired by release 7": {id: identity.Identity{Repaired: true}},
	} {
		var failure error
		g := newGuard(c.id, &failure)
		g.CheckProgress(2, control.Progress{})
		g.SetIsolation(nil)
		require.False(t, g.Isolated(), "another survey would not help")
		require.ErrorIs(t, g.Enforce(false), c.want, name)
		require.ErrorIs(t, failure, c.want, name)
	}
}
