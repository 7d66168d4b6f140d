//go:build extended

package firewall

import (
	"context"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// guarded is the network of the host a. The host b listens.
type guarded struct {
	transport.Network
	Firewall
	listener net.Listener
}

func newGuarded(t *testing.T) *guarded {
	network := transporttest.NewLocal(1)
	listener, err := network.Host("b").Listen(":1")
	require.NoError(t, err)
	return &guarded{Network: network.Host("a"), listener: listener}
}

func (g *guarded) Dial(ctx context.Context, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return g.Firewall.Dial(ctx, nil, "a", g.Network, address)
}

func TestRulesForDials(t *testing.T) {
	for rule, want := range map[Rule]string{
		{Action: Refuse, From: "a"}:      "connection refused",
		{Action: Ignore, To: "b"}:        "deadline exceeded",
		{Action: FailLookup}:             "lookup b: server misbehaving",
		{Action: StallLookup, From: "a"}: "lookup b: i/o timeout",
		{Action: Refuse, From: "b"}:      "",
		{Action: Refuse, To: "a"}:        "",
	} {
		synctest.Test(t, func(t *testing.T) {
			g := newGuarded(t)
			remove := g.Add(rule)
			_, err := g.Dial(t.Context(), "b:1")
			if want == "" {
				require.NoError(t, err, rule)
			} else {
				require.ErrorContains(t, err, want, rule)
			}
			require.Equal(t, want != "", remove(), rule)
			_, err = g.Dial(t.Context(), "b:1")
			require.NoError(t, err, rule)
		})
	}
}

func TestDropHitsOneDirectionAndEndsWithAReset(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGuarded(t)
		remove := g.Add(Rule{Action: Drop, From: "a", Above: 20})
		near, err := g.Dial(t.Context(), "b:1")
		require.NoError(t, err)
		far, err := g.listener.Accept()
		require.NoError(t, err)
		send := func(from, to net.Conn, size int) error {
			_, err := from.Write(make([]byte, size))
			require.NoError(t, err)
			require.NoError(t, to.SetReadDeadline(time.Now().Add(time.Second)))
			_, err = io.ReadFull(to, make([]byte, size))
			return err
		}

		require.NoError(t, send(near, far, 20))
		require.ErrorIs(t, send(near, far, 21), os.ErrDeadlineExceeded)
		require.ErrorIs(t, send(near, far, 1), os.ErrDeadlineExceeded)
		require.NoError(t, send(far, near, 21))
		require.True(t, remove())
		_, err = near.Write([]byte("x"))
		require.ErrorIs(t, err, syscall.ECONNRESET)
	})
}

func TestDropKnowsTheHandshakeOfAClient(t *testing.T) {
	for purpose := range purposes {
		synctest.Test(t, func(t *testing.T) {
			g := newGuarded(t)
			remove := g.Add(Rule{Action: Drop, From: "a", Purpose: purpose})
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			_, err := transport.Dial(ctx, g, "b:1", "cluster", "kind", nil)
			require.Error(t, err, "nobody answers")
			require.Equal(t, purpose == forClients, remove())
		})
	}
}
