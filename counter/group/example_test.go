package group_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
)

// Three nodes count likes. Disks and network are simulated here: with Dir
// instead of Folder and Network, the same code runs on real ones.
func Example() {
	network := transporttest.NewLocal(1)
	peers := map[machine.NodeID]string{1: "one:7000", 2: "two:7000", 3: "three:7000"}
	all := make(chan machine.NodeID, 3)
	counters := map[machine.NodeID]*group.Counter{}
	for id, name := range map[machine.NodeID]string{1: "one", 2: "two", 3: "three"} {
		h, err := host.Open(host.Config{
			ID: id, Cluster: "likes", Listen: peers[id], Peers: peers, Folder: disktest.New(uint64(id)).Folder(), Network: network.Host(name),
		})
		if err != nil {
			fmt.Println(err)
			return
		}
		likes, err := group.Start(h, group.Config{Changed: func(value int64) {
			if value == 1+2+3 {
				all <- id
			}
		}})
		if err != nil {
			fmt.Println(err)
			return
		}
		counters[id] = likes
		defer func() { _ = h.Close() }() //nolint:gocritic // the nodes run until the example ends
	}
	for id, likes := range counters { // the cluster exists once all its nodes run
		if err := likes.Add(context.Background(), int64(id)); err != nil {
			fmt.Println(err)
		}
	}
	fmt.Println((<-all)+(<-all)+(<-all) == 6, "all nodes have the same value")
	// Output:
	// true all nodes have the same value
}

// One node on a real disk. With Listen and Peers, it is one of several.
func ExampleStart() {
	check := func(err error) {
		if err != nil {
			log.Panic(err)
		}
	}
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "likes")
	check(err)
	defer func() { check(os.RemoveAll(dir)) }()
	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: dir, SegmentBytes: 1 << 20})
	check(err)
	defer func() { check(h.Close()) }()

	likes, err := group.Start(h, group.Config{})
	check(err)
	check(likes.Add(ctx, 5))
	value, err := likes.Value(ctx)
	check(err)
	fmt.Println(value)
	// Output: 5
}
