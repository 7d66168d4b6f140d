package tenet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	counter "github.com/tenet-go/tenet/counter/group"
	counters "github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/detector"
	membership "github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
	commit "github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// StartCounter starts a node of a single counter that accepts increments during
// partitions. To add or replace a node, restart the others with the new Peers.
// ctx applies only to the start.
//
// Most applications want [StartCounters], which runs many counters by name.
// Choose StartCounter for one bounded counter that an isolated node must be
// able to decrement.
func StartCounter(ctx context.Context, node Config, c counter.Config) (*counter.Counter, error) {
	if err := check("counter", node, fixedFields); err != nil {
		return nil, err
	}
	config := hostConfig("counter", c.ID, node)
	config.MembersChange = true
	c.Logger = cmp.Or(c.Logger, node.Logger)
	return start(ctx, config, counter.Start, c)
}

// StartCounters starts a node of a group of counters by name. To add a node,
// start it with Join and call AddMember at a member. ctx applies only to the
// start.
//
// Choose it for likes, stock and rate limits, even if you need only one
// counter. Each update of a bounded counter needs one other node. If an
// isolated node must be able to decrement, use [StartCounter], which runs a
// single counter.
func StartCounters(ctx context.Context, node Config, c counters.Config) (*counters.Counters, error) {
	c.Logger = cmp.Or(c.Logger, node.Logger)
	return startDynamic(ctx, "counter/named", c.ID, node, counters.Start, c)
}

// StartCausal starts a node of a causally consistent store. To add a node, start
// it with Join and call SetPeers at every node. ctx applies only to the start.
func StartCausal(ctx context.Context, node Config, c causal.Config) (*causal.Store, error) {
	c.Logger = cmp.Or(c.Logger, node.Logger)
	return startDynamic(ctx, "kv/causal", c.ID, node, causal.Start, c)
}

// StartEventual starts a node of an eventually consistent store. To add a node,
// start it with Join and call Change at a node of the ring. ctx applies only to
// the start.
func StartEventual(ctx context.Context, node Config, c eventual.Config) (*eventual.Store, error) {
	c.Logger = cmp.Or(c.Logger, node.Logger)
	return startDynamic(ctx, "kv/eventual", c.ID, node, eventual.Start, c)
}

// StartRegister starts a node of a linearizable register. c.Nodes defaults to a
// majority of the cluster's initial nodes. To add a node, start it with Join and
// call Move. ctx applies only to the start.
//
// A new node does not vote until you call [register.Register.Join], once.
// StartRegister cannot do that for you, because a node that has lost its data
// looks like a new one.
func StartRegister[T any](ctx context.Context, node Config, c register.Config) (*register.Register[T], error) {
	return startDynamic(ctx, "paxos/register", c.Group, node, func(h *host.Host, c register.Config) (_ *register.Register[T], err error) {
		if id := h.Identity(); len(c.Nodes.Members()) == 0 && !id.Joined() {
			if c.Nodes, err = quorum.Majority(id.Nodes...); err != nil {
				return nil, h.Retract(fmt.Errorf("tenet: configuration of paxos/register: %w", err))
			}
		}
		return register.Open[T](h, c)
	}, c)
}

// StartCommit starts a node of Paxos Commit, with the resource manager c.Manager.
// The set of nodes is fixed. ctx applies only to the start.
func StartCommit(ctx context.Context, node Config, c commit.Config) (*commit.Node, error) {
	if err := check("paxoscommit", node, fixedFields); err != nil {
		return nil, err
	}
	return start(ctx, hostConfig("paxoscommit", c.ID, node), commit.Start, c)
}

// StartDetector starts a member of a failure detection group. The first members
// are the Peers. With Join, the other nodes in Peers are only seeds, from which
// this node fetches the member list. Without Join, a member accepts only its
// Peers, so start the first members of a group that will grow with
// [membership.Join] and Config.Address. An empty Cluster means "detector". ctx
// applies only to the start.
func StartDetector(ctx context.Context, node Config, c detector.Config) (*membership.Detector, error) {
	if err := errors.Join(ctx.Err(), check("detector", node, detectorFields)); err != nil {
		return nil, err
	}
	var seeds []string
	if node.Join {
		for _, id := range slices.Sorted(maps.Keys(node.Peers)) {
			if id != node.ID && len(seeds) < membership.MaxSeeds {
				seeds = append(seeds, node.Peers[id])
			}
		}
		if len(seeds) == 0 {
			return nil, errors.New("tenet: configuration of detector: Join is set, but Peers has no other node: add a running member")
		}
		node.Peers = Peers{node.ID: node.Peers[node.ID]}
	}
	return membership.Join(membership.Config{
		ID: node.ID, Dir: node.Dir, Folder: node.Folder, Listen: node.Listen, Peers: node.Peers, Seeds: seeds,
		Group: node.Cluster, TLS: node.TLS, Insecure: node.Insecure, Network: node.Network, Logger: node.Logger, Detection: c,
	})
}

// startDynamic starts a service whose nodes change while it runs.
func startDynamic[C, S any](ctx context.Context, service string, group uint64, node Config, run func(*host.Host, C) (*S, error), c C) (*S, error) {
	if err := check(service, node, dynamicFields); err != nil {
		return nil, err
	}
	config := hostConfig(service, group, node)
	config.Dynamic = true
	return start(ctx, config, run, c)
}

// start opens a host and runs a service on it.
func start[C, S any](ctx context.Context, config host.Config, run func(*host.Host, C) (*S, error), c C) (*S, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	h, err := host.OpenWithin(ctx, private.Key{}, config)
	if err != nil {
		return nil, err
	}
	s, err := run(h, c)
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return s, nil
}
