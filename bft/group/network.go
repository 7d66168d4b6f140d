package group

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/bft/group/internal/hook"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// ioTimeout bounds a handshake. With the transferTime, it bounds a write on a
	// client's connection.
	ioTimeout = 10 * time.Second
	// idleTimeout is how long a node keeps a connection on which no batch arrives.
	// Its client may have lost power.
	idleTimeout = time.Minute
)

// endpoint is a node or a client. It makes connections whose other end has
// proved that it holds a key of the membership.
type endpoint struct {
	rt        *sched.Scheduler
	network   transport.Network
	addresses []string // of the nodes
	keys      *format.Keys
	hooks     hook.Set
	tls       *tls.Config
}

func newEndpoint(m *Membership, key ed25519.PrivateKey, network transport.Network) (*endpoint, error) {
	if len(key) != ed25519.PrivateKeySize {
		return nil, fmt.Errorf("bft: Key has %d bytes, expected a private key from ReadKey", len(key))
	}
	if network == nil {
		network = transport.TCP
	}
	keys, err := m.keys(key)
	if err != nil {
		return nil, err
	}
	e := &endpoint{rt: sched.Of(network), network: network, keys: keys}
	for _, node := range m.Nodes {
		e.addresses = append(e.addresses, node.Address)
	}
	if source, ok := network.(hook.Source); ok {
		e.hooks = source.Hooks(e.keys)
	}
	if e.hooks.Handshake != nil {
		return e, nil
	}
	// The certificate only carries the key. Ed25519 needs no random numbers.
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	certificate, err := x509.CreateCertificate(nil, template, template, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("bft: create a certificate for the key: %w", err)
	}
	e.tls = &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}},
		ClientAuth: tls.RequireAnyClientCert, SessionTicketsDisabled: true,
		InsecureSkipVerify: true, // there is no CA: the callers of handshake compare the key
	}
	return e, nil
}

// handshake returns the secured connection and the key of the other end.
func (e *endpoint) handshake(raw net.Conn, dialed bool) (net.Conn, ed25519.PublicKey, error) {
	_ = raw.SetDeadline(e.rt.Now().Add(ioTimeout)) // if it fails, so does the handshake
	defer raw.SetDeadline(time.Time{})             //nolint:errcheck // likewise
	if e.hooks.Handshake != nil {
		return e.hooks.Handshake(raw, dialed)
	}
	secure := tls.Server
	if dialed {
		secure = tls.Client
	}
	conn := secure(raw, e.tls)
	if err := conn.Handshake(); err != nil {
		return nil, nil, err
	}
	key, _ := conn.ConnectionState().PeerCertificates[0].PublicKey.(ed25519.PublicKey) // nil matches no member
	return abrupt{conn, raw}, key, nil
}

// abrupt closes without TLS's final alert, which the other end could block.
type abrupt struct {
	net.Conn
	raw net.Conn
}

func (a abrupt) Close() error { return a.raw.Close() }

// dial connects to a node. Responses are not signed, so the comparison of the key
// is what keeps a faulty node from responding in the name of others.
func (e *endpoint) dial(ctx context.Context, id machine.NodeID) (net.Conn, error) {
	address := e.addresses[id-1]
	var raw net.Conn
	err := lookup.Within(ctx, e.rt, ioTimeout, func(ctx context.Context) (err error) {
		raw, err = e.network.Dial(ctx, address)
		return err
	})
	if err != nil {
		return nil, err
	}
	ctx, cancel := e.rt.WithTimeout(ctx, ioTimeout)
	defer cancel()
	defer e.rt.OnDone(ctx, func() { raw.Close() })()
	conn, key, err := e.handshake(raw, true)
	if err == nil && !key.Equal(e.keys.Nodes[id-1]) {
		err = errors.New("it has another key: check the addresses in the membership file")
	}
	if err != nil {
		raw.Close()
		return nil, fmt.Errorf("handshake with node %d at %s: %w", id, address, err)
	}
	return conn, nil
}

// indexOf returns the index of a key, or -1.
func indexOf(keys []ed25519.PublicKey, key ed25519.PublicKey) int {
	return slices.IndexFunc(keys, func(k ed25519.PublicKey) bool { return k.Equal(key) })
}

// writeFrame writes a message on a client's connection: its length in 4 bytes,
// and its bytes.
func (e *endpoint) writeFrame(conn net.Conn, s string) error {
	_ = conn.SetWriteDeadline(e.rt.Now().Add(ioTimeout + transferTime(len(s)))) // if it fails, so does Write
	_, err := conn.Write(append(binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(s)), uint32(len(s))), s...))
	return err
}

func readFrame(r io.Reader, limit uint32) (string, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return "", err
	}
	size := binary.BigEndian.Uint32(head[:])
	if size > limit {
		return "", fmt.Errorf("a message of %d bytes, expected at most %d", size, limit)
	}
	b := make([]byte, size)
	_, err := io.ReadFull(r, b)
	return string(b), err
}
