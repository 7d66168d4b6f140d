package replicated

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Log makes the protocol by which the nodes of a cluster agree on the order of
// commands.
type Log func(LogConfig) (replog.Protocol, error)

// LogConfig is what a Log is made for.
type LogConfig struct {
	// Nodes are the first nodes of the cluster, in order.
	Nodes []machine.NodeID
	// ElectionTimeout is that of Config.
	ElectionTimeout time.Duration
	// Join says that this node is not among Nodes. It is set only for a log that
	// is a replog.Changeable.
	Join bool
	// Repaired says that the node may have forgotten promises if its storage is
	// empty. See Repair.
	Repaired bool
	// Leases and Quiet are those of Config.
	Leases, Quiet bool

	rt *sched.Scheduler
}

// lease returns how long a lease lasts, and by how much clocks may differ in that
// time. Both together are shorter than an election, which they do not delay.
func (c LogConfig) lease() (lease, drift time.Duration) {
	return c.ElectionTimeout / 2, c.ElectionTimeout / 20
}

// shrink lowers the default sizes of a log in a simulation that scales limits.
func (c LogConfig) shrink(message, inflight *int, chunk, trailing *uint64) {
	if mib := c.rt.Scale(1 << 20); mib < 1<<20 {
		*message, *inflight, *chunk, *trailing = mib, 64*mib, uint64(16*mib), uint64(c.rt.Scale(10_000))
	}
}

// Raft is the Log that is used if Config has none. See package raft.
func Raft(c LogConfig) (replog.Protocol, error) {
	config := raft.Config{Voters: c.Nodes, PreVote: true, CheckQuorum: true, ElectionTimeout: c.ElectionTimeout, Quiet: c.Quiet}
	c.shrink(&config.MaxMessageBytes, &config.MaxInflightBytes, &config.ChunkBytes, &config.TrailingEntries)
	if c.Join {
		config.Voters, config.Join = nil, nonce(c.rt)
	} else if c.Repaired {
		config.Join = nonce(c.rt)
	}
	if c.Leases {
		lease, drift := c.lease()
		return raft.NewLeased(config, lease, drift)
	}
	return raft.New(config)
}

// MultiPaxos runs on package multipaxos instead of Raft.
func MultiPaxos(c LogConfig) (replog.Protocol, error) {
	if c.Quiet {
		return nil, errors.New("replicated: configuration: Quiet is set for Multi-Paxos, expected it only for Raft")
	}
	nodes, err := quorum.Majority(c.Nodes...)
	if err != nil {
		return nil, err
	}
	config := multipaxos.Config{Nodes: nodes, ElectionTimeout: c.ElectionTimeout}
	if c.Join {
		config = multipaxos.Config{Join: nonce(c.rt), ElectionTimeout: c.ElectionTimeout}
	} else if c.Repaired {
		config.Join = nonce(c.rt)
	}
	c.shrink(&config.MaxMessageBytes, &config.MaxInflightBytes, &config.ChunkBytes, &config.TrailingEntries)
	if c.Leases {
		lease, drift := c.lease()
		return multipaxos.NewLeased(config, lease, drift)
	}
	return multipaxos.New(config)
}

// logs are the logs of this module, by their names.
var logs = []struct {
	name string
	log  Log
}{{"raft", Raft}, {"multipaxos", MultiPaxos}}

// settings returns the text that nodes compare in the handshake. Nodes of
// different versions must produce the same bytes, or they refuse each other.
func (c *Config) settings(log replog.Protocol) string {
	name := handshakeName(log.Codec())
	if _, clocked := log.(machine.Clocked); clocked {
		return fmt.Sprintf("log %s, leases for an election timeout of %v", name, c.ElectionTimeout)
	}
	return "log " + name
}

// handshakeName returns the name of a log in the handshake. The names of this
// module's logs are part of the wire format. A log from another module is named
// after the package of its codec, as released nodes that run it expect.
func handshakeName(codec machine.Codec) string {
	switch codec.(type) {
	case raft.Codec:
		return "raft"
	case multipaxos.Codec:
		return "multipaxos"
	case vr.Codec:
		return "vr"
	}
	name, _, _ := strings.Cut(strings.TrimPrefix(fmt.Sprintf("%T", codec), "*"), ".")
	return name
}

// explain returns why the data of an application cannot be read. They may be those
// of another log.
func (s *Server) explain(group uint64, err error) error {
	for _, l := range logs {
		log, wrong := l.log(new(Config).logConfig(s.host.Identity()))
		if wrong != nil {
			continue
		}
		if _, wrong = s.host.Recover(host.GroupConfig{ID: group, Protocol: log, Codec: log.Codec()}); wrong == nil {
			return fmt.Errorf("replicated: the data folder is that of a node on %s, expected one on the log of Config.Log: %w", l.name, err)
		}
	}
	return err
}

// LogNamed returns the Log that has a name: "raft" or "multipaxos".
func LogNamed(name string) (Log, error) {
	for _, l := range logs {
		if l.name == name {
			return l.log, nil
		}
	}
	return nil, fmt.Errorf("replicated: there is no log %q, expected raft or multipaxos", name)
}
