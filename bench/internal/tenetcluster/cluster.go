// Package tenetcluster runs three nodes of package replicated, for Tenet's own
// tests and benchmarks.
package tenetcluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"github.com/tenet-go/tenet/bench/internal/drive"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// Cluster is a running cluster. App is the state machine of its Leader.
type Cluster[A rsm.StateMachine] struct {
	Leader *replicated.Node
	App    A
	nodes  []*replicated.Node
	// configs has the settings of each of the nodes.
	configs []replicated.Config
}

// Start starts the nodes in dir, on loopback addresses that it gets from
// addresses, and waits for a leader.
func Start[A rsm.StateMachine](ctx context.Context, dir string, addresses func(int) ([]string, error), newApp func() A) (*Cluster[A], error) {
	return StartWith(ctx, func(*replicated.Config) {}, dir, addresses, newApp)
}

// StartWith is like Start, and lets configure change the settings of each node.
func StartWith[A rsm.StateMachine](
	ctx context.Context, configure func(*replicated.Config), dir string, addresses func(int) ([]string, error), newApp func() A,
) (*Cluster[A], error) {
	listen, err := addresses(3)
	if err != nil {
		return nil, err
	}
	peers := replicated.Peers{1: listen[0], 2: listen[1], 3: listen[2]}
	c, apps := &Cluster[A]{}, []A{newApp(), newApp(), newApp()}
	for i, id := range peers.IDs() {
		config := replicated.Config{ID: id, Dir: filepath.Join(dir, fmt.Sprint(id)), Peers: peers, Logger: slog.New(slog.DiscardHandler)}
		configure(&config)
		node, err := replicated.Start(ctx, apps[i], config)
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		c.nodes = append(c.nodes, node)
		c.configs = append(c.configs, config)
	}
	i, err := drive.Leader(ctx, c.nodes, func(n *replicated.Node) bool {
		status, err := n.Status()
		return err == nil && status.Role == "leader"
	})
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	c.Leader, c.App = c.nodes[i], apps[i]
	return c, nil
}

// StopFollower stops a follower. restart starts it again with an empty application.
func (c *Cluster[A]) StopFollower(ctx context.Context) (restart func(app A) (*replicated.Node, error), err error) {
	i := (slices.Index(c.nodes, c.Leader) + 1) % len(c.nodes)
	restart = func(app A) (*replicated.Node, error) {
		node, err := replicated.Start(ctx, app, c.configs[i])
		if err == nil {
			c.nodes[i] = node
		}
		return node, err
	}
	return restart, c.nodes[i].Close(ctx)
}

// Close stops all nodes concurrently.
func (c *Cluster[A]) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	return drive.Together(context.Background(), len(c.nodes), func(_ context.Context, i int) error { return c.nodes[i].Close(ctx) })
}

// Stop is like Close, but does not wait for a transfer of leadership. That takes an
// election timeout, because no node is left to take over.
func (c *Cluster[A]) Stop() error {
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	return drive.Together(context.Background(), len(c.nodes), func(_ context.Context, i int) error {
		err := c.nodes[i].Close(ctx)
		if errors.Is(err, context.DeadlineExceeded) {
			return nil // the node has stopped nevertheless
		}
		return err
	})
}
