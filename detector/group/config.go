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

// Config describes one member. ID, Dir and Peers must be set.
type Config struct {
	// ID is the number of this member, at least 1.
	ID machine.NodeID
	// Dir is the folder in which the member counts its lives. It is created if it
	// does not exist.
	Dir string
	// Listen is the address at which this member takes connections, such as
	// ":7001". "" means its address in Peers.
	Listen string
	// Peers has the address of every member, including this one.
	Peers map[machine.NodeID]string
	// Group names the group, "" means "detector". Members of groups with other
	// names are refused.
	Group string
	// TLS encrypts all connections, and lets both sides prove that they belong
	// here. nil means plain text: everyone who can reach Listen is trusted.
	TLS *transport.TLS
	// Detection says how failures are detected. The zero value suits networks
	// within a region. Its Members are those of Peers.
	Detection detector.Config
	// Logger gets the messages for operators. nil discards them.
	Logger *slog.Logger

	// If they are not nil, Folder is used instead of Dir, and Network instead of
	// TCP, for tests.
	Folder  disk.Folder
	Network transport.Network
}

// complete checks c, and returns the configurations of the host and the
// protocol.
func (c *Config) complete() (host.Config, *detector.Protocol, error) {
	var wrong []error
	if c.Peers[c.ID] == "" {
		wrong = append(wrong, fmt.Errorf("no address of member %d, which is this one: Peers is %v", c.ID, c.Peers))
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
