package group_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

// A register on one node. With more nodes, each opens it in the same way.
func Example() {
	dir, err := os.MkdirTemp("", "register")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer func() { _ = os.RemoveAll(dir) }()
	h, err := host.Open(host.Config{ID: 1, Cluster: "example", Dir: dir})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer func() { _ = h.Close() }()
	nodes, err := quorum.Majority(1)
	if err != nil {
		fmt.Println(err)
		return
	}
	stock, err := group.Open[map[string]int](h, group.Config{Group: 1, Nodes: nodes})
	if err != nil {
		fmt.Println(err)
		return
	}
	ctx := context.Background()
	fmt.Println(stock.Join(ctx))
	fmt.Println(stock.Update(ctx, func(old map[string]int) (map[string]int, error) {
		return map[string]int{"apples": old["apples"] + 3}, nil
	}))
	fmt.Println(stock.Read(ctx))
	// Output:
	// <nil>
	// <nil>
	// map[apples:3] <nil>
}

// Node 4 replaces node 3, and the register is then deleted. Disks and network
// are simulated.
func ExampleRegister_Move() {
	ctx, network := context.Background(), transporttest.NewLocal(1)
	peers := map[machine.NodeID]string{1: "node1:7000", 2: "node2:7000", 3: "node3:7000", 4: "node4:7000"}
	first, err := quorum.Majority(1, 2, 3)
	if err != nil {
		log.Panic(err)
	}
	hosts, registers := map[machine.NodeID]*host.Host{}, map[machine.NodeID]*group.Register[int]{}
	for id := range peers {
		hosts[id], err = host.Open(host.Config{
			ID: id, Cluster: "example", Listen: peers[id], Peers: peers,
			Folder: disktest.New(uint64(id)).Folder(), Network: network.Host(fmt.Sprint("node", id)),
		})
		if err != nil {
			log.Panic(err)
		}
		defer func() { _ = hosts[id].Close() }() //nolint:gocritic // the nodes run until the example ends
	}
	for _, id := range first.Members() {
		if registers[id], err = group.Open[int](hosts[id], group.Config{Group: 1, Nodes: first}); err != nil {
			log.Panic(err)
		}
		if err := registers[id].Join(ctx); err != nil {
			log.Panic(err)
		}
	}

	// Node 4 is not an initial node, so it leaves Config.Nodes empty.
	spare, err := group.Open[int](hosts[4], group.Config{Group: 1})
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(spare.Join(ctx))

	// Call Move on a node that stays.
	next, err := quorum.Majority(1, 2, 4)
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(registers[1].Move(ctx, next, nil))
	fmt.Println(registers[1].Nodes(ctx))

	fmt.Println(registers[1].Delete(ctx))
	fmt.Println(registers[1].Removed(ctx))
	// Output:
	// <nil>
	// <nil>
	// majority of [1 2 4] <nil>
	// <nil>
	// <nil>
}
