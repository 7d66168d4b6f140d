package replicated_test

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// adder is a state machine that adds up its commands. Value holds the sum, and
// provides the snapshots.
type adder struct{ replicated.Value[int] }

func (a *adder) Apply(_ uint64, command string) string {
	n, err := strconv.Atoi(command)
	if err != nil {
		return "not a number"
	}
	a.State += n
	return strconv.Itoa(a.State)
}

func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	dir, err := os.MkdirTemp("", "sum")
	if err != nil {
		panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// A production cluster has three or five peers, with fixed ports.
	app, peers := new(adder), replicated.Peers{1: "127.0.0.1:0"}
	node, err := replicated.Start(ctx, app, replicated.Config{
		ID: 1, Dir: dir, Peers: peers,
		SegmentBytes: 1 << 20, ElectionTimeout: 100 * time.Millisecond, // for a quick start
	})
	if err != nil {
		panic(err)
	}
	result, err := node.Do(ctx, "5") // applied exactly once, from any node
	if err != nil {
		panic(err)
	}
	fmt.Println("result:", result)

	err = node.Read(ctx, func() { fmt.Println("read:", app.State) }) // linearizable
	if err != nil {
		panic(err)
	}
	if err := node.Close(ctx); err != nil {
		panic(err)
	}
	// Output:
	// result: 5
	// read: 5
}

// This example uses simulated disks and a simulated network. A real node sets
// Dir instead of Folder and Network.
func ExampleNode_Add() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	network := transporttest.NewLocal(1)
	node, err := replicated.Start(ctx, new(adder), replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "node1:7000"},
		Folder: disktest.New(1).Folder(), Network: network.Host("node1"), SegmentBytes: 1 << 20,
	})
	if err != nil {
		panic(err)
	}
	defer func() { _ = node.Close(ctx) }()

	joined, err := replicated.Start(ctx, new(adder), replicated.Config{
		ID: 2, Join: true, Peers: replicated.Peers{1: "node1:7000", 2: "node2:7000"},
		Folder: disktest.New(2).Folder(), Network: network.Host("node2"), SegmentBytes: 1 << 20,
	})
	if err != nil {
		panic(err)
	}
	defer func() { _ = joined.Close(ctx) }()

	err = node.Add(ctx, replicated.Member{ID: 2, Address: "node2:7000"})
	if err != nil {
		panic(err)
	}
	fmt.Println(node.Members())
	// Output: [voter 1 at "node1:7000" voter 2 at "node2:7000"]
}

// docs/build/replicated.md shows this test.
func TestAdderSurvivesLeaderCrash(t *testing.T) {
	config := replicatedtest.Config{App: func() rsm.StateMachine { return new(adder) }}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		_, err := c.Node(1).Do(t.Context(), "5")
		require.NoError(t, err)

		c.Crash(c.Leader()) // loses unsynced writes
		result, err := c.Node(c.Leader()).Do(t.Context(), "2")
		require.NoError(t, err)
		require.Equal(t, "7", result)
		require.NoError(t, c.Agree(t.Context(), func(app rsm.StateMachine) any { return app.(*adder).State }))
	})
}
