package group_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// Three nodes on one machine have an account each.
func Example_realDisks() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	addresses, err := loopback.Addresses(3)
	if err != nil {
		log.Panic(err)
	}
	peers := tenet.Peers{1: addresses[0], 2: addresses[1], 3: addresses[2]}
	nodes := map[machine.NodeID]*group.Node{}
	for id := range peers {
		dataDir := filepath.Join(dir, fmt.Sprint(id))
		manager := &account{balance: 100, done: map[twopc.Txn]bool{}, changed: make(chan int, 1)}

		// On each node. manager is your group.Manager, here a bank account.
		config := tenet.Config{ID: id, Dir: dataDir, Peers: peers}
		commit := group.Config{Manager: manager}
		node, err := tenet.StartCommit(ctx, config, commit)
		if err != nil {
			log.Panic(err)
		}
		nodes[id] = node
	}
	node := nodes[1]

	// On any node: move 70 from node 2 to node 3.
	txn, err := node.Begin(ctx)
	if err != nil {
		log.Panic(err)
	}
	defer txn.Abort() // releases the locks if Commit is not reached
	_, err = txn.Enlist(ctx, 2, "-70")
	if err != nil {
		log.Panic(err)
	}
	_, err = txn.Enlist(ctx, 3, "70")
	if err != nil {
		log.Panic(err)
	}
	err = txn.Commit(ctx)
	fmt.Println("committed:", err == nil)

	for _, node := range nodes {
		err := node.Shutdown(ctx)
		if err != nil {
			log.Panic(err)
		}
	}
	// Output: committed: true
}
