package server

import (
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// problemsOf returns what the monitoring port lists.
func problemsOf(s *Server) string {
	return strings.Join(must(s.Monitored().Status()).Problems(), "\n")
}

// validFor returns a copy of a certificate with another lifetime, in PEM format.
func validFor(c, issuer *certificate, lifetime time.Duration) []byte {
	template := *c.Leaf
	template.NotBefore, template.NotAfter = time.Now(), time.Now().Add(lifetime)
	der := must(x509.CreateCertificate(rand.Reader, &template, issuer.Leaf, c.Leaf.PublicKey, issuer.PrivateKey))
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func TestCertificatesOfTheClientPortAreReportedBeforeTheyExpire(t *testing.T) {
	s := secure(t, "")
	own := issue(t, "server", s.peers)
	s.TLS.Cert, s.TLS.Key = own.cert, own.key
	const year = 365 * 24 * time.Hour
	write := func(file string, parts ...[]byte) {
		require.NoError(t, os.WriteFile(file, slices.Concat(parts...), 0o600))
	}
	simulate(t, s.Config, func(t *testing.T, c *three) {
		write(own.cert, validFor(own, s.peers, 100*time.Second))
		write(s.users.cert, validFor(s.users, s.users, 100*time.Second))
		time.Sleep(85 * time.Second) // of virtual time
		require.Empty(t, problemsOf(c.leader))
		time.Sleep(10 * time.Second)
		require.Contains(t, problemsOf(c.leader), own.cert+" expires at")
		require.Contains(t, problemsOf(c.leader), s.users.cert+" expires at")
		time.Sleep(10 * time.Second)
		require.Contains(t, problemsOf(c.leader), own.cert+" expired at")

		write(own.cert, validFor(own, s.peers, year))
		write(s.users.cert, must(os.ReadFile(s.users.cert)), validFor(s.users, s.users, year))
		end := time.Now().Add(year).Unix()
		time.Sleep(2 * expiryInterval)
		require.Empty(t, problemsOf(c.leader), "an old CA may stay beside its successor")
		require.InDelta(t, end, measured(t, c.leader, "tenet_kv_certificate_expiry_timestamp_seconds", ""), 1)
	})
}
