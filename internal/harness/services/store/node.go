package store

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	kvclient "github.com/tenet-go/tenet/kv/client"
	kvcluster "github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// api is how the workload uses a store.
type api interface {
	kv.Mixed
	transactor
}

// transactor is what all stores and their clients have.
type transactor interface {
	Txn(context.Context, func(*kv.Txn) error) error
	View(context.Context, func(*kv.Txn) error) error
	Lease(context.Context, time.Duration) (*kvclient.Lease, error)
	Close(context.Context) error
}

// administrator is what a node and a client of package kv/cluster have besides.
type administrator interface {
	Members(context.Context) ([]kvcluster.Member, error)
	Backup(context.Context, io.Writer) (kvcluster.BackupInfo, error)
}

// strongOnly makes an api of a store without weak keys.
type strongOnly struct{ *client.Store }

func (strongOnly) Weak(kv.Consistency) kv.Weak { return nil }

func (s strongOnly) Get(ctx context.Context, get kv.Op, age time.Duration) (kv.Answer, error) {
	return s.Strong().Get(ctx, get, age)
}

// handle is the store in one process. It is a service.Node or a service.Remote.
type handle struct {
	process *service.Process
	api     api
	shards  *client.Store
	// node is set in a node of package kv/cluster, and server in any other node.
	node   *kvcluster.Store
	server *replicated.Server
}

// handleOf is for a client that has Local.
func handleOf(c *service.Client) *handle { return c.Local.(*handle) }

func (v variant) config(p *service.Process) kvcluster.Config {
	s := p.Settings
	c := kvcluster.Config{Config: service.NodeConfig(p.Config), Splits: splitsOf(s), TxnTimeout: s.Duration("txn-timeout"), ReplicationFactor: v.factor}
	if v.factor > 0 {
		c.Region, c.LeaderRegion, c.ShardBytes = regionOf(s, p.Config.ID), regionOf(s, 1), int64(v.shardBytes(s))
	}
	if v.sloppy {
		c.Eventual.Replicas, c.Eventual.Sloppy = 1, true
	}
	return c
}

func (v variant) start(p *service.Process) (service.Node, error) {
	ctx, cancel := p.Starting()
	defer cancel()
	c := v.config(p)
	c.Network = tapped(p)
	if v.mixed {
		c.Logger = slog.New(warnings{c.Logger.Handler(), p})
		node, err := kvcluster.Start(ctx, c)
		if err != nil {
			return nil, err
		}
		return &handle{process: p, api: node, shards: node.Shards(), node: node}, nil
	}
	server, err := replicated.Open(c.Config)
	if err != nil {
		return nil, err
	}
	placement := client.Placement{ReplicationFactor: v.factor, ShardBytes: c.ShardBytes}
	shards, err := client.Start(ctx, server, client.Config{Splits: c.Splits, Timeout: c.TxnTimeout, Placement: placement})
	if err != nil {
		return nil, errors.Join(err, server.Close())
	}
	return &handle{process: p, api: strongOnly{shards}, shards: shards, server: server}, nil
}

func clientConfig(p *service.Process) replicated.ClientConfig {
	return replicated.ClientConfig{Network: tapped(p)}
}

func (v variant) dial(ctx context.Context, p *service.Process) (service.Remote, error) {
	if v.mixed {
		remote, err := kvcluster.Dial(ctx, p.Addresses(), clientConfig(p))
		if err != nil {
			return nil, err
		}
		return &handle{process: p, api: remote, shards: remote.Shards()}, nil
	}
	shards, err := client.Dial(ctx, p.Addresses(), clientConfig(p))
	if err != nil {
		return nil, err
	}
	return &handle{process: p, api: strongOnly{shards}, shards: shards}, nil
}

func (h *handle) Close() error {
	ctx, cancel := h.process.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return h.api.Close(ctx)
}

func (h *handle) Shutdown(ctx context.Context) error {
	if h.node == nil {
		return errors.Join(h.shards.Shutdown(ctx), h.server.Close())
	}
	if err := h.node.Shutdown(ctx); err != nil {
		return err
	}
	if h.node.Wait(context.Background()) == nil {
		return errors.New("after Shutdown, Wait does not return why the node has stopped")
	}
	return nil
}

func (h *handle) Done() <-chan struct{} {
	if h.node == nil {
		return h.shards.Done()
	}
	return h.node.Done()
}

func (h *handle) Err() error {
	if h.node == nil {
		return h.shards.Err()
	}
	return h.node.Err()
}

func (h *handle) Health(ctx context.Context) error {
	if h.node != nil {
		return errors.Join(h.node.Ready(ctx), service.Healthy(h.node.Health(ctx)))
	}
	return service.LogHealth(ctx, h.shards.Nodes()...)
}

// Groups returns the groups that last as long as the node.
func (h *handle) Groups() []*replicated.Node {
	if _, placed := h.process.Settings["shard-bytes"]; placed {
		return h.shards.Nodes()[:1]
	}
	return h.shards.Nodes()
}

// abandoned is the event that the store has warned its operator: it removes a
// node that does not respond, with the writes that only this node has.
type abandoned struct{ Node machine.NodeID }

// warnings reports that event from a node's log.
type warnings struct {
	slog.Handler
	process *service.Process
}

func (w warnings) Enabled(ctx context.Context, level slog.Level) bool {
	return level == slog.LevelWarn || w.Handler.Enabled(ctx, level)
}

func (w warnings) WithAttrs(attrs []slog.Attr) slog.Handler {
	return warnings{w.Handler.WithAttrs(attrs), w.process}
}

func (w warnings) Handle(ctx context.Context, r slog.Record) error {
	if strings.HasPrefix(r.Message, "removing a node that does not respond") {
		for a := range r.Attrs {
			if a.Key == "removed" {
				w.process.Report(abandoned{a.Value.Any().(machine.NodeID)})
			}
		}
	}
	return w.Handler.Handle(ctx, r)
}
