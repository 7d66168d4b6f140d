//go:build extended

package main

import (
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestNodeMembers(t *testing.T) {
	peers, dirs := replicated.Peers{}, []string{"", t.TempDir(), t.TempDir()}
	start := func(id machine.NodeID) *replicated.Node {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		peers[id] = l.Addr().String()
		n, err := replicated.Start(t.Context(), &sum{}, replicated.Config{
			ID: id, Dir: dirs[id], Peers: peers, Join: id > 1, SegmentBytes: 1 << 16, ElectionTimeout: 300 * time.Millisecond, Network: given{transport.TCP, l},
		})
		require.NoError(t, err)
		return n
	}
	fails := func(want string, args ...string) {
		code, _, errs := tenet(t, "", append([]string{"node"}, args...)...)
		require.Equal(t, 2, code)
		require.Contains(t, errs, want)
	}
	one, two := start(1), start(2)
	require.Contains(t, do(t, "node", "status", peers[2]), "not a member yet")
	require.Regexp(t, `2 +learner`, do(t, "node", "add", "--learner", "2="+peers[2], peers[1]))
	fails("node 2 is a learner", "transfer", "2", peers[1])
	fails("node 7 is not a member", "remove", "7", peers[1])
	fails("node 7 is not a member", "remove", "2,7", peers[1])
	fails("expected a node ID", "remove", "2,", peers[1])
	fails("there is no voter", "remove", "1", peers[1])
	fails("expected a node ID", "promote", peers[1], "2")
	fails("such as 1=host:7001", "add", "3", peers[1])
	require.Regexp(t, `2 +voter`, do(t, "node", "promote", "2", peers[1]))
	do(t, "node", "transfer", "2", peers[1])
	require.Equal(t, "NODE  KIND   ADDRESS\n2     voter  "+peers[2]+"\n", do(t, "node", "remove", "1", peers[1]))
	require.ErrorIs(t, one.Wait(t.Context()), replicated.ErrRemoved)

	fails("in use", "repair", "--dir", dirs[2], "--log", "raft", "--yes")
	require.NoError(t, two.Close(t.Context()))
	require.Contains(t, do(t, "node", "inspect", dirs[2]), "voter 2 "+peers[2])
	fails("nothing was done", "repair", "--dir", dirs[2], "--log", "raft")
	do(t, "node", "repair", "--dir", dirs[2], "--log", "raft", "--yes")
	require.FileExists(t, dirs[2]+"/log/00000001.wal.damaged")
}
