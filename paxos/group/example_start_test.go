package group_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/paxos/group"
)

// tenet.StartRegister opens the host and the register in one call.
func Example_startRegister() {
	dir, err := os.MkdirTemp("", "register")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	ctx := context.Background()

	// A production cluster has three or five peers, with fixed ports.
	config := tenet.Config{ID: 1, Dir: dir, Peers: tenet.Peers{1: "127.0.0.1:0"}}
	epoch, err := tenet.StartRegister[int](ctx, config, group.Config{})
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = epoch.Shutdown(ctx) }()

	err = epoch.Join(ctx) // once on each node, when the cluster is created
	if err != nil {
		log.Panic(err)
	}
	err = epoch.Update(ctx, func(old int) (int, error) { return old + 1, nil })
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(epoch.Read(ctx))
	// Output: 1 <nil>
}
