package recovery_test

import (
	"context"
	"fmt"
	"log"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
)

func ExampleStart() {
	ctx := context.Background()
	node, err := recovery.Start(ctx, recovery.Chain, &counter{}, replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "node1:7000"},
		// A service has three Peers, and sets Dir instead of these.
		Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("node1"), SegmentBytes: 1 << 20,
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(node.Do(ctx, "count"))
	fmt.Println(node.Close(ctx))
	// Output:
	// 1 <nil>
	// <nil>
}
