package causal_test

import (
	"fmt"
	"log"

	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// A write becomes visible once its record is durable. This example drives the
// machine by hand; package group runs it on a host.
func Example() {
	p, err := causal.NewProtocol(causal.Config{Nodes: []machine.NodeID{1}})
	if err != nil {
		log.Fatal(err)
	}
	disk := p.Empty(1) // a real host writes and syncs a file
	var unwritten []machine.Output
	// The queue holds back each reply until the records that it needs are durable.
	var effects machine.Queue
	execute := func(out machine.Output) {
		if len(out.Records) > 0 {
			unwritten = append(unwritten, out)
		}
		effects.Add(&out)
		for e, ok := effects.Next(); ok; e, ok = effects.Next() {
			if e.Kind == machine.ReplyEffect { // a single node sends nothing
				fmt.Printf("  answer to %d: %v\n", e.ID, e.Result)
			}
		}
	}
	var recovery machine.Output
	node := p.Recover(1, disk, &recovery)
	execute(recovery)
	step := func(in machine.Input) {
		fmt.Println(in)
		var out machine.Output
		node.Step(in, &out)
		execute(out)
	}

	step(machine.Request{ID: 1, Op: causal.Write{Key: "k", Value: "v", Blind: true}})
	step(machine.Flush{})
	step(machine.Request{ID: 2, Op: causal.Read{Key: "k"}})
	for len(unwritten) > 0 {
		batch := unwritten[0]
		unwritten = unwritten[1:]
		for _, record := range batch.Records {
			if err := disk.Add(record); err != nil {
				log.Fatal(err)
			}
		}
		effects.Synced(batch.Seq)
		step(machine.Persisted{Seq: batch.Seq})
	}
	step(machine.Request{ID: 3, Op: causal.Read{Key: "k"}})
	// Output:
	// request 1: blind "k"="v" over {} after {}
	// flush
	// request 2: read "k" after {}
	//   answer to 2: found [] in {}
	// persisted 1
	//   answer to 1: written 1:1
	// request 3: read "k" after {}
	//   answer to 3: found [1:1 rank 1 "k"="v" replaces {}] in {1:1}
}
