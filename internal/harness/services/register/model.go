package register

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
)

// model makes and checks the calls of one register. It knows the parent of each
// version, so an observed value shows the order of all updates before it.
type model struct {
	*service.Run
	role    role
	joined  map[machine.NodeID]bool
	updates []*updateCall // by version.Update
	lineage map[version]lineage
	// chain has the observed versions and their ancestors, by depth.
	chain []version
	moves []*moveCall
	// deletions counts the calls of Delete that may have had an effect, and deleted
	// says that a call has shown one.
	deletions int
	deleted   bool

	operations, unknown int
}

type lineage struct {
	parent version
	depth  int
}

// updateCall is a call of Update, which may propose several versions.
type updateCall struct {
	padding int
	last    attempt
	applied bool
	refused error
}

func newModel(r *service.Run, role role, founders []machine.NodeID) *model {
	return &model{
		Run: r, role: role, joined: map[machine.NodeID]bool{},
		updates: []*updateCall{{}}, lineage: map[version]lineage{{}: {}}, chain: []version{{}},
		moves: []*moveCall{{to: role.firstNodes(founders).Encode(), done: true}},
	}
}

// join calls Join until it has succeeded once, and so never on a disk that was lost.
func (m *model) join(ctx context.Context, c *service.Client) error {
	if m.joined[c.ID] {
		return nil
	}
	if _, err := join.Call(ctx, c, m.role); err != nil && !errors.Is(err, group.ErrJoined) {
		m.NotApplied("Join", err)
		return err
	}
	m.joined[c.ID] = true
	return nil
}

func (m *model) read(ctx context.Context, c *service.Client) error {
	floor, deleted := len(m.chain)-1, m.deleted
	got, err := read.Call(ctx, c, m.role)
	m.checkExistence("Read", deleted, err)
	if err == nil && m.proposed(got) {
		m.operations++
		m.observe(got.Version, floor)
	}
	return m.ReadOnly("Read", err)
}

// update fills in the Role and Update of a change, and makes it.
func (m *model) update(ctx context.Context, c *service.Client, ch change) error {
	floor, deleted, u := len(m.chain)-1, m.deleted, &updateCall{padding: ch.Padding}
	ch.Role, ch.Update = m.role, len(m.updates)
	m.updates = append(m.updates, u)
	if ch.Decline {
		u.refused = errDeclined
	}
	_, err := update.Call(ctx, c, ch)
	m.checkExistence("Update", deleted, err)
	if tooLarge := m.tooLarge(u); tooLarge && err == nil || !tooLarge && errors.Is(err, group.ErrTooLarge) {
		m.Failf(service.APIContract, "an Update with a padding of %d returns %v, and MaxValue is %d", u.padding, err, m.Int("max-value"))
	}
	switch {
	case err == nil:
		m.observe(u.last.New, floor+1)
	case errors.Is(err, errDeclined):
		m.observe(u.last.Old.Version, floor)
	case m.NotApplied("Update", err):
		if u.refused = err; u.applied {
			m.Failf(service.NotAppliedIsTrue, "an update was observed, and then returns: %v", err)
		}
		return err
	default:
		m.unknown++
	}
	m.operations++
	return err
}

// overhead returns the bytes of a value's encoding besides its padding.
func overhead(v version) int {
	encoded, _ := json.Marshal(value{v, "x"}) // numbers and a string
	return len(encoded) - 1
}

func (m *model) tooLarge(u *updateCall) bool {
	limit := m.Int("max-value")
	return limit > 0 && overhead(u.last.New)+u.padding > limit
}

// attempted records the version that the function of an update has made.
func (m *model) attempted(a attempt) {
	if m.proposed(a.Old) {
		m.lineage[a.New] = lineage{a.Old.Version, m.lineage[a.Old.Version].depth + 1}
		m.updates[a.New.Update].last = a
	}
}

// proposed fails the run and returns false unless an update has made the value.
func (m *model) proposed(d digest) bool {
	if _, known := m.lineage[d.Version]; known && m.updates[d.Version.Update].padding == d.Padding {
		return true
	}
	m.Failf(service.Linearizability, "register %d has the value %v, which no update has made", m.role, d)
	return false
}

// observe adds a version to the chain. floor is the least depth that it may have.
func (m *model) observe(v version, floor int) {
	l, by := m.lineage[v], m.updates[v.Update]
	if l.depth > len(m.chain) {
		m.observe(l.parent, 0)
	}
	switch {
	case l.depth < floor:
		m.Failf(service.Linearizability, "a call of register %d has seen %d updates, expected at least %d", m.role, l.depth, floor)
	case l.depth < len(m.chain) && m.chain[l.depth] == v:
	case l.depth != len(m.chain) || m.chain[l.depth-1] != l.parent:
		m.Failf(service.Linearizability, "an update of register %d is lost: version %v, at depth %d, is not in line with those observed before", m.role, v, l.depth)
	case by.applied:
		m.Failf("exactly-once", "an update has taken effect again, as version %v", v)
	case by.refused != nil:
		m.Failf(service.NotAppliedIsTrue, "version %v is observed, but its update has returned: %v", v, by.refused)
	default:
		by.applied, m.chain = true, append(m.chain, v)
	}
}

func (m *model) delete(ctx context.Context, c *service.Client) error {
	m.deletions++
	_, err := deletion.Call(ctx, c, m.role)
	switch {
	case err == nil:
		m.deleted = true
	case errors.Is(err, group.ErrDeleted):
		m.Failf(service.APIContract, "a repeated Delete must succeed: %v", err)
	case m.NotApplied("Delete", err):
		if m.deletions--; m.deletions == 0 && m.deleted {
			m.Failf(service.NotAppliedIsTrue, "register %d is deleted, but its only Delete returns: %v", m.role, err)
		}
	}
	return err
}

// checkExistence checks the result of a call against the deletions. deleted is
// model.deleted from before the call.
func (m *model) checkExistence(call string, deleted bool, err error) {
	if deleted && (err == nil || errors.Is(err, errDeclined)) {
		m.Failf("a deleted register has no value", "%s returns %v", call, err)
	}
	if errors.Is(err, group.ErrDeleted) {
		if m.deleted = true; m.deletions == 0 {
			m.Failf(service.Linearizability, "no client has deleted register %d, but %s returns: %v", m.role, call, err)
		}
	}
}
