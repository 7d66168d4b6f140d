package transport

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/machine"
)

// A role is the end of a URI among the subject alternative names of a
// certificate: tenet://cluster/NAME/ROLE. See [TLS].
const (
	roleScheme = "tenet"
	roleHost   = "cluster"

	clientRole = "client"
	adminRole  = "admin"
	// peerRole may act as any node.
	peerRole = "peer"
	// anyNode stands for the role of any node. No certificate has it.
	anyNode = "node/ID"
)

func nodeRole(id machine.NodeID) string { return fmt.Sprintf("node/%d", uint32(id)) }

func isNodeRole(role string) bool {
	id, err := strconv.ParseUint(strings.TrimPrefix(role, "node/"), 10, 32)
	return err == nil && role == nodeRole(machine.NodeID(id))
}

// includes reports whether the holder of a role may act in the needed one.
func includes(role, needed string) bool {
	if role == peerRole {
		return needed != adminRole
	}
	switch needed {
	case clientRole:
		return role == clientRole || role == adminRole || isNodeRole(role)
	case anyNode:
		return isNodeRole(role)
	}
	return role == needed
}

// checkRole refuses a certificate that may not act in a role of a cluster.
func checkRole(cert *x509.Certificate, cluster, needed string) *RefusedError {
	prefix := "/" + cluster + "/"
	var has []string
	for _, u := range cert.URIs {
		if u.Scheme != roleScheme {
			continue
		}
		if role, ok := strings.CutPrefix(u.Path, prefix); ok && u.Host == roleHost && includes(role, needed) {
			return nil
		}
		has = append(has, u.String())
	}
	if has == nil {
		has = []string{"no role, which takes TLS.NoRoles (flag -cert-roles=false) at all ends"}
	}
	return refuse(WrongRole, "the certificate %.64q has %.300s, expected the URI %v: see docs/operate/certificates.md",
		cert.Subject.CommonName, strings.Join(has, " and "), &url.URL{Scheme: roleScheme, Host: roleHost, Path: prefix + needed})
}

// require refuses the other end of conn unless it may act in a role. With
// NoRoles, it refuses nobody.
func (c *TLS) require(conn net.Conn, cluster, role string) *RefusedError {
	if c == nil || c.NoRoles {
		return nil
	}
	secure, ok := conn.(*tls.Conn)
	if !ok && c.AllowPlaintext {
		return nil
	}
	if !ok || len(secure.ConnectionState().PeerCertificates) == 0 {
		return refuse(WrongRole, "the connection has no certificate")
	}
	return checkRole(secure.ConnectionState().PeerCertificates[0], cluster, role)
}

// RequireAdmin returns a [RefusedError] with the reason [WrongRole] unless the
// other end of conn is an administrator of the cluster. conn is the connection
// that [Handler.Serve] was called with. If c is nil or has NoRoles, everyone
// is an administrator.
func (c *TLS) RequireAdmin(conn net.Conn, cluster string) error {
	if refused := c.require(conn, cluster, adminRole); refused != nil {
		return refused
	}
	return nil
}

// RequireNode is like [TLS.RequireAdmin], for the role of any node.
func (c *TLS) RequireNode(conn net.Conn, cluster string) error {
	if refused := c.require(conn, cluster, anyNode); refused != nil {
		return refused
	}
	return nil
}

// RequirePeer is like [TLS.RequireAdmin], for the role "peer".
func (c *TLS) RequirePeer(conn net.Conn, cluster string) error {
	if refused := c.require(conn, cluster, peerRole); refused != nil {
		return refused
	}
	return nil
}

// roleFor returns the role that the sender of a hello needs.
func (c *Config) roleFor(h *hello) string {
	switch {
	case h.purpose != forClient:
		return nodeRole(h.from)
	case slices.Contains(c.NodeKinds, h.kind):
		return anyNode
	}
	return clientRole
}

// checkOwnRole returns an error if peers would refuse this node's certificate.
func (c *TLS) checkOwnRole(cluster string, self machine.NodeID) error {
	if c.NoRoles {
		return nil
	}
	now, err := c.load()
	if err != nil {
		return err
	}
	if len(now.own.Certificate) == 0 {
		return fmt.Errorf("node %d has no certificate: %w", self, WrongRole)
	}
	cert, err := x509.ParseCertificate(now.own.Certificate[0])
	if err != nil {
		return err
	}
	if refused := checkRole(cert, cluster, nodeRole(self)); refused != nil {
		return fmt.Errorf("node %d has %w: %s", self, WrongRole, refused.Detail)
	}
	return nil
}
