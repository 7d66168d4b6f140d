package contract

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// A cluster that is founded with names has no operator. Its nodes draw their node IDs,
// and a node that was removed returns with another one. So the driver learns the ID
// at each start, and waits until the cluster has changed its members by itself.

// nameNode turns the configuration of a node into that of a named one.
func (t *trial) nameNode(e *service.Process, n *node) {
	// These tell the node's own code which machine it is on. service.NodeConfig hides
	// them from the service.
	e.Config.ID = n.number
	e.Config.Peers = replicated.Peers{n.number: n.address}
	e.Config.Join = false

	naming := replicated.Naming{Name: n.name, Advertise: n.address}
	for _, founder := range t.nodes[:t.run.Int("nodes")] {
		naming.Founders = append(naming.Founders, founder.name)
	}
	for _, m := range t.members {
		e.Config.Peers[m.number] = m.address
		naming.Seeds = append(naming.Seeds, m.address)
	}
	e.Config.Naming = naming
}

// learnID reads the node ID of a named node that has started.
func (t *trial) learnID(n *node) error {
	identity, err := host.ReadIdentity(n.disk.Folder())
	if err != nil {
		return err
	}
	if identity.Node != n.id {
		t.Logf("%s has the node ID %d", n.host, identity.Node)
		n.id = identity.Node
	}
	return nil
}

// nodeWith returns the node with an ID. One that no node has any more is that of a dead node.
func (t *trial) nodeWith(id machine.NodeID) *node {
	if i := slices.IndexFunc(t.nodes, func(n *node) bool { return n.id == id }); i >= 0 {
		return t.nodes[i]
	}
	return &node{id: id, fault: dead}
}

// wasRemoved reports whether a named node has stopped because of a removal that had a cause.
func (t *trial) wasRemoved(n *node) bool {
	return t.named && n.mayBeRemoved && errors.Is(n.err, replicated.ErrRemoved)
}

// admit makes a new node and some of the members the only members. With names, the
// others must be dead.
func (t *trial) admit(promise service.Promise, staying []*node) {
	if !t.named {
		t.change(promise, append(slices.Clone(staying), t.recruit()))
		return
	}
	n, bound := t.addNode(), taskBound
	if gone := without(t.members, staying...); len(gone) > 0 {
		// Under its name, the new node replaces a dead one at once.
		if t.oneIn(2) {
			n.name = gone[0].name
		} else {
			bound += service.Outlast(service.MinuteTimers)
		}
	}
	t.tell("members", "%s starts with the name %s", n.host, n.name)
	t.start(n)
	t.demandStart(promise, n)
	t.members = append(slices.Clone(staying), n)
	t.awaitRoster(bound)
}

// rosterPoll is how often a named node surveys the others.
const rosterPoll = 5 * time.Second

// awaitRoster demands that exactly the running nodes of a named cluster become its members.
func (t *trial) awaitRoster(bound time.Duration) {
	if !t.named {
		return
	}
	t.demand(service.SelfHealing, "named nodes need no operator", t.run.Within(bound, func() error {
		if err := t.rosterIsRight(); err != nil {
			return fmt.Errorf("after %v, %w", bound, err)
		}
		// A removal that has been decided may not show yet.
		t.Sleep(2 * rosterPoll)
		return t.rosterIsRight()
	}))
	for _, n := range t.members {
		n.mayBeRemoved = false
	}
}

func (t *trial) rosterIsRight() error {
	for _, n := range t.members {
		if err := t.health(n); err != nil {
			return fmt.Errorf("%v: %w", n, err)
		}
		if err := t.knowsMembers(n); err != nil {
			return err
		}
	}
	return nil
}
