package group_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tenet-go/tenet/benor/group"
	"github.com/tenet-go/tenet/host"
)

func ExampleStart() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// One node. In a cluster, also set Listen and Peers.
	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: dir})
	if err != nil {
		log.Panic(err)
	}
	decision, err := group.Start(h, group.Config{ID: 1})
	if err != nil {
		log.Panic(err)
	}

	yes, err := decision.Propose(ctx, true) // the same result on every node
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(yes) // true
	err = h.Close()
	if err != nil {
		log.Panic(err)
	}
	// Output: true
}
