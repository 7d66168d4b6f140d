package server

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/replicated"
)

// certificate is a certificate with its key, and their files.
type certificate struct {
	tls.Certificate
	cert, key string
}

// issue makes a certificate that is good for everything, unless usages are given.
// Without a parent, it signs itself.
func issue(t *testing.T, name string, parent *certificate, usages ...x509.ExtKeyUsage) *certificate {
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, DNSNames: []string{"node1", "node2", "node3"}, ExtKeyUsage: usages,
		NotBefore: time.Unix(0, 0), NotAfter: time.Now().AddDate(1, 0, 0), IsCA: true, BasicConstraintsValid: true,
	}
	if parent == nil {
		parent = &certificate{Certificate: tls.Certificate{Leaf: template, PrivateKey: private}}
	}
	write := func(kind string, der []byte) string {
		file := filepath.Join(t.TempDir(), name)
		require.NoError(t, os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600))
		return file
	}
	cert := write("CERTIFICATE", must(x509.CreateCertificate(rand.Reader, template, parent.Leaf, public, parent.PrivateKey)))
	key := write("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(private)))
	return &certificate{must(tls.LoadX509KeyPair(cert, key)), cert, key}
}

// secured is a configuration with the authorities of both ports.
type secured struct {
	Config
	users, peers *certificate
}

func secure(t *testing.T, permissions string) *secured {
	s := &secured{users: issue(t, "users", nil), peers: issue(t, "peers", nil)}
	node := issue(t, "node", s.peers)
	s.Node.TLS, s.TLS = &replicated.TLS{Cert: node.cert, Key: node.key, CA: s.peers.cert, NoRoles: true}, TLS{node.cert, node.key, s.users.cert}
	s.Permissions = must(ParsePermissions(permissions))
	return s
}

// showing returns the settings of a client that shows a certificate.
func (s *secured) showing(c *certificate) *tls.Config {
	pool := x509.NewCertPool()
	pool.AddCert(s.peers.Leaf)
	return &tls.Config{RootCAs: pool, GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &c.Certificate, nil }}
}

func TestOnlyCertificatesOfTheAuthorityAreBelieved(t *testing.T) {
	s := secure(t, `ann write ""`)
	simulate(t, s.Config, func(t *testing.T, c *three) {
		get := func(config *tls.Config) error {
			return failure(c.dialTLS(config, c.leader).Get(within(t, time.Second), "a"))
		}
		next := issue(t, "users", nil)
		before, after := s.showing(issue(t, "ann", s.users)), s.showing(issue(t, "ann", next))
		require.NoError(t, get(before))
		require.Error(t, get(after))
		require.Error(t, get(s.showing(&certificate{})))
		require.Error(t, get(nil))

		require.NoError(t, os.Remove(s.users.cert))
		require.NoError(t, get(before), "the last good files are used")
		require.NoError(t, os.Rename(next.cert, s.users.cert))
		require.Error(t, get(before))
		require.NoError(t, get(after))
	})
}

func TestStartWaitsForAReplacementOfTheCertificate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := secure(t, "")
		next := issue(t, "node", s.peers)
		require.NoError(t, os.Rename(next.cert, s.TLS.Cert))
		_, err := s.newKeyring()
		require.ErrorContains(t, err, "private key does not match")
		time.AfterFunc(time.Second, func() { assert.NoError(t, os.Rename(next.key, s.TLS.Key)) })
		_, err = s.newKeyring()
		require.NoError(t, err)
	})
}

func TestUsersCannotUseThePortOfThePeers(t *testing.T) {
	s := secure(t, `ann read a`)
	for _, authority := range []*certificate{s.peers, issue(t, "below", s.peers)} {
		config := s.Config
		config.TLS.CA = authority.cert
		require.ErrorContains(t, failure(Start(t.Context(), config)), "use a separate CA for peers")
	}
	simulate(t, s.Config, func(t *testing.T, c *three) {
		for range 2 { // then somebody adds the users' authority to the file of the peers
			require.NoError(t, s.dialPeers(c, issue(t, "operator", s.peers)))
			require.Error(t, s.dialPeers(c, issue(t, "ann", s.users)))
			require.NoError(t, os.WriteFile(s.peers.cert, append(must(os.ReadFile(s.peers.cert)), must(os.ReadFile(s.users.cert))...), 0o600))
		}
	})
}

// The link between the two authorities is in no file of the server: a client shows it.
func TestNoChainThroughTheUsersOpensThePortOfThePeers(t *testing.T) {
	s := secure(t, `ann read a`)
	between := issue(t, "between", s.peers)
	users := issue(t, "users", between)
	s.TLS.CA = users.cert
	simulate(t, s.Config, func(t *testing.T, c *three) {
		ann := issue(t, "ann", users)
		require.NoError(t, failure(c.dialTLS(s.showing(ann), c.leader).Get(t.Context(), "a")))
		require.NoError(t, s.dialPeers(c, issue(t, "operator", between), between))
		require.Error(t, s.dialPeers(c, ann, users, between))
	})
}

// dialPeers connects to a port of the peers, and shows a chain of certificates.
func (s *secured) dialPeers(c *three, as *certificate, above ...*certificate) error {
	chain := tls.Certificate{Certificate: [][]byte{as.Leaf.Raw}, PrivateKey: as.PrivateKey}
	for _, authority := range above {
		chain.Certificate = append(chain.Certificate, authority.Leaf.Raw)
	}
	load := func() (tls.Certificate, *x509.CertPool, error) { return chain, s.showing(as).RootCAs, nil }
	config := replicated.ClientConfig{Network: c.net.Host("client"), TLS: &replicated.TLS{Load: load, NoRoles: true}}
	conn, err := replicated.Dial(within(c.t, time.Second), []string{"node1:2380"}, config)
	if err != nil {
		return err
	}
	return conn.Close()
}

// With client certificates, the server makes its own TLS for the peer port.
func TestThePeerPortKeepsItsSettings(t *testing.T) {
	s := secure(t, `ann read a`)
	s.Node.TLS.NoRoles, s.Node.TLS.AllowPlaintext = true, true
	peers := (&keyring{clients: s.TLS, peers: s.Node.TLS}).forPeers()
	require.NotNil(t, peers.Load)
	require.Nil(t, s.Node.TLS.Load)
	require.True(t, peers.NoRoles)
	require.True(t, peers.AllowPlaintext)
}

func TestOneCAForPeersAndClients(t *testing.T) {
	s := secure(t, `ann read a`)
	s.TLS.CA = s.peers.cert
	named := s.Config
	named.PeerNames.CommonNames = []string{"node"}
	simulate(t, named, func(t *testing.T, c *three) {
		ann := issue(t, "ann", s.peers)
		require.NoError(t, failure(c.dialTLS(s.showing(ann), c.leader).Get(t.Context(), "a")))
		require.Error(t, s.dialPeers(c, ann))
		require.NoError(t, s.dialPeers(c, issue(t, "node", s.peers)))
	})
	s.Permissions, named.Permissions = nil, nil
	simulate(t, s.Config, func(t *testing.T, c *three) {
		conn := c.dialTLS(s.showing(issue(t, "ann", s.peers)), c.leader)
		must(conn.Put(t.Context(), "a", ""))
		require.ErrorContains(t, failure(conn.AuthEnable(t.Context())), "use a separate CA for peers")
	})
	simulate(t, named, func(t *testing.T, c *three) {
		ctx, conn := t.Context(), c.dialTLS(s.showing(issue(t, "root", s.peers)), c.leader)
		must(conn.UserAddWithOptions(ctx, "root", "", &clientv3.UserAddOptions{NoPassword: true}))
		must(conn.RoleAdd(ctx, "root"))
		must(conn.UserGrantRole(ctx, "root", "root"))
		must(conn.AuthEnable(ctx))
		require.NoError(t, c.follower.Close(ctx))
		config := c.follower.config
		config.Listener, config.Node.TLS, config.PeerNames = must(config.Node.Network.Listen(":2379")), s.Node.TLS, PeerNames{}
		require.ErrorContains(t, must(Start(ctx, config)).Wait(ctx), "clients could bypass it")
	})
}

func TestRevokedCertificates(t *testing.T) {
	s := secure(t, `ann read a`)
	s.ClientCRL, s.PeerCRL = filepath.Join(t.TempDir(), "crl"), filepath.Join(t.TempDir(), "crl")
	revoke := func(file string, ca, c *certificate) {
		issuer := *ca.Leaf
		issuer.KeyUsage = x509.KeyUsageCRLSign
		list := &x509.RevocationList{Number: c.Leaf.SerialNumber}
		list.RevokedCertificateEntries = []x509.RevocationListEntry{{SerialNumber: c.Leaf.SerialNumber, RevocationTime: time.Now()}}
		require.NoError(t, os.WriteFile(file, must(x509.CreateRevocationList(rand.Reader, list, &issuer, ca.PrivateKey.(ed25519.PrivateKey))), 0o600))
	}
	ann, operator := issue(t, "ann", s.users), issue(t, "operator", s.peers)
	revoke(s.ClientCRL, s.users, issue(t, "ann", s.users))
	revoke(s.PeerCRL, s.peers, issue(t, "operator", s.peers))
	simulate(t, s.Config, func(t *testing.T, c *three) {
		get := func() error { return failure(c.dialTLS(s.showing(ann), c.leader).Get(within(t, time.Second), "a")) }
		require.NoError(t, get())
		require.NoError(t, s.dialPeers(c, operator))

		require.NoError(t, os.Truncate(s.ClientCRL, 10))
		require.Error(t, get())
		require.NoError(t, s.dialPeers(c, operator))
		require.NoError(t, os.Remove(s.PeerCRL))
		require.Error(t, s.dialPeers(c, operator))

		require.NoError(t, os.Remove(s.TLS.Key)) // the last valid key is used, but not the last CRLs
		revoke(s.ClientCRL, s.users, ann)
		revoke(s.PeerCRL, s.peers, operator)
		require.Error(t, get())
		require.Error(t, s.dialPeers(c, operator))
		require.NoError(t, s.dialPeers(c, issue(t, "operator", s.peers)))
	})
}

func TestPeersDialWithASeparateCertificate(t *testing.T) {
	s := secure(t, `ann read a`)
	server, client := issue(t, "node", s.peers, x509.ExtKeyUsageServerAuth), issue(t, "node", s.peers, x509.ExtKeyUsageClientAuth)
	s.Node.TLS = &replicated.TLS{Cert: server.cert, Key: server.key, CA: s.peers.cert, ClientCert: client.cert, ClientKey: client.key, NoRoles: true}
	simulate(t, s.Config, func(t *testing.T, c *three) {
		require.NoError(t, c.follower.catchUp(t.Context()))
		require.Error(t, s.dialPeers(c, server))
	})
}
