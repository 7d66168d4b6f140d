// Package indoubt makes calls end with ErrUnknown on a real cluster in virtual
// time, and then follows the manual's advice for that error. It is for Tenet's own
// tests.
package indoubt

import (
	"context"
	"testing"
	"time"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

const (
	// Timeout is that of a call that a fault should leave in doubt.
	Timeout = 500 * time.Millisecond
	// stallTime outlasts the call, and is too short for a disk to count as failed.
	stallTime = 700 * time.Millisecond
	// partitionTime is long enough for the other nodes to elect a leader.
	partitionTime = 4 * time.Second
	// settleTime is long enough for a fault to end, and for all that it has
	// delayed to arrive.
	settleTime = 12 * time.Second
)

// Cluster is what a fault acts on.
type Cluster struct {
	Network *transporttest.Net
	// Disks has the disk of each node, by the name of its host.
	Disks map[string]*disktest.Disk
	// Leader returns the host of the current leader.
	Leader func() string
}

// Of returns the target of faults in a cluster of the nodes 1 to size.
func Of(c *replicatedtest.Cluster, size machine.NodeID) Cluster {
	disks := map[string]*disktest.Disk{}
	for id := machine.NodeID(1); id <= size; id++ {
		disks[replicatedtest.Host(id)] = c.Disk(id)
	}
	return Cluster{c.Network, disks, func() string { return replicatedtest.Host(c.Leader()) }}
}

// Fault keeps the response to a write from its caller. It ends by itself.
type Fault struct {
	Name  string
	Begin func(Cluster)
}

// The faults. After a leader change, the next leader may or may not have the write.
var (
	SlowDisk      = Fault{"slow disk", stallDisks(stallTime)}
	LeaderCutOff  = Fault{"leader change before replication", isolateLeader}
	LeaderUnheard = Fault{"leader change after replication", dropAcknowledgments}
	Faults        = []Fault{SlowDisk, LeaderCutOff, LeaderUnheard}
)

// LongFaults allow no commit for several seconds. They are for calls that go on
// after their deadline.
var LongFaults = []Fault{
	{"slow disk", stallDisks(partitionTime)},
	{"slow leader change", delayElection},
}

func stallDisks(d time.Duration) func(Cluster) {
	return func(c Cluster) {
		for _, disk := range c.Disks {
			disk.Stall("*")
			time.AfterFunc(d, disk.Resume)
		}
	}
}

// delayElection isolates all nodes. The leader is the last to return, when the
// others have replaced it.
func delayElection(c Cluster) {
	leader := c.Leader()
	for host := range c.Disks {
		c.Network.Isolate(host)
	}
	time.AfterFunc(partitionTime, func() {
		for host := range c.Disks {
			c.Network.Rejoin(host)
		}
		c.Network.Isolate(leader)
	})
	time.AfterFunc(2*partitionTime, func() { c.Network.Rejoin(leader) })
}

// isolateLeader also holds up the requests of clients, which arrive when the
// partition ends.
func isolateLeader(c Cluster) {
	leader := c.Leader()
	c.Network.Isolate(leader)
	time.AfterFunc(partitionTime, func() { c.Network.Rejoin(leader) })
}

// dropAcknowledgments lets the leader send entries that it cannot commit, and
// isolates it when the caller has given up.
func dropAcknowledgments(c Cluster) {
	leader := c.Leader()
	for host := range c.Disks {
		if host != leader {
			c.Network.Cut(host, leader)
		}
	}
	time.AfterFunc(Timeout, func() { c.Network.Isolate(leader) })
	time.AfterFunc(partitionTime, func() { c.Network.Rejoin(leader) })
}

// Settle waits until a fault is over, and no write is in flight.
func Settle() { time.Sleep(settleTime) }

// Hasty returns a context for a call that a fault should leave in doubt.
func Hasty(t *testing.T) context.Context { return within(t, Timeout) }

// Patient returns a context that outlasts every fault.
func Patient(t *testing.T) context.Context { return within(t, time.Minute) }

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}
