package transport

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/url"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
)

func withURIs(t *testing.T, uris ...string) *x509.Certificate {
	c := &x509.Certificate{}
	for _, text := range uris {
		u, err := url.Parse(text)
		require.NoError(t, err)
		c.URIs = append(c.URIs, u)
	}
	return c
}

func TestRolesOfACertificate(t *testing.T) {
	const own = "tenet://cluster/my%20shop/"
	for _, test := range []struct{ uris, may []string }{
		{[]string{own + "client"}, []string{clientRole}},
		{[]string{own + "admin"}, []string{clientRole, adminRole}},
		{[]string{own + "node/1"}, []string{clientRole, anyNode, "node/1"}},
		{[]string{own + "node/12"}, []string{clientRole, anyNode, "node/12"}},
		{[]string{"https://example.com/", own + "node/1", own + "admin"}, []string{clientRole, adminRole, anyNode, "node/1"}},
		{uris: nil},
		{uris: []string{own, own + "node", own + "node/", own + "1", own + anyNode, own + "node/01", own + "node/4294967297", own + "Admin"}},
		{uris: []string{"tenet://cluster/my/admin", "tenet://cluster/my%20shop2/admin", own + "eu/admin", own + "node/1/admin"}},
		{uris: []string{"https://cluster/my%20shop/admin", "tenet://other/my%20shop/admin", "tenet:admin"}},
	} {
		var may []string
		for _, role := range []string{clientRole, adminRole, anyNode, "node/1", "node/12"} {
			if checkRole(withURIs(t, test.uris...), "my shop", role) == nil {
				may = append(may, role)
			}
		}
		require.Equal(t, test.may, may, "%q", test.uris)
	}
	require.ErrorContains(t, checkRole(withURIs(t, own+"client"), "my shop", adminRole),
		"has tenet://cluster/my%20shop/client, expected the URI tenet://cluster/my%20shop/admin")
}

// grant returns credentials with one role, written as CLUSTER/ROLE.
func (a *authority) grant(role string, roles bool) *TLS {
	cert, key := a.sign(withURIs(a.t, "tenet://cluster/"+role))
	pool := x509.NewCertPool()
	pool.AddCert(a.cert)
	return &TLS{NoRoles: !roles, Load: func() (tls.Certificate, *x509.CertPool, error) {
		return tls.Certificate{Certificate: [][]byte{cert.Raw}, PrivateKey: key}, pool, nil
	}}
}

// Node 2 connects to node 1. Only one of them checks roles, so each direction is
// tested by itself.
func TestNodesProveTheirID(t *testing.T) {
	for name, test := range map[string]struct {
		one, two string // their roles
		checks   machine.NodeID
		want     error
	}{
		"the listener accepts":         {"test/node/1", "test/node/2", 1, nil},
		"the dialer accepts":           {"test/node/1", "test/node/2", 2, nil},
		"nobody checks":                {"other/client", "test/node/3", 0, nil},
		"dialer with another ID":       {"test/node/1", "test/node/3", 1, WrongRole},
		"dialer is an administrator":   {"test/node/1", "test/admin", 1, WrongRole},
		"dialer is a client":           {"test/node/1", "test/client", 1, WrongRole},
		"dialer of another cluster":    {"test/node/1", "other/node/2", 1, WrongRole},
		"listener with another ID":     {"test/node/3", "test/node/2", 2, WrongRole},
		"listener is an administrator": {"test/admin", "test/node/2", 2, WrongRole},
		"listener of another cluster":  {"other/node/1", "test/node/2", 2, WrongRole},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a, network, one := newAuthority(t), transporttest.New(1), newInbox()
				one.serve = func(_ string, conn net.Conn) { conn.Close() }
				node, err := Start(Config{
					Self: 1, Cluster: "test", Listen: "one:1", Peers: map[machine.NodeID]string{2: "two:1"},
					Network: network.Host("one"), Handler: one, TLS: a.grant(test.one, test.checks == 1),
				})
				require.NoError(t, err)
				defer func() { require.NoError(t, node.Close()) }()
				two := a.grant(test.two, test.checks == 2)
				for _, why := range []purpose{forMessages, forParts} {
					raw, err := network.Host("two").Dial(t.Context(), "one:1")
					require.NoError(t, err)
					_, _, err = greet(t.Context(), raw, two, &hello{versions: ours, purpose: why, from: 2, to: 1, cluster: "test"})
					raw.Close()
					require.ErrorIs(t, err, test.want)
				}
				if test.checks == 2 {
					_, err := Dial(t.Context(), network.Host("two"), "one:1", "test", "", two)
					require.ErrorIs(t, err, test.want, "a client checks the node too")
					_, err = Dial(t.Context(), network.Host("two"), "one:1", "mistyped", "", two)
					require.ErrorIs(t, err, OtherCluster)
				}
			})
		})
	}
}

func TestANodeChecksItsOwnCertificate(t *testing.T) {
	a := newAuthority(t)
	empty := &TLS{Load: func() (tls.Certificate, *x509.CertPool, error) { return tls.Certificate{}, nil, nil }}
	for _, c := range []*TLS{a.grant("test/node/2", true), a.grant("test/admin", true), a.grant("other/node/1", true), empty} {
		_, err := Start(Config{Self: 1, Cluster: "test", Handler: newInbox(), TLS: c})
		require.ErrorIs(t, err, WrongRole)
	}
}

func TestAPlainConnectionIsNoAdministrator(t *testing.T) {
	conn, other := net.Pipe()
	defer func() { require.NoError(t, errors.Join(conn.Close(), other.Close())) }()
	require.ErrorIs(t, (&TLS{}).RequireAdmin(conn, "test"), WrongRole)
	require.NoError(t, (&TLS{NoRoles: true}).RequireAdmin(conn, "test"))
	require.NoError(t, (*TLS)(nil).RequireAdmin(conn, "test"))
}
