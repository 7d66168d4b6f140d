package server

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

func TestARemovedNamedServerRejoins(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), newDisks(t, 3)
	var starting sync.WaitGroup
	for i := range c.configs {
		config := &c.configs[i]
		config.Listen, config.Node.Naming = config.Endpoints[config.Node.ID], replicated.Naming{
			Name: fmt.Sprint("kv-", i), Advertise: config.Node.Peers[config.Node.ID],
			Seeds: []string{"node1:2380"}, Founders: []string{"kv-0", "kv-1", "kv-2"}, Insecure: true,
		}
		config.Endpoints, config.Node.ID, config.Node.Peers = nil, 0, nil
		starting.Go(func() { assert.NoError(t, c.try(i)) })
	}
	starting.Wait()
	conn := c.dial(c.servers[0])
	awaitMembers := func(want ...string) {
		require.EventuallyWithT(t, func(t *assert.CollectT) {
			list, err := conn.MemberList(ctx)
			require.NoError(t, err)
			var got []string
			for _, m := range list.Members {
				got = append(got, fmt.Sprint(m.Name, m.ClientURLs))
			}
			require.ElementsMatch(t, want, got)
		}, time.Minute, 20*time.Millisecond)
	}
	awaitMembers("kv-0[http://node1:2379]", "kv-1[http://node2:2379]", "kv-2[http://node3:2379]")
	c.fill(2, "before")

	removed := c.servers[2].config.Node.ID
	require.NoError(t, c.servers[0].node.Remove(ctx, removed))
	require.ErrorIs(t, c.servers[2].Wait(within(t, time.Minute)), replicated.ErrRemoved)
	must(conn.Delete(ctx, "before0"))
	revision := c.fill(0, "after")

	c.configs[2].ClientURLs = []string{"http://moved:2379"}
	c.start(2)
	awaitMembers("kv-0[http://node1:2379]", "kv-1[http://node2:2379]", "kv-2[http://moved:2379]")
	require.Equal(t, c.hash(0, revision), c.hash(2, revision))
	require.Empty(t, c.servers[0].meta.Table().Get(memberKey(removed)))
}

func TestANamedServerTakesNoEndpoints(t *testing.T) {
	c := Config{Endpoints: replicated.Peers{1: "node1:2379"}, Node: replicated.Config{Naming: replicated.Naming{Name: "a"}}}
	require.ErrorContains(t, c.complete(), "--client-listen")
}
