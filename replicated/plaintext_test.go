package replicated_test

import (
	"context"
	"net"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/selftest/testca"
	"github.com/tenet-go/tenet/replicated"
)

// wildcard is a Network that claims to listen on all interfaces.
type wildcard struct{ transport.Network }

type wildcardListener struct{ net.Listener }

func (wildcardListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4zero, Port: 1} }

func (w wildcard) Listen(address string) (net.Listener, error) {
	l, err := w.Network.Listen(address)
	return wildcardListener{l}, err
}

func TestAnOpenPortIsRefusedBeforeAnyEffect(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	for _, c := range []replicated.Config{
		{ID: 1, Dir: dir, Peers: replicated.Peers{1: "192.0.2.1:7001"}},
		{ID: 1, Dir: dir, Peers: replicated.Peers{1: "localhost:7001"}, Listen: ":7001"},
		{Dir: dir, Naming: replicated.Naming{Name: "a", Founders: []string{"a"}, Seeds: []string{"a:1"}, Advertise: "192.0.2.1:7001"}},
	} {
		_, err := replicated.Start(t.Context(), &sum{}, c)
		require.ErrorIs(t, err, transport.ErrOpen)
		require.NoDirExists(t, dir)
	}
}

func TestANetworkOfYourOwnNeedsConsentToo(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		c := s.config(1, 1)
		c.Network = wildcard{c.Network}
		_, err := replicated.Start(t.Context(), &sum{}, c)
		require.ErrorIs(t, err, transport.ErrOpen)

		c.Insecure = true
		s.close(s.start(c))
		c.Insecure, c.TLS = false, testca.New(t)("sums/node/1", true)
		s.close(s.start(c))
	})
}

// One node is down at each step, so the other two must be connected.
func TestAClusterMovesToTLSWithoutDowntime(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		issue := testca.New(t)
		configs := []replicated.Config{s.config(1, 1, 2, 3), s.config(2, 1, 2, 3), s.config(3, 1, 2, 3)}
		nodes := []*replicated.Node{s.start(configs[0]), s.start(configs[1]), s.start(configs[2])}
		defer func() { s.close(nodes...) }()

		total := 0
		restartAll := func(allowPlaintext bool, clientTLS *replicated.TLS) {
			config := s.client()
			config.TLS = clientTLS
			client, err := replicated.Dial(ctx, []string{"host1:1", "host2:1", "host3:1"}, config)
			require.NoError(t, err)
			defer func() { require.NoError(t, client.Close()) }()
			for i := range nodes {
				s.close(nodes[i])
				total++
				result, err := client.Do(ctx, "1")
				require.NoError(t, err)
				require.Equal(t, strconv.Itoa(total), result)

				configs[i].TLS = issue("sums/node/"+strconv.Itoa(i+1), true)
				configs[i].TLS.AllowPlaintext = allowPlaintext
				nodes[i] = s.start(configs[i])
				require.NoError(t, nodes[i].Read(ctx, func() {}))
				status, err := nodes[i].Status()
				require.NoError(t, err)
				require.Equal(t, allowPlaintext, strings.Contains(strings.Join(status.Problems(), ";"), "still accepts plaintext"))
			}
		}
		require.NoError(t, nodes[0].Read(ctx, func() {}))
		restartAll(true, nil)
		restartAll(false, issue("sums/client", true))

		_, err := replicated.FetchStatus(ctx, "host1:1", s.client())
		require.ErrorContains(t, err, "TLS")
	})
}

func TestCertificatesWithoutRolesNeedTheirSetting(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		c := s.config(1, 1)
		c.TLS = testca.New(t)("", true)
		_, err := replicated.Start(t.Context(), &sum{}, c)
		require.ErrorContains(t, err, "TLS.NoRoles (flag -cert-roles=false)")

		c.TLS.NoRoles = true
		s.close(s.start(c))
	})
}
