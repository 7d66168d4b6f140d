package paxos_test

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Three acceptors and two proposers choose one value, in one process.
func Example() {
	acceptors, err := quorum.Majority(1, 2, 3)
	if err != nil {
		fmt.Println(err)
		return
	}
	protocol, err := paxos.New(paxos.Config{Acceptors: acceptors, Proposers: []machine.NodeID{4, 5}})
	if err != nil {
		fmt.Println(err)
		return
	}
	h := &exampleHost{nodes: map[machine.NodeID]*exampleNode{}}
	for id := machine.NodeID(1); id <= 5; id++ {
		h.start(protocol, id)
	}

	for _, id := range acceptors.Members() {
		h.run(id, machine.Request{ID: machine.RequestID(id), Op: paxos.Join{New: true}})
	}
	h.run(4, machine.Request{ID: 4, Op: paxos.Propose{Value: "red"}})
	h.run(5, machine.Request{ID: 5, Op: paxos.Propose{Value: "blue"}})
	// Output:
	// request 1: joined
	// request 2: joined
	// request 3: joined
	// request 4: chosen "red"
	// request 5: chosen "red"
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
