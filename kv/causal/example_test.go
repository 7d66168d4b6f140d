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
	node := p.Recover(1, p.Empty(1), &machine.Output{})
	for _, in := range []machine.Input{
		machine.Request{ID: 1, Op: causal.Write{Key: "k", Value: "v", Blind: true}},
		machine.Flush{},
		machine.Request{ID: 2, Op: causal.Read{Key: "k"}},
		machine.Persisted{Seq: 1},
		machine.Request{ID: 3, Op: causal.Read{Key: "k"}},
	} {
		var out machine.Output
		node.Step(in, &out)
		fmt.Println(in)
		for _, r := range out.Replies {
			fmt.Printf("  answer to %d, after batch %d: %v\n", r.ID, r.After, r.Result)
		}
	}
	// Output:
	// request 1: blind "k"="v" over {} after {}
	// flush
	//   answer to 1, after batch 1: written 1:1
	// request 2: read "k" after {}
	//   answer to 2, after batch 0: found [] in {}
	// persisted 1
	// request 3: read "k" after {}
	//   answer to 3, after batch 0: found [1:1 rank 1 "k"="v" replaces {}] in {1:1}
}
