package paxoscommit_test

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// A node that is all of its cluster, whose host is a loop. Package group has a
// real host.
func Example() {
	protocol, err := paxoscommit.New(paxoscommit.Config{Nodes: []machine.NodeID{1}})
	if err != nil {
		fmt.Println(err)
		return
	}
	node := protocol.Recover(1, protocol.Empty(1), &machine.Output{})
	var step func(in machine.Input)
	step = func(in machine.Input) {
		var out machine.Output
		node.Step(in, &out)
		if len(out.Records) > 0 { // a real host waits for the disk here
			fmt.Println("write", out.Records)
			step(machine.Persisted{Seq: out.Seq})
		}
		for _, r := range out.Replies {
			fmt.Println("answer:", r.Result)
		}
		for _, a := range out.Applies {
			fmt.Println("application:", a.Command)
		}
		for _, m := range out.Sends {
			step(machine.Receive{From: 1, Message: m.Message})
		}
	}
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
