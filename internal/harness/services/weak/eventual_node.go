package weak

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// EventualDescription is package kv/eventual/group. It checks convergence without a
// lost write, also while the ring changes. With majorities, a read must also reflect
// all that was acknowledged or read before it began.
var EventualDescription = &service.Description{
	Name: "eventual",
	Settings: []service.Setting{
		service.Tuning("quorums", "majority majority majority sloppy one sloppy-one"), service.Tuning("replicas", "3 3 3 1 2 5"), service.Tuning("partitions", "8 1 32"),
		service.Nodes("3 3 3 3 3 1 2 4 4 4 4 4 4 5 5"), // often more than the replicas
	},
	Membership: service.Agreed, Start: startEventual, New: newEventualWorkload,
	Mistakes: []func(*service.Process){
		func(p *service.Process) { p.Settings["partitions"] = "7" },
		func(p *service.Process) {
			if eventualConfig(p.Settings).Sloppy {
				p.Settings["quorums"] = "majority"
			} else {
				p.Settings["quorums"] = "sloppy-one"
			}
			p.Settings[otherQuorums] = "on"
		},
	},
	API: []any{(*group.Store)(nil)},
}

func eventualConfig(s service.Settings) group.Config {
	election, quorums := s.Duration("election-timeout"), s.Setting("quorums")
	c := group.Config{
		Replicas: min(s.Int("replicas"), s.Int("nodes")), Partitions: s.Int("partitions"), Sloppy: strings.HasPrefix(quorums, "sloppy"),
		Interval: election, Heartbeat: election / 3, Timeout: 2 * election,
	}
	if scenario := s["scenario"]; scenario == "deaths" || scenario == "operators" { // which end with 3 members
		c.Replicas = min(c.Replicas, 3)
	}
	if strings.HasSuffix(quorums, "one") {
		c.ReadQuorum, c.WriteQuorum = 1, 1
	}
	return c
}

// layout is a configuration with its defaults.
type layout struct {
	config group.Config
	// quorum is the size of both quorums.
	replicas, quorum int
}

func layoutOf(s service.Settings) layout {
	c := eventualConfig(s)
	replicas := cmp.Or(c.Replicas, min(3, s.Int("nodes")))
	return layout{c, replicas, cmp.Or(c.WriteQuorum, replicas/2+1)}
}

// overlap reports whether each read quorum meets each write quorum.
func (l layout) overlap() bool { return !l.config.Sloppy && l.config.WriteQuorum == 0 }

// place returns the ring of some nodes.
func place(s service.Settings, nodes []machine.NodeID) *ring.Ring {
	c := eventualConfig(s)
	r, err := ring.New(ring.Config{Nodes: ringNodes(nodes), Replicas: min(c.Replicas, len(nodes)), Partitions: c.Partitions})
	if err != nil {
		panic(err) // the settings are valid
	}
	return r
}

func ringNodes(ids []machine.NodeID) (nodes []ring.Node) {
	for _, id := range ids {
		nodes = append(nodes, ring.Node{ID: id})
	}
	return nodes
}

type eventualNode struct {
	*group.Store
	host *host.Host
}

func startEventual(p *service.Process) (service.Node, error) {
	dissents := p.Settings[otherQuorums] == "on"
	if dissents {
		// Unless it misses some writes, a read with too small a quorum is almost always right.
		p.Sleep(2 * time.Second)
	}
	if p.Settings["scenario"] == "wrong-disk" {
		p.Report(starting{dissents})
	}
	c := eventualConfig(p.Settings)
	c.Logger = p.Config.Logger
	return onHost(p, func(h *host.Host) (service.Node, error) {
		store, err := group.Start(h, c)
		return eventualNode{store, h}, err
	})
}

func (n eventualNode) Health(ctx context.Context) error {
	return service.Healthy(n.Store.Health(ctx))
}

func (n eventualNode) Shutdown(ctx context.Context) error {
	defer n.Close()
	err := n.Store.Shutdown(ctx)
	return cmp.Or(refusesCalls(n.Store, n.Err()), err)
}

// State is what a node of the eventual store reports about itself.
type State struct {
	group.Status
	InRing, HasLeft bool
}

// Status returns the state of a node of the eventual store.
var Status = service.NewOp("eventual.Status", func(ctx context.Context, n eventualNode, _ service.None) (State, error) {
	status, statusErr := n.Status(ctx)
	left, leftErr := n.HasLeft(ctx)
	inRing := n.InRing()
	for _, member := range status.Nodes { // the ring that needs no wait must be the same
		inRing = inRing && n.RingHas(member.ID)
	}
	return State{status, inRing, left}, cmp.Or(statusErr, leftErr)
})

var (
	strictRead = newOp("eventual.StrictRead", func(ctx context.Context, n eventualNode, q kv.Write, r *Response) (err error) {
		r.Siblings, err = n.StrictRead(ctx, q.Key)
		return err
	})
	strictKeys = newOp("eventual.StrictKeys", func(ctx context.Context, n eventualNode, q kv.Write, r *Response) (err error) {
		r.Keys, err = n.StrictKeys(ctx, q.Key)
		return err
	})
	// backlog returns the bytes in the node's send queues.
	backlog = service.NewOp("eventual.backlog", func(_ context.Context, n eventualNode, _ service.None) (bytes int, _ error) {
		for _, peer := range n.host.Peers() {
			bytes += peer.Queued
		}
		return bytes, nil
	})
	changeRing = service.NewOp("eventual.Change", func(ctx context.Context, n eventualNode, nodes []machine.NodeID) (service.None, error) {
		return service.None{}, n.Change(ctx, ringNodes(nodes))
	})
)
