package transport

import (
	"errors"
	"io"
	"io/fs"
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

func TestMessagesAndPartsArrive(t *testing.T) {
	one, two := newInbox(), newInbox()
	nodes := onLoopback(t, 2, []Handler{one, two}, nil)
	nodes[0].Send(1, 7, text("to itself"))
	nodes[0].Send(9, 7, text("to nobody"))
	nodes[0].Send(2, 7, text("hello"))
	require.Equal(t, "1 on 7: hello", <-two.arrived)
	nodes[1].Send(1, 300, text(""))
	require.Equal(t, "2 on 300: ", <-one.arrived)
	long := strings.Repeat("x", 3<<20)
	nodes[0].Send(2, 0, text(long))
	require.Equal(t, "1 on 0: "+long, <-two.arrived)

	nodes[0].SendPart(2, 7, text("gone"), 3, func() (io.ReadCloser, error) { return nil, fs.ErrNotExist })
	nodes[0].SendPart(2, 7, text("too short"), 7, body("abc"))
	nodes[0].SendPart(2, 7, text("chunk"), uint64(len(long)), body(long))
	require.Equal(t, "1 on 7: chunk with 3145728 bytes, xxxxxxxxxx", <-two.arrived)

	s := nodes[0].Stats()
	require.Len(t, s, 1)
	require.True(t, s[2].Connected)
	require.Equal(t, ours.most, s[2].Version)
	require.Equal(t, uint64(2), s[2].Dropped, "the two parts that could not be read")
}

func TestStartListsAllThatIsWrong(t *testing.T) {
	_, err := Start(Config{
		Self: 1, Peers: map[machine.NodeID]string{1: "", 2: "host"}, QueueBytes: -1, KeepAlive: -1, TLS: &TLS{},
	})
	for _, want := range []string{"Cluster", "Handler", "address of node 2", "QueueBytes", "KeepAlive", "Cert, Key and CA"} {
		require.ErrorContains(t, err, want)
	}
	require.NotContains(t, err.Error(), "node 1 ")
	_, err = Start(Config{Self: 1, Cluster: "x", Handler: newInbox(), Listen: "127.0.0.1:-1"})
	require.ErrorContains(t, err, "listening at 127.0.0.1:-1")
}

func TestClientsAreServed(t *testing.T) {
	one := newInbox()
	one.serve = func(kind string, conn net.Conn) {
		b, err := io.ReadAll(conn)
		_, writeErr := conn.Write(append([]byte(kind+" "), b...))
		one.arrived <- "served"
		if err := errors.Join(err, writeErr, conn.Close()); err != nil {
			t.Error(err)
		}
	}
	nodes := onLoopback(t, 1, []Handler{one}, nil)
	conn, err := Dial(t.Context(), nil, nodes[0].Address().String(), "test", "status", nil)
	require.NoError(t, err)
	_, err = conn.Write([]byte("x"))
	require.NoError(t, err)
	require.NoError(t, conn.(*net.TCPConn).CloseWrite())
	b, err := io.ReadAll(conn)
	require.NoError(t, err)
	require.Equal(t, "status x", string(b))
	require.NoError(t, conn.Close())
	<-one.arrived

	_, err = Dial(t.Context(), nil, nodes[0].Address().String(), "production", "status", nil)
	require.ErrorIs(t, err, OtherCluster)
	require.ErrorContains(t, err, `node 1 belongs to cluster "test", but the connecting program to "production"`)
}
