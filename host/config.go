package host

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Config describes one host.
type Config struct {
	// ID is the node's number in its cluster, at least 1.
	ID machine.NodeID
	// Cluster names the cluster. Nodes of clusters with other names are refused.
	Cluster string
	// Dir is the data folder. It is created if it does not exist.
	Dir string
	// Listen is the address for peers and clients, such as ":7001". Only a host
	// without peers may leave it empty, since others send to it there.
	Listen string
	// Peers has the address of each other node. Names are resolved whenever a
	// connection is made. An entry for this node is ignored, except by Dynamic.
	Peers map[machine.NodeID]string
	// MembersChange says that Peers may have other nodes than at the last start.
	// That is for hosts whose groups need no majorities, such as counters and
	// failure detectors. Consensus could decide twice, since majorities of two
	// lists need not meet.
	MembersChange bool
	// Dynamic is for groups that agree on their members while they run, and call
	// Group.SetPeers. At the first start, Peers are the first nodes of the
	// cluster, and Identity.Nodes keeps them. Later, Peers only gives addresses.
	// Its entry for this node is told to others. Every node of the cluster may
	// connect, whether it is known or not.
	Dynamic bool
	// Join says that a Dynamic host is not among the first nodes. If its folder
	// is empty, Open asks the other nodes of Peers about the cluster, and fails if
	// none answers or one knows this node's number. Otherwise Join has no effect.
	Join bool
	// Settings says in words what must be the same at all nodes, such as the
	// protocol. Nodes with other settings are refused, and told both texts.
	Settings string
	// Shared are further settings that must be equal at all nodes, and across
	// restarts. Open refuses a data directory that has stored other values, and
	// peers with other values are refused. Their names and values may have about
	// 900 bytes in all, where a value counts for at most 130.
	Shared []Setting
	// Application names the program that owns the data. Open refuses the data
	// directory of another application, and peers with another name are refused.
	// "" is not compared: see Host.Claim.
	Application string
	// Check validates the rest of a service's configuration at the first start of
	// a node that does not join, before anything is stored. It may be nil.
	Check func(Identity) error
	// TLS encrypts all connections and lets both sides prove who they are. nil
	// means plain text.
	TLS *transport.TLS
	// StallTimeout is how long the disk may take for one write before the host
	// pauses its groups: at least 100 µs, or 0 for 2 s.
	StallTimeout time.Duration
	// SegmentBytes is the size of the files of the log: 1 KiB to 1 GiB, or 0 for
	// 64 MiB.
	SegmentBytes int64
	// Offline opens the folder of a node for tools, while the node does not
	// run. The host takes and makes no connections. The folder must have data,
	// but their identity is not checked.
	Offline bool
	// Dedicated makes the host stop with its group: closing the group also
	// closes the host and unlocks the data directory. Run only one group on it.
	Dedicated bool
	// Logger gets the messages for operators. nil discards it.
	Logger *slog.Logger

	// If they are not nil, Folder is used instead of Dir, and Network instead
	// of TCP: tests simulate both.
	Folder  disk.Folder
	Network transport.Network
}

const (
	defaultStallTimeout = 2 * time.Second
	// maxStallTimeout replaces longer timeouts, so that sums do not overflow.
	maxStallTimeout = 100 * 365 * 24 * time.Hour

	// These are the limits of packages wal and transport, which see the values
	// only after the identity is stored.
	minSegmentBytes, maxSegmentBytes = 1 << 10, 1 << 30
	maxName                          = 1024
)

// hears returns an error if peers cannot reach a host that runs: each connection
// carries messages in one direction, from the host that has made it.
func (c *Config) hears() error {
	if c.Listen != "" || len(c.nodes()) == 1 || c.Offline {
		return nil
	}
	return fmt.Errorf("no Listen is given, expected the address at which this node hears from its peers, such as %q", cmp.Or(c.Peers[c.ID], ":7001"))
}

// complete checks c and fills in what was left out. It adds to what is wrong.
func (c *Config) complete(wrong ...error) error {
	if c.ID == 0 && !c.Offline {
		wrong = append(wrong, errors.New("ID is 0, expected at least 1"))
	}
	if c.Dir == "" && c.Folder == nil {
		wrong = append(wrong, errors.New("no Dir is given, expected a folder for the node's data"))
	}
	if c.Dynamic && c.MembersChange {
		wrong = append(wrong, errors.New("both Dynamic and MembersChange are set, expected at most one"))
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
			wrong = append(wrong, fmt.Errorf("the name in Cluster has %d bytes, expected 1 to %d", len(c.Cluster), maxName))
		}
		wrong = append(wrong, c.checkShared())
	}
	if err := errors.Join(wrong...); err != nil {
		return fmt.Errorf("host: configuration: %w", err)
	}
	c.StallTimeout = min(cmp.Or(c.StallTimeout, defaultStallTimeout), maxStallTimeout)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return nil
}

func (c *Config) checkShared() error {
	var wrong []error
	names := map[string]bool{"": true, applicationSetting: true}
	for _, s := range c.Shared {
		if names[s.Name] || !utf8.ValidString(s.Name) {
			wrong = append(wrong, fmt.Errorf("a setting in Shared is named %q, expected a unique name other than %q", s.Name, applicationSetting))
		}
		names[s.Name] = true
	}
	if size := len(c.handshake()); size > maxShared {
		wrong = append(wrong, fmt.Errorf("the settings in Shared have %d bytes as JSON, expected at most %d", size, maxShared))
	}
	return errors.Join(wrong...)
}

// scheduler returns that of a simulated disk or network, or nil.
func (c *Config) scheduler() *sched.Scheduler { return sched.Of(c.Folder, c.Network) }

// nodes returns all nodes of the cluster, in order.
func (c *Config) nodes() []machine.NodeID {
	nodes := []machine.NodeID{c.ID}
	for id := range c.Peers {
		if id != c.ID {
			nodes = append(nodes, id)
		}
	}
	slices.Sort(nodes)
	return nodes
}

func (c *Config) folder() (disk.Folder, error) {
	if c.Folder != nil {
		return c.Folder, nil
	}
	if c.Offline {
		_, err := os.Stat(filepath.Join(c.Dir, identityFile))
		if _, spareErr := os.Stat(filepath.Join(c.Dir, identityFile+copySuffix)); err != nil && spareErr != nil {
			return nil, fmt.Errorf("host: %s is not the data folder of a node: %w", c.Dir, err)
		}
	}
	folder, err := disk.OS(c.Dir)
	if err != nil {
		return nil, fmt.Errorf("host: open the data folder: %w", err)
	}
	// The lock would leave a file in the directory of another program.
	if _, err := ReadIdentity(folder); errors.Is(err, fs.ErrNotExist) {
		return folder, checkEmpty(folder, c.Join)
	}
	return folder, nil
}

// inFolder says in which folder an error has occurred.
func (c *Config) inFolder(err error) error {
	if c.Dir == "" {
		return err
	}
	return fmt.Errorf("host: in %s: %w", c.Dir, err)
}
