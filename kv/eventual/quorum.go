package eventual

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Phase is the stage of a pending request.
type Phase uint8

// The phases.
const (
	// Writing waits until a write quorum has the entry.
	Writing Phase = iota
	// Reading waits for the entries of a read quorum.
	Reading
	// Repairing waits until a read quorum has the merged result of a read.
	Repairing
)

func (p Phase) String() string { return [...]string{"writing", "reading", "repairing"}[p] }

// Request is a read or write that is waiting for other nodes. Its node lists
// are sorted and may include the node itself.
type Request struct {
	ID    machine.RequestID
	Phase Phase
	// Entry is the entry being written, or the merged result of a read so far.
	Entry Entry
	// Asked lists the nodes whose responses count.
	Asked []machine.NodeID
	// Heard lists the nodes that responded in the Reading phase. Have lists those
	// that have the siblings of Entry.
	Heard, Have []machine.NodeID
	// waited counts the times that the ResendTimer has passed the request over.
	waited int
	// partition is that of the key.
	partition int
}

func (r *Request) String() string {
	return fmt.Sprintf("#%d %v %v: asked %v, heard %v, have %v", r.ID, r.Phase, r.Entry, r.Asked, r.Heard, r.Have)
}

// AppendTo appends the canonical encoding to b.
func (r *Request) AppendTo(b []byte) []byte {
	b = r.Entry.AppendTo(wire.AppendUints(b, uint64(r.ID), uint64(r.Phase), uint64(r.waited)))
	return wire.AppendUintList(wire.AppendUintList(wire.AppendUintList(b, r.Asked), r.Heard), r.Have)
}

// write makes a write here, and sends its entry to the owners, and to a stand-in
// for each owner that is suspected (action Write in spec/eventual/Eventual.tla).
// A node that does not own the key stands in itself.
func (n *Node) write(id machine.RequestID, w Write) machine.Action {
	e, p, err := n.written(&w)
	if err != nil {
		return ""
	}
	if part := &n.data.parts[p]; w.Delete {
		n.merge(p, e)
	} else {
		u := Update{Partition: p, Count: part.count + 1}
		u.Covered = part.covered.Union(Dots{[]span{{uint64(n.id), u.Count, u.Count}}})
		u.Entries = []Entry{e.beyond(u.Covered)}
		n.store(u)
	}
	n.moves[p].Told = nil
	r := &Request{ID: id, Phase: Writing, Entry: e, Asked: n.owners(p), partition: p}
	for _, standIn := range n.standIns(p, w.Suspects) {
		if n.protocol.config.Sloppy {
			r.Asked = with(r.Asked, standIn)
		} else if standIn != n.id {
			n.send(standIn, Put{id, e})
		}
	}
	if n.protocol.config.Sloppy || n.Serves(p) {
		r.Have = []machine.NodeID{n.id}
	}
	n.begin(r)
	n.askAll(r)
	n.progress(r)
	return ActionWrite
}

// read requests a key's entry from its owners (action Read in
// spec/eventual/Eventual.tla). Fallback nodes have little data, so a sloppy
// read includes them only if too few owners are left.
func (n *Node) read(id machine.RequestID, op Read) machine.Action {
	if CheckSize(op.Key, "") != nil {
		return ""
	}
	p := n.data.view.now.Partition(op.Key)
	r := &Request{ID: id, Phase: Reading, Entry: Entry{Key: op.Key}, Asked: n.owners(p), partition: p}
	if n.protocol.config.Sloppy && n.trusted(p, op.Suspects) < n.data.view.quorums.Read {
		for _, standIn := range n.standIns(p, op.Suspects) {
			r.Asked = with(r.Asked, standIn)
		}
		r.Asked = with(r.Asked, n.id)
	}
	if slices.Contains(r.Asked, n.id) {
		r.hear(n.id, n.data.parts[p].get(op.Key))
	}
	n.begin(r)
	if len(r.Heard) < n.data.view.quorums.Read {
		n.askAll(r)
	}
	n.progress(r)
	return ActionRead
}

// owners returns the owners of a partition in order, without this node while it
// waits for the partition.
func (n *Node) owners(p int) []machine.NodeID {
	owners := slices.Clone(n.data.view.now.Owners(p))
	slices.Sort(owners)
	return slices.DeleteFunc(owners, func(id machine.NodeID) bool { return id == n.id && n.Joins(p) })
}

// trusted counts the owners that are expected to answer.
func (n *Node) trusted(p int, suspects []machine.NodeID) (count int) {
	for _, id := range n.owners(p) {
		if !slices.Contains(suspects, id) {
			count++
		}
	}
	return count
}

// standIns returns a fallback for each owner that is suspected, as far as there
// are any. This node is the first if it is not an owner.
func (n *Node) standIns(p int, suspects []machine.NodeID) (all []machine.NodeID) {
	v, missing := n.data.view, 0
	for _, id := range v.now.Owners(p) {
		if slices.Contains(suspects, id) {
			missing++
		}
	}
	if missing > 0 && !v.owns(n.id, p) {
		all = append(all, n.id)
	}
	for _, id := range v.now.Fallbacks(p) {
		if len(all) < missing && id != n.id && !slices.Contains(suspects, id) {
			all = append(all, id)
		}
	}
	return all
}

// merge merges an entry into this node's.
func (n *Node) merge(p int, e Entry) {
	part := &n.data.parts[p]
	stored := part.tree.get(e.Key)
	merged := stored.knowing(part.covered).Merge(e).beyond(part.covered)
	if !merged.agrees(stored) || !merged.Seen.Equal(stored.Seen) {
		n.store(Update{Partition: p, Entries: []Entry{merged}})
	}
}

// handlePut merges an entry, and acknowledges it (action HandlePut in
// spec/eventual/Eventual.tla). At a node that does not own the key it is a hint.
func (n *Node) handlePut(from machine.NodeID, m Put) machine.Action {
	p := n.data.view.now.Partition(m.Entry.Key)
	n.merge(p, m.Entry)
	if n.protocol.config.Sloppy || n.Serves(p) {
		n.sendAbout(p, from, Ack{m.Request})
	}
	return ActionHandlePut
}

// handleAck counts an acknowledgement (action HandleAck in
// spec/eventual/Eventual.tla).
func (n *Node) handleAck(from machine.NodeID, m Ack) machine.Action {
	r := n.request(m.Request)
	if r == nil || r.Phase == Reading || !slices.Contains(r.Asked, from) || slices.Contains(r.Have, from) {
		return ""
	}
	r.Have = with(r.Have, from)
	n.progress(r)
	return ActionHandleAck
}

// handleGet responds with an entry, unless the node is waiting for its
// partition (action HandleGet in spec/eventual/Eventual.tla).
func (n *Node) handleGet(from machine.NodeID, m Get) machine.Action {
	p := n.data.view.now.Partition(m.Key)
	if n.Joins(p) {
		return ""
	}
	n.sendAbout(p, from, Got{m.Request, n.data.parts[p].get(m.Key)})
	return ActionHandleGet
}

// handleGot merges a response into a read's result (action HandleGot in
// spec/eventual/Eventual.tla).
func (n *Node) handleGot(from machine.NodeID, m Got) machine.Action {
	r := n.request(m.Request)
	if r == nil || r.Phase != Reading || m.Entry.Key != r.Entry.Key || !slices.Contains(r.Asked, from) || slices.Contains(r.Heard, from) {
		return ""
	}
	r.hear(from, m.Entry)
	n.progress(r)
	return ActionHandleGot
}

func (r *Request) hear(from machine.NodeID, e Entry) {
	merged := r.Entry.Merge(e)
	if !merged.agrees(r.Entry) {
		r.Have = nil
	}
	if merged.agrees(e) {
		r.Have = with(r.Have, from)
	}
	r.Entry, r.Heard = merged, with(r.Heard, from)
}

// progress advances a request as far as its responses allow. A read completes
// only when a read quorum has its result; otherwise the next read could miss
// it.
func (n *Node) progress(r *Request) {
	q := &n.data.view.quorums
	if r.Phase == Reading && len(r.Heard) >= q.Read && len(r.Have) < q.Read {
		r.Phase, r.Heard = Repairing, nil
		if slices.Contains(r.Asked, n.id) && !slices.Contains(r.Have, n.id) {
			n.merge(n.data.view.now.Partition(r.Entry.Key), r.Entry)
			r.Have = with(r.Have, n.id)
		}
		n.askAll(r)
	}
	switch {
	case r.Phase == Writing && len(r.Have) >= q.Write:
		n.finish(r, Answer{})
	case r.Phase != Writing && len(r.Have) >= q.Read:
		n.finish(r, Answer{Entry: r.Entry})
	}
}

// askAll sends a request's message to the nodes that have not responded.
func (n *Node) askAll(r *Request) {
	var m Message
	answered := r.Have
	if r.Phase == Reading {
		m, answered = Get{r.ID, r.Entry.Key}, r.Heard
	} else {
		m = Put{r.ID, r.Entry}
	}
	for _, id := range r.Asked {
		if id != n.id && !slices.Contains(answered, id) {
			n.sendAbout(r.partition, id, m)
		}
	}
}

// resendBytes is what the slowest link is expected to carry between two
// ResendTimers.
const resendBytes = 32 << 10

// resend retransmits the messages of pending requests. It skips a request that
// may still be in flight behind earlier ones, because duplicates would congest
// the link until every request times out.
func (n *Node) resend() machine.Action {
	if len(n.requests) == 0 {
		return ""
	}
	queued := 0
	for _, r := range n.requests {
		queued += smallMessage + r.Entry.size()
		if r.waited++; r.waited*resendBytes >= queued {
			r.waited = 0
			n.askAll(r)
		}
	}
	n.out.SetTimer(ResendTimer{})
	return ActionResend
}

func (n *Node) search(id machine.RequestID) (at int, found bool) {
	return slices.BinarySearchFunc(n.requests, id, func(r *Request, id machine.RequestID) int { return cmp.Compare(r.ID, id) })
}

// request returns the request of an ID, or nil.
func (n *Node) request(id machine.RequestID) *Request {
	if at, found := n.search(id); found {
		return n.requests[at]
	}
	return nil
}

func (n *Node) begin(r *Request) {
	at, _ := n.search(r.ID)
	if n.requests = slices.Insert(n.requests, at, r); len(n.requests) == 1 {
		n.out.SetTimer(ResendTimer{})
	}
}

func (n *Node) finish(r *Request, a Answer) {
	at, _ := n.search(r.ID)
	if n.requests = slices.Delete(n.requests, at, at+1); len(n.requests) == 0 {
		n.out.StopTimer(ResendTimer{})
	}
	n.reply(r.ID, a, !a.Failed && n.synced(r.partition))
}
