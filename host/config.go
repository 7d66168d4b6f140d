package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"time"
	"unicode/utf8"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/founding"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/consent"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/warnings"
	"github.com/tenet-go/tenet/machine"
)

// Config configures a host.
type Config struct {
	// ID is the node ID, at least 1.
	ID machine.NodeID
	// Cluster is the cluster name. Peers with another name are rejected.
	Cluster string
	// Dir is the data directory. It is created if it does not exist.
	Dir string
	// Listen is the listen address for peers and clients, such as ":7001". It
	// is required if the host has peers.
	Listen string
	// Peers maps the other nodes' IDs to their addresses. Host names are
	// resolved on each dial. An entry for this node is ignored unless Dynamic
	// or AnyPeer is set.
	Peers map[machine.NodeID]string
	// MembersChange allows the nodes in Peers to differ from the last start.
	// Use it only if no group needs a majority, as with counters and failure
	// detectors. Otherwise consensus could decide two different values, because
	// majorities of two different node lists need not intersect. So Ben-Or and Paxos
	// Commit refuse such a host.
	MembersChange bool
	// AnyPeer lets any node of the cluster connect to a host with
	// MembersChange, even one that is not in Peers. The host advertises its own
	// entry in Peers, and stores the addresses that such nodes advertise. It
	// forgets no former peers, except in a detector/group.
	AnyPeer bool
	// Dynamic is for groups that change their membership at run time and call
	// Group.SetPeers. At the first start, Peers lists the initial members,
	// which are stored in Identity.Nodes. After that, Peers only supplies
	// addresses, and its entry for this node is advertised to others. Any node
	// of the cluster may connect, even one that this host does not know yet.
	Dynamic bool
	// PeersAreHints makes a Dynamic host use another node's address in Peers
	// only until that node or a group has supplied one.
	PeersAreHints bool
	// Join means that a Dynamic host is not an initial member. If the data
	// directory is empty, Open fetches the cluster's identity from the other
	// nodes in Peers, and fails if none responds or this node ID was used
	// before. Otherwise Join has no effect.
	Join bool
	// Settings is a text that must be equal on all nodes, such as the
	// protocol's name. A peer with another text is rejected, with an error that
	// quotes both.
	Settings string
	// Shared lists further settings that must be equal on all nodes and across
	// restarts. A data directory or peer with other values is rejected. Names
	// and values may total about 900 bytes, but a longer value counts as at
	// most 130 bytes toward that total.
	Shared []Setting
	// Application names the program that owns the data. A data directory or
	// peer with another name is rejected. An empty name is not compared; see
	// Host.Claim.
	Application string
	// Check, if not nil, validates the rest of a service's configuration before
	// the host stores anything at its first start. It is not called for a
	// joining node.
	Check func(Identity) error
	// TLS enables mutual TLS on all connections. With nil they are plaintext.
	TLS *transport.TLS
	// Insecure says that the network is trusted. A node that listens beyond loopback
	// needs it or TLS, or fails with transport.ErrOpen. With TLS, it has no effect.
	Insecure bool
	// StallTimeout is how long a disk write may take before the host pauses its
	// groups. The default is 2 s, and the minimum is 100 µs.
	StallTimeout time.Duration
	// SegmentBytes is the size of each write-ahead log file, from 1 KiB to 1 GiB.
	// With 0, the files start at 512 KiB and double up to 64 MiB.
	SegmentBytes int64
	// Byzantine means that peers may be malicious. The host then does not ask
	// them whether it belongs to their cluster, and never stops on their word.
	Byzantine bool
	// Offline opens the data directory of a stopped node, for tools. The host
	// neither accepts nor makes connections. The directory must hold a node's
	// data, but its identity is not compared with this Config.
	Offline bool
	// Dedicated makes the host stop with its group: closing the group also
	// closes the host and unlocks the data directory. Run only one group on it.
	Dedicated bool
	// Logger receives log messages. With nil, warnings and errors go to
	// slog.Default().
	Logger *slog.Logger

	// Folder replaces Dir, and Network replaces TCP, if they are not nil. Tests
	// simulate both.
	Folder  disk.Folder
	Network transport.Network

	creation creation.Rule // see SetCreation
}

const (
	defaultStallTimeout = 2 * time.Second
	// maxStallTimeout replaces longer timeouts, so that sums do not overflow.
	maxStallTimeout = 100 * 365 * 24 * time.Hour

	// These are the limits of packages wal and transport, which see the values
	// only after the identity is stored.
	minSegmentBytes, maxSegmentBytes = 1 << 10, 1 << 30
	maxName                          = 1024
	maxShared                        = 1024 // bytes of settings in the handshake
)

// checkListen returns an error if the host has peers but does not listen. Each
// connection carries messages only from the host that dialed it.
func (c *Config) checkListen() error {
	if c.Listen != "" || len(c.node().Nodes()) == 1 || c.Offline {
		return nil
	}
	return fmt.Errorf("the field Listen is not set, expected the address at which peers reach this node, such as %q", cmp.Or(c.Peers[c.ID], ":7001"))
}

// checkConsent refuses an open port before anything is stored. The transport checks a
// Network other than TCP, once it listens.
func (c *Config) checkConsent() error {
	isTCP := c.Network == nil || c.Network == transport.TCP
	if c.TLS != nil || c.Insecure || c.Offline || !isTCP {
		return nil
	}
	return consent.Check(c.Listen, consent.Certificates)
}

// complete validates c and fills in the defaults. Its error includes wrong.
func (c *Config) complete(wrong ...error) error {
	if c.ID == 0 && !c.Offline {
		wrong = append(wrong, errors.New("ID is 0, expected at least 1"))
	}
	if c.Dir == "" && c.Folder == nil {
		wrong = append(wrong, errors.New("the field Dir is not set, expected a data directory"))
	}
	if c.Dynamic && c.MembersChange {
		wrong = append(wrong, errors.New("both Dynamic and MembersChange are set, expected at most one"))
	}
	if c.AnyPeer && !c.MembersChange {
		wrong = append(wrong, errors.New("a host with AnyPeer must have MembersChange"))
	}
	if c.Join && !c.Dynamic {
		wrong = append(wrong, errors.New("a host with Join must be Dynamic"))
	}
	if c.StallTimeout != 0 && c.StallTimeout < durations.Min {
		wrong = append(wrong, fmt.Errorf("StallTimeout is %v, expected 0 or at least %v", c.StallTimeout, durations.Min))
	}
	if c.SegmentBytes != 0 && (c.SegmentBytes < minSegmentBytes || c.SegmentBytes > maxSegmentBytes) {
		wrong = append(wrong, fmt.Errorf("SegmentBytes is %d, expected 0 or %d to %d", c.SegmentBytes, minSegmentBytes, maxSegmentBytes))
	}
	if !c.Offline {
		if c.Cluster == "" || len(c.Cluster) > maxName {
			wrong = append(wrong, fmt.Errorf("the cluster name has %d bytes, expected 1 to %d", len(c.Cluster), maxName))
		}
		wrong = append(wrong, c.checkShared())
	}
	if err := errors.Join(wrong...); err != nil {
		return fmt.Errorf("host: configuration: %w", err)
	}
	c.StallTimeout = min(cmp.Or(c.StallTimeout, defaultStallTimeout), maxStallTimeout)
	c.Logger = warnings.Logger(c.Logger)
	return nil
}

func (c *Config) checkShared() error {
	var wrong []error
	names := map[string]bool{"": true, settings.Application: true}
	for _, s := range c.Shared {
		if names[s.Name] || !utf8.ValidString(s.Name) {
			wrong = append(wrong, fmt.Errorf("a setting in Shared is named %q, expected a unique name other than %q", s.Name, settings.Application))
		}
		names[s.Name] = true
	}
	if size := len(c.node().HandshakeShared()); size > maxShared {
		wrong = append(wrong, fmt.Errorf("the settings in Shared have %d bytes as JSON, expected at most %d", size, maxShared))
	}
	return errors.Join(wrong...)
}

// scheduler returns that of a simulated disk or network, or nil.
func (c *Config) scheduler() *sched.Scheduler { return sched.Of(c.Folder, c.Network) }

// trustsPeers reports whether the host may stop on the word of its peers.
func (c *Config) trustsPeers() bool {
	_, exempt := c.Folder.(interface{ SkipAdmission() }) // see replicatedtest
	return !c.Offline && !c.Byzantine && !exempt
}

// node returns what c says about the node and its cluster, for the parts.
func (c *Config) node() node.Config {
	list := importSettings(c.Shared)
	if c.Application != "" {
		list = append(list, settings.Setting{Name: settings.Application, Value: c.Application})
	}
	shared, fixed := settings.ValuesOf(list)
	return node.Config{
		ID:            c.ID,
		Cluster:       c.Cluster,
		Listen:        c.Listen,
		Peers:         c.Peers,
		MembersChange: c.MembersChange,
		AnyPeer:       c.AnyPeer,
		Dynamic:       c.Dynamic,
		PeersAreHints: c.PeersAreHints,
		Join:          c.Join,
		Settings:      c.Settings,
		Shared:        shared,
		Fixed:         fixed,
	}
}

func (c *Config) surveyClient() survey.Client {
	return survey.Client{
		Scheduler: c.scheduler(),
		Self:      c.ID,
		Dial: func(ctx context.Context, address string) (net.Conn, error) {
			return transport.Dial(ctx, c.Network, address, c.Cluster, survey.Kind(c.Dynamic), c.TLS)
		},
	}
}

// reserveAddress listens at the node's address, for the transport that starts later.
func (c *Config) reserveAddress() error {
	if c.Listen == "" {
		return nil
	}
	reservation, err := founding.Reserve(c.Network, c.Listen)
	if err != nil {
		return err
	}
	c.Network = reservation
	return nil
}

// releaseAddress closes the listener of reserveAddress, unless the transport has it.
func (c *Config) releaseAddress() {
	if reservation, ok := c.Network.(*founding.Reservation); ok {
		reservation.Release()
	}
}

// openDir opens the data directory. It creates one that is missing, unless c is Offline.
// With keepOwner, new files belong to the directory's user, and not to that of the process.
func (c *Config) openDir(keepOwner bool) (dir disk.Folder, err error) {
	if c.Folder != nil {
		return c.Folder, nil
	}
	if c.Offline {
		path := filepath.Join(c.Dir, layout.IdentityFile)
		_, err := os.Stat(path)
		_, copyErr := os.Stat(path + metafile.CopySuffix)
		if isAbsent(err) && isAbsent(copyErr) {
			return nil, fmt.Errorf("host: %s is not the data directory of a node: %w", c.Dir, err)
		}
	}
	if keepOwner {
		dir, err = datadir.OpenAsOwner(c.Dir, c.Logger)
	} else {
		dir, err = disk.OS(c.Dir)
	}
	if err != nil {
		return nil, fmt.Errorf("host: open the data directory: %w", err)
	}
	// The lock would leave a file in the directory of another program.
	if _, err := identity.Read(dir); errors.Is(err, fs.ErrNotExist) {
		return dir, layout.CheckEmpty(dir, c.Join)
	}
	return dir, nil
}

// isAbsent reports whether the error of a stat shows that there is no such file.
func isAbsent(err error) bool { return err != nil && fileerr.CauseOf(err) == fileerr.Other }

// inDir adds the data directory's path to an error, and the remedy if a file is the cause.
func (c *Config) inDir(err error) error {
	err = fileerr.Explain(err)
	if c.Dir == "" {
		return err
	}
	return fmt.Errorf("host: in %s: %w", c.Dir, err)
}
