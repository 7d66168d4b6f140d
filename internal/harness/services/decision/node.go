// Package decision has the node and the workload of a protocol that decides one
// value, for Tenet's own tests. It checks agreement, validity, and that each proposer
// learns each decision.
//
// Each decision has its own group. The standing decisions run as long as their
// host. The others are opened for one contest, and then destroyed.
package decision

import (
	"context"
	"errors"
	"sync"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
)

// Settings are the number of standing decisions, and the time after which the
// clients turn to the next one.
var Settings = []service.Setting{service.Choice("decisions", "10"), service.Choice("period", "2s")}

// Instance is one node's part in a decision.
type Instance interface {
	Propose(ctx context.Context, value string) (string, error)
	Health(context.Context) error
	Close()
}

// Protocol is what differs between protocols.
type Protocol struct {
	// Noun names its decisions in the summary.
	Noun string
	// Values are those that clients propose, at least two.
	Values []string
	// Open starts an instance.
	Open func(p *service.Process, h *host.Host, decision int) (Instance, error)
	// Roles divides the nodes for a decision. nodes[decision%len(nodes)] must be a proposer.
	Roles func(nodes []machine.NodeID, decision int) (proposers, voters []machine.NodeID)
}

type node struct {
	*host.Host
	protocol  Protocol
	process   *service.Process
	instances sync.Map // the Instance of each open decision
}

// Start is Description.Start.
func (p Protocol) Start(process *service.Process) (service.Node, error) {
	config := process.HostConfig()
	config.Dedicated = false
	h, err := host.Open(config)
	if err != nil {
		return nil, err
	}
	n := &node{Host: h, protocol: p, process: process}
	if err := n.open(undecided); err != nil {
		return nil, errors.Join(err, h.Close())
	}
	for id := range process.Settings.Int("decisions") {
		if err := n.open(id); err != nil {
			return nil, errors.Join(err, h.Close())
		}
	}
	return n, nil
}

func (n *node) open(id int) error {
	instance, err := n.protocol.Open(n.process, n.Host, id)
	if err == nil {
		n.instances.Store(id, instance)
	}
	return err
}

func (n *node) Shutdown(context.Context) error { return n.Close() }

// Health is that of a decision in which no node proposes, because a node that knows
// a decision needs no peer for it.
func (n *node) Health(ctx context.Context) error {
	instance, _ := n.instances.Load(undecided)
	return instance.(Instance).Health(ctx)
}

// undecided is the ID of that decision.
const undecided = 1 << 30

// Proposal is the input of Propose.
type Proposal struct {
	Decision int
	Value    string
}

// Propose is the operation that returns the decided value.
var Propose = service.NewOp("decision.Propose", func(ctx context.Context, n *node, p Proposal) (string, error) {
	instance, running := n.instances.Load(p.Decision)
	if !running {
		return "", outcome.NotApplied(errors.New("the decision is not open"))
	}
	return instance.(Instance).Propose(ctx, p.Value)
})

var (
	openInstance = service.NewOp("decision.Open", func(_ context.Context, n *node, id int) (service.None, error) {
		return service.None{}, n.open(id)
	})
	closeInstance = service.NewOp("decision.Close", func(_ context.Context, n *node, id int) (service.None, error) {
		if instance, running := n.instances.LoadAndDelete(id); running {
			instance.(Instance).Close()
		}
		return service.None{}, n.DestroyGroup(uint64(id))
	})
)
