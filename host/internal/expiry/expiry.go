// Package expiry warns before a node's certificate or its CA expires, and when its TLS
// files could open no new connection.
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
	"github.com/tenet-go/tenet/internal/tlsfiles"
)

const (
	// interval is the time between two readings of the certificates.
	interval = 10 * time.Second
	// maxNotice limits how long before an expiry it is a problem.
	maxNotice = 30 * 24 * time.Hour
)

// Config connects a Watcher to its host.
type Config struct {
	// Read inspects the node's files.
	Read   func() tlsfiles.Inspection
	Now    func() time.Time
	Logger *slog.Logger
}

// Watcher is safe for concurrent use. The zero value knows no certificate.
type Watcher struct {
	found atomic.Pointer[tlsfiles.Inspection]
	// suspect means that the last reading had a fault. Only note uses it.
	suspect bool
}

// Start reads the certificates at once, and then in the background, because a health
// check must not wait for a file. It logs each new problem.
func (w *Watcher) Start(life *lifecycle.Lifecycle, c Config) {
	w.note(c.Read())
	logged := ""
	life.Every(interval, func() {
		w.note(c.Read())
		_, problem := w.Status(c.Now())
		if problem != "" && problem != logged {
			c.Logger.Warn(problem)
		}
		logged = problem
	})
}

// note stores a reading. A fault counts only in the second reading in a row, because
// the first may have met a replacement of the files that was half done.
func (w *Watcher) note(found tlsfiles.Inspection) {
	confirmed := w.suspect
	w.suspect = found.Fault != nil
	if !confirmed {
		found.Fault = nil
	}
	w.found.Store(&found)
}

// Status returns the earliest end in the node's chains, or zero if there are none.
// problem has the fault of the files and the most urgent renewal, if any.
func (w *Watcher) Status(now time.Time) (end time.Time, problem string) {
	found := w.found.Load()
	if found == nil {
		return time.Time{}, ""
	}
	var urgent time.Time // the end that problem describes
	for _, chain := range found.Chains {
		for i, c := range chain {
			if end.IsZero() || c.NotAfter.Before(end) {
				end = c.NotAfter
			}
			// The first to end need not be overdue: it may be renewed every hour.
			if isOverdue(c, now) && (problem == "" || c.NotAfter.Before(urgent)) {
				urgent = c.NotAfter
				problem = describe(c, i > 0, now)
			}
		}
	}
	switch {
	case found.Fault == nil:
		return end, problem
	case problem == "":
		return end, found.Fault.Error()
	}
	return end, fmt.Sprintf("%v; and %s", found.Fault, problem)
}

// isOverdue reports whether a certificate is in the last tenth of its lifetime, by when
// automatic renewal should have happened.
func isOverdue(c *x509.Certificate, now time.Time) bool {
	notice := min(c.NotAfter.Sub(c.NotBefore)/10, maxNotice)
	return c.NotAfter.Sub(now) < notice
}

func describe(c *x509.Certificate, isCA bool, now time.Time) string {
	subject := "the node's certificate"
	remedy := "renew it"
	if isCA {
		subject = fmt.Sprintf("the CA %.64q of the node's certificate", c.Subject)
		remedy = "rotate the CA, as docs/operate/certificates.md describes"
	}
	date := c.NotAfter.Format(time.RFC3339)
	if now.After(c.NotAfter) {
		return fmt.Sprintf("%s expired at %s, so new connections with its peers fail: %s", subject, date, remedy)
	}
	return fmt.Sprintf("%s expires at %s: %s", subject, date, remedy)
}
