package server

import (
	"crypto/x509"
	"fmt"
	"slices"
	"time"
)

// The client port's certificates follow the same rule as those of the peer port.
const (
	// expiryInterval is the time between two readings of the files.
	expiryInterval = 10 * time.Second
	// maxExpiryNotice limits how long before an expiry it is a problem.
	maxExpiryNotice = 30 * 24 * time.Hour
)

// expiring is a certificate without which no client can connect.
type expiring struct {
	*x509.Certificate
	what string // for operators
}

// problem returns "" until the last tenth of the certificate's lifetime, by when
// automatic renewal is overdue.
func (c expiring) problem(now time.Time) string {
	notice := min(c.NotAfter.Sub(c.NotBefore)/10, maxExpiryNotice)
	left := c.NotAfter.Sub(now)
	date := c.NotAfter.Format(time.RFC3339)
	switch {
	case left < 0:
		return fmt.Sprintf("%s expired at %s, so new connections of clients fail: renew it", c.what, date)
	case left < notice:
		return fmt.Sprintf("%s expires at %s: renew it", c.what, date)
	default:
		return ""
	}
}

// expiring returns the certificates of the client port that end its service. It
// reads no file, so that a stalled disk blocks no health check.
func (k *keyring) expiring() (all []expiring) {
	k.mu.Lock()
	clients := k.last.clients
	k.mu.Unlock()
	var chain []*x509.Certificate
	for _, der := range clients.own.Certificate {
		if c, err := x509.ParseCertificate(der); err == nil {
			chain = append(chain, c)
		}
	}
	byEnd := func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }
	if len(chain) > 0 {
		all = append(all, expiring{slices.MinFunc(chain, byEnd), "the client port's certificate in " + k.clients.Cert})
	}
	// During a rotation, an old CA may expire beside its successor.
	if len(clients.authorities) > 0 {
		all = append(all, expiring{slices.MaxFunc(clients.authorities, byEnd), "the client CA in " + k.clients.CA})
	}
	return all
}

func (s *Server) certificateProblems() (problems []string) {
	for _, c := range s.keyring.expiring() {
		if problem := c.problem(time.Now()); problem != "" {
			problems = append(problems, problem)
		}
	}
	return problems
}

// watchCertificates reloads the files also while no client connects, and logs each
// new problem.
func (s *Server) watchCertificates() {
	var logged []string
	for {
		problems := s.certificateProblems()
		for _, problem := range problems {
			if !slices.Contains(logged, problem) {
				s.config.Node.Logger.Warn(problem)
			}
		}
		logged = problems
		if !s.pause(expiryInterval) {
			return
		}
		_, _ = s.keyring.load() // it logs a failure, and keeps the last valid files
	}
}
