package smt

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/tla/smt/internal/ground"
)

// Certificates are proofs that need no solver to be checked, by the names of
// their obligations. They are not trusted: each is checked against the
// specification as it is now.
type Certificates map[string]string

// ParseCertificates reads the text that Result.Certificates returns.
func ParseCertificates(text string) (Certificates, error) {
	all, number := Certificates{}, 0
	for line := range strings.Lines(text) {
		number++
		name, certificate, ok := strings.Cut(strings.TrimRight(line, "\r\n"), "\t")
		if !ok {
			return nil, fmt.Errorf("line %d: expected the name of an obligation, a tab and a certificate", number)
		}
		all[name] = certificate
	}
	return all, nil
}

// Certificates returns the certificates of the obligations, one on each line.
func (r *Result) Certificates() string {
	var b strings.Builder
	for _, o := range r.Obligations {
		if o.Certificate != "" {
			b.WriteString(o.Name + "\t" + o.Certificate + "\n")
		}
	}
	return b.String()
}

// certify proves the obligation by the stored certificate, or by a new one.
func (o *Obligation) certify(ctx context.Context, stored string, timeout time.Duration) error {
	if stored != "" && ground.Check(o.Script, stored) == nil {
		o.Status, o.Certificate = Proved, stored
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	found, err := ground.Find(limited, o.Script)
	switch {
	case errors.Is(err, ground.ErrSatisfiable):
		o.Status = Failed
	case errors.Is(err, ground.ErrGaveUp) || err != nil && limited.Err() != nil:
		o.Status = Undecided
	case err != nil:
		return fmt.Errorf("%s: %w", o.Name, err)
	default:
		if err := ground.Check(o.Script, found); err != nil {
			return fmt.Errorf("%s: the search has found a wrong certificate: %w", o.Name, err)
		}
		o.Status, o.Certificate, o.Searched = Proved, found, true
	}
	return context.Cause(ctx)
}
