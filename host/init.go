package host

import (
	"context"
	"fmt"
	"net"

	"github.com/tenet-go/tenet/host/internal/lobby"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
)

// ErrNoCluster means that the node's data directory is empty, and that it has waited for its
// cluster in vain. The error's text asks whether the volume is mounted, and then says how to
// rejoin a cluster, and how to create one.
var ErrNoCluster = creation.ErrNoCluster

// Creation is the result of an init.
type Creation struct {
	// ClusterID is the ID of the cluster. It is "" if the cluster has existed, and its
	// members have not agreed on one yet.
	ClusterID string
	// Existed means that the init has changed nothing, because the node had a cluster.
	Existed bool
}

// Init creates the cluster of the nodes in Config.Peers. All of them must run, and answer
// that they are empty. It waits for that until ctx ends, and returns when all have stored the
// cluster. It is safe to interrupt, to repeat, and to call on several nodes at once.
//
// Call it once for a deployment, and never in start-up code: that runs again when the volumes
// are not mounted, and would then create a second, empty cluster.
func (h *Host) Init(ctx context.Context) (Creation, error) {
	result, err := creation.Init(ctx, h.rt, func(request creation.Request) (creation.Response, error) {
		if err := h.Err(); err != nil {
			return creation.Response{Obstacle: err.Error(), IsLasting: true}, nil
		}
		return h.lobby.Handle(ctx, request), nil
	})
	if err != nil {
		return Creation{}, fmt.Errorf("host: create the cluster: %w", err)
	}
	return Creation(result), nil
}

// AwaitCluster returns nil once the node has a cluster, which it has at once unless its data
// directory was empty. Until then its machines get no input, so what [Group.Look] shows is
// no data of the cluster. If ctx ends first, the error also matches ErrNoCluster.
func (h *Host) AwaitCluster(ctx context.Context) error { return h.awaitCluster(ctx, nil) }

// awaitCluster is AwaitCluster that also ends when a group stops, unless g is nil.
func (h *Host) awaitCluster(ctx context.Context, g *Group) error {
	if !h.lobby.IsWaiting() {
		return nil
	}
	stopped, cause := h.Done(), h.Err
	if g != nil {
		stopped, cause = g.Stopped(), g.Err
	}
	select {
	case <-sched.Case(h.rt, h.lobby.Left()):
		return nil
	case <-sched.Case(h.rt, stopped):
		return cause()
	case <-sched.Wait(h.rt, ctx.Done()):
		return h.explainWait(outcome.ContextErr(ctx))
	}
}

// AwaitCluster is [Host.AwaitCluster], and also ends when the group stops.
func (g *Group) AwaitCluster(ctx context.Context) error { return g.host.awaitCluster(ctx, g) }

// explainWait adds to the error of a call that the node has no cluster, if that is so.
func (h *Host) explainWait(err error) error {
	if why := h.lobby.Waiting(); why != nil {
		return fmt.Errorf("%w: %w", err, why)
	}
	return err
}

// SetCreation is for Tenet's own services.
func (c *Config) SetCreation(_ private.Key, rule creation.Rule) { c.creation = rule }

// rule returns how an empty node gets its cluster.
func (c *Config) rule() creation.Rule {
	// The first cannot take its peers' word that they are empty, and the second has no
	// list of initial members.
	if c.Byzantine || c.AnyPeer {
		return creation.Rule{Mode: creation.AtOnce}
	}
	return c.creation
}

// selfCreates reports whether an empty node needs no command.
func (c *Config) selfCreates() bool {
	addresses := []string{c.Listen}
	for id, address := range c.Peers {
		// The node's own entry counts only if it is advertised.
		if id != c.ID || c.Dynamic {
			addresses = append(addresses, address)
		}
	}
	return c.rule().SelfCreates(c.Network, addresses...)
}

func (h *Host) wireLobby(selfCreates bool) {
	c := &h.config
	client := c.surveyClient()
	client.AcceptsEmpty = true
	h.lobby = lobby.New(h.rt, lobby.Config{
		Node:           c.node(),
		Rule:           c.rule(),
		SelfCreates:    selfCreates,
		Dir:            h.dir,
		Identity:       h.identity,
		Stored:         h.storedIdentity,
		Client:         client,
		Life:           h.life,
		Logger:         c.Logger,
		Describe:       h.describe,
		SetDirectories: h.directoryIDs.Replace,
		CheckProgress:  h.checkProgress,
	})
}

// serveInit responds to "tenet node init".
func (h *Host) serveInit(conn net.Conn) {
	refusal := h.config.TLS.RequireAdmin(conn, h.config.Cluster)
	creation.Serve(h.rt, conn, refusal, func(request creation.Request) creation.Response {
		return h.lobby.Handle(h.life.Context(), request)
	})
}

// The following methods tell the transport about the node's cluster.

func (r receiver) ClusterID() string           { return r.host.lobby.ClusterID() }
func (r receiver) Waiting() error              { return r.host.lobby.Waiting() }
func (r receiver) HasCluster() <-chan struct{} { return r.host.lobby.Left() }

// ServesWhileWaiting keeps out release 7, which would take the node for a member.
func (receiver) ServesWhileWaiting(_ string, isRelease7 bool) bool { return !isRelease7 }
