//go:build extended

package main

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/loopback"
)

// TestFourNodesWithALiar runs the counter of main.go on a Byzantine fault tolerant
// log. Node 4 equivocates, forges, replays, censors, and lies to the client.
func TestFourNodesWithALiar(t *testing.T) {
	addresses, err := loopback.Addresses(4)
	require.NoError(t, err)
	members := grouptest.Members(addresses, 1)
	var nodes []*group.Node
	for id := 1; id <= 4; id++ {
		key, dir := grouptest.Key("node", id), t.TempDir()
		config := group.Config{Members: members, Key: key, Dir: dir}
		config.Timeout = 50 * time.Millisecond
		if id == 4 {
			config.Network = grouptest.Liar(transport.TCP, grouptest.AllLies)
		}
		node, err := group.Start(&counter{}, config)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, node.Shutdown(context.Background())) })
		nodes = append(nodes, node)
	}
	key := grouptest.Key("client", 1)
	client, err := group.NewClient(group.ClientConfig{Members: members, Key: key})
	require.NoError(t, err)
	defer func() { require.NoError(t, client.Close()) }()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for sum := 1; sum <= 20 || len(nodes[0].Proofs()) == 0; sum++ {
		result, err := client.Do(ctx, "1")
		require.NoError(t, err)
		require.Equal(t, strconv.Itoa(sum), result)
	}
	proof, err := members.VerifyProof(nodes[0].Proofs()[0].Data)
	require.NoError(t, err)
	require.EqualValues(t, 4, proof.Node)
	t.Logf("all sums were correct; node %d signed conflicting votes in view %d", proof.Node, proof.View)
}
