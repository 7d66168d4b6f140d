package raft_test

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// A counter on three nodes in one process. Package replicated does the same with
// real disks and networks.
func Example() {
	protocol, err := raft.New(raft.Config{Voters: []machine.NodeID{1, 2, 3}})
	if err != nil {
		fmt.Println(err)
		return
	}
	h := &exampleHost{nodes: map[machine.NodeID]*exampleNode{}}
	for _, id := range protocol.Voters() {
		h.start(protocol, id)
	}

	h.run(2, machine.Fire{Timer: raft.ElectionTimer})
	for id := machine.RequestID(1); id <= 3; id++ {
		h.run(2, machine.Request{ID: id, Op: raft.Propose{Data: "increment"}})
	}
	// Removing node 3 adds entries to the log, which the counters do not see.
	h.run(2, machine.Request{ID: 4, Op: raft.ChangeMembers{Members: replog.Voters(1, 2)}})
	fmt.Println("counters:", h.nodes[1].counter, h.nodes[2].counter, h.nodes[3].counter)
	// Output:
	// request 1: the counter is 1
	// request 2: the counter is 2
	// request 3: the counter is 3
	// request 4: members changed at 7
	// counters: 3 3 3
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
	counter int // the application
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
			// Without snapshots, there is no other command.
			n.apply(e.Command.(raft.ApplyEntries))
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

func (n *exampleNode) apply(entries raft.ApplyEntries) {
	for entry := range entries.Committed() {
		if entry.Internal {
			continue // a no-op or a configuration is not for the application
		}
		n.counter++
		if entry.Request != 0 {
			fmt.Printf("request %d: the counter is %d\n", entry.Request, n.counter)
		}
	}
}
