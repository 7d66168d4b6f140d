package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
)

// counter is the application: it counts commands.
type counter struct{ replicated.Value[int] }

func (c *counter) Apply(uint64, string) string {
	c.State++
	return strconv.Itoa(c.State)
}

// front is the load balancer's machine. It belongs only to the failure
// detector's group.
const front = 4

var (
	replicas = replicated.Peers{1: "m1:7000", 2: "m2:7000", 3: "m3:7000"}
	watched  = replicated.Peers{1: "m1:7001", 2: "m2:7001", 3: "m3:7001", front: "m4:7001"}
)

// instance is a machine on a simulated network, with disks that outlive it. A
// real deployment sets Dir instead of Folder and Network.
type instance struct {
	id          machine.NodeID
	name        string
	strategy    recovery.Strategy
	network     *transporttest.Net
	data, lives *disktest.Disk

	app    *counter
	node   *replicated.Node
	member *group.Detector
}

func newInstance(id machine.NodeID, s recovery.Strategy, network *transporttest.Net) *instance {
	return &instance{id: id, name: fmt.Sprint("m", id), strategy: s, network: network, data: disktest.New(1), lives: disktest.New(1)}
}

func (i *instance) start(ctx context.Context) (err error) {
	i.app = &counter{}
	i.node, err = recovery.Start(ctx, i.strategy, i.app, replicated.Config{
		ID: i.id, Peers: replicas, ElectionTimeout: 400 * time.Millisecond, SegmentBytes: 128 << 10,
		Folder: i.data.Folder(), Network: i.network.Host(i.name),
	})
	if err == nil {
		i.member, err = i.join()
	}
	return err
}

func (i *instance) join() (*group.Detector, error) {
	return group.Join(group.Config{
		ID: i.id, Peers: watched, Detection: detector.Config{Interval: 200 * time.Millisecond},
		Folder: i.lives.Folder(), Network: i.network.Host(i.name),
	})
}

func (i *instance) count(ctx context.Context) (n int, err error) {
	err = i.node.Read(ctx, func() { n = i.app.State })
	return n, err
}

// crash simulates a power loss, which loses unsynced writes.
func (i *instance) crash() {
	i.network.Crash(i.name)
	i.data.Crash()
	i.lives.Crash()
	over, cancel := context.WithCancel(context.Background())
	cancel()
	// The remaining goroutines fail, because their disks are gone.
	if i.node != nil {
		_ = i.node.Close(over)
	}
	if i.member != nil {
		_ = i.member.Close()
	}
}
