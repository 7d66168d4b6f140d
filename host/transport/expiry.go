package transport

import (
	"crypto/x509"
	"slices"

	"github.com/tenet-go/tenet/internal/private"
)

// FirstToExpire is for package host. It returns the certificate with the earliest
// end among those that this end presents, or nil if none can be read.
func (c *TLS) FirstToExpire(private.Key) (first *x509.Certificate) {
	now, err := c.load()
	if err != nil {
		return nil
	}
	client, _ := c.clientCertificate(now) // each attempt to dial reports a failure
	for _, der := range slices.Concat(now.own.Certificate, client.Certificate) {
		cert, err := x509.ParseCertificate(der)
		if err == nil && (first == nil || cert.NotAfter.Before(first.NotAfter)) {
			first = cert
		}
	}
	return first
}
