package register

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

// moveCall is a call of Move that may have had an effect.
type moveCall struct {
	to           string
	begun, ended time.Duration
	done         bool // it has succeeded
}

func (m *model) move(ctx context.Context, c *service.Client, to quorum.System, addresses map[machine.NodeID]string) error {
	call := &moveCall{to: to.Encode(), begun: m.Elapsed()}
	m.moves = append(m.moves, call)
	_, err := move.Call(ctx, c, destination{m.role, call.to, addresses})
	m.Logf("%s moves register %d to %v: %v", c.Name, m.role, to, err)
	call.ended, call.done = m.Elapsed(), err == nil
	if !errors.Is(err, group.ErrConflict) && m.NotApplied("Move", err) {
		m.moves = slices.DeleteFunc(m.moves, func(other *moveCall) bool { return other == call })
	}
	if err == nil && (!to.Has(c.ID) || to.Has(absentNode)) {
		m.Failf(service.APIContract, "%s must refuse a move to %v", c.Name, to)
	}
	return err
}

// members checks that Nodes returns the result of a move that no other had replaced.
func (m *model) members(ctx context.Context, c *service.Client) ([]machine.NodeID, error) {
	var latest time.Duration
	for _, call := range m.moves {
		if call.done {
			latest = call.begun
		}
	}
	got, err := nodes.Call(ctx, c, m.role)
	if err != nil {
		return nil, m.ReadOnly("Nodes", err)
	}
	system, err := quorum.Decode(got)
	if !slices.ContainsFunc(m.moves, func(call *moveCall) bool { return call.to == got && (!call.done || call.ended >= latest) }) {
		m.Failf(service.Linearizability, "register %d has the nodes %v at %s, which are not those of its last move", m.role, system, c.Name)
	}
	return system.Members(), err
}

// absentNode is a node ID that no cluster has.
const absentNode = 63

// roam moves the register to random nodes and quorums. A few moves must be refused:
// they lack the caller, or have a node that does not exist.
func (m *model) roam(ctx context.Context, c *service.Client) error {
	dropped := c.Rand().Float64()
	ids := slices.DeleteFunc(m.Members(), func(id machine.NodeID) bool { return id == c.ID || c.Rand().Float64() < dropped })
	if len(ids) == 0 || c.Rand().IntN(16) > 0 {
		ids = append(ids, c.ID)
	}
	if c.Rand().IntN(16) == 0 {
		ids = append(ids, absentNode)
	}
	return m.move(ctx, c, anyQuorums(c.Rand(), ids), nil)
}

func anyQuorums(r *rand.Rand, ids []machine.NodeID) quorum.System {
	switch kind := r.IntN(6); {
	case kind == 0:
		phase1 := 1 + r.IntN(len(ids))
		return must(quorum.Flexible(phase1, len(ids)+1-phase1, ids...))
	case kind == 1 && len(ids)%2 == 0:
		return must(quorum.Grid(ids[:len(ids)/2], ids[len(ids)/2:]))
	}
	return must(quorum.Majority(ids...))
}

// gather moves the register to all members, from wherever it is.
func (m *model) gather() error {
	var errs []error
	for _, id := range m.Members() {
		err := m.At(id, func(ctx context.Context, c *service.Client) error {
			return m.move(ctx, c, must(quorum.Majority(m.Members()...)), nil)
		})
		if err == nil {
			return nil
		}
		errs = append(errs, err)
	}
	return fmt.Errorf("no node can move register %d: %w", m.role, errors.Join(errs...))
}
