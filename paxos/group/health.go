package group

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// healthTimeout limits the wait of Health for the other nodes.
const healthTimeout = 500 * time.Millisecond

// stallTimeout is how long a disk write may take before its node no longer counts
// toward the readiness of others.
const stallTimeout = 2 * time.Second

// Health reports the node's readiness, problems and metrics. The node is ready
// while it keeps the register, and quorums of both phases have joined and respond
// within 500 ms, unless the function of an Update has run for 5 s. Health starts no
// ballot, so it delays no other call.
func (r *Register[T]) Health(ctx context.Context) host.Health {
	var nodes quorum.System // valid only if the node is ready
	h := r.group.Health(ctx, func(m machine.Machine) error {
		n := m.(*register.Node)
		nodes = n.Nodes()
		return unusable(n.Check(register.Read{}))
	})
	h.Fail(r.updates.Overdue())
	if h.Ready && !r.app.survey(ctx, nodes.Members(), healthTimeout, func(reports map[machine.NodeID]report) bool { return canVote(nodes, reports) }) {
		h.Fail(fmt.Errorf("no quorum: too few of the nodes %v have joined and respond", nodes.Members()))
	}
	return h
}

// canVote reports whether the nodes that can vote are quorums of both phases.
func canVote(nodes quorum.System, reports map[machine.NodeID]report) bool {
	var votes quorum.Set
	for _, id := range nodes.Members() {
		if r := reports[id]; r.Joined && !r.Stalled {
			votes = nodes.Add(votes, id)
		}
	}
	return nodes.Phase1(votes) && nodes.Phase2(votes)
}

// unusable translates a refusal that applies to all requests. It returns nil for
// any other.
func unusable(refusal error) error {
	switch {
	case errors.Is(refusal, register.ErrDeleted):
		return ErrDeleted
	case errors.Is(refusal, register.ErrElsewhere):
		return ErrElsewhere
	case errors.Is(refusal, register.ErrNotVoting):
		return ErrNotJoined
	}
	return nil
}
