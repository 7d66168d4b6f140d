package replicated_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tenet-go/tenet/replicated"
)

// Raft is the default log.
func ExampleStart() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, Peers lists the addresses of all nodes.
	peers := replicated.Peers{1: "127.0.0.1:0"}
	config := replicated.Config{ID: 1, Dir: dir, Peers: peers}
	app := new(adder) // your rsm.StateMachine; this one adds numbers
	node, err := replicated.Start(ctx, app, config)
	if err != nil {
		log.Panic(err)
	}

	sum, err := node.Do(ctx, "5") // applied once, on every node
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(sum)                                        // 5
	err = node.Read(ctx, func() { fmt.Println(app.State) }) // linearizable
	if err != nil {
		log.Panic(err)
	}
	err = node.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output:
	// 5
	// 5
}

func ExampleStart_multiPaxos() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, Peers lists the addresses of all nodes.
	peers := replicated.Peers{1: "127.0.0.1:0"}
	config := replicated.Config{ID: 1, Dir: dir, Peers: peers}
	config.Log = replicated.MultiPaxos
	app := new(adder) // your rsm.StateMachine; this one adds numbers
	node, err := replicated.Start(ctx, app, config)
	if err != nil {
		log.Panic(err)
	}

	sum, err := node.Do(ctx, "5") // applied once, on every node
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(sum) // 5
	err = node.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: 5
}
