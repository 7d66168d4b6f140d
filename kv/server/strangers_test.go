package server

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"

	"github.com/tenet-go/tenet/replicated"
	"google.golang.org/grpc"
)

func TestWhichPortsRefuseStrangers(t *testing.T) {
	own := TLS{Cert: "server.pem", Key: "server.key"}
	mutual := TLS{Cert: "server.pem", Key: "server.key", CA: "ca.pem"}
	require.True(t, (&Config{Listen: ":2379", TLS: own}).refusesStrangers())
	require.False(t, (&Config{Listen: ":2379", TLS: mutual}).refusesStrangers())
	require.False(t, (&Config{Listen: ":2379", TLS: own, Node: replicated.Config{Insecure: true}}).refusesStrangers())
	require.False(t, (&Config{Ports: []Port{{URL: "https://0.0.0.0:2379"}}, TLS: own}).refusesStrangers())
}

func TestOtherMachinesAreServedOnlyWithAuth(t *testing.T) {
	simulate(t, Config{BcryptCost: 4}, func(t *testing.T, c *three) {
		ctx, conn := within(t, time.Minute), c.dial(c.leader)
		s := c.follower
		s.refusesStrangers = true
		enter := func(ip string, n need) error {
			caller := &peer.Peer{Addr: &net.TCPAddr{IP: net.ParseIP(ip)}, AuthInfo: credentials.TLSInfo{}}
			_, err := s.enter(peer.NewContext(context.WithoutCancel(ctx), caller), n)
			return err
		}
		for _, n := range []need{needAdmin, needLocalAdmin, needKnownAdmin, needUser, needLatestUser} {
			require.ErrorIs(t, enter("192.0.2.1", n), errNoCredentials)
			require.NoError(t, enter("127.0.0.1", n))
		}

		addAccounts(ctx, conn)
		must(conn.AuthEnable(ctx))
		require.NoError(t, enter("192.0.2.1", needNothing), "it can authenticate")
		require.True(t, denies(enter("192.0.2.1", needUser)), "and needs to")

		// Without Auth everybody has all permissions, so only the address can end a stream.
		open := func(ip string) *guard {
			caller := &peer.Peer{Addr: &net.TCPAddr{IP: net.ParseIP(ip)}, AuthInfo: credentials.TLSInfo{}}
			g := &guard{ServerStream: streamOf{ctx: peer.NewContext(ctx, caller)}, server: s, rules: s.rules(), held: &user{}}
			g.ctx, g.cancel = context.WithCancelCause(ctx)
			return g
		}
		far, near := open("192.0.2.1"), open("127.0.0.1")
		must(conn.AuthDisable(login(ctx, conn, "root")))
		require.NoError(t, s.catchUp(ctx))
		require.ErrorIs(t, far.user().unknown, errRevoked)
		require.NoError(t, near.user().unknown)
	})
}

// streamOf is a stream that has only a context.
type streamOf struct {
	grpc.ServerStream
	ctx context.Context
}

func (s streamOf) Context() context.Context { return s.ctx }
