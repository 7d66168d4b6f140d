package host

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/private"
)

// Connections outlive their certificates. So a cluster looks healthy after an
// expiry, until a node restarts and cannot connect.

const (
	// expiryInterval is the time between two readings of the certificates.
	expiryInterval = 10 * time.Second
	// maxNotice limits how long before an expiry it is a problem.
	maxNotice = 30 * 24 * time.Hour
)

// watchExpiry reads the certificates in the background, because a health check
// must not wait for a file.
func (h *Host) watchExpiry() {
	h.certificate.Store(h.config.TLS.FirstToExpire(private.Key{}))
	h.chores.Go(h.rt, func() {
		for logged := ""; h.sleep(expiryInterval); {
			h.certificate.Store(h.config.TLS.FirstToExpire(private.Key{}))
			_, problem := h.expiry()
			if problem != logged && problem != "" {
				h.config.Logger.Warn(problem)
			}
			logged = problem
		}
	})
}

// expiry returns when the node's certificate expires, or zero without TLS. It is a
// problem in the last tenth of its lifetime, by when automatic renewal is overdue.
func (h *Host) expiry() (end time.Time, problem string) {
	c := h.certificate.Load()
	if c == nil {
		return time.Time{}, ""
	}
	notice := min(c.NotAfter.Sub(c.NotBefore)/10, maxNotice)
	date := c.NotAfter.Format(time.RFC3339)
	switch left := c.NotAfter.Sub(h.rt.Now()); {
	case left < 0:
		return c.NotAfter, fmt.Sprintf("the node's certificate expired at %s, so new connections with its peers fail: renew it", date)
	case left < notice:
		return c.NotAfter, fmt.Sprintf("the node's certificate expires at %s: renew it", date)
	}
	return c.NotAfter, ""
}
