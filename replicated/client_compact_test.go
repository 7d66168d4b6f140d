package replicated_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestCompactNamesAMemberThatDoesNotRespond(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		var nodes []*replicated.Node
		for _, id := range []machine.NodeID{1, 2} {
			server, err := replicated.Open(s.config(id, 1, 2))
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, server.Close()) })
			n, err := server.Start(t.Context(), 1, &sum{})
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, n.Close(context.Background())) })
			nodes = append(nodes, n)
			if id == 2 {
				server.Host().Serve("compaction of group 1", nil)
			}
		}
		s.add(nodes[0], "5", "5")

		client := replicated.NewClient([]string{"host1:1"}, s.client())
		defer func() { require.NoError(t, client.Close()) }()
		members, err := client.Compact(t.Context())
		require.ErrorContains(t, err, "node 2 at host2:1:")
		status, err := nodes[0].Status()
		require.NoError(t, err)
		require.NotZero(t, status.Snapshot)
		require.Equal(t, replicated.MemberSnapshot{ID: 1, Address: "host1:1", Index: status.Snapshot}, members[0])
	})
}
