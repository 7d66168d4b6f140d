package replicated_test

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// startInMemory starts a cluster of one node, on a simulated disk and network.
func startInMemory(ctx context.Context, app rsm.StateMachine) *replicated.Node {
	node, err := replicated.Start(ctx, app, replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "node1:7001"}, SegmentBytes: 1 << 16, ElectionTimeout: 50 * time.Millisecond,
		Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("node1"),
	})
	if err != nil {
		panic(err)
	}
	return node
}

func ExampleNode_Lead() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	node := startInMemory(ctx, new(adder))
	defer func() { _ = node.Close(context.Background()) }()

	for change, err := range node.Leadership(ctx) {
		if err != nil {
			panic(err)
		}
		if change.Leader != 0 {
			fmt.Println("leader:", change.Leader)
			break
		}
	}
	err := node.Lead(ctx, func(ctx context.Context, term *replicated.Term) error {
		// This node is the leader, and has applied all earlier entries.
		result, err := term.Do(ctx, "5") // applied only in this term
		fmt.Println("result:", result)
		stop() // a real function works until ctx ends
		return err
	})
	fmt.Println(err)
	// Output:
	// leader: 1
	// result: 5
	// context canceled
}
