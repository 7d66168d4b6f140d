package causal

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// The actions of spec/causal/Causal.tla. Each has a handler of the same name.
const (
	ActionRead          machine.Action = "Read"
	ActionWrite         machine.Action = "Write"
	ActionFlush         machine.Action = "Flush"
	ActionPersist       machine.Action = "Persist"
	ActionGossip        machine.Action = "Gossip"
	ActionHandleDigest  machine.Action = "HandleDigest"
	ActionHandleUpdates machine.Action = "HandleUpdates"
	ActionHandleFetch   machine.Action = "HandleFetch"
	ActionHandlePart    machine.Action = "HandlePart"
	ActionGiveUp        machine.Action = "GiveUp"
	ActionDiscard       machine.Action = "Discard"
	ActionSuspect       machine.Action = "Suspect"
	ActionHeartbeat     machine.Action = "Heartbeat"
	ActionRecover       machine.Action = "Recover"
)

// Actions that are not in the specification, where any node may gossip with any
// other and storage is never lost.
const (
	ActionSetPeers machine.Action = "SetPeers"
	ActionHalt     machine.Action = "Halt"
)

// Node is the state machine of one replica. Create it with [Protocol.Recover].
//
// A node exposes and sends only durable updates. A dot therefore never
// identifies two updates, and a crash never undoes what a session has seen.
type Node struct {
	config *Config
	id     machine.NodeID
	peers  []machine.NodeID // never changed in place
	silent []machine.NodeID // the peers that get no pushes; likewise

	observer Observer // nil if there is none; no part of the state

	shown    *Replica     // the fold of the durable records
	accepted clock.Vector // what is shown when all records are durable
	journal  machine.Journal
	writing  [][]machine.Record // the batches in flight, oldest first

	queued    []queued  // writes that wait for Flush
	held      []Updates // messages that wait for what they depend on, oldest first
	heldBytes int
	offers    []offer  // images that peers fetch, in the order of the peers
	transfer  transfer // the image that this node fetches
	lost      bool     // see ErrLost
}

// Step processes one input.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		n.request(in.ID, in.Op, out)
	case machine.Receive:
		n.receive(in.From, in.Message, out)
	case machine.Flush:
		n.flush(out)
	case machine.Persisted:
		n.persist(in.Seq, out)
	case machine.Fire:
		switch t, _ := in.Timer.(Timer); t.Action {
		case ActionGossip:
			n.gossip(t.Peer, out)
		case ActionGiveUp:
			n.giveUp(out)
		case ActionDiscard:
			n.discard(t.Peer, out)
		case ActionSuspect:
			n.suspect(t.Peer, out)
		}
	}
}

func (n *Node) receive(from machine.NodeID, m machine.Message, out *machine.Output) {
	if n.lost {
		return
	}
	if n.knowsMore(m) {
		n.beginChange()
		n.lost, out.Action = true, ActionHalt
		n.endChange()
		return
	}
	switch m := m.(type) {
	case Updates:
		n.handleUpdates(from, m, out)
	case Digest:
		n.handleDigest(from, m, out)
	case Part:
		n.handlePart(from, m, out)
	case Fetch:
		n.handleFetch(from, m, out)
	}
	n.heartbeat(from, out)
}

// knowsMore reports whether a message knows of an update of this node that the
// node does not have.
func (n *Node) knowsMore(m machine.Message) bool {
	next := clock.Dot{Node: uint64(n.id), Count: n.accepted.Count(uint64(n.id)) + 1}
	switch m := m.(type) {
	case Updates:
		return m.After.Has(next) || slices.ContainsFunc(m.List, func(u *Update) bool { return u.Dot == next })
	case Digest:
		return m.Have.Has(next)
	case Part:
		return m.Of.Has(next)
	}
	return false
}

// save makes the host write records. What they add is in accepted already.
func (n *Node) save(out *machine.Output, records ...machine.Record) machine.Seq {
	seq := n.journal.Next()
	out.Persist(seq, records...)
	n.writing = append(n.writing, records)
	if n.transfer.active() && Covers(n.accepted, n.transfer.next.Of) {
		n.endTransfer(out)
	}
	return seq
}

// persist shows the oldest batch in flight, which is durable (action Persist in
// spec/causal/Causal.tla).
func (n *Node) persist(seq machine.Seq, out *machine.Output) {
	out.Action = ActionPersist
	n.beginChange()
	defer n.endChange()
	n.journal.Acknowledge(seq)
	for _, r := range n.writing[0] {
		if err := n.shown.Add(r); err != nil {
			panic(fmt.Sprintf("causal: node %d writes only records that can follow: %v", n.id, err))
		}
	}
	n.writing[0] = nil
	n.writing = n.writing[1:]
}

// recoverNode makes a node from its storage (action Recover in
// spec/causal/Causal.tla).
func recoverNode(c *Config, id machine.NodeID, storage *Replica, out *machine.Output) *Node {
	out.Action = ActionRecover
	n := &Node{config: c, id: id, shown: storage.clone(), accepted: storage.seen.Clone(), observer: c.Observer}
	n.beginChange()
	n.endChange()
	n.setPeers(c.Nodes, out)
	return n
}

func (n *Node) setPeers(nodes []machine.NodeID, out *machine.Output) {
	peers := slices.DeleteFunc(distinct(nodes), func(id machine.NodeID) bool { return id == n.id })
	for _, id := range n.peers {
		if !slices.Contains(peers, id) {
			out.StopTimer(Timer{ActionGossip, id})
			if n.config.SkipSilent {
				out.StopTimer(Timer{ActionSuspect, id})
				n.clearSuspicion(id)
			}
		}
	}
	for _, id := range peers {
		if !slices.Contains(n.peers, id) {
			out.SetTimer(Timer{ActionGossip, id})
			if n.config.SkipSilent {
				out.SetTimer(Timer{ActionSuspect, id})
			}
		}
	}
	n.peers = peers
}

// Shown returns the node's visible state. It always returns the same Replica,
// which changes only on the input machine.Persisted. The caller must not modify
// it.
func (n *Node) Shown() *Replica { return n.shown }

// Accepted returns the version vector that the node shows once the records in
// flight are durable. The caller must not modify it, and it is valid only until
// the next step.
func (n *Node) Accepted() clock.Vector { return n.accepted }

// Describe returns the state as readable lines.
func (n *Node) Describe() []string {
	lines := []string{fmt.Sprintf("shows %v", n.shown.seen)}
	for _, v := range n.shown.Values() {
		lines = append(lines, fmt.Sprintf("has %v", v))
	}
	if len(n.silent) > 0 {
		lines = append(lines, fmt.Sprintf("suspects %v", n.silent))
	}
	for _, m := range n.held {
		lines = append(lines, fmt.Sprintf("holds %v", m))
	}
	for _, o := range n.offers {
		lines = append(lines, fmt.Sprintf("offers %v to %d", o.of, o.peer))
	}
	if n.transfer.active() {
		lines = append(lines, fmt.Sprintf("waits for the %v at %d", n.transfer.next, n.transfer.source))
	}
	return lines
}

// Clone returns an independent copy, which has no Observer.
func (n *Node) Clone() machine.Machine {
	c := *n
	c.observer = nil
	c.shown, c.accepted = n.shown.clone(), n.accepted.Clone()
	c.writing, c.queued, c.held, c.offers = slices.Clone(n.writing), slices.Clone(n.queued), slices.Clone(n.held), slices.Clone(n.offers)
	return &c
}

// AppendTo appends the canonical encoding to b. It omits the accepted vector,
// which can be derived from the rest.
func (n *Node) AppendTo(b []byte) []byte {
	b = n.shown.AppendTo(wire.AppendUintList(wire.AppendUintList(wire.AppendBool(b, n.lost), n.peers), n.silent))
	for _, length := range []int{len(n.writing), len(n.queued), len(n.held), len(n.offers)} {
		b = binary.AppendUvarint(b, uint64(length))
	}
	for _, records := range n.writing {
		b = wire.AppendList(b, records)
	}
	for _, q := range n.queued {
		b = q.AppendTo(binary.AppendUvarint(b, uint64(q.id)))
	}
	for _, m := range n.held {
		b = m.AppendTo(b)
	}
	for _, o := range n.offers {
		b = o.appendTo(binary.AppendUvarint(b, uint64(o.peer)))
	}
	return n.transfer.next.AppendTo(binary.AppendUvarint(b, uint64(n.transfer.source)))
}
