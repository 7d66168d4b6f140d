package transport

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// authority signs certificates.
type authority struct {
	t    *testing.T
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

func newAuthority(t *testing.T) *authority {
	a := &authority{t: t}
	a.cert, a.key = a.sign(&x509.Certificate{
		Subject: pkix.Name{CommonName: "authority"}, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	})
	return a
}

func (a *authority) sign(c *x509.Certificate) (*x509.Certificate, *ecdsa.PrivateKey) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(a.t, err)
	c.SerialNumber, err = rand.Int(rand.Reader, big.NewInt(1<<62))
	require.NoError(a.t, err)
	c.NotBefore = time.Now().Add(-2 * time.Hour)
	if c.NotAfter.IsZero() {
		c.NotAfter = time.Now().Add(time.Hour)
	}
	parent, signer := a.cert, a.key
	if parent == nil {
		parent, signer = c, key
	}
	der, err := x509.CreateCertificate(rand.Reader, c, parent, key.Public(), signer)
	require.NoError(a.t, err)
	cert, err := x509.ParseCertificate(der)
	require.NoError(a.t, err)
	return cert, key
}

// issue writes files for a node or client, whose certificate is valid until
// end.
func (a *authority) issue(folder, name string, end time.Time) *TLS {
	cert, key := a.sign(&x509.Certificate{
		Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}, NotAfter: end,
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	})
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(a.t, err)
	c := &TLS{Cert: filepath.Join(folder, "cert.pem"), Key: filepath.Join(folder, "key.pem"), CA: filepath.Join(folder, "ca.pem"), NoRoles: true}
	for file, block := range map[string]*pem.Block{
		c.Cert: {Type: "CERTIFICATE", Bytes: cert.Raw},
		c.Key:  {Type: "PRIVATE KEY", Bytes: secret},
		c.CA:   {Type: "CERTIFICATE", Bytes: a.cert.Raw},
	} {
		require.NoError(a.t, os.WriteFile(file, pem.EncodeToMemory(block), 0o600))
	}
	return c
}

func later() time.Time { return time.Now().Add(time.Hour) }

// The authority is replaced while nodes are connected.
func TestCertificatesAreReadAgain(t *testing.T) {
	folders := []string{t.TempDir(), t.TempDir()}
	old := newAuthority(t)
	one, two := newInbox(), newInbox()
	nodes := onLoopback(t, 2, []Handler{one, two}, func(c *Config) { c.TLS = old.issue(folders[c.Self-1], "node", later()) })
	nodes[0].Send(2, 0, text("before"))
	require.Equal(t, "1 on 0: before", <-two.arrived)

	successor := newAuthority(t)
	for _, folder := range folders {
		successor.issue(folder, "node", later())
	}
	nodes[0].Send(2, 0, text("on the old connection"))
	require.Equal(t, "1 on 0: on the old connection", <-two.arrived)

	one.serve = func(_ string, conn net.Conn) { conn.Close() }
	address := nodes[0].Address().String()
	conn, err := Dial(t.Context(), nil, address, "test", "", successor.issue(t.TempDir(), "client", later()))
	require.NoError(t, err, "connections use the files of today")
	require.NoError(t, conn.Close())
	_, err = Dial(t.Context(), nil, address, "test", "", old.issue(t.TempDir(), "client", later()))
	require.ErrorContains(t, err, "unknown authority")
	_, err = Dial(t.Context(), nil, address, "test", "", nil)
	require.ErrorContains(t, err, "it may expect TLS")

	require.NoError(t, os.WriteFile(filepath.Join(folders[0], "cert.pem"), []byte("half"), 0o600))
	conn, err = Dial(t.Context(), nil, address, "test", "", successor.issue(t.TempDir(), "client", later()))
	require.NoError(t, err, "the last good ones are used")
	require.NoError(t, conn.Close())
}

func TestBadCertificatesAreRefused(t *testing.T) {
	good, other := newAuthority(t), newAuthority(t)
	served := make(chan string, 10)
	one := newInbox()
	one.serve = func(kind string, conn net.Conn) {
		served <- kind
		conn.Close()
	}
	log := &journal{}
	node := onLoopback(t, 1, []Handler{one}, func(c *Config) {
		c.TLS, c.Logger = good.issue(t.TempDir(), "node", later()), log.logger()
	})[0]
	dial := func(kind string, c *TLS) error {
		conn, err := Dial(t.Context(), nil, node.Address().String(), "test", kind, c)
		if err == nil {
			conn.Close()
		}
		return err
	}
	// trusting has the authorities of the node, so that the node has to refuse.
	trusting := func(c *TLS) *TLS {
		c.CA = good.issue(t.TempDir(), "x", later()).CA
		return c
	}
	require.ErrorContains(t, dial("another authority", trusting(other.issue(t.TempDir(), "client", later()))), "unknown certificate authority")
	require.ErrorContains(t, dial("expired", good.issue(t.TempDir(), "client", time.Now().Add(-time.Minute))), "expired certificate")
	require.Error(t, dial("plain text", nil))
	empty := trusting(&TLS{NoRoles: true})
	empty.Load = func() (tls.Certificate, *x509.CertPool, error) {
		pool := x509.NewCertPool()
		pool.AddCert(good.cert)
		return tls.Certificate{}, pool, nil
	}
	require.ErrorContains(t, dial("no certificate", empty), "certificate required")
	require.NoError(t, dial("good", good.issue(t.TempDir(), "client", later())))
	require.Equal(t, "good", <-served)
	require.Empty(t, served)
	require.Equal(t, 1, log.count("rejected a connection"), "they come from one host")
}

func TestASlowReadDoesNotReplaceNewerCredentials(t *testing.T) {
	var c TLS
	newer := x509.NewCertPool()
	c.Load = func() (tls.Certificate, *x509.CertPool, error) {
		c.Load = func() (tls.Certificate, *x509.CertPool, error) { return tls.Certificate{}, newer, nil }
		_, err := c.load() // overtakes this read
		return tls.Certificate{}, x509.NewCertPool(), err
	}
	now, err := c.load()
	require.NoError(t, err)
	require.Same(t, newer, now.authorities)
}
