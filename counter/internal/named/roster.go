package named

import (
	"cmp"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// MaxMembers limits a group, in which each node streams to every other.
const MaxMembers = 32

// Status is the stage of a node's membership. It only rises.
type Status uint8

// An operator sets Joining, Leaving and Evicted. The others follow once an epoch
// is final.
const (
	Unlisted Status = iota
	Joining
	Active
	Leaving
	Evicted
	Left      // its rights are inherited
	Forfeited // its rights may have been used, and are never inherited
)

func (s Status) isMember() bool { return Joining <= s && s <= Leaving }

// Member is a present or former member. As a request, it raises a node's status.
type Member struct {
	ID      machine.NodeID
	Status  Status
	Address string // "" for a founder
}

// AppendTo implements machine.Data.
func (m Member) AppendTo(b []byte) []byte {
	return wire.AppendString(append(wire.AppendUint(b, m.ID), byte(m.Status)), m.Address)
}

func (m Member) String() string {
	return fmt.Sprintf("node %d at %q has status %d", m.ID, m.Address, m.Status)
}

func readMember(r *wire.Reader) Member {
	return Member{r.Node(), Status(r.AtMost("a status", uint64(Forfeited))), r.String("an address")}
}

// roster is sorted by ID, and immutable.
type roster []Member

func (r roster) find(id machine.NodeID) (int, bool) {
	return slices.BinarySearchFunc(r, id, func(m Member, id machine.NodeID) int { return cmp.Compare(m.ID, id) })
}

func (r roster) status(id machine.NodeID) Status {
	if i, found := r.find(id); found {
		return r[i].Status
	}
	return Unlisted
}

// with returns the nodes that have a status.
func (r roster) with(s Status) (ids []machine.NodeID) {
	for _, m := range r {
		if m.Status == s {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

func (r roster) join(others ...Member) roster {
	r = slices.Clone(r)
	for _, m := range others {
		i, found := r.find(m.ID)
		if !found {
			r = slices.Insert(r, i, m)
		}
		r[i].Status, r[i].Address = max(r[i].Status, m.Status), max(r[i].Address, m.Address)
		if !r[i].Status.isMember() {
			r[i].Address = ""
		}
	}
	return r
}

// settled completes the changes in progress. A decrement is on two disks, so two
// evicted nodes may have taken one with them, also of rights that they had inherited.
func (r roster) settled() roster {
	r = slices.Clone(r)
	doubtful := len(r.with(Evicted)) > 1
	for i, m := range r {
		switch {
		case m.Status == Joining:
			r[i].Status = Active
		case m.Status >= Evicted && doubtful:
			r[i].Status = Forfeited
		case m.Status == Leaving || m.Status == Evicted:
			r[i] = Member{ID: m.ID, Status: Left}
		}
	}
	return r
}

func (r roster) digest() uint64 {
	h := fnv.New64a()
	_, _ = h.Write(wire.AppendList(nil, r)) // it never fails
	return h.Sum64()
}

// setRoster adopts a roster. Reports that were made under another one do not count.
func (n *Node) setRoster(r roster) {
	view := r.digest()
	if view == n.view {
		return
	}
	var peers []peer
	for _, m := range r {
		if m.ID == n.self.node || !m.Status.isMember() || !r.status(n.self.node).isMember() {
			continue
		}
		p := peer{replica: replica{node: m.ID}}
		if known := n.peer(m.ID); known != nil {
			p = *known
		}
		p.report = report{}
		peers = append(peers, p)
	}
	n.roster, n.view, n.peers, n.target = r, view, peers, 0
	n.announce()
}

// checkChange returns why an operator's request is refused, or nil.
func (n *Node) checkChange(m Member) error {
	status, members := n.Status(m.ID), len(n.peers)+1
	switch {
	case m.Status == Joining && status > Active:
		return errors.New("its ID belongs to a former member: use a new one")
	case m.Status == Joining && status == Joining && n.Members()[m.ID] != m.Address:
		return fmt.Errorf("it is already joining at %q: if that is wrong, evict it, and use a new ID", n.Members()[m.ID])
	case status >= m.Status:
		return nil
	case n.stale || !n.Status(n.self.node).isMember():
		return n.Ready()
	case m.Status == Joining && members >= MaxMembers:
		return fmt.Errorf("the group has %d members, which is the limit", members)
	case m.Status == Joining:
		return nil
	case status == Unlisted:
		return errors.New("it is not a member")
	case status == Active && len(n.roster.with(Active)) == 1:
		return errors.New("it is the last active member: add another first")
	case m.Status == Evicted && m.ID == n.self.node:
		return errors.New("a node cannot evict itself: remove it instead")
	case m.Status == Evicted:
		return n.checkQuorum()
	}
	return nil
}

// checkQuorum returns an error unless this node reaches more than half of the members, or the
// half with the lowest node ID. So at most one side of a partition passes. A peer that has never
// responded does not count, although it is not unreachable yet.
func (n *Node) checkQuorum() error {
	var silent []machine.NodeID
	lowest := n.self.node
	for _, p := range n.peers {
		if n.Status(p.node) != Joining { // it may have a wrong address, and evicts nobody
			lowest = min(lowest, p.node)
		}
		if !p.established || !p.reachable() {
			silent = append(silent, p.node)
		}
	}
	members := len(n.peers) + 1
	if 2*len(silent) > members || 2*len(silent) == members && slices.Contains(silent, lowest) {
		return fmt.Errorf("%w: nodes %v could go on by themselves, and may still run: if they are dead, add new members first", ErrUnreachable, silent)
	}
	return nil
}

// Status returns the status of a node.
func (n *Node) Status(id machine.NodeID) Status { return n.roster.status(id) }

// View returns a digest of all statuses and addresses.
func (n *Node) View() uint64 { return n.view }

// Forfeited returns the former members whose rights are lost.
func (n *Node) Forfeited() []machine.NodeID { return n.roster.with(Forfeited) }

// Members returns the members' addresses.
func (n *Node) Members() map[machine.NodeID]string {
	members := map[machine.NodeID]string{}
	for _, m := range n.roster {
		if m.Status.isMember() {
			members[m.ID] = m.Address
		}
	}
	return members
}
