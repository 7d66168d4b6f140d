package server

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log/slog"
	"os"
	"reflect"
	"slices"
	"sync"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"

	"github.com/tenet-go/tenet/internal/tlsfiles"
	"github.com/tenet-go/tenet/replicated"
)

// TLS names the PEM files for the client port. They are reloaded for each
// connection, so certificates can be rotated without a restart. If a reload
// fails, the server keeps using the last valid files.
type TLS struct {
	// Cert and Key are the server's certificate and private key.
	Cert, Key string
	// CA is the file of certificate authorities (CAs) that issue client
	// certificates. If it is set, every client must present a certificate issued
	// by one of these CAs. The peer port gives full access, so a client CA may
	// be a peer CA, or be signed by one, only if Config.PeerNames is set, or if
	// neither Config.Permissions nor Auth restricts clients. With separate CAs,
	// the peer port rejects any chain that contains a client CA.
	CA string
}

// PeerNames lists the names of peers. If there are any, the certificate at the
// other end of each peer connection must have one of them.
type PeerNames struct {
	// CommonNames are compared with the subject's common name.
	CommonNames []string
	// Hosts are compared with the DNS names and IP addresses.
	Hosts []string
}

func (n PeerNames) any() bool { return len(n.CommonNames)+len(n.Hosts) > 0 }

func (n PeerNames) check(c *x509.Certificate) error {
	if !n.any() || slices.Contains(n.CommonNames, c.Subject.CommonName) || slices.ContainsFunc(n.Hosts, func(h string) bool { return c.VerifyHostname(h) == nil }) {
		return nil
	}
	return fmt.Errorf("the certificate %.100q has none of the allowed names", c.Subject.CommonName)
}

// commonName returns the name in the verified certificate of a client, or "".
func commonName(ctx context.Context) string {
	if p, known := peer.FromContext(ctx); known {
		if info, is := p.AuthInfo.(credentials.TLSInfo); is && len(info.State.VerifiedChains) > 0 {
			return info.State.VerifiedChains[0][0].Subject.CommonName
		}
	}
	return ""
}

// keyring loads the files of both ports together, so that the client and peer
// CAs are checked for overlap after every rotation.
type keyring struct {
	clients TLS
	peers   *replicated.TLS
	names   PeerNames
	adjust  func(*tls.Config)
	logger  *slog.Logger

	clientNames        PeerNames
	clientCRL, peerCRL string
	// shared means that client certificates may open the peer port. After the
	// first load it is true only if they do, so a rotation cannot introduce that.
	shared bool

	mu   sync.Mutex
	last *ports
}

type ports struct {
	clients, peers port
	shared         bool // client certificates open the peer port
}

// port is what the files of one port have.
type port struct {
	own         tls.Certificate
	authorities []*x509.Certificate
	pool        *x509.CertPool
}

func readPort(cert, key, ca string) (p port, err error) {
	if p.own, err = tls.LoadX509KeyPair(cert, key); err != nil {
		return p, fmt.Errorf("read the certificate %q with the key %q: %w", cert, key, err)
	}
	if p.pool = x509.NewCertPool(); ca == "" {
		return p, nil
	}
	text, err := os.ReadFile(ca)
	if err != nil {
		return p, fmt.Errorf("read the CA file: %w", err)
	}
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		authority, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return p, fmt.Errorf("parse the CA file %s: %w", ca, err)
		}
		p.authorities = append(p.authorities, authority)
		p.pool.AddCert(authority)
	}
	if len(p.authorities) == 0 {
		return p, fmt.Errorf("%s has no certificate in PEM format", ca)
	}
	return p, nil
}

// awaitPort is like readPort, but waits for a replacement of the files to finish.
func awaitPort(cert, key, ca string) (p port, err error) {
	err = tlsfiles.Await(context.Background(), func() (err error) {
		p, err = readPort(cert, key, ca)
		return err
	})
	return p, err
}

// newKeyring loads the TLS files, if there are any.
func (c *Config) newKeyring() (*keyring, error) {
	k := &keyring{
		clients: c.TLS, peers: c.Node.TLS, names: c.PeerNames, adjust: c.AdjustTLS, logger: c.Node.Logger,
		clientNames: PeerNames{Hosts: c.ClientHosts}, clientCRL: c.ClientCRL, peerCRL: c.PeerCRL,
		shared: c.Permissions == nil && len(c.ClientHosts) == 0,
	}
	for _, file := range []string{k.clientCRL, k.peerCRL} {
		if _, err := readRevocations(file); err != nil {
			return nil, err
		}
	}
	now, err := k.read(awaitPort)
	if err == nil {
		k.last = now
	}
	k.shared = err == nil && now.shared
	return k, err
}

// guardsPeers reports whether the peer port needs more checks than its own.
func (k *keyring) guardsPeers() bool {
	return k.peers != nil && (k.clients.CA != "" || k.names.any() || k.peerCRL != "")
}

func (k *keyring) read(readPort func(cert, key, ca string) (port, error)) (_ *ports, err error) {
	var p ports
	if k.clients != (TLS{}) {
		p.clients, err = readPort(k.clients.Cert, k.clients.Key, k.clients.CA)
	}
	if err != nil || !k.guardsPeers() {
		return &p, err
	}
	if p.peers, err = readPort(k.peers.Cert, k.peers.Key, k.peers.CA); err != nil {
		return nil, err
	}
	overlap := p.overlap()
	if p.shared = overlap != nil && !k.names.any(); p.shared && !k.shared {
		return nil, fmt.Errorf("clients of the CA %q in %s could use the peer port, which trusts %s and gives access to all keys: %s",
			overlap.Subject, k.clients.CA, k.peers.CA, sharedCARemedy)
	}
	return &p, nil
}

// peerPool returns the CAs of the peer port, constrained by names and CRLs.
func (k *keyring) peerPool(p *ports) *x509.CertPool {
	pool, overlap := x509.NewCertPool(), p.overlap()
	var revokedClients revocations
	revoked, err := readRevocations(k.peerCRL)
	if err == nil && p.shared {
		revokedClients, err = readRevocations(k.clientCRL)
	}
	if err != nil { // if it were returned, the transport would use the previous pool
		k.logger.Error("rejecting new peer connections", "error", err)
		return pool
	}
	check := func(chain []*x509.Certificate) error {
		if err := cmp.Or(k.names.check(chain[0]), revoked.check(chain), revokedClients.check(chain)); err != nil || overlap != nil {
			return err
		}
		// A longer chain between the two CAs is in neither file, so it can only be
		// detected in the handshake.
		return p.refuseClients(chain)
	}
	for _, ofPeers := range p.peers.authorities {
		// Constraints do not apply to a certificate that is itself in the pool.
		if (ofPeers.IsCA || k.names.check(ofPeers) == nil) && !revoked.has(ofPeers) && !revokedClients.has(ofPeers) {
			pool.AddCertWithConstraint(ofPeers, check)
		}
	}
	return pool
}

// overlap returns a client CA that is a peer CA or is signed by one, or nil.
func (p *ports) overlap() *x509.Certificate {
	for _, ofClients := range p.clients.authorities {
		for _, ofPeers := range p.peers.authorities {
			if sameKey(ofClients, ofPeers) || ofClients.CheckSignatureFrom(ofPeers) == nil {
				return ofClients
			}
		}
	}
	return nil
}

// refuseClients rejects a chain that contains a client CA.
func (p *ports) refuseClients(chain []*x509.Certificate) error {
	for _, link := range chain {
		for _, ofClients := range p.clients.authorities {
			if sameKey(link, ofClients) {
				return fmt.Errorf("%q is a client CA, and clients may not use the peer port", ofClients.Subject)
			}
		}
	}
	return nil
}

func sameKey(a, b *x509.Certificate) bool {
	return bytes.Equal(a.RawSubjectPublicKeyInfo, b.RawSubjectPublicKeyInfo)
}

// load returns what the files have, or what they had when they were last good.
func (k *keyring) load() (*ports, error) {
	now, err := k.read(readPort)
	k.mu.Lock()
	defer k.mu.Unlock()
	switch {
	case err == nil:
		k.last = now
	case k.last == nil:
		return nil, err
	default:
		k.logger.Warn("cannot reload the TLS files; using the last valid ones", "error", err)
	}
	return k.last, nil
}

func (k *keyring) forClients(protocols []string) *tls.Config {
	return &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		now, err := k.load()
		if err != nil {
			return nil, err
		}
		c := &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{now.clients.own}, SessionTicketsDisabled: true, NextProtos: protocols}
		if k.clients.CA != "" {
			c.ClientAuth, c.ClientCAs = tls.RequireAndVerifyClientCert, now.clients.pool
			c.VerifyPeerCertificate = func(_ [][]byte, chains [][]*x509.Certificate) error {
				revoked, err := readRevocations(k.clientCRL)
				return cmp.Or(err, k.clientNames.check(chains[0][0]), revoked.check(slices.Concat(chains...)))
			}
		}
		if k.adjust != nil {
			k.adjust(c)
		}
		return c, nil
	}}
}

func (k *keyring) forPeers() *replicated.TLS {
	if !k.guardsPeers() {
		return k.peers
	}
	peers := copySettings(k.peers)
	peers.Load = func() (tls.Certificate, *x509.CertPool, error) {
		now, err := k.load()
		if err != nil {
			return tls.Certificate{}, nil, err
		}
		return now.peers.own, k.peerPool(now), nil
	}
	return peers
}

// copySettings copies the exported fields, including those that the pinned
// version of the root module lacks. Dropping one, such as NoRoles, would
// change what the port accepts.
func copySettings(from *replicated.TLS) *replicated.TLS {
	to := &replicated.TLS{}
	for field, value := range reflect.ValueOf(from).Elem().Fields() {
		if field.IsExported() {
			reflect.ValueOf(to).Elem().FieldByIndex(field.Index).Set(value)
		}
	}
	return to
}
