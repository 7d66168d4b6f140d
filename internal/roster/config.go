package roster

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/consent"
	"github.com/tenet-go/tenet/internal/creation"
)

// Naming has the fields of replicated.Naming, which documents them.
type Naming struct {
	Name      string
	Seeds     []string
	Founders  []string
	Advertise string
}

// Set reports whether any field is set.
func (n Naming) Set() bool {
	return n.Name != "" || len(n.Seeds) > 0 || len(n.Founders) > 0 || n.Advertise != ""
}

// Config configures a named node. The other fields are those of host.Config.
type Config struct {
	Naming
	Cluster, Dir, Listen string
	TLS                  *transport.TLS
	Insecure             bool
	Logger               *slog.Logger
	Folder               disk.Folder
	Network              transport.Network
	// Data describes the service's groups, and Receipt is that of the last HandOver.
	Data    Data
	Receipt Receipt
	// Rule is that of the service.
	Rule creation.Rule
	// HasOpenDatabase means that the service must set a database aside before Enter does that with
	// the node's files. See ErrAsidePending.
	HasOpenDatabase bool
}

const (
	// maxFounders keeps their node IDs within the limit of the handshake.
	maxFounders = 31
	// maxNodes limits each list of nodes or addresses.
	maxNodes = 1024
)

var validName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,253}$`)

// complete validates c and fills in the defaults.
func (c *Config) complete() error {
	var wrong []error
	fail := func(format string, args ...any) { wrong = append(wrong, fmt.Errorf(format, args...)) }
	for _, name := range append([]string{c.Name}, c.Founders...) {
		if !validName.MatchString(name) {
			fail("a name is %q (flags -name and -founders), expected 1 to 253 letters, digits, dots, hyphens or underscores", name)
		}
	}
	founders := slices.Compact(slices.Sorted(slices.Values(c.Founders)))
	if len(founders) != len(c.Founders) || len(founders) == 0 || len(founders) > maxFounders {
		fail("the founders are %q (flag -founders), expected 1 to %d different names", c.Founders, maxFounders)
	}
	c.Founders = founders
	if len(c.Seeds) == 0 || len(c.Seeds) > maxNodes {
		fail("there are %d seeds (flag -seeds), expected 1 to %d", len(c.Seeds), maxNodes)
	}
	c.Seeds = slices.Compact(slices.Sorted(slices.Values(c.Seeds))) // nodes compare them
	for _, seed := range c.Seeds {
		if !dialable(seed) {
			fail("a seed is %q (flag -seeds), expected host:port", seed)
		}
	}
	c.Advertise, c.Listen = cmp.Or(c.Advertise, c.Listen), cmp.Or(c.Listen, c.Advertise)
	if !dialable(c.Advertise) {
		fail("this node's address is %q (flag -advertise), expected the host:port at which other nodes reach it", c.Advertise)
	}
	if c.Dir == "" && c.Folder == nil {
		fail("Dir is not set (flag -dir), expected a data directory")
	}
	// The transport checks a Network other than TCP, once it listens.
	if isTCP := c.Network == nil || c.Network == transport.TCP; isTCP && c.TLS == nil && !c.Insecure {
		if err := consent.Check(c.Listen, consent.Certificates); err != nil {
			wrong = append(wrong, err)
		}
	}
	if len(wrong) > 0 {
		return fmt.Errorf("configuration of a named node: %w", errors.Join(wrong...))
	}
	return nil
}

// dialable reports whether an address names one host and port.
func dialable(address string) bool {
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" || len(host) > 253 || net.ParseIP(host).IsUnspecified() {
		return false
	}
	number, err := net.LookupPort("tcp", port)
	return err == nil && number != 0
}
