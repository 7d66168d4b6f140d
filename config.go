package tenet

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// Config describes one node: its ID, data directory, peers and TLS files.
// [replicated.Flags] reads it from a command line.
//
// Naming, Log, ElectionTimeout, Leases, Quiet, SnapshotBytes, Limits, NoBackup,
// NoRepair and AutoActivate configure a replicated log. A service without one
// rejects them.
type Config = replicated.Config

// Peers maps node IDs to addresses, such as {1: "10.0.0.1:7001"}.
type Peers = replicated.Peers

// setting is a field of Config, and whether the caller has set it.
type setting struct {
	name string
	set  bool
}

// check returns an error if c lacks its own address, or sets a field that a
// service without a replicated log would ignore. more are further such fields.
func check(service string, c Config, more ...setting) error {
	var unused []string
	for _, s := range append(more,
		setting{"Log", c.Log != nil}, setting{"ElectionTimeout", c.ElectionTimeout != 0},
		setting{"Leases", c.Leases}, setting{"Quiet", c.Quiet},
		setting{"SnapshotBytes", c.SnapshotBytes != 0}, setting{"Limits", c.Limits != rsm.Limits{}},
		setting{"NoBackup", c.NoBackup != ""}, setting{"NoRepair", c.NoRepair != ""},
		setting{"AutoActivate", c.AutoActivate},
		setting{"Naming", roster.Naming(c.Naming).Set()},
	) {
		if s.set {
			unused = append(unused, s.name)
		}
	}
	var wrong []error
	if len(unused) > 0 {
		wrong = append(wrong, fmt.Errorf("the service does not use %s: leave unset", strings.Join(unused, ", ")))
	}
	if c.Peers[c.ID] == "" {
		wrong = append(wrong, fmt.Errorf("no address for this node (ID %d) in Peers %q: add it", c.ID, c.Peers))
	}
	if len(wrong) > 0 {
		return fmt.Errorf("tenet: configuration of %s: %w", service, errors.Join(wrong...))
	}
	return nil
}

// shared returns the settings of c, with the service's name and more. A data
// directory or peer of another service is then rejected, even if both have the
// same Config.Application.
func shared(service string, c Config, more ...host.Setting) []host.Setting {
	return slices.Concat(c.Shared, []host.Setting{{Name: "tenet service", Value: service}}, more)
}

// hostConfig returns the configuration of a host that runs only this service.
// The group ID is a shared setting, because with another one the service would
// start empty and ignore its peers.
func hostConfig(service string, group uint64, c Config) host.Config {
	c.Shared = shared(service, c, host.Setting{Name: "group ID", Value: fmt.Sprint(group)})
	return host.Config{
		ID: c.ID, Cluster: cmp.Or(c.Cluster, "tenet"), Dir: c.Dir, Folder: c.Folder,
		Listen: cmp.Or(c.Listen, c.Peers[c.ID]), Peers: c.Peers, Join: c.Join, TLS: c.TLS, Network: c.Network,
		Application: cmp.Or(c.Application, service), Shared: c.Shared, Check: c.Check,
		StallTimeout: c.StallTimeout, SegmentBytes: c.SegmentBytes, Logger: c.Logger, Dedicated: true,
	}
}
