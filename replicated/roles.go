package replicated

import (
	"net"
	"strconv"
)

// requireAdmin returns an error unless the other end of conn is an
// administrator. See TLS.Roles.
func (n *Node) requireAdmin(conn net.Conn) error {
	return n.config.TLS.RequireAdmin(conn, n.config.Cluster)
}

// rolesFlag is -cert-roles. It also switches TLS on, so that a node without
// certificates fails to start instead of accepting everyone.
type rolesFlag struct {
	config *Config
	tls    *TLS
}

func (f rolesFlag) String() string { return strconv.FormatBool(f.tls != nil && f.tls.Roles) }
func (rolesFlag) IsBoolFlag() bool { return true }

// Type is for the help text of package pflag.
func (rolesFlag) Type() string { return "bool" }

func (f rolesFlag) Set(s string) (err error) {
	if f.tls.Roles, err = strconv.ParseBool(s); f.tls.Roles {
		f.config.TLS = f.tls
	}
	return err
}
