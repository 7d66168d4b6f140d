package group

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
)

// Config configures one member. ID, Dir and Peers are required.
type Config struct {
	// ID is this member's node ID, at least 1.
	ID machine.NodeID
	// Dir is the data directory, which stores a restart counter. It is created if
	// it does not exist.
	Dir string
	// Listen is the address to listen on, such as ":7001". "" means this member's
	// address in Peers.
	Listen string
	// Peers maps the ID of every member, including this one, to its address.
	Peers map[machine.NodeID]string
	// Group is the name of the group. "" means "detector". Connections from
	// members of other groups are rejected.
	Group string
	// TLS enables mutual TLS on all connections. Nil means plaintext, in which
	// case anyone who can reach Listen is trusted.
	TLS *transport.TLS
	// Detection configures failure detection. The zero value suits a network
	// within one region. Its Members field is set from Peers.
	Detection detector.Config
	// Logger receives messages for operators. Nil discards them.
	Logger *slog.Logger

	// Folder, if not nil, replaces Dir. Network, if not nil, replaces TCP. Both
	// are for tests.
	Folder  disk.Folder
	Network transport.Network
}

// complete checks c, and returns the configurations of the host and the
// protocol.
func (c *Config) complete() (host.Config, *detector.Protocol, error) {
	var wrong []error
	if c.Peers[c.ID] == "" {
		wrong = append(wrong, fmt.Errorf("no address for this member (ID %d) in Peers %v: add it", c.ID, c.Peers))
	}
	d := c.Detection
	d.Members = slices.Sorted(maps.Keys(c.Peers))
	protocol, err := detector.New(d)
	if err = errors.Join(append(wrong, err)...); err != nil {
		return host.Config{}, nil, fmt.Errorf("group: configuration: %w", err)
	}
	h := host.Config{
		ID: c.ID, Cluster: c.Group, Dir: c.Dir, Listen: c.Listen, Peers: c.Peers, MembersChange: true, TLS: c.TLS, SegmentBytes: 1 << 20,
		Application: "detector", Logger: c.Logger, Folder: c.Folder, Network: c.Network,
	}
	if h.Cluster == "" {
		h.Cluster = "detector"
	}
	if h.Listen == "" {
		h.Listen = c.Peers[c.ID]
	}
	return h, protocol, nil
}
