package replicated

import (
	"net"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/internal/finality"
	"github.com/tenet-go/tenet/internal/private"
)

// requireAdmin returns an error unless the other end of conn is an administrator.
func (n *Node) requireAdmin(conn net.Conn) error {
	return n.config.TLS.RequireAdmin(conn, n.config.Cluster)
}

// rolesFlag is -cert-roles, the opposite of TLS.NoRoles. Setting it also switches TLS on, so
// that a node without certificates fails to start instead of accepting everyone.
type rolesFlag struct {
	config *Config
	tls    *TLS
}

func (f rolesFlag) String() string { return strconv.FormatBool(f.tls != nil && !f.tls.NoRoles) }
func (rolesFlag) IsBoolFlag() bool { return true }

// Type is for the help text of package pflag.
func (rolesFlag) Type() string { return "bool" }

func (f rolesFlag) Set(s string) error {
	hasRoles, err := strconv.ParseBool(s)
	f.tls.NoRoles = !hasRoles
	if hasRoles {
		f.config.TLS = f.tls
	}
	return err
}

// gatekeeper is the store of tenet-kv, whose clients need credentials at another port.
type gatekeeper interface {
	// RefusesClients returns why the node's own port serves no clients or
	// administrators at present, or nil. It is called concurrently.
	RefusesClients(private.Key) error
}

// refusesClients is that of the application, if it is a gatekeeper.
func (n *Node) refusesClients() error {
	if app, ok := n.app.(gatekeeper); ok {
		return app.RefusesClients(private.Key{})
	}
	return nil
}

// guardPort lets a gatekeeper close the kinds of connection that give data or administration.
// Members need the others, and so does an empty node.
func (n *Node) guardPort() {
	if _, ok := n.app.(gatekeeper); !ok {
		return
	}
	closed := []string{clientKind(n.number), backupKind(n.number), verifyKind(n.number), compactKind(n.number), finality.Kind}
	n.host.Internal(private.Key{}).RefuseClients(func(kind string) error {
		if !slices.Contains(closed, kind) || n.waiting() != nil {
			return nil
		}
		return n.refusesClients()
	})
}
