package transport_test

import (
	"crypto/tls"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/testca"
)

// sharing is a shared port on a simulated network, whose sides accept on request.
type sharing struct {
	t            *testing.T
	client       *transporttest.Host
	network      transport.Network
	node, others net.Listener
	port         net.Listener
}

const sharedAddress = "server:1"

func withSharedPort(t *testing.T, test func(*testing.T, *sharing)) {
	synctest.Test(t, func(t *testing.T) {
		simulated := transporttest.New(1)
		port, err := simulated.Host("server").Listen(sharedAddress)
		require.NoError(t, err)
		defer port.Close()
		s := &sharing{t: t, client: simulated.Host("client"), port: port}
		s.network, s.others = transport.Share(port)
		s.node, err = s.network.Listen("")
		require.NoError(t, err)
		test(t, s)
	})
}

// send opens a connection, and writes its first bytes.
func (s *sharing) send(first string) net.Conn {
	conn, err := s.client.Dial(s.t.Context(), sharedAddress)
	require.NoError(s.t, err)
	s.t.Cleanup(func() { conn.Close() })
	_, err = io.WriteString(conn, first)
	require.NoError(s.t, err)
	return conn
}

// expect requires that the next connection of a side begins with these bytes.
func (s *sharing) expect(side net.Listener, first string) net.Conn {
	conn, err := side.Accept()
	require.NoError(s.t, err)
	s.t.Cleanup(func() { conn.Close() })
	got := make([]byte, len(first))
	_, err = io.ReadFull(conn, got)
	require.NoError(s.t, err)
	require.Equal(s.t, first, string(got))
	return conn
}

func (s *sharing) requireClosed(conn net.Conn) {
	_, err := conn.Read(make([]byte, 1))
	require.Error(s.t, err)
}

const (
	nodeMagic      = "tenet\x00\r\n"
	tlsRecordStart = "\x16\x03"
)

func TestASharedPortRoutesByTheFirstBytes(t *testing.T) {
	withSharedPort(t, func(t *testing.T, s *sharing) {
		begun := time.Now()
		for _, first := range []string{"GET / HTTP/1.1\r\n", "x", "tenex", "\x16 is no TLS record"} {
			s.send(first)
			s.expect(s.others, first)
		}
		for _, credentials := range []*transport.TLS{nil, testca.New(t)("", false)} {
			go func() { _, _ = transport.Dial(t.Context(), s.client, sharedAddress, "c", "k", credentials) }()
			if credentials == nil {
				s.expect(s.node, nodeMagic).Close()
				s.expect(s.node, tlsRecordStart).Close() // the probe whether the node expects TLS
			} else {
				s.expect(s.node, tlsRecordStart).Close()
			}
		}
		for _, config := range []*tls.Config{
			{InsecureSkipVerify: true},
			{InsecureSkipVerify: true, MinVersion: tls.VersionTLS13, ServerName: "server"},
			{InsecureSkipVerify: true, MinVersion: tls.VersionTLS13, NextProtos: []string{"h2"}},
		} {
			client := tls.Client(s.send(""), config)
			go func() { _ = client.Handshake() }()
			s.expect(s.others, tlsRecordStart).Close()
		}
		require.Less(t, time.Since(begun), time.Second, "in virtual time, so none has timed out")
	})
}

func TestSlowConnectionsDelayNoOthers(t *testing.T) {
	withSharedPort(t, func(t *testing.T, s *sharing) {
		begun := time.Now()
		silent := s.send("")
		slowNode := s.send(nodeMagic[:3])
		s.send("GET")
		s.expect(s.others, "GET")
		_, err := io.WriteString(slowNode, nodeMagic[3:])
		require.NoError(t, err)
		s.expect(s.node, nodeMagic)
		require.Less(t, time.Since(begun), time.Second, "in virtual time")

		// The other server gets the silent connection, without the expired deadline.
		accepted := s.expect(s.others, "")
		_, err = io.WriteString(silent, "late")
		require.NoError(t, err)
		_, err = io.ReadFull(accepted, make([]byte, len("late")))
		require.NoError(t, err)
	})
}

func TestTheSidesOfASharedPortStopIndependently(t *testing.T) {
	withSharedPort(t, func(t *testing.T, s *sharing) {
		_, err := s.network.Listen("")
		require.ErrorContains(t, err, "another node")
		s.requireClosed(s.send("nobody accepts this"))

		require.NoError(t, s.node.Close())
		s.requireClosed(s.send(nodeMagic))
		s.send("GET")
		s.expect(s.others, "GET")

		require.NoError(t, s.others.Close())
		s.requireClosed(s.send("GET"))
		restarted, err := s.network.Listen("")
		require.NoError(t, err)
		s.send(nodeMagic)
		s.expect(restarted, nodeMagic)

		silent := s.send("")
		require.NoError(t, s.port.Close())
		s.requireClosed(silent)
		_, err = restarted.Accept()
		require.ErrorIs(t, err, net.ErrClosed)
		_, err = s.network.Listen("")
		require.ErrorIs(t, err, net.ErrClosed)
	})
}
