package twopc_test

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// A coordinator and two participants commit a transaction, in one process.
func Example() {
	protocol, err := twopc.New(twopc.Config{Coordinators: []machine.NodeID{0}, Participants: []machine.NodeID{1, 2}})
	if err != nil {
		fmt.Println(err)
		return
	}
	h := &exampleHost{nodes: map[machine.NodeID]*exampleNode{}}
	for _, id := range []machine.NodeID{0, 1, 2} {
		h.start(protocol, id)
	}

	t := twopc.Txn{Coordinator: 0, Epoch: 1, Number: 1}
	h.run(0, machine.Request{ID: 1, Op: twopc.Begin{}})
	h.run(1, machine.Request{ID: 2, Op: twopc.Enlist{Txn: t, Work: "-10"}})
	h.run(2, machine.Request{ID: 3, Op: twopc.Enlist{Txn: t, Work: "+10"}})
	h.run(0, machine.Request{ID: 4, Op: twopc.Commit{Txn: t, Participants: twopc.NewNodeSet(1, 2)}})
	// Output:
	// request 1: began 0/1.1
	// request 2: enlisted 0/1.1
	// request 3: enlisted 0/1.1
	// request 4: ended 0/1.1 by commit
	// application at 1: commit 0/1.1, work "-10"
	// application at 2: commit 0/1.1, work "+10"
}

// exampleHost runs all nodes in one goroutine. Its network and its disks are a
// list of events. It has no clock, so it ignores Output.Timers. For a host with
// a file, a network and timers, see examples/ownhost.
type exampleHost struct {
	nodes  map[machine.NodeID]*exampleNode
	events []func()
}

type exampleNode struct {
	id      machine.NodeID
	core    machine.Machine
	disk    machine.Durable // a real host writes and syncs a file
	effects machine.Queue
}

func (h *exampleHost) start(protocol machine.Protocol, id machine.NodeID) {
	n := &exampleNode{id: id, disk: protocol.Empty(id)}
	h.nodes[id] = n
	var out machine.Output
	n.core = protocol.Recover(id, n.disk, &out)
	h.execute(n, &out)
}

// run gives a node an input, and returns when no event is left.
func (h *exampleHost) run(id machine.NodeID, in machine.Input) {
	h.events = append(h.events, func() { h.step(h.nodes[id], in) })
	for len(h.events) > 0 {
		event := h.events[0]
		h.events = h.events[1:]
		event()
	}
}

// step passes a burst of one input. Every burst ends with a Flush.
func (h *exampleHost) step(n *exampleNode, in machine.Input) {
	var out, flushed machine.Output
	n.core.Step(in, &out)
	if request, ok := in.(machine.Request); ok && out.Action == "" {
		fmt.Printf("request %d: refused\n", request.ID) // the core will not reply
	}
	h.execute(n, &out)
	n.core.Step(machine.Flush{}, &flushed)
	h.execute(n, &flushed)
}

func (h *exampleHost) execute(n *exampleNode, out *machine.Output) {
	if len(out.Records) > 0 {
		h.events = append(h.events, func() { h.persist(n, out.Seq, out.Records) })
	}
	// The queue holds back each effect until the records that it needs are durable.
	n.effects.Add(out)
	for e, ok := n.effects.Next(); ok; e, ok = n.effects.Next() {
		switch e.Kind {
		case machine.SendEffect:
			in := machine.Receive{From: n.id, Message: e.Message}
			to := h.nodes[e.To]
			h.events = append(h.events, func() { h.step(to, in) })
		case machine.ApplyEffect:
			fmt.Printf("application at %d: %v\n", n.id, e.Command)
		case machine.ReplyEffect:
			fmt.Printf("request %d: %v\n", e.ID, e.Result)
		}
	}
}

// persist writes a batch, and only then tells the queue and the core.
func (h *exampleHost) persist(n *exampleNode, seq machine.Seq, records []machine.Record) {
	for _, record := range records {
		if err := n.disk.Add(record); err != nil {
			panic(err) // a node must stop after a failed write
		}
	}
	n.effects.Synced(seq)
	h.step(n, machine.Persisted{Seq: seq})
}
