// Package group runs a causally consistent key-value store, for applications.
// Every node serves reads and writes, even while partitioned, and makes a write
// visible only after the writes it depends on.
//
//	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: "data", Listen: ":7001", Peers: peers, TLS: tls})
//	store, err := group.Start(h, group.Config{})
//
//	ctx = kv.WithSession(ctx, session)
//	err = store.Write(ctx, kv.Write{Key: "k", Value: "v", Blind: true})
//	siblings, err := store.Read(ctx, "k") // sees the write on any node
//	err = h.Close()
//
// [Store] implements [kv.Weak]. A write returns once it is durable on the local
// node. A read is a map lookup under a lock and does not wait for the disk.
//
// Every node holds all keys in memory. If a node loses its disk, writes that
// had not reached another node are lost. See [docs/internals/causal.md].
//
// [docs/internals/causal.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/causal.md
package group

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// Config configures one store on a host. The zero value selects the defaults.
type Config struct {
	// ID is the group ID on the host. It must be the same on all nodes.
	ID uint64
	// Nodes lists the nodes of the store; nil means the nodes in the host's
	// Identity. The list need not include this node.
	Nodes []machine.NodeID
	// Logger receives warnings for operators; nil means slog.Default().
	Logger *slog.Logger
	// The remaining fields are documented in [causal.Config].
	Interval, Patience                time.Duration
	MessageBytes, LogBytes, HoldBytes int
}

// plannedPeers is the number of peers up to which timers are never stretched.
const plannedPeers = 8

// Start starts the store on h, recovering any stored state.
func Start(h *host.Host, c Config) (_ *Store, err error) {
	defer func() { err = h.Retract(err) }()
	if c.Nodes == nil {
		c.Nodes = h.Identity().Nodes
	}
	s := &Store{rt: sched.Of(h), id: h.Identity().Node, number: c.ID, planned: max(len(c.Nodes)-1, plannedPeers)}
	s.host, s.logger, s.receipts.self = h, cmp.Or(c.Logger, slog.Default()).With("group", c.ID), uint64(s.id)
	n := &node{store: s}
	p, err := causal.NewProtocol(causal.Config{
		Nodes: c.Nodes, Interval: c.Interval, Patience: c.Patience, MessageBytes: c.MessageBytes, LogBytes: c.LogBytes, HoldBytes: c.HoldBytes,
		SkipSilent: true, Observer: n,
	})
	if err != nil {
		return nil, err
	}
	_, s.patience = p.Timeout(causal.Timer{Action: causal.ActionGiveUp})
	if s.group, err = h.Recover(host.GroupConfig{ID: c.ID, Protocol: p, Codec: &s.receipts}); err != nil {
		return nil, err
	}
	s.group.StretchTimers(n.stretch)
	s.runner = host.NewRunner(s.group, maxPending)
	s.writes = admission.ForWrites(h, s.group, 0)
	if err := s.group.Start(n); err != nil {
		return nil, err
	}
	peers := map[machine.NodeID]string{}
	for _, id := range c.Nodes {
		peers[id] = ""
	}
	s.usePeers(peers)
	return s, nil
}

// SetPeers replaces Config.Nodes until the node restarts. The addresses may be
// ""; a host configured as Dynamic uses them to reach the peers. Nodes need not
// update their lists at the same time. If the node gets more than 8 peers, and
// more than it started with, its timers grow in proportion.
func (s *Store) SetPeers(ctx context.Context, peers map[machine.NodeID]string) error {
	if _, err := s.runner.Do(ctx, host.Request{Op: causal.SetPeers{Nodes: slices.Sorted(maps.Keys(peers))}}); err != nil {
		return fmt.Errorf("causal: set the peers of node %d: %w", s.id, err)
	}
	s.usePeers(peers)
	s.stretch.Store(int64((len(peers)-2)/s.planned + 1))
	return nil
}

func (s *Store) usePeers(peers map[machine.NodeID]string) {
	s.group.SetPeers(peers)
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(peers)), func(id machine.NodeID) bool { return id == s.id })
	s.others.Store(&others)
}

// Close stops the store. Its data stays on the host.
func (s *Store) Close() { s.group.Close() }
