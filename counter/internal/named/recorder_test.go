package named

import (
	"fmt"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/record"
)

// maxSlots is the size of the network in testdata/Observed.tla.
const maxSlots = 96

// recorder is an observer that records the steps of a cluster as actions of
// spec/counter/NamedPackets.tla, for the counter stock. It infers the actions from
// what a step has changed, and then records the node's state. So a wrong inference
// can only cause a rejection.
type recorder struct {
	w      *world
	events *record.Recorder
	// steps counts the calls of Node.Step, and actions the events by name.
	steps   int
	actions map[string]int

	// incarnations has the spec's name for each of the code: a node and a start.
	incarnations map[uint64][2]int
	starts       int
	// slots has the slot of each message that may still arrive.
	slots map[string]int
	// orders has the amounts of the decrements, and sold the acknowledged sums.
	orders map[machine.RequestID]int64
	sold   map[replica]int64
}

func newRecorder(w *world, dir string) *recorder {
	events, err := record.Open(dir, "world")
	require.NoError(w.t, err)
	r := &recorder{
		w: w, events: events, actions: map[string]int{}, incarnations: map[uint64][2]int{}, starts: 1,
		slots: map[string]int{}, orders: map[machine.RequestID]int64{}, sold: map[replica]int64{},
	}
	for _, p := range w.nodes {
		r.incarnations[p.self.incarnation] = [2]int{int(p.self.node), 1}
		r.observe(p.Node)
	}
	return r
}

func (r *recorder) record(action string, args ...any) {
	r.actions[action]++
	require.NoError(r.w.t, r.events.Record(action, args...))
}

func (r *recorder) stepped(before, after *Node, in machine.Input, out *machine.Output) {
	r.steps++
	id, counter := after.self.node, before.load(stock)
	switch in := in.(type) {
	case machine.Receive:
		counter = r.received(before, after, in)
	case machine.Request:
		if call, is := in.Op.(Call); is && call.Key == stock && call.Amount < 0 {
			r.orders[in.ID] = -call.Amount
		}
		if m, is := in.Op.(Member); is && after.view != before.view {
			r.record("Request", id, m.ID, m.Status)
		}
	}
	r.moved(after.self, counter, after.load(stock))
	if len(after.calls) < len(before.calls) && len(before.peers) == 0 && before.Ready() == nil {
		r.record("ConfirmAlone", id)
	}
	if out.Action == "Flush" {
		r.record("Flush", id)
		if len(out.Records) == 0 {
			r.record("Persist", id)
		}
	}
	r.observe(after)
}

// received records the receipt of a message, and the responses to it. It returns
// the state of the counter up to which it has recorded the node's updates.
func (r *recorder) received(before, after *Node, in machine.Receive) entry {
	id, counter := after.self.node, before.load(stock)
	slot := r.slots[letter{in.From, id, in.Message.AppendTo(nil)}.key()]
	_, isPacket := in.Message.(*packet)
	switch {
	case after.view == before.view:
	case isPacket:
		r.record("Learn", slot)
	default:
		r.record("Dismiss", slot)
	}

	p, old := after.peer(in.From), peer{}
	if known := before.peer(in.From); known != nil {
		old = *known
	}
	switch {
	case p == nil:
		return counter
	case p.incarnation != old.incarnation:
		r.record("Open", slot)
		old = peer{}
	case p.number != old.number:
		r.record("Echo", slot)
	default: // the node has ignored the packet
		return counter
	}
	if !p.established {
		return counter
	}

	if after.view != before.view {
		old.report = report{}
	}
	if p.report != old.report {
		r.record("ReceiveAll", slot)
	} else {
		r.record("ReceivePart", slot)
	}
	for _, response := range p.responses[len(old.responses):] {
		if e := response.entry.unpack(); e.Key == stock {
			r.moved(after.self, counter, e)
			r.record("Respond", id, in.From)
			counter = e
		}
	}
	return counter
}

// moved records what a writer has changed in its cells. Each action moves one right.
func (r *recorder) moved(writer replica, before, after entry) {
	var total int64
	var gifts []machine.NodeID
	for _, c := range after.cells {
		if c.writer != writer.incarnation {
			continue
		}
		change := c.amount
		if i, found := findCell(before.cells, c); found {
			change -= before.cells[i].amount
		}
		total += change
		if c.holder == writer {
			continue
		}
		for range -change {
			r.record("Take", writer.node, r.incarnations[c.holder.incarnation])
		}
		for range change {
			gifts = append(gifts, c.holder.node)
		}
	}
	for range total {
		r.record("Deliver", writer.node)
	}
	for _, to := range gifts {
		r.record("Transfer", writer.node, to)
	}
	for range -total {
		r.record("Spend", writer.node)
	}
}

func (r *recorder) synced(n *Node) { r.record("Persist", n.self.node) }

func (l letter) key() string { return fmt.Sprint(l.from, " ", l.to, " ", string(l.bytes)) }

func (r *recorder) sent(l letter) {
	slot := r.freeSlot()
	r.slots[l.key()] = slot
	r.record("Send", l.from, l.to, slot)

	message, err := Codec{}.DecodeMessage(l.bytes)
	require.NoError(r.w.t, err)
	m, isPacket := message.(*packet)
	if !isPacket {
		r.record("ObserveDismissal", slot, message.(dismissal).Status)
		return
	}
	observed := observedPacket{Sender: r.incarnations[m.incarnation], Epoch: m.epoch, Closed: m.closed}
	for _, p := range carriedBy(m) {
		if p.key() == stock {
			observed.Counters = append(observed.Counters, r.counter(p.unpack()))
		}
	}
	r.record("ObservePacket", slot, observed)
}

// carriedBy returns all states of counters in a packet.
func carriedBy(m *packet) []packed {
	carried := slices.Clone(m.entries)
	for _, q := range m.requests {
		carried = append(carried, q.entry)
	}
	for _, response := range m.responses {
		carried = append(carried, response.entry)
	}
	return carried
}

type observedPacket struct {
	Sender        [2]int
	Epoch, Closed uint64
	Counters      []observedCounter
}

func (r *recorder) freeSlot() int {
	var used [maxSlots + 1]bool
	for _, slot := range r.slots {
		used[slot] = true
	}
	slot := 1 + slices.Index(used[1:], false)
	require.Positive(r.w.t, slot, "too many packets are in flight")
	return slot
}

// keepOnly frees the slots of all other messages.
func (r *recorder) keepOnly(letters []letter) {
	kept := map[string]int{}
	for _, l := range letters {
		kept[l.key()] = r.slots[l.key()]
	}
	r.slots = kept
}

func (r *recorder) replied(n *Node, reply machine.Reply) {
	if amount := r.orders[reply.ID]; amount > 0 && reply.Result.(Result).Err == nil {
		r.sold[n.self] += amount
		r.record("ObserveSales", r.incarnations[n.self.incarnation], r.sold[n.self])
	}
}

// crashed records a restart on a disk that has got some records of the last batch.
func (r *recorder) crashed(n *Node, kept, lost []machine.Record) {
	action := "Crash"
	for _, written := range kept {
		counters, isCounters := written.(changes)
		switch {
		case !isCounters: // only the epoch's checkpoint has records after it
			action = "CrashAfterEpoch"
		case slices.ContainsFunc(counters, func(p packed) bool { return p.key() == stock }):
			action = "CrashAfterCounter"
		}
	}
	if len(kept) > 0 && len(lost) == 0 {
		r.record("Persist", n.self.node)
		action = "Crash"
	}
	r.record(action, n.self.node)
	r.started(n)
}

func (r *recorder) started(n *Node) {
	r.starts++
	r.incarnations[n.self.incarnation] = [2]int{int(n.self.node), r.starts}
	r.observe(n)
}

type observedCounter struct {
	Folded uint64
	Cells  [][]any
}

func (r *recorder) counter(e entry) observedCounter {
	counter := observedCounter{Folded: e.folded}
	for _, c := range e.cells {
		if c.amount != 0 {
			counter.Cells = append(counter.Cells, []any{c.epoch, r.incarnations[c.writer], r.incarnations[c.holder.incarnation], c.amount})
		}
	}
	return counter
}

type observedNode struct {
	Stale                        bool
	Epoch, Closed, Final, Target uint64
	Roster                       []Status
	Peers                        [][]any
	Counter                      observedCounter
}

func (r *recorder) observe(n *Node) {
	state := observedNode{
		Stale: n.stale, Epoch: n.epoch, Closed: n.closed, Final: n.final, Target: n.target, Counter: r.counter(n.load(stock)),
	}
	for i := range r.w.nodes {
		state.Roster = append(state.Roster, n.Status(machine.NodeID(i+1)))
	}
	for _, p := range n.peers {
		state.Peers = append(state.Peers, []any{p.node, r.incarnations[p.incarnation][1], p.report.epoch, p.report.closed})
	}
	r.record("ObserveNode", n.self.node, state)
}
