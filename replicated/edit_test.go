//go:build extended

package replicated

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated/internal/membership"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/rsm"
)

// unused is an application that gets no command.
type unused struct{ rsm.StateMachine }

func TestDelayedEditHasNoEffect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := Start(t.Context(), unused{}, Config{
			ID: 1, Peers: Peers{1: "a:1"}, SegmentBytes: 1 << 16, Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("a"),
		})
		require.NoError(t, err)
		defer func() { require.NoError(t, n.Close(t.Context())) }()
		delayed := message.Edit{Verb: message.SetMembers, Version: n.views.Current().Version, Members: n.Members()}
		require.NoError(t, n.Add(t.Context(), Member{ID: 2, Kind: Learner, Address: "b:1"}))
		require.Equal(t, rsm.NotApplied, n.editExecutor.Execute(t.Context(), delayed).Kind)
		require.Len(t, n.Members(), 2)

		// Node 3 is added after SetAddress has listed the members.
		interrupted := membership.Editor(func(ctx context.Context, e message.Edit) (rsm.Outcome, error) {
			if e.Version != 0 && len(e.Members) == 2 {
				require.NoError(t, n.Add(ctx, Member{ID: 3, Kind: Learner, Address: "c:1"}))
			}
			return n.editForwarder.Attempt(ctx, e)
		})
		require.NoError(t, interrupted.SetAddress(t.Context(), 2, "b:2"))
		require.Equal(t, []Member{{ID: 2, Kind: Learner, Address: "b:2"}, {ID: 3, Kind: Learner, Address: "c:1"}}, n.Members()[1:])
		require.ErrorIs(t, n.SetAddress(t.Context(), 4, "d:1"), ErrMembers)
		require.ErrorIs(t, n.SetAddress(t.Context(), 2, ""), ErrMembers)
	})
}
