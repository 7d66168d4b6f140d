package testca

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/tenet-go/tenet/host/transport"
)

// A Certificate has its key. By default it is valid from a year ago until in a year.
type Certificate struct {
	*x509.Certificate
	key ed25519.PrivateKey
}

// An Edit changes a certificate before it is signed.
type Edit = func(*x509.Certificate)

// EndsIn sets the end of a certificate.
func EndsIn(d time.Duration) Edit {
	return func(c *x509.Certificate) { c.NotAfter = time.Now().Add(d) }
}

// CA returns a CA that issuer has signed, or a root if issuer is nil.
func CA(t testing.TB, issuer *Certificate, name string, edits ...Edit) *Certificate {
	template := &x509.Certificate{IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	template.Subject.CommonName = name
	return sign(t, template, nil, issuer, edits)
}

// Renewed returns a root with the name and key of c.
func (c *Certificate) Renewed(t testing.TB, edits ...Edit) *Certificate {
	template := *c.Certificate
	template.SerialNumber = nil
	return sign(t, &template, c.key, nil, edits)
}

// Issue returns a certificate for any node of the cluster "tenet".
func (c *Certificate) Issue(t testing.TB, edits ...Edit) *Certificate {
	return sign(t, &x509.Certificate{
		URIs:        []*url.URL{{Scheme: "tenet", Host: "cluster", Path: "/tenet/peer"}},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}, nil, c, edits)
}

// sign generates a key if key is nil.
func sign(t testing.TB, template *x509.Certificate, key ed25519.PrivateKey, issuer *Certificate, edits []Edit) *Certificate {
	var err error
	if key == nil {
		_, key, err = ed25519.GenerateKey(nil)
		check(t, err)
	}
	template.NotBefore = time.Now().AddDate(-1, 0, 0)
	template.NotAfter = time.Now().AddDate(1, 0, 0)
	for _, edit := range edits {
		edit(template)
	}
	if issuer == nil {
		issuer = &Certificate{template, key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.Certificate, key.Public(), issuer.key)
	check(t, err)
	cert, err := x509.ParseCertificate(der)
	check(t, err)
	return &Certificate{cert, key}
}

// Files returns the settings for the TLS files in a directory, with roles.
func Files(dir string) *transport.TLS {
	return &transport.TLS{Cert: filepath.Join(dir, "cert"), Key: filepath.Join(dir, "key"), CA: filepath.Join(dir, "ca")}
}

// Install writes a certificate with its intermediates, and its key.
func Install(t testing.TB, files *transport.TLS, chain ...*Certificate) {
	key, err := x509.MarshalPKCS8PrivateKey(chain[0].key)
	check(t, err)
	replace(t, files.Key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	Write(t, files.Cert, chain...)
}

// Write replaces a file of certificates.
func Write(t testing.TB, path string, certificates ...*Certificate) {
	var text []byte
	for _, c := range certificates {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
	}
	replace(t, path, text)
}

func replace(t testing.TB, path string, text []byte) {
	check(t, os.WriteFile(path+".new", text, 0o600))
	check(t, os.Rename(path+".new", path))
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
