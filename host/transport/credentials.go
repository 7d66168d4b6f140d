package transport

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/tlsfiles"
)

// TLS has the credentials of a node, client or tool. Both ends of a connection
// present a certificate that a trusted certificate authority (CA) has signed.
// Host names in certificates are not compared with addresses. "tenet cert" creates
// all files.
//
// A certificate needs a role. That is a URI among its subject alternative names,
// where NAME is the cluster's name:
//
//	tenet://cluster/NAME/client  may connect as a client
//	tenet://cluster/NAME/admin   also passes [TLS.RequireAdmin]
//	tenet://cluster/NAME/node/3  may act as node 3, and connect as a client
//	tenet://cluster/NAME/peer    may act as any node, and join by itself
//
// A node does not start unless its own certificate names it. It checks its peers'
// IDs both when it accepts a connection and when it dials. A client checks that it
// has reached a node. See
// https://github.com/tenet-go/tenet/blob/main/docs/operate/certificates.md.
//
// The files are read for each connection, so renewal needs no restart. If they
// are unreadable or do not match, as during a replacement, the last good
// credentials are used. If there are none yet, the first use waits up to 3 s
// for files that exist to become valid. Existing connections stay open.
//
// Every 10 s, a host checks its own credentials as a peer would. It reports a fault
// or an approaching expiry as a problem, and keeps running.
type TLS struct {
	// Cert, Key and CA are PEM files: this end's certificate with any
	// intermediates, its private key, and the trusted CA certificates. A node's
	// certificate must be valid for both server and client authentication.
	Cert, Key, CA string
	// Load is used instead of the files, if it is not nil. It is called for
	// each connection.
	Load func() (tls.Certificate, *x509.CertPool, error)
	// NoRoles is for certificates without roles. Every certificate of the CA can then act
	// as any node, and as an administrator. Each end decides for itself, so a cluster can
	// switch one node at a time.
	NoRoles bool
	// AllowPlaintext is for the move of a running cluster to TLS. This end then also accepts
	// plaintext connections, with every role, and dials in plaintext where the other end has
	// no TLS. So nothing is protected yet, which a node reports as a problem.
	AllowPlaintext bool
	// ClientCert and ClientKey, if set, are the PEM files that this end presents
	// when it dials, also with Load. Cert then needs to be valid only for server
	// authentication. While these files are invalid, dialing fails.
	ClientCert, ClientKey string

	mu   sync.Mutex
	last *credentials
	// reads counts the reads that have begun, and lastRead is the one of last.
	reads, lastRead uint64
	// accepted has what this end has used when it last dialed a node with success.
	accepted atomic.Pointer[credentials]
}

type credentials struct {
	own         tls.Certificate
	authorities *x509.CertPool
}

// check reports what is missing, or cannot be read.
func (c *TLS) check() error {
	if c.Load == nil && (c.Cert == "" || c.Key == "" || c.CA == "") {
		return errors.New("the files Cert, Key and CA (flags -cert, -key and -ca) are all required, unless Load is set")
	}
	now, err := c.await(context.Background())
	if err != nil {
		return err
	}
	_, err = c.clientCertificate(now)
	return err
}

// clientCertificate returns the certificate for an outgoing connection.
func (c *TLS) clientCertificate(now *credentials) (tls.Certificate, error) {
	if c.ClientCert == "" && c.ClientKey == "" {
		return now.own, nil
	}
	own, err := tls.LoadX509KeyPair(c.ClientCert, c.ClientKey)
	if err != nil {
		return own, fmt.Errorf("read the client certificate %q with the key %q: %w", c.ClientCert, c.ClientKey, err)
	}
	return own, nil
}

// await is like load, but waits for a replacement of the files to finish if
// there are no credentials yet.
func (c *TLS) await(ctx context.Context) (now *credentials, err error) {
	if now, err = c.load(); err == nil || c.Load != nil {
		return now, err
	}
	err = tlsfiles.Await(ctx, func() (err error) {
		now, err = c.load()
		return err
	})
	return now, err
}

// load returns the current credentials, or the last good ones.
func (c *TLS) load() (*credentials, error) {
	now, err := c.reload()
	if now == nil {
		return nil, err
	}
	return now, nil
}

// reload is like load, but also returns an error together with the last good credentials.
func (c *TLS) reload() (*credentials, error) {
	c.mu.Lock()
	c.reads++
	read := c.reads
	c.mu.Unlock()
	own, authorities, err := c.read()
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil && read > c.lastRead { // a slow read must not bring old files back
		c.last, c.lastRead = &credentials{own, authorities}, read
	}
	return c.last, err
}

func (c *TLS) read() (own tls.Certificate, authorities *x509.CertPool, err error) {
	if c.Load != nil {
		return c.Load()
	}
	if own, err = tls.LoadX509KeyPair(c.Cert, c.Key); err != nil {
		return own, nil, err
	}
	pem, err := os.ReadFile(c.CA)
	if err != nil {
		return own, nil, err
	}
	authorities = x509.NewCertPool()
	if !authorities.AppendCertsFromPEM(pem) {
		return own, nil, fmt.Errorf("%s has no certificate in PEM format", c.CA)
	}
	return own, authorities, nil
}

// client does the handshake of TLS as the end that connects. If c is nil, it
// does nothing. used is nil then.
func (c *TLS) client(ctx context.Context, raw net.Conn) (_ net.Conn, used *credentials, _ error) {
	if c == nil {
		return raw, nil, nil
	}
	now, err := c.await(ctx)
	if err != nil {
		return nil, nil, err
	}
	own, err := c.clientCertificate(now)
	if err != nil {
		return nil, nil, err
	}
	conn := tls.Client(raw, &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{own},
		// Package tls cannot verify the chain without the name of the host, so
		// it is done here.
		InsecureSkipVerify: true,
		VerifyConnection: func(s tls.ConnectionState) error {
			return verify(s.PeerCertificates, now.authorities)
		},
	})
	return conn, &credentials{own, now.authorities}, conn.HandshakeContext(ctx)
}

// server does the handshake of TLS as the end that is connected to.
func (c *TLS) server(raw net.Conn) (net.Conn, error) {
	if c == nil {
		return raw, nil
	}
	if c.AllowPlaintext {
		conn, usesTLS, err := sniff(raw)
		if err != nil || !usesTLS {
			return conn, err
		}
		raw = conn
	}
	now, err := c.load()
	if err != nil {
		return nil, err
	}
	secure := tls.Server(raw, &tls.Config{
		MinVersion:             tls.VersionTLS13,
		Certificates:           []tls.Certificate{now.own},
		ClientAuth:             tls.RequireAndVerifyClientCert,
		ClientCAs:              now.authorities,
		SessionTicketsDisabled: true, // each connection shows its certificate
	})
	return secure, secure.Handshake()
}

// verify checks the certificates that a node shows to the end that connects.
func verify(shown []*x509.Certificate, authorities *x509.CertPool) error {
	between := poolOf(shown[1:]) // a server shows at least one
	_, err := shown[0].Verify(x509.VerifyOptions{Roots: authorities, Intermediates: between})
	return err
}
