package gossip

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/internal/mesh"
	"github.com/tenet-go/tenet/internal/consent"
	"github.com/tenet-go/tenet/internal/creation"
)

// Config configures a member. Beyond loopback, it needs Keys, or Insecure and Cluster.
type Config struct {
	// Name identifies the member, in at most 128 bytes. "" means its address. Of two
	// running processes with one name, the younger stops with ErrNameTaken.
	Name string
	// Meta is the member's first metadata: at most 512 arbitrary bytes.
	Meta string
	// Listen is the UDP address to bind. "" means ":7946", and port 0 a free port.
	Listen string
	// Advertise is the "IP:port" at which the others reach this member. "" means
	// the bound address or, if that is a wildcard, the address of a network
	// interface, preferably a private one.
	Advertise string
	// Seeds has the "host:port" of some members, and may include this one. A DNS name
	// stands for all its addresses. Seeds are resolved and retried for as long as
	// the member runs. [Node.SetSeeds] replaces them.
	Seeds []string
	// Cluster is a label that keeps clusters apart. All members need the same. Without
	// Keys, a member that listens beyond loopback must have one.
	//
	// A process of another cluster with the same label may get the address of a
	// failed member. It ignores what is sent to that member, with three
	// exceptions:
	//
	//   - The address is a seed's. A seed is trusted, so the clusters merge.
	//   - No seed of the process has responded for 15 intervals. It then looks
	//     like a restart of the failed member, and joins. If its own seeds
	//     return, the clusters merge.
	//   - A member runs release 5 or earlier, which treats the
	//     addresses of failed members as seeds for a day.
	Cluster string
	// Keys switches on AES-GCM. It has up to 8 keys of 16, 24 or 32 bytes. The first
	// one encrypts, and all decrypt.
	Keys [][]byte
	// Insecure says that the network is trusted. A member that listens beyond loopback
	// needs it or Keys. With Keys, it has no effect.
	Insecure bool
	// Interval is the time between two probes, and the unit of all timeouts. 0 means
	// 1 s. It should be equal on all members, and at least 3 round-trip times.
	Interval time.Duration
	// Suspicion is how many intervals a silent suspect has to respond before it is
	// reported as failed. 0 means 5. Above 10 members, it is multiplied by log10 of
	// their number. Set it above the longest pause of your processes.
	Suspicion int
	// Logger is the member's logger. Nil means slog.Default().
	Logger *slog.Logger
	// Socket, unless it is nil, replaces UDP and Listen. If Start succeeds, the
	// member closes it when it stops.
	Socket Socket
}

// NoLabel is the Config.Cluster of a cluster that has run without a label and without keys.
// A running cluster cannot change its label.
const NoLabel = "-"

const (
	defaultListen    = ":7946"
	defaultSuspicion = 5
	// tolerance limits the factor by which a badly connected member slows down.
	tolerance = 4
)

// complete fills in the defaults. Its error lists every invalid field.
func (c *Config) complete() (*detector.Protocol, *envelope, error) {
	c.Listen, c.Logger, c.Seeds = cmp.Or(c.Listen, defaultListen), cmp.Or(c.Logger, slog.Default()), slices.Clone(c.Seeds)
	protocol, protocolErr := detector.New(detector.Config{Interval: c.Interval, Suspicion: cmp.Or(c.Suspicion, defaultSuspicion), Tolerance: tolerance})
	envelope, keysErr := newEnvelope(c.Cluster, c.Keys)
	wrong := []error{
		c.checkOpen(), protocolErr, keysErr, checkSize("Name", len(c.Name), mesh.MaxName), checkSize("Meta", len(c.Meta), mesh.MaxMeta),
		checkSize("Advertise", len(c.Advertise), mesh.MaxAddr),
	}
	if c.Advertise != "" && c.Socket == nil {
		if addr, err := netip.ParseAddrPort(c.Advertise); err != nil || addr.Port() == 0 || addr.Addr().IsUnspecified() {
			wrong = append(wrong, fmt.Errorf("the value of Advertise is %q, expected an IP address and a port, such as 10.0.0.1:7946", c.Advertise))
		}
	}
	for _, seed := range c.Seeds {
		if _, _, err := splitSeed(seed); err != nil {
			wrong = append(wrong, err)
		}
	}
	return protocol, envelope, errors.Join(wrong...)
}

// checkOpen keeps strangers out, and two clusters with default settings from merging for good.
func (c *Config) checkOpen() error {
	if c.Socket != nil || len(c.Keys) > 0 || creation.IsLocal(nil, c.Listen) {
		return nil
	}
	var wrong []error
	if !c.Insecure {
		wrong = append(wrong, consent.Check(c.Listen, "give all members the same Keys"))
	}
	if c.Cluster == "" {
		wrong = append(wrong, errors.New("without Keys, nothing keeps the member apart from other clusters: "+
			"set Cluster to a label of your own; in a cluster that already runs without one, use gossip.NoLabel"))
	}
	return errors.Join(wrong...)
}

func checkSize(what string, size, limit int) error {
	if size > limit {
		return fmt.Errorf("%s has %d bytes, expected at most %d", what, size, limit)
	}
	return nil
}

func splitSeed(seed string) (host string, port uint16, err error) {
	host, digits, splitErr := net.SplitHostPort(seed)
	number, err := strconv.ParseUint(digits, 10, 16)
	if splitErr != nil || err != nil || host == "" || number == 0 {
		return "", 0, fmt.Errorf("a seed is %q, expected a host and a port, such as 10.0.0.1:7946", seed)
	}
	return host, uint16(number), nil
}
