package replicated

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
)

// ErrNoCluster means that a node is empty, and has waited for its cluster in vain. See [Init].
var ErrNoCluster = host.ErrNoCluster

// Creation is the result of [Init].
type Creation = host.Creation

// Init creates a cluster, as "tenet node init" does. address is that of an initial member, or
// of a founder if the nodes have names. They may run any service with peers, except bft and
// gossip. With TLS, the call needs the role admin.
//
// All initial members must run, and answer that they are empty. Init waits for that until ctx
// ends, and returns when all have stored the cluster. If the node has a cluster already, Init
// changes nothing, and sets Creation.Existed. It is safe to interrupt, and to run twice at once.
//
// Call it once for a deployment, and never in start-up code: that runs again when the volumes
// are not mounted, and would then create a second, empty cluster.
func Init(ctx context.Context, address string, c ClientConfig) (Creation, error) {
	c.complete()
	result, err := creation.Init(ctx, sched.Of(c.Network), func(request creation.Request) (creation.Response, error) {
		conn, err := c.dial(ctx, address, func(uint64) string { return creation.Kind })
		if errors.Is(err, transport.OtherCluster) || errors.Is(err, transport.WrongRole) || errors.Is(err, transport.NoCommonVersion) {
			return creation.Response{Obstacle: err.Error(), IsLasting: true}, nil
		}
		if err != nil {
			return creation.Response{}, err
		}
		return creation.Call(ctx, conn, request)
	})
	if err != nil {
		return Creation{}, fmt.Errorf("replicated: create the cluster through the node at %s: %w", address, err)
	}
	return Creation(result), nil
}

// SetCreation is for Tenet's own services.
func (c *Config) SetCreation(_ private.Key, rule creation.Rule) { c.creation = rule }

// NeedInit is for Tenet's own services. It keeps the node from creating a cluster just because
// its addresses for peers are on loopback.
func (c *Config) NeedInit(private.Key) {
	if c.creation.Mode == creation.Default {
		c.creation.Mode = creation.ByCommand
	}
}

// waiting returns why the node has no cluster, or nil.
func (n *Node) waiting() error { return n.host.Internal(private.Key{}).Waiting() }

// awaitServing returns when the node may serve calls.
func (n *Node) awaitServing(ctx context.Context) error {
	if err := n.awaitCluster(ctx); err != nil {
		return err
	}
	return n.renumberGate.Await(ctx)
}

// awaitCluster returns at once, unless the node is empty.
func (n *Node) awaitCluster(ctx context.Context) error {
	err := n.group.AwaitCluster(ctx)
	if err != nil && n.Err() != nil {
		return n.Err()
	}
	return err
}
