package authority

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var now = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

const year = 365 * 24 * time.Hour

// issue opens the CA anew, as each call of the command does.
func issue(t *testing.T, dir, text string, change func(*Request)) (*x509.Certificate, error) {
	r, err := Parse(text)
	require.NoError(t, err)
	r.Cluster, r.Lifetime = "my orders", year
	if change != nil {
		change(&r)
	}
	a, err := Open(dir, now)
	if err == nil {
		_, err = a.Issue(r, now)
	}
	if err != nil {
		return nil, err
	}
	pair, err := tls.LoadX509KeyPair(filepath.Join(dir, r.Name+".pem"), filepath.Join(dir, r.Name+".key"))
	require.NoError(t, err)
	return pair.Leaf, nil
}

func TestOnlyANodeCanServe(t *testing.T) {
	dir := t.TempDir()
	for text, serves := range map[string]bool{"node/3": true, "peer": true, "admin": false, "billing=client": false} {
		cert, err := issue(t, dir, text, nil)
		require.NoError(t, err)
		ca, err := readCertificates(filepath.Join(dir, "ca.pem"))
		require.NoError(t, err)
		options := x509.VerifyOptions{Roots: x509.NewCertPool(), CurrentTime: now.Add(-time.Minute)}
		options.Roots.AddCert(ca[0])

		_, err = cert.Verify(options)
		require.Equal(t, serves, err == nil, text)
		options.KeyUsages = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
		_, err = cert.Verify(options)
		require.NoError(t, err, text)
	}
}

func TestARenewalKeepsKeyHostsAndRole(t *testing.T) {
	dir := t.TempDir()
	first, err := issue(t, dir, "node/1", func(r *Request) { r.Hosts = []string{"a.example", "192.0.2.1"} })
	require.NoError(t, err)
	require.Equal(t, "tenet://cluster/my%20orders/node/1", first.URIs[0].String())

	second, err := issue(t, dir, "node/1", func(r *Request) { r.Lifetime = 50 * year })
	require.NoError(t, err)
	require.Equal(t, first.PublicKey, second.PublicKey)
	require.NoError(t, second.VerifyHostname("a.example"))
	require.NoError(t, second.VerifyHostname("192.0.2.1"))
	require.Equal(t, now.Add(lifetime), second.NotAfter, "it ends with its CA")

	_, err = issue(t, dir, "node/1", func(r *Request) { r.Cluster = "tenet" })
	require.ErrorContains(t, err, "check the cluster's name, or delete that file")
	require.NoError(t, os.Remove(filepath.Join(dir, "node-1.pem")))
	_, err = issue(t, dir, "node/1", func(r *Request) { r.Cluster = "tenet" })
	require.NoError(t, err)
}

func TestAMissingFileOfTheCAIsNotReplaced(t *testing.T) {
	for name, advice := range map[string]string{"ca.pem": "restore the CA's files", "ca.key": "where the CA's key is kept"} {
		dir := t.TempDir()
		_, err := issue(t, dir, "admin", nil)
		require.NoError(t, err)
		path, elsewhere := filepath.Join(dir, name), filepath.Join(t.TempDir(), name)
		require.NoError(t, os.Rename(path, elsewhere))
		_, err = issue(t, dir, "admin", nil)
		require.ErrorContains(t, err, advice)

		require.NoError(t, os.Rename(elsewhere, path))
		_, err = issue(t, dir, "admin", nil)
		require.NoError(t, err)
	}
}

func TestParseRefuses(t *testing.T) {
	for _, text := range []string{"", "node", "node/0", "node/01", "node/4294967296", "root", "=admin", "ca=admin", "CA=admin", "../a=client", "a=b=client"} {
		_, err := Parse(text)
		require.Error(t, err, text)
	}
}

func TestFirstCallsAtOnceShareOneCA(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "certs")
	opened, errs := make([]*Authority, 8), make([]error, 8)
	var calls sync.WaitGroup
	for i := range opened {
		calls.Go(func() { opened[i], errs[i] = Open(dir, now) })
	}
	calls.Wait()
	require.NoError(t, errors.Join(errs...))
	stored, err := Open(dir, now)
	require.NoError(t, err)
	for _, a := range opened {
		require.True(t, a.cert.Equal(stored.cert))
		require.True(t, isKeyOf(a.key, stored.cert))
	}
}

func TestTheDirectoryIsNoPattern(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "certs[1]")
	_, err := issue(t, dir, "admin", nil)
	require.NoError(t, err)
	require.NoError(t, os.Remove(filepath.Join(dir, "ca.pem")))
	_, err = Open(dir, now)
	require.ErrorContains(t, err, "restore the CA's files")
}

func TestCheckHost(t *testing.T) {
	for _, host := range []string{"::1", "10.0.0.1", "localhost", "kv-1.example", "*.kv.svc"} {
		require.NoError(t, CheckHost(host))
	}
	for _, host := range []string{"", "a b", "[::1]", "10.0.0.1:2379", "https://kv.example", "bücher.example"} {
		require.Error(t, CheckHost(host), host)
	}
}
