package transport

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/tlsfiles"
	"github.com/tenet-go/tenet/machine"
)

// Inspect is for package host. It checks a node's credentials as a peer with the
// same settings would. A node without peers is checked only as a server, and its
// CAs may be only those of its clients.
func (c *TLS) Inspect(_ private.Key, cluster string, self machine.NodeID, hasPeers bool) tlsfiles.Inspection {
	now, unreadable := c.reload()
	if now == nil {
		return tlsfiles.Inspection{Fault: unreadable}
	}
	var found tlsfiles.Inspection
	check := func(own tls.Certificate, usage x509.ExtKeyUsage) error {
		shown, err := parseChain(own)
		if err != nil {
			return err
		}
		roots := now.authorities
		if isUntrusted(shown, roots) && (!hasPeers || c.peersTrust(shown[0], roots)) {
			roots = poolOf(shown[len(shown)-1:])
		}
		chain := longestLasting(shown, roots)
		found.Chains = append(found.Chains, chain)
		return cmp.Or(checkAsPeer(chain, roots, usage), c.checkNodeRole(shown[0], cluster, self))
	}

	fault := check(now.own, x509.ExtKeyUsageServerAuth)
	client, err := c.clientCertificate(now)
	if err != nil {
		found.Fault = fmt.Errorf("the node cannot dial its peers: %w: correct these files", err)
		return found
	}
	if hasPeers {
		fault = cmp.Or(fault, check(client, x509.ExtKeyUsageClientAuth))
	}
	switch {
	case unreadable != nil:
		found.Fault = fmt.Errorf("the node cannot load its TLS files, and uses the last good ones until it stops: %w: "+
			"correct the files before the next restart", unreadable)
	case fault != nil:
		found.Fault = fmt.Errorf("new connections would be refused because of the node's certificate: %w", fault)
	}
	return found
}

// checkAsPeer returns why a peer that trusts roots would refuse a chain, with the
// remedy. It ignores an expiry, which has a report of its own.
func checkAsPeer(chain []*x509.Certificate, roots *x509.CertPool, usage x509.ExtKeyUsage) error {
	now := time.Now()
	for _, cert := range chain {
		if now.After(cert.NotAfter) {
			return nil
		}
		if now.Before(cert.NotBefore) {
			return fmt.Errorf("%.64q is not valid before %s: correct this machine's clock, or install a certificate that is valid now",
				cert.Subject, cert.NotBefore.Format(time.RFC3339))
		}
	}
	_, err := verifyAt(now, chain, roots, usage)
	var invalid x509.CertificateInvalidError
	switch {
	case errors.As(err, &invalid) && invalid.Reason == x509.IncompatibleUsage:
		name := "serverAuth"
		if usage == x509.ExtKeyUsageClientAuth {
			name = "clientAuth"
		}
		return fmt.Errorf("%w: issue it with the extended key usage %s, by a CA that allows that", err, name)
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("%w: append its intermediates to the certificate file, or add its CA to the CA file of every node", err)
	case err != nil:
		return fmt.Errorf("%w: replace it", err)
	}
	return nil
}

func (c *TLS) checkNodeRole(cert *x509.Certificate, cluster string, self machine.NodeID) error {
	if refused := checkRole(cert, cluster, nodeRole(self)); !c.NoRoles && refused != nil {
		return errors.New(refused.Detail)
	}
	return nil
}

// peersTrust reports whether a peer has accepted a certificate of the same issuer that
// the same authorities did not trust either. Then the node's CA file is not that of its
// peers, as when each node has a CA of its own.
func (c *TLS) peersTrust(cert *x509.Certificate, authorities *x509.CertPool) bool {
	last := c.accepted.Load()
	if last == nil || !last.authorities.Equal(authorities) {
		return false
	}
	shown, err := parseChain(last.own)
	if err != nil {
		return false
	}
	sameIssuer := bytes.Equal(shown[0].RawIssuer, cert.RawIssuer) && bytes.Equal(shown[0].AuthorityKeyId, cert.AuthorityKeyId)
	return sameIssuer && isUntrusted(shown, last.authorities)
}

func isUntrusted(shown []*x509.Certificate, roots *x509.CertPool) bool {
	_, err := chainsOf(shown, roots)
	return errors.As(err, new(x509.UnknownAuthorityError))
}

// longestLasting returns the chain that stays valid for the longest time, or shown if
// there is none. So an old CA does not count once another one can take its place.
func longestLasting(shown []*x509.Certificate, roots *x509.CertPool) []*x509.Certificate {
	chains, err := chainsOf(shown, roots)
	if err != nil {
		return shown
	}
	ends := func(chain []*x509.Certificate) (all []time.Time) {
		for _, cert := range chain {
			all = append(all, cert.NotAfter)
		}
		slices.SortFunc(all, time.Time.Compare)
		return all
	}
	// All chains may end with the node's own certificate. Then the next end decides.
	return slices.MaxFunc(chains, func(a, b []*x509.Certificate) int {
		return slices.CompareFunc(ends(a), ends(b), time.Time.Compare)
	})
}

// chainsOf returns the chains that are valid now, or else at the nearest time at which
// one is. Package x509 returns no chain with a certificate that has expired.
func chainsOf(shown []*x509.Certificate, roots *x509.CertPool) (chains [][]*x509.Certificate, err error) {
	at := time.Now()
	for range len(shown) + 2 { // now, and once for each certificate and the CA
		chains, err = verifyAt(at, shown, roots, x509.ExtKeyUsageAny)
		var invalid x509.CertificateInvalidError
		if !errors.As(err, &invalid) || invalid.Reason != x509.Expired {
			break
		}
		if at.After(invalid.Cert.NotAfter) {
			at = invalid.Cert.NotAfter
		} else {
			at = invalid.Cert.NotBefore
		}
	}
	return chains, err
}

func verifyAt(at time.Time, shown []*x509.Certificate, roots *x509.CertPool, usage x509.ExtKeyUsage) ([][]*x509.Certificate, error) {
	return shown[0].Verify(x509.VerifyOptions{
		Roots:         roots,
		Intermediates: poolOf(shown[1:]),
		CurrentTime:   at,
		KeyUsages:     []x509.ExtKeyUsage{usage},
	})
}

func poolOf(certificates []*x509.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, cert := range certificates {
		pool.AddCert(cert)
	}
	return pool
}

// parseChain returns at least one certificate, or an error.
func parseChain(own tls.Certificate) ([]*x509.Certificate, error) {
	shown, err := x509.ParseCertificates(slices.Concat(own.Certificate...))
	if err != nil {
		return nil, fmt.Errorf("%w: replace it", err)
	}
	if len(shown) == 0 {
		return nil, errors.New("it is missing: return one from TLS.Load")
	}
	return shown, nil
}
