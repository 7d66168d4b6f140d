package server

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
)

// revocations are certificate revocation lists (CRLs). They come from the
// operator's files, so their signatures and dates are not checked, as in etcd.
type revocations []*x509.RevocationList

// readRevocations reads a file with one CRL in DER format, or several in PEM
// format. The name "" means none.
func readRevocations(file string) (all revocations, err error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the CRL file: %w", err)
	}
	block, rest := pem.Decode(text)
	if block == nil {
		block, rest = &pem.Block{Bytes: text}, nil
	}
	for ; block != nil; block, rest = pem.Decode(rest) {
		list, err := x509.ParseRevocationList(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("parse the CRL file %s: %w", file, err)
		}
		all = append(all, list)
	}
	if len(all) < bytes.Count(text, []byte("-----BEGIN")) { // pem.Decode skips such blocks
		return nil, fmt.Errorf("the CRL file %s has a truncated or malformed PEM block", file)
	}
	return all, nil
}

// has reports whether a certificate is revoked. As in etcd, its serial number
// decides. Different issuers may use the same numbers, so the issuer must match
// too if the certificate is a CA's, or if there are several lists.
func (all revocations) has(c *x509.Certificate) bool {
	for _, list := range all {
		if (c.IsCA || len(all) > 1) && c.Issuer.String() != list.Issuer.String() {
			continue
		}
		for _, entry := range list.RevokedCertificateEntries {
			if c.SerialNumber.Cmp(entry.SerialNumber) == 0 {
				return true
			}
		}
	}
	return false
}

// check rejects a chain with a revoked certificate.
func (all revocations) check(chain []*x509.Certificate) error {
	for _, c := range chain {
		if all.has(c) {
			return fmt.Errorf("the certificate %.100q is revoked", c.Subject.CommonName)
		}
	}
	return nil
}
