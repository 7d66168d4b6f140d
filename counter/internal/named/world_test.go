package named

import (
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

var (
	views = Key{Name: "views"}
	stock = Key{Name: "stock", Bounded: true}
)

// world runs nodes step by step. All messages and records pass through the codec.
type world struct {
	t        require.TestingT
	founders []machine.NodeID
	nodes    []*process // by ID, from 1
	network  []letter
	now      int64
	starts   uint64
	results  []*Result // by request ID; nil without a response
	streamed int       // entries
	observer observer  // or nil
}

// observer sees what the nodes of a cluster do.
type observer interface {
	stepped(before, after *Node, in machine.Input, out *machine.Output)
	// synced reports that a node's batch is durable.
	synced(n *Node)
	sent(l letter)
	replied(n *Node, r machine.Reply)
}

type process struct {
	*Node
	disk     machine.Durable
	writing  machine.Output // waits for the disk
	isolated bool
	skew     int64
}

type letter struct {
	from, to machine.NodeID
	bytes    []byte
}

// newWorld returns a settled group, and one more node that may join.
func newWorld(t require.TestingT, founders int) *world {
	w := newEmptyWorld(t, founders)
	w.run(1)
	return w
}

// newEmptyWorld is like newWorld, but no node has taken a step.
func newEmptyWorld(t require.TestingT, founders int) *world {
	w := &world{t: t, now: 1, results: []*Result{nil}}
	for id := range machine.NodeID(founders) {
		w.founders = append(w.founders, id+1)
	}
	for id := range machine.NodeID(founders + 1) {
		w.nodes = append(w.nodes, &process{})
		w.restart(id+1, Protocol{Founders: w.founders}.Empty(id+1))
	}
	return w
}

func (w *world) node(id machine.NodeID) *process { return w.nodes[id-1] }

func (w *world) restart(id machine.NodeID, disk machine.Durable) {
	w.starts++
	p, protocol := w.node(id), Protocol{Incarnation: (1 + w.starts*7919%10007) << 32, PacketBytes: 40, MaxCounters: 100}
	p.Node, p.disk, p.writing = protocol.Recover(id, disk, nil).(*Node), disk, machine.Output{}
}

func (w *world) step(id machine.NodeID, in machine.Input) {
	p := w.node(id)
	w.input(p.Node, in)
	out := w.input(p.Node, machine.Flush{})
	if len(out.Records) > 0 {
		p.writing = out
	}
	w.release(id, out, 0)
}

func (w *world) input(n *Node, in machine.Input) (out machine.Output) {
	if w.observer == nil {
		n.Step(in, &out)
		return out
	}
	before := n.Clone().(*Node)
	n.Step(in, &out)
	w.observer.stepped(before, n, in, &out)
	return out
}

func (w *world) release(id machine.NodeID, out machine.Output, after machine.Seq) {
	for _, s := range out.Sends {
		if s.After != after {
			continue
		}
		l := letter{id, s.To, s.Message.AppendTo(nil)}
		w.network = append(w.network, l)
		if w.observer != nil {
			w.observer.sent(l)
		}
	}
	for _, r := range out.Replies {
		if r.After != after {
			continue
		}
		w.results[r.ID] = new(r.Result.(Result))
		if w.observer != nil {
			w.observer.replied(w.node(id).Node, r)
		}
	}
}

func (w *world) write(disk machine.Durable, records []machine.Record) {
	for _, r := range records {
		decoded, err := Codec{}.DecodeRecord(r.AppendTo(nil))
		if err != nil || disk.Add(decoded) != nil {
			require.FailNow(w.t, "an invalid record", "%v: %v", r, err)
		}
	}
}

func (w *world) sync(id machine.NodeID) {
	for p := w.node(id); p.writing.Seq != 0; {
		out := p.writing
		p.writing = machine.Output{}
		w.write(p.disk, out.Records)
		if w.observer != nil {
			w.observer.synced(p.Node)
		}
		w.release(id, out, out.Seq)
		w.step(id, machine.Persisted{Seq: out.Seq})
	}
}

func (w *world) deliver(l letter) {
	m, err := Codec{}.DecodeMessage(l.bytes)
	if err != nil {
		require.NoError(w.t, err)
	}
	if p, is := m.(*packet); is {
		w.streamed += len(p.entries)
	}
	if !w.node(l.from).isolated && !w.node(l.to).isolated {
		w.step(l.to, machine.Receive{From: l.from, Message: m})
	}
}

// round syncs all disks, fires the timers, and delivers the messages in flight.
func (w *world) round() (busy bool) {
	for _, p := range w.nodes {
		if w.sync(p.self.node); p.timing {
			w.step(p.self.node, machine.Fire{Timer: batchTimer})
		}
	}
	letters := slices.Clone(w.network)
	w.network = nil
	for _, l := range letters {
		w.deliver(l)
	}
	return len(letters) > 0
}

func (w *world) tick() {
	w.now += 500
	for _, p := range w.nodes {
		w.step(p.self.node, machine.Request{Op: Tick{Now: w.now + p.skew}})
	}
}

func (w *world) run(ticks int) {
	for range ticks {
		w.tick()
		for range 50 {
			if !w.round() {
				break
			}
		}
	}
}

func (w *world) request(id machine.NodeID, op machine.Op) int {
	w.results = append(w.results, nil)
	w.step(id, machine.Request{ID: machine.RequestID(len(w.results) - 1), Op: op})
	return len(w.results) - 1
}

func (w *world) await(request int) Result {
	w.run(1)
	for i := 0; i < 2*maxAge && w.results[request] == nil; i++ {
		w.run(1)
	}
	require.NotNil(w.t, w.results[request], "a response")
	return *w.results[request]
}

func (w *world) add(id machine.NodeID, k Key, amount int64) error {
	return w.await(w.request(id, Call{Key: k, Amount: amount, Now: w.now + w.node(id).skew})).Err
}

func (w *world) change(at, id machine.NodeID, s Status) error {
	return w.await(w.request(at, Member{ID: id, Status: s})).Err
}

func (p *process) value(k Key) int64 {
	e := p.load(k)
	return e.value()
}
