package replicated_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func ExampleServer_Create() {
	ctx := context.Background()
	server, err := replicated.Open(replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "node1:7001"}, SegmentBytes: 1 << 16,
		Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("node1"),
	})
	if err != nil {
		panic(err)
	}
	defer func() { _ = server.Close() }()

	members := []machine.NodeID{1}
	node, err := server.Create(ctx, 100, members, new(adder))
	if err != nil {
		panic(err)
	}
	fmt.Println(node.Do(ctx, "5"))
	fmt.Println(server.Destroy(ctx, 100))
	_, err = server.Start(ctx, 100, new(adder))
	fmt.Println(errors.Is(err, replicated.ErrDestroyed))
	// Output:
	// 5 <nil>
	// <nil>
	// true
}
