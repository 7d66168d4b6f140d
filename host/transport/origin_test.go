package transport

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNodesOfDifferentOriginsRefuseEachOther(t *testing.T) {
	one, two := newInbox(), newInbox()
	served := make(chan string, 1)
	two.serve = func(kind string, conn net.Conn) {
		served <- kind
		conn.Close()
	}
	nodes := onLoopback(t, 2, []Handler{one, two}, func(c *Config) {
		if c.Self == 2 {
			c.Origin = "BACKUP"
		}
	})
	for i, n := range nodes {
		other := nodes[1-i]
		conn, err := TCP.Dial(t.Context(), other.Address().String())
		require.NoError(t, err)
		_, _, err = n.peers[other.config.Self].greet(t.Context(), conn, nil, forMessages)
		require.ErrorIs(t, err, OtherOrigin)
		require.ErrorContains(t, err, "node 1 started empty")
		require.ErrorContains(t, err, `node 2 started from the backup or recovery "BACKUP"`)
		require.NoError(t, conn.Close())
	}
	conn, err := Dial(t.Context(), nil, nodes[1].Address().String(), "test", "status", nil)
	require.NoError(t, err, "clients are not asked")
	require.Equal(t, "status", <-served)
	require.NoError(t, conn.Close())
}

// A node that accepts everyone is refused by the end that connects.
func TestOriginIsComparedAtBothEnds(t *testing.T) {
	here, there := net.Pipe()
	go func() {
		h, err := readHello(there)
		if err == nil {
			err = (&hello{versions: ours, version: ours.most, from: 2, to: h.from, cluster: h.cluster, origin: "BACKUP"}).write(there)
		}
		if err != nil {
			t.Error(err)
		}
	}()
	_, _, err := greet(t.Context(), here, nil, &hello{versions: ours, from: 1, to: 2, cluster: "test"})
	require.ErrorIs(t, err, OtherOrigin)
	require.NoError(t, here.Close())
}
