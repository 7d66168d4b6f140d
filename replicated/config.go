package replicated

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// Config describes one node of a cluster. ID, Dir and Peers must be set, the
// rest may be left out.
type Config struct {
	// ID is the number of this node, at least 1.
	ID machine.NodeID
	// Dir is the folder of this node's data. It is created if it does not
	// exist. A node whose folder was lost must not come back under its number
	// with an empty one.
	Dir string
	// Listen is the address at which this node takes connections, such as
	// ":7001". "" means its address in Peers.
	Listen string
	// Peers has addresses of nodes, including this one. At the first start of a
	// cluster these are its members, and must be the same at all of them. Later
	// the members change only by Node.Change and the like, and Peers only gives
	// addresses, which count before those that the members were added with.
	Peers Peers
	// Join says that this node is new to a cluster that runs. Peers has this node,
	// under a number that the cluster has never used, and at least one node that
	// runs. The node then waits for Node.Add or Node.Change at a member. Join has
	// no effect if Dir has the data of a node.
	Join bool
	// Cluster names the cluster, "" means "tenet". Nodes and clients of
	// clusters with other names are refused, so give each of your clusters its
	// own name.
	Cluster string
	// Log is the protocol by which the nodes agree: Raft, which nil means, or
	// MultiPaxos. It must be the same at all nodes and in all runs.
	Log Log
	// TLS encrypts all connections, and lets both sides prove that they belong
	// here. nil means plain text: everyone who can reach Listen is trusted.
	TLS *TLS
	// ElectionTimeout is how long the leader may be silent before another node takes
	// over, 0 for 1 s. It must be well above the time that a message and a write to
	// the disk take. The range is 100 µs to 2 years.
	ElectionTimeout time.Duration
	// Leases lets the leader answer reads without a message. Reads are then
	// correct only while the speeds of the nodes' clocks differ by less than
	// 10 %, and no clock stands still, as in a machine that is suspended. Leases
	// and ElectionTimeout must then be the same at all nodes.
	Leases bool
	// Quiet lets an idle application send nothing and set no timer. It is for a
	// Server with many applications. The first call after a leader has failed
	// may have to wait for an election. Only Raft can be quiet.
	Quiet bool
	// StallTimeout is how long the disk may take for a write before the node pauses
	// and leaves leadership to others: at least 100 µs, or 0 for 2 s.
	StallTimeout time.Duration
	// SnapshotBytes is how much the log grows before a snapshot replaces it, 0
	// for 64 MiB. If the last snapshot was larger, its size counts.
	SnapshotBytes int64
	// SegmentBytes is the size of the files of the log: 1 KiB to 1 GiB, or 0 for
	// 64 MiB. There are at least two.
	SegmentBytes int64
	// Limits bound what is remembered about clients, so that a command takes
	// effect once. The zero value is DefaultLimits. Idle is in milliseconds. A new
	// cluster needs an Outstanding of at most 2^47. A node refuses a data directory
	// and peers with other limits: only Restore changes them.
	Limits rsm.Limits
	// Application names the application. A node refuses the data directory of
	// another one, and peers with another name. With "", the data directory
	// belongs to the application with the number 1, which may be an rsm.Named.
	Application string
	// Shared are settings of the application that must be equal at all nodes, and
	// Check validates its configuration before the first start stores anything.
	// See host.Config.
	Shared []host.Setting
	Check  func(host.Identity) error
	// NoBackup, unless it is "", is the reason for which Backup fails. It is for
	// a Server whose applications are useless without each other.
	NoBackup string
	// Logger gets the messages for operators. nil discards them: give it
	// slog.Default() in a service.
	Logger *slog.Logger

	// If they are not nil, Folder is used instead of Dir, and Network instead
	// of TCP. Package replicatedtest simulates both.
	Folder  disk.Folder
	Network transport.Network
}

// TLS names the files of certificate, key and authorities.
type TLS = transport.TLS

// DefaultLimits are those of rsm, with more commands at once.
var DefaultLimits = rsm.Limits{Sessions: 10_000, Outstanding: 4096, Idle: 60 * 60 * 1000}

func (c *Config) complete() error {
	var wrong []error
	if c.ID == 0 {
		wrong = append(wrong, errors.New("ID is not set, expected the number of this node, at least 1"))
	} else if c.Peers[c.ID] == "" {
		wrong = append(wrong, fmt.Errorf("Peers is %q, expected an address of node %d, which is this one", c.Peers, c.ID))
	}
	if c.SnapshotBytes < 0 {
		wrong = append(wrong, fmt.Errorf("SnapshotBytes is %d, expected 0 or more", c.SnapshotBytes))
	}
	if err := durations.Check("ElectionTimeout", c.ElectionTimeout); err != nil {
		wrong = append(wrong, err)
	}
	if c.Limits == (rsm.Limits{}) {
		c.Limits = DefaultLimits
	}
	if err := c.Limits.Check(); err != nil {
		wrong = append(wrong, err)
	}
	if len(wrong) > 0 {
		return fmt.Errorf("replicated: configuration: %w", errors.Join(wrong...))
	}
	if c.SnapshotBytes == 0 {
		c.SnapshotBytes = 64 << 20
	}
	c.Cluster = clusterName(c.Cluster)
	if c.Listen == "" {
		c.Listen = c.Peers[c.ID]
	}
	if c.Log == nil {
		c.Log = Raft
	}
	if c.ElectionTimeout == 0 {
		c.ElectionTimeout = time.Second
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return nil
}

// logConfig describes the log of the node whose folder has this identity.
func (c *Config) logConfig(id host.Identity) LogConfig {
	return LogConfig{
		Nodes: id.Nodes, ElectionTimeout: c.ElectionTimeout, Join: id.Joined(), Repaired: id.Repaired, Leases: c.Leases, Quiet: c.Quiet,
		rt: sched.Of(c.Folder, c.Network),
	}
}

func clusterName(name string) string { return cmp.Or(name, "tenet") }

func (c *Config) host() host.Config {
	return host.Config{
		ID: c.ID, Cluster: c.Cluster, Dir: c.Dir, Listen: c.Listen, Peers: c.Peers, TLS: c.TLS,
		StallTimeout: c.StallTimeout, SegmentBytes: c.SegmentBytes, Logger: c.Logger, Folder: c.Folder, Network: c.Network,
		Application: c.Application, Shared: c.shared(),
	}
}

// Peers has the addresses of nodes by their numbers. As text, it is
// "1=host:port,2=host:port". It is a flag.Value.
type Peers map[machine.NodeID]string

// IDs returns the numbers, in order.
func (p Peers) IDs() []machine.NodeID {
	ids := make([]machine.NodeID, 0, len(p))
	for id := range p {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids
}

func (p Peers) String() string {
	parts := make([]string, 0, len(p))
	for _, id := range p.IDs() {
		parts = append(parts, fmt.Sprintf("%d=%s", id, p[id]))
	}
	return strings.Join(parts, ",")
}

// Set reads the text form.
func (p *Peers) Set(text string) error {
	read := Peers{}
	for part := range strings.SplitSeq(text, ",") {
		number, address, ok := strings.Cut(strings.TrimSpace(part), "=")
		id, err := strconv.ParseUint(number, 10, 32)
		if !ok || err != nil || id == 0 || address == "" {
			return fmt.Errorf("%q is no node, expected its number and its address, such as 1=host:7001", part)
		}
		if read[machine.NodeID(id)] != "" {
			return fmt.Errorf("node %d is named twice", id)
		}
		read[machine.NodeID(id)] = address
	}
	*p = read
	return nil
}

// Flags adds the flags -id, -dir, -listen, -peers, -join, -cluster, -log,
// -leases, -cert, -key, -ca and -cert-roles to a set. The result has their
// values after the set was parsed.
func Flags(set *flag.FlagSet) *Config {
	c, tls := &Config{Peers: Peers{}}, &TLS{}
	set.Func("id", "the `number` of this node, at least 1", func(s string) error {
		id, err := strconv.ParseUint(s, 10, 32)
		c.ID = machine.NodeID(id)
		return err
	})
	set.StringVar(&c.Dir, "dir", "", "the `folder` of this node's data")
	set.StringVar(&c.Listen, "listen", "", "the `address` at which this node takes connections, if it is not that of -peers")
	set.Var(&c.Peers, "peers", "the first nodes of the cluster, or with -join this node and some that run: `1=host:port,2=host:port,...`")
	set.BoolVar(&c.Join, "join", false, "this node is new to a cluster that runs, and waits to be added")
	set.BoolVar(&c.Leases, "leases", false, "the leader answers reads without messages, and relies on clocks for it: the same at all nodes")
	set.Func("log", "the `protocol` by which nodes agree, raft or multipaxos: the same at all nodes and in all runs (default raft)", func(s string) (err error) {
		c.Log, err = LogNamed(s)
		return err
	})
	set.StringVar(&c.Cluster, "cluster", "", "the `name` of the cluster")
	for name, f := range map[string]struct {
		to    *string
		usage string
	}{
		"cert": {&tls.Cert, "encrypt all connections: the `file` of this node's certificate"},
		"key":  {&tls.Key, "the `file` of the certificate's key"},
		"ca":   {&tls.CA, "the `file` of the authorities whose certificates are believed"},
	} {
		set.Func(name, f.usage, func(s string) error {
			*f.to, c.TLS = s, tls
			return nil
		})
	}
	set.Var(rolesFlag{c, tls}, "cert-roles", "require a role in each certificate: node with its ID, admin or client (see docs/certificates.md)")
	return c
}
