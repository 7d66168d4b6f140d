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
	noMutualStop  = "two clusters never stop each other"
)

// meetingTime is how long two clusters may serve after the faults. They have to
// reconnect and elect leaders before the 5 s that the manual states.
const meetingTime = 30 * time.Second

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

// restsOnSilence reports whether a node that has just started could take the others
// for absent: it has had an answer, and has reached no node with data.
func (f *fleet) restsOnSilence(n *network) bool {
	return !n.joinOnly && !n.pod.yielded && (n.answered || f.numbered) && len(n.reached) == 0
}

// checkFounding checks that a node starts no second cluster, unless the first was
// hidden from it.
func (f *fleet) checkFounding(p *pod, id host.Identity, hidden bool) {
	c := clusterOf(id)
	if id.Joined() || f.founded[c] {
		return
	}
	i := slices.IndexFunc(f.pods, func(other *pod) bool { return other != p && other.hasData() })
	switch {
	case len(f.founded) == 0 || i < 0:
		f.eldest = c
		if f.unprotected { // all data may be gone
			f.excused++
		}
	case !hidden || f.log == nil:
		f.w.Failf(oneCluster, "%s founds a cluster of %v, but %s has the data of one of %v", p.name, id.Nodes, f.pods[i].name, f.pods[i].identity.Nodes)
	default:
		f.w.Logf("%s founds a second cluster, while the first is hidden", p.name)
		f.foundedOnSilence = true
		f.excused++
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
	rejected, rival := errors.Is(err, host.ErrRejected), errors.Is(err, host.ErrTwoClusters)
	switch {
	case process.Stopping.Err() != nil && errors.Is(err, context.Canceled):
	case sim.DiskError(err), errors.Is(err, replicated.ErrRemoved):
	case (rejected || rival) && p.rolledBack && f.reuses(id): // see "Wrong disks and settings"
		p.yielded = true
	case rejected && p.rolledBack:
	case rival && f.mayYield(p, id):
		p.yielded = true
	default:
		f.w.Failf("no node stops without a cause", "%s: %v", p.name, err)
	}
}

// mayYield reports whether a node may give way to another cluster. id is that on
// its disk.
func (f *fleet) mayYield(p *pod, id host.Identity) bool {
	switch {
	case f.unprotected:
		return true
	case p.hasData():
		// Any of several restores may be the oldest. After a clock jump, any cluster may seem so.
		anyMayWin := f.restored != nil || f.clocksJump()
		return f.excused > 0 && (anyMayWin || clusterOf(p.identity) != f.eldest)
	case f.numbered: // the list of peers has grown
		return f.eldest.nodes == "[1]"
	}
	// It may meet the other cluster between its decision to found one and its start.
	founding := id.Nodes != nil && !id.Joined() && !f.founded[clusterOf(id)]
	return f.excused > 0 || founding && (len(f.founded) > 0 || f.restored != nil)
}

// clocksJump reports whether a restart may give a node a wrong age of its cluster.
func (f *fleet) clocksJump() bool { return f.w.Int("drift") > 0 }

// writers returns the name of a pod for each cluster that takes a write.
func (f *fleet) writers() []string {
	byHistory := map[int]string{}
	for _, p := range f.placed() {
		if n := p.node; p.running() && f.w.Call(p.process, 10*time.Second, n.work) == nil {
			byHistory[n.counter.history] = p.name
		}
	}
	return slices.Sorted(maps.Values(byHistory))
}

// awaitOneCluster checks that of several clusters, all but one stop.
func (f *fleet) awaitOneCluster() {
	bound := meetingTime
	if f.clocksJump() && f.foundedOnSilence { // see endStalemate
		bound = sim.RecoveryBound
	}
	for end := f.w.Elapsed() + bound; f.excused > 0; f.w.Sleep(time.Second) {
		writers := f.writers()
		if len(writers) <= 1 {
			return
		}
		if f.w.Elapsed() > end {
			f.w.Failf(oneCluster, "%v are in different clusters, which take writes %v after the faults", writers, bound)
		}
	}
}

// endStalemate starts over if nodes of two clusters still run after the faults, because
// each takes its own for the older one. Clocks may cause that, but never that both stop.
func (f *fleet) endStalemate() {
	for !f.w.Healed() {
		f.w.Sleep(time.Second)
	}
	f.w.Sleep(meetingTime)
	clusters := map[clusterID]bool{}
	for _, p := range f.placed() {
		if p.running() && !p.identity.Joined() {
			clusters[clusterOf(p.identity)] = true
		}
	}
	if !f.foundedOnSilence || len(clusters) < 2 {
		return
	}
	if len(f.writers()) == 0 {
		f.w.Failf(noMutualStop, "no cluster takes writes %v after the faults", meetingTime)
	}
	f.unprotected = true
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
	f.awaitOneCluster()
	f.awaitService()
	if f.numbered {
		if f.find((*pod).stays) == nil {
			f.w.Failf(noMutualStop, "all nodes have given way")
		}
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
		if !p.stays() { // it has stopped with the command that adds it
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
