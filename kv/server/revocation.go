package server

import (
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
	return all, nil
}

// check rejects a chain with a revoked certificate.
func (all revocations) check(chain []*x509.Certificate) error {
	for _, list := range all {
		for _, entry := range list.RevokedCertificateEntries {
			for _, c := range chain {
				if c.SerialNumber.Cmp(entry.SerialNumber) == 0 && c.Issuer.String() == list.Issuer.String() {
					return fmt.Errorf("the certificate %.100q is revoked", c.Subject.CommonName)
				}
			}
		}
	}
	return nil
}
