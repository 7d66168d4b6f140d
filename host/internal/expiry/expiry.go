// Package expiry warns before a node's certificate expires.
//
// Connections outlive their certificates. So a cluster looks healthy after an expiry,
// until a node restarts and cannot connect.
package expiry

import (
	"crypto/x509"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/internal/lifecycle"
)

const (
	// interval is the time between two readings of the certificates.
	interval = 10 * time.Second
	// maxNotice limits how long before an expiry it is a problem.
	maxNotice = 30 * 24 * time.Hour
)

// Config connects a Watcher to its host.
type Config struct {
	// Read returns the first of the node's certificates to expire, or nil.
	Read   func() *x509.Certificate
	Now    func() time.Time
	Logger *slog.Logger
}

// Watcher is safe for concurrent use. The zero value knows no certificate.
type Watcher struct {
	certificate atomic.Pointer[x509.Certificate]
}

// Start reads the certificates at once, and then in the background, because a health
// check must not wait for a file. It logs each new problem.
func (w *Watcher) Start(life *lifecycle.Lifecycle, c Config) {
	w.certificate.Store(c.Read())
	logged := ""
	life.Every(interval, func() {
		w.certificate.Store(c.Read())
		_, problem := w.Status(c.Now())
		if problem != "" && problem != logged {
			c.Logger.Warn(problem)
		}
		logged = problem
	})
}

// Status returns when the certificate expires, or zero if there is none. That is a
// problem in the last tenth of its lifetime, by when automatic renewal is overdue.
func (w *Watcher) Status(now time.Time) (end time.Time, problem string) {
	c := w.certificate.Load()
	if c == nil {
		return time.Time{}, ""
	}
	notice := min(c.NotAfter.Sub(c.NotBefore)/10, maxNotice)
	left := c.NotAfter.Sub(now)
	date := c.NotAfter.Format(time.RFC3339)
	switch {
	case left < 0:
		problem = fmt.Sprintf("the node's certificate expired at %s, "+
			"so new connections with its peers fail: renew it", date)
	case left < notice:
		problem = fmt.Sprintf("the node's certificate expires at %s: renew it", date)
	}
	return c.NotAfter, problem
}
