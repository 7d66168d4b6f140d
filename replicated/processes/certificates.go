package processes

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/replicated"
)

// mismatchTime is how long a new certificate lacks its key, so that some nodes
// start or connect in that state.
const mismatchTime = 100 * time.Millisecond

// credentials are files for mutual TLS, which nodes and clients share.
type credentials struct {
	*replicated.TLS
	authority *authority
}

// certificatesIn returns where these files are, in a cluster's directory.
func certificatesIn(dir string) *replicated.TLS {
	return &replicated.TLS{Cert: filepath.Join(dir, "cert.pem"), Key: filepath.Join(dir, "key.pem"), CA: filepath.Join(dir, "ca.pem"), NoRoles: true}
}

// authority is a certificate authority (CA).
type authority struct {
	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

// newCredentials writes the initial files to a directory.
func newCredentials(dir string) (*credentials, error) {
	c := &credentials{TLS: certificatesIn(dir)}
	var err error
	if c.authority, err = newAuthority(); err != nil {
		return nil, err
	}
	if err := replaceFile(c.CA, c.authority.pem()); err != nil {
		return nil, err
	}
	return c, c.issue(func() {})
}

// issue writes a new certificate and its key. It calls mismatched between the
// two writes, when the files do not match.
func (c *credentials) issue(mismatched func()) error {
	cert, key, err := c.authority.issue()
	if err != nil {
		return err
	}
	if err := replaceFile(c.Cert, cert); err != nil {
		return err
	}
	mismatched()
	return replaceFile(c.Key, key)
}

// replace rotates the CA without downtime: first both CAs are trusted, then the
// new one issues certificates, and then the old one is removed. Finally it
// resets all connections.
func (c *credentials) replace(ctx context.Context, in *processtest.Cluster, r *mathrand.Rand) {
	next, err := newAuthority()
	if err != nil {
		in.Violate("new certificates: %v", err)
		return
	}
	old := c.authority
	in.Note("new certificates")
	for _, step := range []func() error{
		func() error { return replaceFile(c.CA, append(old.pem(), next.pem()...)) },
		func() error {
			c.authority = next
			return c.issue(func() { time.Sleep(mismatchTime) })
		},
		func() error { return replaceFile(c.CA, next.pem()) },
	} {
		if err := step(); err != nil {
			in.Violate("new certificates: %v", err)
			return
		}
		processtest.Sleep(ctx, processtest.Between(r, 0, 300*time.Millisecond))
	}
	in.Reset()
	in.Note("all connections are made anew")
}

func newAuthority() (*authority, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	t := template()
	t.IsCA, t.BasicConstraintsValid, t.KeyUsage = true, true, x509.KeyUsageCertSign
	der, err := x509.CreateCertificate(rand.Reader, t, t, &key.PublicKey, key)
	if err != nil {
		return nil, err
	}
	certificate, err := x509.ParseCertificate(der)
	return &authority{certificate, key}, err
}

func template() *x509.Certificate {
	serial, err := rand.Int(rand.Reader, big.NewInt(1<<62))
	if err != nil {
		panic(err) // crypto/rand does not fail
	}
	return &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{CommonName: "tenet verify " + serial.String()},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(30 * 24 * time.Hour),
	}
}

func (a *authority) pem() []byte { return encodePEM("CERTIFICATE", a.certificate.Raw) }

// issue returns a certificate for servers and clients, and its key.
func (a *authority) issue() (cert, key []byte, err error) {
	own, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	t := template()
	t.KeyUsage = x509.KeyUsageDigitalSignature
	t.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	der, err := x509.CreateCertificate(rand.Reader, t, a.certificate, &own.PublicKey, a.key)
	if err != nil {
		return nil, nil, err
	}
	secret, err := x509.MarshalPKCS8PrivateKey(own)
	return encodePEM("CERTIFICATE", der), encodePEM("PRIVATE KEY", secret), err
}

func encodePEM(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}

// replaceFile writes a file that others may read at any moment.
func replaceFile(name string, b []byte) error {
	if err := os.WriteFile(name+".new", b, 0o600); err != nil {
		return err
	}
	return os.Rename(name+".new", name)
}
