// Package synod describes single-decree Paxos on a host to the drivers, for Tenet's
// own tests. Package decision has the workload.
//
// Package paxos has only the machines. The code that runs them is here, so the Synod
// is checked under faults, but is not one of the services of the contract.
package synod

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/decision"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Description is the Synod, with two proposers and three acceptors for each decision.
var Description = &service.Description{
	Name: "synod", Settings: append([]service.Setting{service.Choice("nodes", "5")}, decision.Settings...), Start: protocol.Start, New: protocol.New,
}

var protocol = decision.Protocol{Noun: "decisions of the Synod", Values: []string{"", "a", "b", "c", "d", "e"}, Open: open, Roles: roles}

func roles(nodes []machine.NodeID, id int) (proposers, acceptors []machine.NodeID) {
	first := id % len(nodes)
	rotated := slices.Concat(nodes[first:], nodes[:first])
	return rotated[:2], rotated[2:]
}

// maxPending limits the proposals that wait for a decision.
const maxPending = 1024

type instance struct {
	*host.Group
	runner *host.Runner
}

func open(p *service.Process, h *host.Host, id int) (decision.Instance, error) {
	proposers, acceptors := roles(h.Identity().Nodes, id)
	majority, err := quorum.Majority(acceptors...)
	if err != nil {
		return nil, err
	}
	machines, err := paxos.New(paxos.Config{Acceptors: majority, Proposers: proposers, RetryInterval: p.Settings.Duration("election-timeout")})
	if err != nil {
		return nil, err
	}
	g, err := h.Recover(host.GroupConfig{ID: uint64(id), Protocol: machines, Codec: paxos.Codec{}})
	if err != nil {
		return nil, err
	}
	runner := host.NewRunner(g, maxPending)
	// Proposers, and acceptors that have joined, refuse this. It is safe at each
	// start only because no disk is lost.
	runner.Post(paxos.Join{New: true})
	return instance{g, runner}, g.Start(runner)
}

func (i instance) Propose(ctx context.Context, value string) (string, error) {
	result, err := i.runner.Do(ctx, host.Request{Op: paxos.Propose{Value: value}})
	if err != nil {
		return "", err
	}
	return result.(paxos.Chosen).Value, nil
}

func (i instance) Health(ctx context.Context) error { return service.Healthy(i.Group.Health(ctx, nil)) }
