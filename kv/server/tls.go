package server

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log/slog"
	"os"
	"reflect"
	"sync"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"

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
	// by one of these CAs. A client CA must not be a peer CA or be signed by one.
	// The peer port rejects any chain that contains a client CA.
	CA string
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
	logger  *slog.Logger

	mu   sync.Mutex
	last *ports
}

type ports struct{ clients, peers port }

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

func (k *keyring) read() (_ *ports, err error) {
	var p ports
	if p.clients, err = readPort(k.clients.Cert, k.clients.Key, k.clients.CA); err != nil || k.clients.CA == "" {
		return &p, err
	}
	if p.peers, err = readPort(k.peers.Cert, k.peers.Key, k.peers.CA); err != nil {
		return nil, err
	}
	for _, ofClients := range p.clients.authorities {
		for _, ofPeers := range p.peers.authorities {
			if sameKey(ofClients, ofPeers) || ofClients.CheckSignatureFrom(ofPeers) == nil {
				return nil, fmt.Errorf("clients of the CA %q in %s could use the peer port, which trusts %s and gives access to all keys: use a separate CA for peers",
					ofClients.Subject, k.clients.CA, k.peers.CA)
			}
		}
	}
	// A longer chain between the two CAs is in neither file, so it can only be
	// detected in the handshake.
	p.peers.pool = x509.NewCertPool()
	for _, ofPeers := range p.peers.authorities {
		p.peers.pool.AddCertWithConstraint(ofPeers, p.refuseClients)
	}
	return &p, nil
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
	now, err := k.read()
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

func (k *keyring) forClients() *tls.Config {
	return &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		now, err := k.load()
		if err != nil {
			return nil, err
		}
		c := &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{now.clients.own}, SessionTicketsDisabled: true}
		if k.clients.CA != "" {
			c.ClientAuth, c.ClientCAs = tls.RequireAndVerifyClientCert, now.clients.pool
		}
		return c, nil
	}}
}

func (k *keyring) forPeers() *replicated.TLS {
	if k.clients.CA == "" {
		return k.peers
	}
	peers := copySettings(k.peers)
	peers.Load = func() (tls.Certificate, *x509.CertPool, error) {
		now, err := k.load()
		if err != nil {
			return tls.Certificate{}, nil, err
		}
		return now.peers.own, now.peers.pool, nil
	}
	return peers
}

// copySettings copies the exported fields, including those that the pinned
// version of the root module lacks. Dropping one, such as Roles, would switch a
// check off.
func copySettings(from *replicated.TLS) *replicated.TLS {
	to := &replicated.TLS{}
	for field, value := range reflect.ValueOf(from).Elem().Fields() {
		if field.IsExported() {
			reflect.ValueOf(to).Elem().FieldByIndex(field.Index).Set(value)
		}
	}
	return to
}
