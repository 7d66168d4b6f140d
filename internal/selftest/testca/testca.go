// Package testca issues certificates with roles, for Tenet's own tests.
package testca

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net/url"
	"testing"
	"time"

	"github.com/tenet-go/tenet/host/transport"
)

// New returns a function that issues a certificate with one role, written as
// CLUSTER/ROLE, or without a role for "". All certificates share a key.
func New(t testing.TB) func(role string, roles bool) *transport.TLS {
	public, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	sign := func(template, parent *x509.Certificate) *x509.Certificate {
		template.NotAfter = time.Now().AddDate(1, 0, 0)
		if template.IsCA { // it must outlast a renewal
			template.NotAfter = time.Now().AddDate(10, 0, 0)
		}
		der, err := x509.CreateCertificate(rand.Reader, template, parent, public, key)
		if err != nil {
			t.Fatal(err)
		}
		cert, err := x509.ParseCertificate(der)
		if err != nil {
			t.Fatal(err)
		}
		return cert
	}
	ca, pool := &x509.Certificate{IsCA: true, BasicConstraintsValid: true}, x509.NewCertPool()
	ca.Subject.CommonName = "CA"
	ca = sign(ca, ca)
	pool.AddCert(ca)
	return func(role string, roles bool) *transport.TLS {
		template := &x509.Certificate{}
		if role != "" {
			template.URIs = []*url.URL{{Scheme: "tenet", Host: "cluster", Path: "/" + role}}
		}
		own := tls.Certificate{Certificate: [][]byte{sign(template, ca).Raw}, PrivateKey: key}
		return &transport.TLS{NoRoles: !roles, Load: func() (tls.Certificate, *x509.CertPool, error) { return own, pool, nil }}
	}
}
