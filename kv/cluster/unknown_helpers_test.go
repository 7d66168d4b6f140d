package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/selftest/indoubt"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/discovery"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
)

// caller is a Store or a Client.
type caller interface {
	kv.Mixed
	discovery.Store
	Txn(context.Context, func(*kv.Txn) error) error
	Shards() *shard.Store
}

// callers are the places where a caller can be.
var callers = map[string]func(*world) caller{
	"leader":   func(w *world) caller { return w.at(w.homeLeader()) },
	"follower": func(w *world) caller { return w.at(w.homeLeader()%firstNodes + 1) },
	"remote":   func(w *world) caller { return w.client(nil, 1, 2, 3) },
}

// homeLeader returns the leader of the shard with the lowest keys. That shard has
// all keys of package indoubt, and decides each transaction that writes to it.
func (w *world) homeLeader() (leader machine.NodeID) {
	until(w.t, "the shard has a leader", func() bool {
		shards := w.at(1).Shards()
		for _, r := range shards.Replicas() {
			if r.Shard == shards.Layout().Shards[0].Number {
				leader, _ = r.Node.Leader()
			}
		}
		return leader != 0
	})
	return leader
}

// faultTarget makes a leader change hit the node that leader returns.
func (w *world) faultTarget(leader func() machine.NodeID) indoubt.Cluster {
	disks := map[string]*disktest.Disk{}
	for id, disk := range w.disks {
		disks[name(id)] = disk
	}
	return indoubt.Cluster{Network: w.net, Disks: disks, Leader: func() string { return name(leader()) }}
}

// doubtful is a caller whose next write a fault can leave in doubt.
type doubtful struct {
	caller
	*world
	keys indoubt.Keys
}

// inDoubt runs a test for each fault, and for each place where a caller can be.
func inDoubt(t *testing.T, change func(*Config), test func(*testing.T, doubtful)) {
	t.Helper()
	for place, callerOf := range callers {
		for _, fault := range indoubt.Faults {
			t.Run(place+"/"+fault.Name, func(t *testing.T) { inDoubtAt(t, change, callerOf, fault, test) })
		}
	}
}

func inDoubtAt(t *testing.T, change func(*Config), callerOf func(*world) caller, fault indoubt.Fault, test func(*testing.T, doubtful)) {
	t.Helper()
	simulate(t, 1, change, func(t *testing.T, w *world) {
		require.NoError(t, w.at(1).checkSplits(indoubt.Patient(t)))
		if w.at(1).placed {
			w.settle(1, 2, 3)
		}
		time.Sleep(3 * time.Second) // for the leaders to spread
		c := callerOf(w)
		other := w.client(nil, 1, 2, 3)
		keys := indoubt.Keys{Cluster: w.faultTarget(w.homeLeader), Fault: fault, Store: c.Strong(), Other: other.Strong()}
		test(t, doubtful{c, w, keys})
	})
}

func (d doubtful) beginFault() { d.keys.Fault.Begin(d.keys.Cluster) }
