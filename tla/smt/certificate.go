package smt

import (
	"fmt"
	"strings"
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
