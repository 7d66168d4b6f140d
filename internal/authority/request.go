package authority

import (
	"fmt"
	"net"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Request describes one certificate.
type Request struct {
	// Name is that of its files, and its common name.
	Name string
	// Cluster and Role are the parts of its URI: see transport.TLS.
	Cluster, Role string
	// Hosts are the DNS names and IP addresses of a node. A renewal without any keeps them.
	Hosts    []string
	Lifetime time.Duration
}

var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$`)

// Parse reads ROLE or NAME=ROLE.
func Parse(text string) (Request, error) {
	name, role, hasName := strings.Cut(text, "=")
	if !hasName {
		name, role = strings.ReplaceAll(text, "/", "-"), text
	}
	if role != "admin" && role != "client" && role != "peer" && !isNode(role) {
		return Request{}, fmt.Errorf("the role is %q, expected node/ID such as node/1, peer, admin or client", role)
	}
	// Some file systems ignore the case.
	if !validName.MatchString(name) || strings.EqualFold(name, Name) {
		return Request{}, fmt.Errorf("the name is %q, expected up to 64 letters, digits, dots, hyphens, underscores or @, and not %q", name, Name)
	}
	return Request{Name: name, Role: role}, nil
}

func isNode(role string) bool {
	id, err := strconv.ParseUint(strings.TrimPrefix(role, "node/"), 10, 32)
	return err == nil && id > 0 && role == fmt.Sprint("node/", id)
}

// IsServer reports whether the certificate is a node's. No other has hosts.
func (r Request) IsServer() bool { return r.Role == "peer" || isNode(r.Role) }

var validHost = regexp.MustCompile(`^(\*\.)?[\w-]+(\.[\w-]+)*$`)

// CheckHost rejects what no client could find in a certificate.
func CheckHost(host string) error {
	if net.ParseIP(host) == nil && !validHost.MatchString(host) {
		return fmt.Errorf("the host is %q, expected an IP address or a DNS name in ASCII, without a scheme, a port or brackets", host)
	}
	return nil
}
