package recovery_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
)

func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, Peers lists the addresses of all nodes.
	peers := replicated.Peers{1: "127.0.0.1:0"}
	config := replicated.Config{ID: 1, Dir: dir, Peers: peers}
	app := new(counter) // your rsm.StateMachine; this one counts commands
	node, err := recovery.Start(ctx, recovery.Chain, app, config)
	if err != nil {
		log.Panic(err)
	}

	count, err := node.Do(ctx, "count")
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(count) // 1
	err = node.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: 1
}
