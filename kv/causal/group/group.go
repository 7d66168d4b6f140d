// Package group runs a node of package causal on a host: a store that reads and
// writes while it is cut off, and never shows a write without those before it.
//
//	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: "data", Listen: ":7001", Peers: peers})
//	store, err := group.Start(h, group.Config{})
//	ctx = kv.WithSession(ctx, session)
//	err = store.Write(ctx, kv.Write{Key: "k", Value: "v", Blind: true}) // returns when it is on this node's disk
//	siblings, err := store.Read(ctx, "k")                               // has it at any node
//	err = h.Close()
//
// A [Store] is a kv.Weak. Reads take a lock and look into a map. They wait neither
// for the disk nor for the goroutine of the group.
//
//   - group.go: [Start], and the peers; store.go: reads and writes
//   - context.go: the context of siblings, as text
//   - handover.go: waiting for the writes of nodes that leave
//   - node.go: what runs in the goroutine of the group
package group

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// Config describes one store of a host. The zero Config has the defaults.
type Config struct {
	// ID is the number of the group on the host, the same at all nodes.
	ID uint64
	// Nodes are the nodes that keep the store, nil for those of the host's
	// Identity. This node need not be among them.
	Nodes []machine.NodeID
	// The other fields are those of causal.Config.
	Interval, Patience                time.Duration
	MessageBytes, LogBytes, HoldBytes int
}

// Start starts the node, from the data that the host has of it.
func Start(h *host.Host, c Config) (_ *Store, err error) {
	defer func() { err = h.Retract(err) }()
	if c.Nodes == nil {
		c.Nodes = h.Identity().Nodes
	}
	s := &Store{rt: sched.Of(h), id: h.Identity().Node}
	n := &node{store: s}
	p, err := causal.NewProtocol(causal.Config{
		Nodes: c.Nodes, Interval: c.Interval, Patience: c.Patience, MessageBytes: c.MessageBytes, LogBytes: c.LogBytes, HoldBytes: c.HoldBytes,
		SkipSilent: true, Observer: n,
	})
	if err != nil {
		return nil, err
	}
	_, s.patience = p.Timeout(causal.Timer{Action: causal.ActionGiveUp})
	if s.group, err = h.Recover(host.GroupConfig{ID: c.ID, Protocol: p, Codec: causal.Codec{}}); err != nil {
		return nil, err
	}
	s.runner = host.NewRunner(s.group, maxPending)
	if err := s.group.Start(n); err != nil {
		return nil, err
	}
	peers := map[machine.NodeID]string{}
	for _, id := range c.Nodes {
		peers[id] = ""
	}
	s.group.SetPeers(peers)
	return s, nil
}

// SetPeers replaces Config.Nodes, until the node starts again. The addresses are
// for a host that is Dynamic, and may be "". Nodes need not change their lists at
// the same time.
func (s *Store) SetPeers(ctx context.Context, peers map[machine.NodeID]string) error {
	if _, err := s.runner.Do(ctx, host.Request{Op: causal.SetPeers{Nodes: slices.Sorted(maps.Keys(peers))}}); err != nil {
		return fmt.Errorf("causal: set the peers of node %d: %w", s.id, err)
	}
	s.group.SetPeers(peers)
	return nil
}

// Close stops the node. Its data stay on the host.
func (s *Store) Close() { s.group.Close() }
