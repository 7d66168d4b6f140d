package replicated

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/rsm"
)

// unused is an application that gets no command.
type unused struct{ rsm.StateMachine }

func TestDelayedEditHasNoEffect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := Start(t.Context(), unused{}, Config{
			ID: 1, Peers: Peers{1: "a:1"}, SegmentBytes: 1 << 16, Folder: disktest.New(1).Folder(), Network: transporttest.New(1).Host("a"),
		})
		require.NoError(t, err)
		defer func() { require.NoError(t, n.Close(t.Context())) }()
		delayed := edit{verb: setMembers, version: n.view.Load().version, members: n.Members()}
		require.NoError(t, n.Add(t.Context(), Member{ID: 2, Kind: Learner, Address: "b:1"}))
		require.Equal(t, rsm.NotApplied, n.lead(t.Context(), delayed).Kind)
		require.Len(t, n.Members(), 2)

		// Node 3 is added after setAddress has listed the members.
		interrupted := editor(func(ctx context.Context, e edit) (rsm.Outcome, error) {
			if e.version != 0 && len(e.members) == 2 {
				require.NoError(t, n.Add(ctx, Member{ID: 3, Kind: Learner, Address: "c:1"}))
			}
			return n.attempt(ctx, e)
		})
		require.NoError(t, interrupted.setAddress(t.Context(), 2, "b:2"))
		require.Equal(t, []Member{{ID: 2, Kind: Learner, Address: "b:2"}, {ID: 3, Kind: Learner, Address: "c:1"}}, n.Members()[1:])
		require.ErrorIs(t, n.SetAddress(t.Context(), 4, "d:1"), ErrMembers)
		require.ErrorIs(t, n.SetAddress(t.Context(), 2, ""), ErrMembers)
	})
}
