package hashicorp_test

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// layer is a raft.StreamLayer. Like many, it has its own error after Close.
type layer struct {
	net.Listener
	dial func(ctx context.Context, address string) (net.Conn, error)
}

func (l layer) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, errors.New("the layer is closed")
	}
	return conn, nil
}

func (l layer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return l.dial(ctx, string(address))
}

func newLayer(t *testing.T, network transport.Network, address string) layer {
	listener, err := network.Listen(address)
	require.NoError(t, err)
	return layer{listener, network.Dial}
}

// Each restart listens at the same address, so Shutdown must have closed the layer.
func TestAStreamLayerOutlivesTheNodesOfItsServer(t *testing.T) {
	useLayer := func(c *hashicorp.Config) {
		c.Stream = newLayer(t, c.Node.Network, string(c.Address))
		c.Node.Network = nil
	}
	runAdjustedFleet(t, false, useLayer, func(f *fleet) {
		f.steps("remove", "wait", "add", "stop", "start")
		f.replicate(f.b, f.c)

		f.net.Isolate("c")
		f.step("wait") // now all are dialing
		f.stopAll()
		f.step("wait") // the bubble fails if a dial outlives its timeout
	})
}

func TestAStreamLayerIsClosedIfNewRaftFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		host := transporttest.NewLocal(1).Host("a")
		for want, c := range map[string]hashicorp.Config{
			"both Stream and Node.Network": {LocalID: "a", Node: replicated.Config{Network: host}},
			"Node.Dir is not set":          {LocalID: "a"},
		} {
			c.Stream = newLayer(t, host, "a:7000")
			_, err := hashicorp.NewRaft(c, &list{})
			require.ErrorContains(t, err, want)
			_, err = c.Stream.Accept()
			require.ErrorContains(t, err, "closed")
		}
	})
}

func TestAStreamLayerWithItsOwnTLS(t *testing.T) {
	// This server only supplies a certificate for the loopback address.
	donor := httptest.NewTLSServer(nil)
	donor.Close()
	dialer := &tls.Dialer{Config: donor.Client().Transport.(*http.Transport).TLSClientConfig}

	var all []*service
	var servers []raft.Server
	for _, id := range []raft.ServerID{"a", "b"} {
		listener, err := tls.Listen("tcp", "127.0.0.1:0", donor.TLS)
		require.NoError(t, err)
		stream := layer{listener, func(ctx context.Context, address string) (net.Conn, error) {
			return dialer.DialContext(ctx, "tcp", address)
		}}
		fsm := &list{}
		r, err := hashicorp.NewRaft(hashicorp.Config{LocalID: id, Stream: stream, Node: replicated.Config{
			Folder: disktest.New(1).Folder(), ElectionTimeout: electionTimeout, Logger: slog.New(slog.DiscardHandler),
		}}, fsm)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, r.Shutdown().Error()) })
		all = append(all, &service{raft: r, fsm: fsm})
		servers = append(servers, raft.Server{ID: id, Address: raft.ServerAddress(listener.Addr().String())})
	}
	require.NoError(t, all[0].raft.(library).BootstrapCluster(raft.Configuration{Servers: servers[:1]}).Error())
	onLeader(t, all, func(r consensus) raft.Future { return r.AddVoter("b", servers[1].Address, 0, 0) })
	onLeader(t, all, func(r consensus) raft.Future { return r.Apply([]byte("x"), 0) })
	require.Eventually(t, func() bool { return len(all[1].fsm.items()) > 0 }, time.Minute, 5*time.Millisecond)
	require.Equal(t, servers, all[0].raft.GetConfiguration().Configuration().Servers)
}
