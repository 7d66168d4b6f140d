package eventual

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Node is the state machine of one node. It implements machine.Machine.
//
// A node sends nothing about a partition until its earlier writes to that
// partition are durable, so no peer learns of a dot that could be reused after
// a crash.
type Node struct {
	protocol *Protocol
	id       machine.NodeID
	journal  machine.Journal
	data     *Storage   // with the records in flight
	requests []*Request // in the order of their IDs
	moves    []Move     // by partition
	burst    burst
	out      *machine.Output // during a step

	// changed[p] is the last batch with a record of partition p. next is the batch
	// that the burst will become, and durable is the last acknowledged batch.
	changed       []machine.Seq
	next, durable machine.Seq

	congested []machine.NodeID // of the last Congestion; it does not change
}

// burst is what waits for the next machine.Flush.
type burst struct {
	records []machine.Record
	packets []parcel
	replies []response
}

// response is a reply that waits for the next machine.Flush. A response or parcel
// is prompt if all that it depends on is durable. Otherwise it also waits for all
// batches up to that of the Flush.
type response struct {
	machine.Reply
	prompt bool
}

// parcel is a packet that is being filled.
type parcel struct {
	to     machine.NodeID
	bytes  int
	prompt bool
	Packet
}

// packetBytes is the size from which a packet takes no further message.
const packetBytes = 256 << 10

// recoverNode makes a node from its storage (action Recover in
// spec/eventual/Eventual.tla).
func recoverNode(id machine.NodeID, s *Storage, out *machine.Output) *Node {
	n := &Node{protocol: s.protocol, id: id, data: s.clone(), moves: make([]Move, len(s.parts)), out: out}
	n.changed, n.next = make([]machine.Seq, len(s.parts)), 1
	if !s.placed { // so that a restart with other nodes cannot move keys
		n.data.placed = true
		n.changeAll()
		n.persistNext(Adopted{Ring: s.view.Ring})
	}
	n.setTimers(false)
	n.out, out.Action = nil, ActionRecover
	return n
}

// setTimers sets or stops the timers of all peers.
func (n *Node) setTimers(stop bool) {
	for _, peer := range n.data.view.nodes {
		if peer != n.id {
			n.out.Timers = append(n.out.Timers, machine.TimerChange{Timer: PeerTimer{peer}, Stop: stop})
		}
	}
}

// Step implements machine.Machine.
func (n *Node) Step(in machine.Input, out *machine.Output) {
	n.out = out
	switch in := machine.Value(in).(type) {
	case machine.Request:
		out.Action = n.ask(in.ID, in.Op)
	case machine.Receive:
		if packet, ok := in.Message.(Packet); ok && in.From != n.id {
			out.Action = n.receive(in.From, packet)
		}
	case machine.Fire:
		switch t := in.Timer.(type) {
		case PeerTimer:
			out.Action = n.offer(t.Peer)
		case ResendTimer:
			out.Action = n.resend()
		}
	case machine.Persisted:
		out.Action = n.persist(in.Seq)
	case machine.Flush:
		out.Action = n.flush()
	}
	if n.protocol.config.Unbatched {
		n.flush()
	}
	n.out = nil
}

func (n *Node) ask(id machine.RequestID, op machine.Op) machine.Action {
	if r := n.request(id); r != nil {
		if _, cancels := op.(Cancel); !cancels {
			return ""
		}
		n.finish(r, Answer{Failed: true})
		return ActionCancel
	}
	switch op := op.(type) {
	case Read:
		return n.read(id, op)
	case Write:
		return n.write(id, op)
	case Change:
		return n.change(id, op)
	case Salvage:
		return n.salvage(id, op)
	case Congestion:
		return n.congestion(op)
	}
	return ""
}

// receive handles the messages of a packet, and returns the action of the last
// one that it does not refuse.
func (n *Node) receive(from machine.NodeID, packet Packet) (action machine.Action) {
	if packet.Epoch.Version < n.data.view.Version {
		return n.handleOutdated(from)
	}
	for _, m := range packet.Messages {
		if r, is := m.(Ring); is {
			action = cmp.Or(n.handleRing(r), action)
		} else if packet.Epoch == n.data.view.epoch {
			action = cmp.Or(n.handle(from, m), action)
		} else if packet.Epoch.Version > n.data.view.Version {
			return n.handleOutdated(from)
		}
	}
	return action
}

func (n *Node) handle(from machine.NodeID, m Message) machine.Action {
	switch m := m.(type) {
	case Put:
		return n.handlePut(from, m)
	case Ack:
		return n.handleAck(from, m)
	case Get:
		return n.handleGet(from, m)
	case Got:
		return n.handleGot(from, m)
	case Digest:
		return n.handleDigest(from, m)
	case Root:
		return n.handleRoot(from, m)
	case Pull:
		return n.handlePull(from, m)
	case Sums:
		return n.handleSums(from, m)
	case Page:
		return n.handlePage(from, m)
	case Done:
		return n.handleDone(from, m)
	}
	return ""
}

// persist notes that a batch is durable. The host releases what has waited for
// it (action Persist in spec/eventual/Eventual.tla).
func (n *Node) persist(seq machine.Seq) machine.Action {
	n.journal.Acknowledge(seq)
	n.durable = seq
	return ActionPersist
}

// store applies and writes an update, unless it changes nothing.
func (n *Node) store(u Update) {
	if len(u.Entries) == 0 && u.Covered.Empty() && !u.Joined {
		return
	}
	n.data.parts[u.Partition].update(&u)
	n.moves[u.Partition].Handed = nil
	n.record(u.Partition, u)
}

// record adds a record of one partition to the burst.
func (n *Node) record(p int, r machine.Record) {
	n.burst.records, n.changed[p] = append(n.burst.records, r), n.next
}

// changeAll notes that the next batch changes all partitions.
func (n *Node) changeAll() {
	for p := range n.changed {
		n.changed[p] = n.next
	}
}

func (n *Node) persistNext(records ...machine.Record) {
	n.out.Persist(n.journal.Next(), records...)
	n.next++
}

// synced reports whether a partition is durable as it is now. Then a read or write
// need not wait for the records of other partitions.
func (n *Node) synced(p int) bool { return n.changed[p] <= n.durable }

// send sends a message once all records up to the end of the burst are durable.
func (n *Node) send(to machine.NodeID, m Message) { n.pack(to, m, false) }

// sendAbout sends a message that depends only on the present state of a partition.
func (n *Node) sendAbout(p int, to machine.NodeID, m Message) { n.pack(to, m, n.synced(p)) }

func (n *Node) pack(to machine.NodeID, m Message, prompt bool) {
	packets, epoch := n.burst.packets, n.data.view.epoch
	i := len(packets) - 1
	for i >= 0 && (packets[i].to != to || packets[i].prompt != prompt) {
		i--
	}
	if i < 0 || packets[i].Epoch != epoch || packets[i].bytes >= packetBytes || large(m) || large(packets[i].Messages[0]) || n.protocol.config.Unbatched {
		i, packets = len(packets), append(packets, parcel{to: to, prompt: prompt, Packet: Packet{Epoch: epoch}})
	}
	packets[i].Messages = append(packets[i].Messages, m)
	packets[i].bytes += m.size()
	n.burst.packets = packets
}

func (n *Node) reply(id machine.RequestID, a Answer, prompt bool) {
	n.burst.replies = append(n.burst.replies, response{machine.Reply{ID: id, Result: a}, prompt})
}

// after returns the batch that an effect of the burst waits for.
func (n *Node) after(prompt bool) machine.Seq {
	if prompt {
		return 0
	}
	return n.journal.Last()
}

// flush persists the records of a burst as one batch. Its packets and replies
// are sent once the batch is durable, or at once if they are prompt.
func (n *Node) flush() machine.Action {
	b := &n.burst
	if len(b.records)+len(b.packets)+len(b.replies) == 0 {
		return ""
	}
	if len(b.records) > 0 {
		n.persistNext(b.records...)
	}
	for _, p := range b.packets {
		n.out.Send(p.to, p.Packet, n.after(p.prompt))
	}
	for _, r := range b.replies {
		n.out.Reply(r.ID, r.Result, n.after(r.prompt))
	}
	clear(b.records)
	clear(b.packets)
	clear(b.replies)
	*b = burst{b.records[:0], b.packets[:0], b.replies[:0]}
	return ActionFlush
}

// Data returns the node's state, including changes that are not yet durable.
// The caller must not modify it, and the next step may change it.
func (n *Node) Data() *Storage { return n.data }

// Batches returns the batch that has the last change of Data, and the last batch
// that is durable.
func (n *Node) Batches() (changed, durable machine.Seq) { return slices.Max(n.changed), n.durable }

// Requests returns the requests that are waiting for other nodes. The caller
// must not modify them.
func (n *Node) Requests() []*Request { return n.requests }

// Move returns the progress of a partition's transfer to or from this node.
func (n *Node) Move(partition int) Move { return n.moves[partition] }

// Serves reports whether the node owns a partition and has its data.
func (n *Node) Serves(partition int) bool {
	return n.data.view.owns(n.id, partition) && !n.data.parts[partition].waiting
}

// Joins reports whether the node owns a partition but is still waiting for its
// data.
func (n *Node) Joins(partition int) bool {
	return n.data.parts[partition].waiting && n.data.view.owns(n.id, partition)
}

// Holds reports whether the node has data of a partition that it does not own.
func (n *Node) Holds(partition int) bool {
	return !n.data.parts[partition].empty() && !n.data.view.owns(n.id, partition)
}

// Clone implements machine.Machine.
func (n *Node) Clone() machine.Machine {
	c := *n
	c.changed = slices.Clone(n.changed)
	c.data, c.moves, c.requests = n.data.clone(), slices.Clone(n.moves), slices.Clone(n.requests)
	for i, r := range n.requests {
		copied := *r
		c.requests[i] = &copied
	}
	c.burst = burst{append([]machine.Record(nil), n.burst.records...), append([]parcel(nil), n.burst.packets...), append([]response(nil), n.burst.replies...)}
	for i := range c.burst.packets {
		c.burst.packets[i].Messages = slices.Clone(c.burst.packets[i].Messages)
	}
	return &c
}

// AppendTo implements machine.Machine.
func (n *Node) AppendTo(b []byte) []byte {
	b = wire.AppendUintList(wire.AppendList(n.data.AppendTo(n.journal.AppendTo(b)), n.requests), n.congested)
	for p, m := range n.moves {
		b = wire.AppendUint(b, max(n.changed[p], n.durable)-n.durable)
		b = wire.AppendUintList(wire.AppendUintList(wire.AppendUintList(b, m.Told), m.Handed), m.Sources)
		b = wire.AppendUintList(wire.AppendUintList(b, m.Survivors), m.Salvaged)
	}
	b = wire.AppendUints(wire.AppendList(b, n.burst.records), uint64(len(n.burst.packets)), uint64(len(n.burst.replies)))
	for _, p := range n.burst.packets {
		b = p.AppendTo(wire.AppendBool(wire.AppendUints(b, uint64(p.to)), p.prompt))
	}
	for _, r := range n.burst.replies {
		b = r.Result.AppendTo(wire.AppendBool(wire.AppendUints(b, uint64(r.ID)), r.prompt))
	}
	return n.appendTransfers(b)
}

// Describe returns the state in lines, for transcripts.
func (n *Node) Describe() []string {
	lines := []string{n.data.String()}
	for _, r := range n.requests {
		lines = append(lines, r.String())
	}
	for p, m := range n.moves {
		if len(m.Told)+len(m.Sources) > 0 {
			lines = append(lines, fmt.Sprintf("partition %d: told %v, handed to %v, taken from %v", p, m.Told, m.Handed, m.Sources))
		}
	}
	return lines
}

// with returns a set of nodes with one more. The set is in order, and does not
// change.
func with(set []machine.NodeID, id machine.NodeID) []machine.NodeID {
	at, found := slices.BinarySearch(set, id)
	if found {
		return set
	}
	return slices.Insert(slices.Clip(set), at, id)
}
