package group

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Config configures one member. ID, Dir and this member's address are required.
type Config struct {
	// ID is this member's node ID, at least 1.
	ID machine.NodeID
	// Dir is the data directory, which stores a restart counter. It is created if
	// it does not exist.
	Dir string
	// Address is where other members reach this one, such as "10.0.0.4:7001". ""
	// means this member's address in Peers. A member with Address or Seeds lets
	// new members join. Any other accepts connections only from its Peers.
	Address string
	// Listen is the address to listen on, such as ":7001". "" means Address.
	Listen string
	// Seeds are the addresses of running members. This member fetches the
	// member list from one of them, and all members learn of it. The first start
	// fails if no seed responds, unless Address is the first seed: that member
	// starts a new group. The seeds are asked again while a member is dead,
	// or a seed is not the address of a live member.
	Seeds []string
	// Peers maps the IDs of members that are known in advance to their addresses.
	// These addresses override those that the members advertise.
	Peers map[machine.NodeID]string
	// Group is the name of the group. "" means "detector", but an open group beyond
	// loopback must have one. Connections from members of other groups are rejected.
	//
	// Two open groups with one name merge if a seed of one runs in the other,
	// and their node IDs differ. The reused address of any other member merges
	// nothing: the node there must have that member's ID and data directory.
	Group string
	// TLS enables mutual TLS on all connections. Nil means plaintext, in which
	// case anyone who can reach Listen is trusted.
	TLS *transport.TLS
	// Insecure says that the network is trusted. A node that listens beyond loopback
	// needs it or TLS, or fails with transport.ErrOpen. With TLS, it has no effect.
	Insecure bool
	// Detection configures failure detection. The zero value suits a network
	// within one region. Its Members field is ignored.
	Detection detector.Config
	// Logger receives log messages. With nil, warnings and errors go to
	// slog.Default().
	Logger *slog.Logger

	// Folder, if not nil, replaces Dir. Network, if not nil, replaces TCP. Both
	// are for tests.
	Folder  disk.Folder
	Network transport.Network
}

// complete checks c, fills in the defaults, and returns the configuration of
// the host.
func (c *Config) complete() (host.Config, error) {
	var wrong []error
	switch listed := c.Peers[c.ID]; {
	case listed == "" && c.Address == "":
		wrong = append(wrong, fmt.Errorf("no address for this member (ID %d) in Peers %v: add it, or set Address", c.ID, c.Peers))
	case listed != "" && c.Address != "" && listed != c.Address:
		wrong = append(wrong, fmt.Errorf("this member has the Address %q, and %q in Peers: set only one", c.Address, listed))
	case c.Address != "" || len(c.Seeds) > 0:
		wrong = append(wrong, checkAddress("this member's address", cmp.Or(c.Address, listed)))
	}
	if len(c.Seeds) > MaxSeeds {
		wrong = append(wrong, fmt.Errorf("there are %d Seeds, expected at most %d", len(c.Seeds), MaxSeeds))
	}
	for _, seed := range c.Seeds {
		wrong = append(wrong, checkAddress("a seed", seed))
	}
	open := c.Address != "" || len(c.Seeds) > 0
	if open && c.Group == "" && !creation.IsLocal(c.Network, append([]string{c.Address, c.Peers[c.ID], c.Listen}, c.Seeds...)...) {
		wrong = append(wrong, errors.New("an open group beyond loopback needs a name of its own, or it could merge with another: "+
			`set Group, or Cluster for tenet.StartDetector; a group that already runs without one has the name "detector"`))
	}
	c.Address, c.Group = cmp.Or(c.Address, c.Peers[c.ID]), cmp.Or(c.Group, "detector")
	peers := map[machine.NodeID]string{}
	maps.Copy(peers, c.Peers)
	c.Peers, peers[c.ID] = peers, c.Address
	c.Detection.Members = slices.Sorted(maps.Keys(c.Peers))
	if open {
		c.Detection.MaxDeparted = cmp.Or(c.Detection.MaxDeparted, c.defaultMaxDeparted())
	}
	_, err := detector.New(c.Detection)
	if err = errors.Join(append(wrong, err)...); err != nil {
		return host.Config{}, fmt.Errorf("group: configuration: %w", err)
	}
	return host.Config{
		ID: c.ID, Cluster: c.Group, Dir: c.Dir, Listen: cmp.Or(c.Listen, c.Address), Peers: c.Peers, MembersChange: true, AnyPeer: open,
		TLS: c.TLS, Insecure: c.Insecure, SegmentBytes: 1 << 20, Application: "detector", Logger: c.Logger, Folder: c.Folder, Network: c.Network,
		Shared: []host.Setting{{Name: "the use of Heartbeats", Value: fmt.Sprint(c.Detection.Heartbeats != nil), Changeable: true}},
	}, nil
}

// defaultMaxDeparted is small in a simulation, so that runs reach it.
func (c *Config) defaultMaxDeparted() int {
	if sched.Of(c.Folder, c.Network) != nil {
		return 8
	}
	return 1000
}

// checkAddress returns an error unless other members can dial an address.
func checkAddress(what, address string) error {
	name, port, err := net.SplitHostPort(address)
	if err != nil || name == "" || net.ParseIP(name).IsUnspecified() || port == "" || port == "0" || len(address) > maxAddress {
		return fmt.Errorf("%s is %.100q, expected a host:port that other members can dial", what, address)
	}
	return nil
}
