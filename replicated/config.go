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
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/warnings"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// Config configures one node. It needs Dir, and either ID and Peers, or Naming.
type Config struct {
	// ID is the node ID, at least 1. It must be unique, and is never reused.
	ID machine.NodeID
	// Dir is the data directory. It is created if it does not exist. A node
	// that lost its data directory must rejoin under a new node ID.
	Dir string
	// Listen is the listen address, such as ":7001". The default is this node's
	// address in Peers.
	Listen string
	// Peers maps node IDs to addresses, including this node's. Until [Init] has
	// created the cluster, it lists the initial members, and must be identical on all
	// those nodes. After that, membership changes only through methods such as
	// Node.Change, and Peers only overrides the members' stored addresses.
	Peers Peers
	// PeersAreHints makes the stored addresses of other nodes override Peers, so
	// that a member can move to another address without a restart of this node.
	PeersAreHints bool
	// Join makes a new node join a running cluster instead of waiting for Init. ID
	// must be new to the cluster, and Peers must list this node and at least
	// one running node. The new node then waits until an existing member adds
	// it with Node.Add or Node.Change. Join is ignored if Dir already holds a
	// node's data.
	Join bool
	// Naming replaces ID, Peers and Join, for a cluster that manages its members
	// by itself.
	Naming Naming
	// Cluster is the cluster name, by default "tenet". Nodes reject peers and
	// clients with another name.
	Cluster string
	// Log is the consensus protocol: Raft (the default) or MultiPaxos. It must
	// be the same on all nodes and across restarts.
	Log Log
	// TLS enables mutual TLS on all connections. With nil, connections are
	// plaintext, and anyone who can reach Listen is trusted.
	TLS *TLS
	// Insecure says that the network is trusted. A node that listens beyond loopback
	// needs it or TLS, or fails with transport.ErrOpen. With TLS, it has no effect.
	Insecure bool
	// ElectionTimeout is how long the leader may be silent before another node
	// starts an election. It must be well above the latency of a message plus a
	// disk write. The default is 1 s. It is clamped to between 100 µs and 2
	// years.
	ElectionTimeout time.Duration
	// Leases lets the leader serve reads without a quorum round trip. Reads are
	// then correct only if clock rates differ by less than 10 %, and no clock
	// stops, as it does in a suspended virtual machine. If Leases is set, both
	// it and ElectionTimeout must be the same on all nodes.
	Leases bool
	// Quiet suspends the heartbeats and timers of an idle application. It is
	// meant for a Server with many applications. The first call after a leader
	// failure may have to wait for an election. Only Raft supports Quiet.
	Quiet bool
	// ReplaceDead, unless it is 0, makes the leader replace a voter that has been
	// unreachable or stalled for that long with a learner that has caught up. The
	// dead voter becomes a learner in the same membership change. Without such a
	// spare, nothing changes. Set it on all nodes, well above the time of a reboot.
	// Unless it is 0, it must be between 100 µs and 2 years. With Naming, a voter that
	// is silent for that long is removed, and 0 means 5 minutes.
	ReplaceDead time.Duration
	// Priority makes this node a preferred leader. A voter takes over from a
	// leader with a lower priority once it has been healthy and caught up for ten
	// election timeouts. The default, 0, is the lowest priority.
	Priority uint
	// StallTimeout is how long a disk write may take before the node pauses, so
	// that another node can become leader. The default is 2 s, and the minimum
	// is 100 µs.
	StallTimeout time.Duration
	// SnapshotBytes is how much the log grows between snapshots. If the last
	// snapshot was larger, its size is used instead, unless the application is
	// [rsm.Persistent]. That part of the log is kept in memory. 0 means 64 MiB,
	// and lets Raft and Multi-Paxos take the next snapshot earlier if the state
	// is in memory and its last snapshot was below 8 MiB.
	SnapshotBytes int64
	// CommitDelay is how long the transaction of an [rsm.Persistent] application
	// may stay open for further commands. It delays no call: Do does not wait
	// for the commit, and Read ends the transaction. Set it to about 20 ms if
	// each commit syncs the disk. With 0, a transaction ends as soon as no
	// command is waiting. At most half of ElectionTimeout is used.
	CommitDelay time.Duration
	// SegmentBytes is the size of each write-ahead log file, of which there are
	// at least two. The range is 1 KiB to 1 GiB. With 0, the files start at
	// 512 KiB and double up to 64 MiB.
	SegmentBytes int64
	// Limits bounds the client sessions that deduplicate commands. The zero
	// value selects DefaultLimits. Limits.Idle is in milliseconds, and
	// Dial and Lead need a Limits.Outstanding of at most 2^47. A node rejects
	// a data directory or peer with other limits; only Restore can change them.
	// An Idle below 100 causes a warning.
	Limits rsm.Limits
	// Application is the application's name. A node rejects a data directory or
	// peer with another name. If it is empty, the application in group 1
	// supplies the name, provided that it implements rsm.Named.
	Application string
	// Shared lists application settings that must be equal on all nodes. Check
	// validates the application's configuration before the node stores anything
	// at its first start. See host.Config.
	Shared []host.Setting
	Check  func(host.Identity) error
	// NoBackup, if not empty, makes Backup fail with this reason. It is meant
	// for a Server whose applications are useless without each other.
	NoBackup string
	// NoRepair, if not empty, tells the operator what to do instead of a repair.
	// A DivergedError names it as the remedy, and Repair fails with it. It is
	// meant for a Server whose host also runs machines that cannot be repaired.
	NoRepair string
	// TolerateDivergence keeps a node running, and lets it start, although its
	// results or state differ from those of a majority, or from its own before a
	// restart. It then serves wrong data, and only reports the difference. See
	// DivergedError and ErrReplayDiffers.
	TolerateDivergence bool
	// AutoActivate makes the leader activate the version of its application as soon
	// as all members run it, so that no operator has to. The earlier build then cannot
	// return once the last node is upgraded. See Node.Activate. Tenet's own key-value
	// service always waits for Node.Finalize instead.
	AutoActivate bool
	// Logger receives log messages. With nil, warnings and errors go to
	// slog.Default().
	Logger *slog.Logger
	// Tracer, if not nil, records the spans of commands. A trace ends at a node
	// that has no Tracer.
	// It may also end at a follower's first forward to a new leader.
	Tracer Tracer

	// Folder replaces Dir, and Network replaces TCP, if they are not nil.
	// Package replicatedtest simulates both.
	Folder  disk.Folder
	Network transport.Network

	creation creation.Rule // see SetCreation
	// ownerOfMembers is that of RefuseClientEdits.
	ownerOfMembers string
	// setsDatabaseAside is roster.Config.HasOpenDatabase.
	setsDatabaseAside bool
}

// TLS holds the certificate, key and CA files. See [transport.TLS].
type TLS = transport.TLS

// DefaultLimits equal rsm.DefaultLimits, but allow more outstanding commands.
var DefaultLimits = rsm.Limits{Sessions: 10_000, Outstanding: 4096, Idle: 60 * 60 * 1000}

func (c *Config) complete() error {
	c.Logger = warnings.Logger(c.Logger)
	var wrong []error
	switch {
	case roster.Naming(c.Naming).Set():
		wrong = append(wrong, errors.New("only Start takes a Naming, expected ID and Peers"))
	case c.ID == 0:
		wrong = append(wrong, errors.New("ID is not set (flag -id), expected a node ID of at least 1"))
	case c.Peers[c.ID] == "":
		wrong = append(wrong, fmt.Errorf("Peers is %q (flag -peers), expected an address for this node, ID %d", c.Peers, c.ID))
	}
	if c.SnapshotBytes < 0 {
		wrong = append(wrong, fmt.Errorf("SnapshotBytes is %d, expected 0 or more", c.SnapshotBytes))
	}
	if c.CommitDelay < 0 {
		wrong = append(wrong, fmt.Errorf("CommitDelay is %v, expected 0 or more", c.CommitDelay))
	}
	c.ElectionTimeout = durations.Clamp(c.Logger, "ElectionTimeout", c.ElectionTimeout)
	if err := durations.Check("ElectionTimeout", c.ElectionTimeout); err != nil {
		wrong = append(wrong, err)
	}
	if err := durations.Check("ReplaceDead (flag -replace-dead)", c.ReplaceDead); err != nil {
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
	return nil
}

// snapshotBytes returns SnapshotBytes or its default. The field itself stays 0, because
// only the default allows earlier snapshots.
func (c *Config) snapshotBytes() int64 { return cmp.Or(c.SnapshotBytes, 64<<20) }

// logConfig returns the LogConfig of the node with this identity.
func (c *Config) logConfig(id host.Identity) LogConfig {
	return LogConfig{
		Nodes: id.Nodes, ElectionTimeout: c.ElectionTimeout, Join: id.Joined(), Repaired: id.Repaired, Leases: c.Leases, Quiet: c.Quiet,
		rt: sched.Of(c.Folder, c.Network),
	}
}

func clusterName(name string) string { return cmp.Or(name, "tenet") }

func (c *Config) host() host.Config {
	config := host.Config{
		ID: c.ID, Cluster: c.Cluster, Dir: c.Dir, Listen: c.Listen, Peers: c.Peers, TLS: c.TLS, Insecure: c.Insecure,
		StallTimeout: c.StallTimeout, SegmentBytes: c.SegmentBytes, Logger: c.Logger, Folder: c.Folder, Network: c.Network,
		Application: c.Application, Shared: c.shared(), PeersAreHints: c.PeersAreHints,
	}
	config.SetCreation(private.Key{}, c.creation)
	return config
}

// Peers maps node IDs to addresses. *Peers implements flag.Value, with the text
// form "1=host:port,2=host:port".
type Peers map[machine.NodeID]string

// IDs returns the node IDs in ascending order.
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

// Set parses the text form.
func (p *Peers) Set(text string) error {
	read := Peers{}
	for part := range strings.SplitSeq(text, ",") {
		number, address, ok := strings.Cut(strings.TrimSpace(part), "=")
		id, err := strconv.ParseUint(number, 10, 32)
		if !ok || err != nil || id == 0 || address == "" {
			return fmt.Errorf("invalid peer %q, expected ID=HOST:PORT with an ID of at least 1, such as 1=host:7001", part)
		}
		if read[machine.NodeID(id)] != "" {
			return fmt.Errorf("node %d is listed twice", id)
		}
		read[machine.NodeID(id)] = address
	}
	*p = read
	return nil
}

// Flags registers the flags -id, -dir, -listen, -peers, -join, -cluster, -log,
// -leases, -replace-dead, -cert, -key, -ca, -cert-roles, -allow-plaintext and
// -insecure. Parsing the flag set
// fills in the returned Config.
func Flags(set *flag.FlagSet) *Config {
	c, tls := &Config{Peers: Peers{}}, &TLS{}
	set.Func("id", "node `ID`, at least 1", func(s string) error {
		id, err := strconv.ParseUint(s, 10, 32)
		c.ID = machine.NodeID(id)
		return err
	})
	set.StringVar(&c.Dir, "dir", "", "data `directory`")
	set.StringVar(&c.Listen, "listen", "", "listen `address` (default this node's address in -peers)")
	set.Var(&c.Peers, "peers", "initial members as `1=host:port,2=host:port,...`; with -join, this node and at least one running node")
	set.BoolVar(&c.Join, "join", false, "join a running cluster, and wait to be added as a member")
	set.BoolVar(&c.Leases, "leases", false, "serve reads from a leader lease, which relies on clocks; must be the same on all nodes")
	set.DurationVar(&c.ReplaceDead, "replace-dead", 0, "replace a voter that is unreachable for this `duration`; 0, the default, means 5m with names or a replication factor, else never")
	set.Func("log", "consensus `protocol`, raft or multipaxos; must be the same on all nodes and across restarts (default raft)", func(s string) (err error) {
		c.Log, err = LogNamed(s)
		return err
	})
	set.StringVar(&c.Cluster, "cluster", "", "cluster `name` (default \"tenet\")")
	for name, f := range map[string]struct {
		to    *string
		usage string
	}{
		"cert": {&tls.Cert, "enable TLS with this certificate `file`"},
		"key":  {&tls.Key, "private key `file` of the certificate"},
		"ca":   {&tls.CA, "`file` with the trusted CA certificates"},
	} {
		set.Func(name, f.usage, func(s string) error {
			*f.to, c.TLS = s, tls
			return nil
		})
	}
	set.Var(rolesFlag{c, tls}, "cert-roles", "require a role in each certificate; with false, each has full access (see docs/operate/certificates.md)")
	set.BoolVar(&tls.AllowPlaintext, "allow-plaintext", false, "accept connections without TLS too, while a running cluster moves to TLS")
	set.BoolVar(&c.Insecure, "insecure", false, "the network is trusted: listen beyond loopback without TLS")
	return c
}
