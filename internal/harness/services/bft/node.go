// Package bft describes package bft/group to the drivers, for Tenet's own tests.
// The last f nodes may be faulty from start to end. It checks that calls are
// linearizable and applied once, and that only faulty nodes are accused.
//
// Its step rules check quorums, that votes are durable, and that snapshots at
// equal heights are equal.
//
// A faulty node may lie, or run as twins. The others must make progress beside
// it.
package bft

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// Hooks wrap the network of a node or a client. They come from package grouptest,
// since they need the internals of package group.
type Hooks struct {
	// Prepare caches signatures, and replaces TLS in the simulator.
	Prepare func(transport.Network) transport.Network
	// Liar makes a node lie. Each bit of lies selects a kind.
	Liar func(network transport.Network, lies uint8) transport.Network
}

func (h Hooks) describe() *service.Description {
	return &service.Description{
		Name: "bft",
		Settings: []service.Setting{
			service.Choice("nodes", "4 4 4 4 4 4 4 7"),
			service.Choice("faulty", "none liar liar liar picky-liar picky-liar twins twins twins lying-twins"),
			service.Tuning("checkpoint-blocks", "4 4 1 2 16"),
			service.Choice("think", "600ms 600ms 600ms 200ms"),
			service.Choice("batcher", "off on"),
			service.Choice("extremes", "off off off off on"), // calls of the largest sizes
		},
		MinNodes: 4, DialsAll: true,
		Start: func(p *service.Process) (service.Node, error) { return h.start(p, p.Config.Network) },
		Dial:  func(_ context.Context, p *service.Process) (service.Remote, error) { return h.connect(p) },
		Mistakes: []func(*service.Process){
			func(p *service.Process) { p.Settings["checkpoint-blocks"] = "3" },
			func(p *service.Process) { p.Config.Application = "other" },
		},
		New:    func(r *service.Run) *service.Workload { return newWorkload(r).hooks() },
		Errors: []error{group.ErrClosed, group.ErrExpired},
		Events: []any{applied{}, restored{}},
		API:    []any{(*group.Node)(nil), (*group.Client)(nil)},
	}
}

// ClusterSetting is a number that decides the keys of a cluster, and the lies of a
// picky liar. The workload draws it, unless it is FixedCluster, as real processes need.
const (
	ClusterSetting = "cluster"
	FixedCluster   = "0"
)

const clientKeys = 2

func key(s service.Settings, role string, i int) ed25519.PrivateKey {
	seed := sha256.Sum256(fmt.Append(nil, s.Setting(ClusterSetting), role, i))
	return ed25519.NewKeyFromSeed(seed[:])
}

func membership(s service.Settings, peers replicated.Peers) group.Membership {
	m := group.Membership{CheckpointBlocks: uint32(s.Int("checkpoint-blocks"))}
	for _, id := range peers.IDs() {
		m.Nodes = append(m.Nodes, group.Member{Address: peers[id], Key: key(s, "node", int(id)).Public().(ed25519.PublicKey)})
	}
	for i := range clientKeys {
		m.Clients = append(m.Clients, key(s, "client", i).Public().(ed25519.PublicKey))
	}
	return m
}

// lies returns those of the faulty nodes.
func lies(s service.Settings) uint8 {
	switch s.Setting("faulty") {
	case "liar", "lying-twins":
		return 0xff
	case "picky-liar":
		return uint8(s.Int(ClusterSetting))
	}
	return 0
}

// lastCorrect returns the highest ID of a correct node.
func lastCorrect(s service.Settings) machine.NodeID {
	n := machine.NodeID(s.Int("nodes"))
	if lies(s) == 0 && !hasTwins(s) {
		return n
	}
	return n - (n-1)/3
}

// program is a correct client, outside the cluster or beside any node.
type program struct {
	*group.Client
	process *service.Process
	config  group.ClientConfig
}

func (p *program) self() *program { return p }

func (h Hooks) connect(p *service.Process) (*program, error) {
	network := p.Config.Network
	if lies(p.Settings) != 0 {
		network = intercepted{network, p}
	}
	config := group.ClientConfig{
		Members: membership(p.Settings, p.Config.Peers), Key: key(p.Settings, "client", int(p.Config.ID)%clientKeys), Network: h.Prepare(network),
	}
	if p.Config.Cluster != "" { // a cluster has no name, but only its keys
		config.Members.Clients = append(config.Members.Clients, key(p.Settings, p.Config.Cluster, 0).Public().(ed25519.PublicKey))
	}
	client, err := group.NewClient(config)
	return &program{client, p, config}, err
}

// intercepted is a client's network in which some connections end up at a liar.
type intercepted struct {
	transport.Network
	process *service.Process
}

func (n intercepted) Scheduler() *sched.Scheduler { return n.process.Scheduler }

func (n intercepted) Dial(ctx context.Context, address string) (net.Conn, error) {
	if p := n.process; p.Rand().IntN(4) == 0 {
		address = p.Config.Peers[lastCorrect(p.Settings)+1]
	}
	return n.Network.Dial(ctx, address)
}

type node struct {
	*group.Node
	*program
	ledger *ledger
}

// start starts a node on a network. Its client uses that of p.
func (h Hooks) start(p *service.Process, network transport.Network) (service.Node, error) {
	client, err := h.connect(p)
	if err != nil {
		return nil, err
	}
	c := p.Config
	if network = h.Prepare(network); c.ID > lastCorrect(p.Settings) && lies(p.Settings) != 0 {
		network = h.Liar(network, lies(p.Settings))
	}
	l := &ledger{process: p}
	var app rsm.StateMachine = l
	if p.Settings.Bool("batcher") {
		app = batcher{l}
	}
	n, err := group.Start(app, group.Config{
		Members: client.config.Members, Key: key(p.Settings, "node", int(c.ID)), Listen: c.Listen, Timeout: p.Settings.Duration("election-timeout") / 2,
		SegmentBytes: c.SegmentBytes, Logger: c.Logger, Folder: c.Folder, Network: network,
	})
	if err != nil {
		return nil, errors.Join(err, client.Close())
	}
	return node{n, client, l}, nil
}

// Health ignores the proofs against liars, which a node reports for good.
func (n node) Health(ctx context.Context) error {
	h := n.Node.Health(ctx)
	h.Problems = slices.DeleteFunc(h.Problems, func(problem string) bool { return strings.Contains(problem, "signed conflicting votes") })
	return service.Healthy(h)
}

func (n node) Shutdown(ctx context.Context) error {
	if err := errors.Join(n.Close(), n.Node.Shutdown(ctx)); err != nil {
		return err
	}
	if views := n.ledger.views.Load(); views != 0 || n.Err() == nil {
		return fmt.Errorf("after Shutdown, %d snapshots are not released, and Err is nil: %t", views, n.Err() == nil)
	}
	return nil
}

// Call is the input of Invoke.
type Call struct {
	Query bool
	Text  string
	// Lifetime, unless it is 0, asks for a new client, which is closed after that time.
	Lifetime time.Duration
}

// Invoke runs a command or a query.
var Invoke = service.NewOp("bft.invoke", func(ctx context.Context, local interface{ self() *program }, c Call) (_ string, err error) {
	p := local.self()
	client := p.Client
	if c.Lifetime > 0 {
		if client, err = group.NewClient(p.config); err != nil {
			return "", err
		}
		timer := p.process.AfterFunc(c.Lifetime, func() { _ = client.Close() }) // it is closed again below
		defer func() {
			timer.Stop()
			err = errors.Join(err, client.Close())
		}()
	}
	if c.Query {
		return client.Query(ctx, c.Text)
	}
	return client.Do(ctx, c.Text)
})

// inspection is what a node says about itself.
type inspection struct {
	group.Status
	State  state
	Proofs []group.Proof
}

var inspect = service.NewOp("bft.inspect", func(_ context.Context, n node, _ service.None) (inspection, error) {
	i := inspection{Status: n.Status(), Proofs: n.Proofs()}
	err := n.ReadStale(func() { i.State = n.ledger.state })
	return i, err
})

var ready = service.NewOp("bft.ready", func(ctx context.Context, n node, _ service.None) (service.None, error) {
	if h := n.Node.Health(ctx); !h.Ready {
		return service.None{}, service.Healthy(h)
	}
	return service.None{}, nil
})
