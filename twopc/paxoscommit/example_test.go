package paxoscommit_test

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// A node that is all of its cluster, whose host is a loop without timers. Package
// group has a real host.
func Example() {
	protocol, err := paxoscommit.New(paxoscommit.Config{Nodes: []machine.NodeID{1}})
	if err != nil {
		fmt.Println(err)
		return
	}
	disk := protocol.Empty(1) // a real host writes and syncs a file
	var out machine.Output
	node := protocol.Recover(1, disk, &out)
	// The queue holds back each effect until the records that it needs are durable.
	var effects machine.Queue
	var inputs []machine.Input
	execute := func() {
		effects.Add(&out)
		for _, record := range out.Records {
			if err := disk.Add(record); err != nil {
				panic(err) // a node must stop after a failed write
			}
		}
		if len(out.Records) > 0 {
			fmt.Println("write", out.Records)
			effects.Synced(out.Seq)
			inputs = append(inputs, machine.Persisted{Seq: out.Seq})
		}
		for e, ok := effects.Next(); ok; e, ok = effects.Next() {
			switch e.Kind {
			case machine.SendEffect:
				inputs = append(inputs, machine.Receive{From: 1, Message: e.Message})
			case machine.ApplyEffect:
				fmt.Println("application:", e.Command)
			case machine.ReplyEffect:
				fmt.Println("answer:", e.Result)
			}
		}
	}
	// step returns when the input has had all its consequences.
	step := func(in machine.Input) {
		inputs = append(inputs, in)
		for len(inputs) > 0 {
			out.Reset()
			node.Step(inputs[0], &out)
			inputs = inputs[1:]
			execute()
		}
	}
	execute() // recovery has effects too

	t := twopc.Txn{Coordinator: 1, Epoch: 1, Number: 1}
	step(machine.Request{ID: 1, Op: twopc.Begin{}})
	step(machine.Request{ID: 2, Op: twopc.Enlist{Txn: t, Work: "+10"}})
	step(machine.Request{ID: 3, Op: twopc.Commit{Txn: t, Participants: twopc.NewNodeSet(1)}})
	// Output:
	// write [epoch 1]
	// answer: began 1/1.1
	// answer: enlisted 1/1.1
	// write [voters of 1/1.1 are [1]]
	// write [prepared 1/1.1, peers [1], work "+10"]
	// write [report of 1/1.1, promised 0.0, accepted 0.0, yes of [1] among [1]]
	// write [committed 1/1.1 end of 1/1.1]
	// answer: ended 1/1.1 by commit
	// application: commit 1/1.1, work "+10"
}
