// Package authority is the certificate authority (CA) of "tenet cert". It lives in one
// directory, beside the certificates that it has issued.
package authority

import (
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const (
	// Name is that of the CA's files.
	Name = "ca"
	// lifetime is that of a new CA.
	lifetime = 10 * 365 * 24 * time.Hour
	// skew lets a machine whose clock is behind use a new certificate.
	skew = time.Hour
)

// Authority issues certificates.
type Authority struct {
	// IsNew means that Open has created it.
	IsNew bool

	dir  string
	cert *x509.Certificate
	key  crypto.Signer
}

// Open returns the CA of a directory. It creates one if the directory has no certificate.
func Open(dir string, now time.Time) (*Authority, error) {
	a := &Authority{dir: dir}
	// The CA exists from an earlier call, or because another process was first.
	if err := a.create(now); !errors.Is(err, fs.ErrExist) {
		return a, err
	}
	trusted, err := readCertificates(a.path(Name, ".pem"))
	if err != nil {
		return nil, err
	}
	if a.key, err = readKey(a.path(Name, ".key")); err != nil {
		return nil, fmt.Errorf("%w: run the command where the CA's key is kept, or choose another directory for a new CA", err)
	}
	// During a rotation, the file also has another CA.
	i := slices.IndexFunc(trusted, func(c *x509.Certificate) bool { return isKeyOf(a.key, c) })
	if i < 0 {
		return nil, fmt.Errorf("%s is not the key of a certificate in %s", a.path(Name, ".key"), a.path(Name, ".pem"))
	}
	a.cert = trusted[i]
	return a, nil
}

func (a *Authority) path(name, extension string) string { return filepath.Join(a.dir, name+extension) }

// create returns fs.ErrExist if there is a CA.
func (a *Authority) create(now time.Time) (err error) {
	if err := os.MkdirAll(a.dir, 0o700); err != nil {
		return err
	}
	// The listing comes first: if it shows a certificate of another process, its CA exists by then.
	others, err := fs.Glob(os.DirFS(a.dir), "*.pem")
	if err != nil {
		return err
	}
	if _, err := os.Lstat(a.path(Name, ".pem")); err == nil {
		return fs.ErrExist
	}
	// A new CA would replace certificates that a cluster uses with ones that it refuses.
	if len(others) > 0 {
		return fmt.Errorf("%s exists, but not %s: restore the CA's files, or choose another directory for a new CA",
			filepath.Join(a.dir, others[0]), a.path(Name, ".pem"))
	}
	if a.key, err = keyAt(a.path(Name, ".key")); err != nil {
		return err
	}
	template := &x509.Certificate{
		// Two CAs in one file need different names.
		Subject:               pkix.Name{CommonName: "Tenet CA " + rand.Text()[:8]},
		NotBefore:             now.Add(-skew),
		NotAfter:              now.Add(lifetime),
		KeyUsage:              x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
		IsCA:                  true,
		MaxPathLenZero:        true,
		BasicConstraintsValid: true,
	}
	a.cert = template
	a.cert, err = a.sign(Name, template, a.key, os.Link)
	a.IsNew = err == nil
	return err
}

// Issued describes a certificate that was written.
type Issued struct {
	Path      string
	Expires   time.Time
	IsRenewal bool
}

// Issue writes a certificate, and its key unless that exists. So a renewal replaces one file,
// and no reader ever sees a key that does not match.
func (a *Authority) Issue(r Request, now time.Time) (Issued, error) {
	if !now.Before(a.cert.NotAfter) {
		return Issued{}, fmt.Errorf("the CA has expired at %s: create a new one in another directory", a.cert.NotAfter.Format(time.DateOnly))
	}
	template := &x509.Certificate{
		Subject:               pkix.Name{CommonName: r.Name},
		NotBefore:             now.Add(-skew),
		NotAfter:              slices.MinFunc([]time.Time{now.Add(r.Lifetime), a.cert.NotAfter}, time.Time.Compare),
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		URIs:                  []*url.URL{{Scheme: "tenet", Host: "cluster", Path: "/" + r.Cluster + "/" + r.Role}},
		BasicConstraintsValid: true,
	}
	if r.IsServer() {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
		addHosts(template, r.Hosts)
	}
	path := a.path(r.Name, ".pem")
	isRenewal, err := continueFrom(path, template)
	if err != nil {
		return Issued{}, err
	}
	key, err := keyAt(a.path(r.Name, ".key"))
	if err != nil {
		return Issued{}, err
	}
	_, err = a.sign(r.Name, template, key, os.Rename)
	return Issued{Path: path, Expires: template.NotAfter, IsRenewal: isRenewal}, err
}

func addHosts(template *x509.Certificate, hosts []string) {
	for _, host := range hosts {
		if address := net.ParseIP(host); address != nil {
			template.IPAddresses = append(template.IPAddresses, address)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
}

// continueFrom makes a template the renewal of the certificate at a path, if there is one.
func continueFrom(path string, template *x509.Certificate) (exists bool, _ error) {
	chain, err := readCertificates(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	earlier := chain[0]
	// A forgotten --cluster must not replace a certificate that works.
	if had, gets := fmt.Sprint(earlier.URIs), fmt.Sprint(template.URIs); had != gets {
		return false, fmt.Errorf("%s has the role %s, and would get %s: check the cluster's name, or delete that file", path, had, gets)
	}
	if len(template.DNSNames)+len(template.IPAddresses) == 0 {
		template.DNSNames, template.IPAddresses = earlier.DNSNames, earlier.IPAddresses
	}
	return true, nil
}

// sign writes the certificate for a key.
func (a *Authority) sign(name string, template *x509.Certificate, key crypto.Signer, place placement) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, key.Public(), a.key)
	if err != nil {
		return nil, fmt.Errorf("create the certificate %s: %w", name, err)
	}
	if err := writePEM(a.path(name, ".pem"), "CERTIFICATE", der, 0o644, place); err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}
