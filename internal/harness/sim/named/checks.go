package named

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// The main properties. Their limits are those of docs/operate/names.md.
const (
	oneCluster    = "at most one cluster takes writes"
	nothingIsLost = "nothing acknowledged is lost"
)

// clusterID identifies a cluster.
type clusterID struct {
	origin, nodes string
	// directory tells apart nodes that have each restored a backup as node 1.
	directory [16]byte
}

// clusterOf returns the cluster of a node. Only an initial member knows the
// directory.
func clusterOf(id host.Identity) clusterID {
	c := clusterID{origin: id.Origin, nodes: fmt.Sprint(id.Nodes)}
	if restoredAlone(id) {
		c.directory = id.Folder
	}
	return c
}

func restoredAlone(id host.Identity) bool {
	return id.Origin != "" && len(id.Nodes) == 1 && !id.Joined()
}

// checkFounding checks that a node starts no second cluster beside the data of the first.
func (f *fleet) checkFounding(p *pod, id host.Identity) {
	c := clusterOf(id)
	if id.Joined() || f.founded[c] {
		return
	}
	other := f.find(func(other *pod) bool { return other != p && other.hasData() })
	// A restore is an init, so after the loss of most disks, another restored node may start.
	if other != nil && len(f.founded) > 0 && !(f.unprotected && restoredAlone(id)) {
		f.w.Failf(oneCluster, "%s founds a cluster of %v, but %s has the data of one of %v", p.name, id.Nodes, other.name, other.identity.Nodes)
	}
	f.founded[c] = true
}

// checkDirectory checks that no node ID has two data directories.
func (f *fleet) checkDirectory(p *pod, id host.Identity) {
	switch {
	case restoredAlone(id): // several clusters may have this node ID
	case !f.reuses(id):
		f.directories[id.Node] = id.Folder
	case !p.rolledBack: // or else it cannot know, while its peers are hidden
		f.w.Failf("no vote is forgotten", "%s uses the node ID %d with a second data directory", p.name, id.Node)
	}
}

// reuses reports whether a node ID has had another data directory.
func (f *fleet) reuses(id host.Identity) bool {
	directory, used := f.directories[id.Node]
	return used && directory != id.Folder
}

// checkStop checks that the manual documents the error with which a node has
// stopped, in this situation.
func (f *fleet) checkStop(process *sim.Process, p *pod, err error) {
	id, _ := host.ReadIdentity(process.Folder) // it may have none
	rejected := errors.Is(err, host.ErrRejected)
	switch {
	case process.Stopping.Err() != nil && errors.Is(err, context.Canceled):
	case sim.DiskError(err), errors.Is(err, replicated.ErrRemoved):
	case rejected && p.rolledBack && f.reuses(id): // see "Wrong disks and settings"
		p.reusesID = true
	case rejected && p.rolledBack:
	default:
		f.w.Failf("no node stops without a cause", "%s: %v", p.name, err)
	}
}

// settled returns nil if all placed pods run, and each knows that exactly they
// are the active members, at their current addresses.
func (f *fleet) settled() error {
	pods, want := f.placed(), map[machine.NodeID]string{}
	for _, p := range pods {
		want[p.identity.Node] = p.machine.Address
	}
	for _, p := range pods {
		if !p.running() {
			return fmt.Errorf("%s is not running", p.name)
		}
		if got := f.active(p.node); !maps.Equal(got, want) {
			return fmt.Errorf("%s has the active members %v, expected %v", p.name, got, want)
		}
		if p.changing {
			return fmt.Errorf("%s is in a membership change", p.name)
		}
	}
	return nil
}

// active returns the voters, or all members of a placed store, whose first shard has
// only some of them as voters.
func (f *fleet) active(n *node) map[machine.NodeID]string {
	addresses := map[machine.NodeID]string{}
	for _, m := range n.Members() {
		if m.Kind == replicated.Voter || f.w.Setting("service") == "placement" {
			addresses[m.ID] = m.Address
		}
	}
	return addresses
}

// check waits for the cluster to settle, and then scales it down to its founders.
func (f *fleet) check() {
	f.w.Await("the supervisor has restored the cluster", func() bool { return !f.unprotected })
	f.awaitService()
	if f.numbered {
		return
	}
	for _, p := range slices.Backward(f.extras()) {
		p.evict()
		removed := errors.Is(p.node.Err(), replicated.ErrRemoved)
		exposed := p.rolledBack && errors.Is(p.node.Err(), host.ErrRejected) // it has stopped at once
		if f.active(p.node)[p.identity.Node] != "" && !removed && !exposed {
			f.w.Failf("a node leaves before it stops", "%s is still a voter", p.name)
		}
	}
	f.awaitService()
	f.revertScaling()
	f.awaitService()
}

func (f *fleet) awaitService() {
	if !f.numbered {
		f.w.Eventually(f.settled)
	}
	for _, p := range f.placed() {
		if !p.stays() { // it has waited for an operator to add it
			continue
		}
		f.w.Eventually(func() error {
			if err := f.w.Call(p.process, 10*time.Second, p.node.verify); err != nil {
				return fmt.Errorf("%s: %w", p.name, err)
			}
			return nil
		})
	}
}

// revertScaling starts all pods, and stops the new ones at once while they join.
func (f *fleet) revertScaling() {
	w := f.w
	if w.Rand().IntN(8) == 0 {
		w.Await("the nodes that have left are removed", func() bool { return len(f.pods[0].node.Members()) == len(f.founders) })
	}
	f.scaleUp(sim.Fault{}, nil)
	w.Sleep(w.Jitter(time.Second))
	for _, p := range f.pods[len(f.founders):] {
		w.Go(func() { p.evict() })
	}
	w.Await("the new nodes stop", func() bool { return len(f.extras()) == 0 })
}
