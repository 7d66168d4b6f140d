package transport_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/big"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
	"github.com/tenet-go/tenet/machine"
)

// warnedWithin is the documented time after which an absent peer has caused a
// warning.
const warnedWithin = 30 * time.Second

// watchedPair is nodes 1 and 2 on a simulated network, with the warnings of each.
type watchedPair struct {
	t        *testing.T
	net      *transporttest.Net
	warnings [3]logtest.Log // by node ID
}

func watchPair(t *testing.T, test func(t *testing.T, p *watchedPair)) {
	synctest.Test(t, func(t *testing.T) { test(t, &watchedPair{t: t, net: transporttest.New(1)}) })
}

type ignoringHandler struct{}

func (ignoringHandler) Message(machine.NodeID, uint64, []byte)      {}
func (ignoringHandler) Part(machine.NodeID, uint64, []byte, []byte) {}
func (ignoringHandler) Serve(_ string, conn net.Conn)               { _ = conn.Close() }

func (p *watchedPair) start(id machine.NodeID, credentials *transport.TLS) *transport.Transport {
	node, err := transport.Start(transport.Config{
		Self: id, Cluster: "test", Folder: [16]byte{byte(id)}, Listen: ":1", TLS: credentials,
		Peers:   map[machine.NodeID]string{1: "n1:1", 2: "n2:1"},
		Network: p.net.Host(fmt.Sprint("n", id)), Handler: ignoringHandler{}, Logger: p.warnings[id].Logger(slog.LevelWarn),
	})
	require.NoError(p.t, err)
	p.t.Cleanup(func() { require.NoError(p.t, node.Close()) })
	return node
}

// hangUpOnHellos takes the place of node 2, and ends each connection as a node
// does that shuts down during the handshake.
func (p *watchedPair) hangUpOnHellos() {
	listener, err := p.net.Host("n2").Listen(":1")
	require.NoError(p.t, err)
	p.t.Cleanup(func() { require.NoError(p.t, listener.Close()) })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Read(make([]byte, 1024))
			_ = conn.Close()
		}
	}()
}

func selfSignedTLS(t *testing.T) *transport.TLS {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	require.NoError(t, err)
	cert, err := x509.ParseCertificate(der)
	require.NoError(t, err)
	pool := x509.NewCertPool()
	pool.AddCert(cert)
	return &transport.TLS{NoRoles: true, Load: func() (tls.Certificate, *x509.CertPool, error) {
		return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}, pool, nil
	}}
}

func TestAPeerThatStartsLateAndRestartsCausesNoWarning(t *testing.T) {
	watchPair(t, func(t *testing.T, p *watchedPair) {
		one := p.start(1, nil)
		for range 5 {
			time.Sleep(14 * time.Second)
			two := p.start(2, nil)
			time.Sleep(2 * time.Minute)
			require.True(t, one.Stats()[2].Connected)
			require.NoError(t, two.Close())
		}
		time.Sleep(14 * time.Second)
		require.Empty(t, p.warnings[1].Lines())
		require.Empty(t, p.warnings[2].Lines())
	})
}

func TestAnAbsentPeerCausesOneWarning(t *testing.T) {
	for name, absence := range map[string]func(p *watchedPair){
		"unknown name": func(*watchedPair) {},
		"closed port":  func(p *watchedPair) { p.net.Host("n2") },
		"no packets": func(p *watchedPair) {
			p.net.Host("n2")
			p.net.Isolate("n2")
		},
		"hangs up in each handshake": (*watchedPair).hangUpOnHellos,
		"stays away after a shutdown": func(p *watchedPair) {
			two := p.start(2, nil)
			time.Sleep(time.Hour)
			require.NoError(p.t, two.Close())
		},
		"power loss": func(p *watchedPair) {
			two := p.start(2, nil)
			time.Sleep(time.Hour)
			p.net.Crash("n2")
			require.NoError(p.t, two.Close())
		},
	} {
		t.Run(name, func(t *testing.T) {
			watchPair(t, func(t *testing.T, p *watchedPair) {
				p.start(1, nil)
				absence(p)
				time.Sleep(warnedWithin)
				require.Len(t, p.warnings[1].Lines("connection failed", "node=2"), 1)
				time.Sleep(10 * time.Minute)
				require.Len(t, p.warnings[1].Lines(), 1)
				require.Empty(t, p.warnings[1].Lines("TLS"))
			})
		})
	}
}

func TestACrashLoopCausesAWarning(t *testing.T) {
	watchPair(t, func(t *testing.T, p *watchedPair) {
		p.start(1, nil)
		for range 3 {
			require.Empty(t, p.warnings[1].Lines())
			two := p.start(2, nil)
			time.Sleep(10 * time.Second)
			require.NoError(t, two.Close())
			time.Sleep(time.Second)
		}
		require.Len(t, p.warnings[1].Lines("lost repeatedly", "node=2"), 1)
	})
}

// shortLived is a network whose connections are reset after 100 KB.
type shortLived struct{ transport.Network }

func (n shortLived) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := n.Network.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	return &shortLivedConn{Conn: conn}, nil
}

type shortLivedConn struct {
	net.Conn
	written int
}

func (c *shortLivedConn) Write(b []byte) (int, error) {
	c.written += len(b)
	if c.written > 100_000 {
		return 0, errors.Join(syscall.ECONNRESET, c.Close())
	}
	return c.Conn.Write(b)
}

type partHeader struct{}

func (partHeader) AppendTo(b []byte) []byte { return append(b, 1) }
func (partHeader) String() string           { return "part" }

func TestSnapshotsThatNeverArriveCauseAWarning(t *testing.T) {
	watchPair(t, func(t *testing.T, p *watchedPair) {
		p.start(2, nil)
		one, err := transport.Start(transport.Config{
			Self: 1, Cluster: "test", Folder: [16]byte{1}, Listen: ":1", Peers: map[machine.NodeID]string{1: "n1:1", 2: "n2:1"},
			Network: shortLived{p.net.Host("n1")}, Handler: ignoringHandler{}, Logger: p.warnings[1].Logger(slog.LevelWarn),
		})
		require.NoError(t, err)
		defer func() { require.NoError(t, one.Close()) }()

		part := make([]byte, 200_000)
		for range 5 {
			time.Sleep(5 * time.Second)
			one.SendPart(2, 1, partHeader{}, uint64(len(part)), func() (io.ReadCloser, error) {
				return io.NopCloser(bytes.NewReader(part)), nil
			})
		}
		require.Len(t, p.warnings[1].Lines("snapshots lost repeatedly", "node=2"), 1)
	})
}

func TestATLSMismatchIsReportedAtOnceAtBothEnds(t *testing.T) {
	watchPair(t, func(t *testing.T, p *watchedPair) {
		plain := p.start(1, nil)
		p.start(2, selfSignedTLS(t))
		time.Sleep(time.Second)
		require.ErrorContains(t, plain.Stats()[2].LastError, "it may expect TLS")
		require.Len(t, p.warnings[1].Lines("connection failed", "it may expect TLS"), 1)
		require.Len(t, p.warnings[1].Lines("rejected a connection", "the other end uses TLS"), 1)
		require.Len(t, p.warnings[2].Lines("rejected a connection", "does not look like a TLS handshake"), 1)
	})
}

func TestAClientGetsNoHintAboutTLSForAHangUp(t *testing.T) {
	watchPair(t, func(t *testing.T, p *watchedPair) {
		p.hangUpOnHellos()
		_, err := transport.Dial(t.Context(), p.net.Host("client"), "n2:1", "test", "", nil)
		require.ErrorIs(t, err, io.EOF)
		require.NotContains(t, err.Error(), "TLS")
	})
}

func TestOnlyAnInvalidHandshakeCausesAWarning(t *testing.T) {
	for sent, warnings := range map[string]int{
		"":                     0,
		"tenet":                0,
		"\x16\x03\x01\xff\xff": 0, // the probe for TLS
		"GET / HTTP/1.1\r\n":   1,
	} {
		watchPair(t, func(t *testing.T, p *watchedPair) {
			p.start(1, nil)
			conn, err := p.net.Host("client").Dial(t.Context(), "n1:1")
			require.NoError(t, err)
			_, err = io.WriteString(conn, sent)
			require.NoError(t, err)
			require.NoError(t, conn.Close())
			time.Sleep(10 * time.Second)
			require.Len(t, p.warnings[1].Lines(), warnings, "after %q", sent)
			require.Empty(t, p.warnings[1].Lines("TLS"))
		})
	}
}
