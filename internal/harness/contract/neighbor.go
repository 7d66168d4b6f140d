package contract

import (
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/replicated"
)

// A neighbor is a second cluster of the same service, with the same cluster name and
// the same node IDs or names. Each cluster has its own clients and checker, so data
// that crosses over is a result which that checker cannot explain.
//
// The neighbor is older or younger, and may have one node. One of its nodes
// restarts at a member's address. That member moves to the other's address or
// to a new one. Peers, seeds or DNS stay stale for at least meetingTime, and
// meanwhile one node restarts, or several do. These are the demands:
//
//   - No node of either cluster stops, and the nodes that have not moved serve.
//   - No node stores a node of the other cluster as a peer, or an address that
//     only that cluster has had.
//   - No client gets the other cluster's data, not even a remote client that
//     was already connected.
//   - Once the addresses are corrected and the neighbor has gone, all nodes
//     serve.
//
// The neighbor of the gossip service has another label, because clusters with
// one label merge through the address of a seed. A neighbor of one node has no
// stale address of its own, and no remote client.

// displaced is the fault of a node whose peers still have its former address. It need
// not serve, but it must not stop.
const displaced fault = "has moved"

// meetingTime lets each node dial the stale address again, and poll its seeds twice.
const meetingTime = 12 * time.Second

// resident is one of the two clusters.
type resident struct {
	*trial
	// mover is the member that changes its host.
	mover *node
	// addresses has all that its members have had.
	addresses []string
}

// neighbor gives the host of a member to a node of another cluster. Configurations or
// DNS are stale for a while. Neither cluster may come to harm.
func (t *trial) neighbor() { t.liveBeside(t.foundWithNeighbor()) }

// namedNeighbor is neighbor for clusters that have moved to names. Those keep their node
// IDs, which the workloads need. Package sim/named has neighbors that began with names.
func (t *trial) namedNeighbor() {
	other := t.foundWithNeighbor()
	clusters := []*trial{t, other}
	t.Together(len(clusters), func(i int) { clusters[i].moveToNames() })
	t.liveBeside(other)
	// The node that the end of the run adds has never had an ID.
	t.named, t.run.Named = true, true
}

// moveToNames restarts the members in turn as founders, with all their addresses as seeds.
func (t *trial) moveToNames() {
	defer t.undisturbed()()
	t.adjust = func(e *service.Process) {
		peers := e.Config.Peers
		naming := replicated.Naming{Name: fmt.Sprint("pod", e.Config.ID), Advertise: peers[e.Config.ID]}
		for _, id := range peers.IDs() {
			naming.Founders = append(naming.Founders, fmt.Sprint("pod", id))
			naming.Seeds = append(naming.Seeds, peers[id])
		}
		e.Config.Naming = naming
	}
	t.tell("restart", "the nodes restart with names")
	t.reconfigure(t.members, t.members)
}

func (t *trial) liveBeside(other *trial) {
	ours, theirs := &resident{trial: t}, &resident{trial: other}
	both := []*resident{ours, theirs}
	demandBothServe := func() {
		t.Together(len(both), func(i int) { both[i].demandService(service.OneCluster) })
	}
	resumeTasks := ours.suspendTasks()
	theirs.suspendTasks()
	t.exchangeHosts(ours, theirs)
	t.Sleep(meetingTime)
	demandBothServe()

	// A node that starts knows least, and a client without a connection tries all addresses.
	pick(t, both...).restartSome()
	t.Sleep(t.Jitter(meetingTime))
	demandBothServe()
	ours.demandApartFrom(theirs)
	theirs.demandApartFrom(ours)

	theirs.correctAddresses()
	if t.oneIn(2) { // or else the neighbor goes while our addresses are still stale
		ours.correctAddresses()
	}
	theirs.demandService(service.OneCluster)
	theirs.settle()
	theirs.leave()
	t.tell("neighbor", "the other cluster has gone")
	ours.correctAddresses()
	resumeTasks()
	t.demandService(service.OneCluster)
}

// suspendTasks keeps the operator from beginning tasks. Some use a tool, which is given
// one address, and cannot know which cluster should respond there.
func (t *trial) suspendTasks() (resume func()) {
	administer, backup := t.work.Administer, t.work.Backup
	t.awaitTasks()
	t.work.Administer, t.work.Backup = nil, nil
	return func() { t.work.Administer, t.work.Backup = administer, backup }
}

// newNeighbor returns a cluster that has not begun. It may have only one node.
func (t *trial) newNeighbor() *trial {
	d := *t.d
	if d.MinNodes == 0 && t.oneIn(4) {
		d.MinNodes = 1
		// With a single address, a client cannot tell a neighbor from a successor.
		d.Dial = nil
	}
	settings := maps.Clone(t.run.Settings)
	settings["clients"], settings["think"] = "1", "2s" // a light load makes the run cheaper
	other := newTrial(t.Platform, &d, t.scenario, settings, t.outcome, "other-")
	if d.TrustsSeeds { // so the manual asks for different names
		other.adjust = func(e *service.Process) { e.Config.Cluster = "other" }
	}
	return other
}

// foundWithNeighbor begins this cluster and another, in either order or at the same time.
func (t *trial) foundWithNeighbor() (other *trial) {
	other = t.newNeighbor()
	t.inDNS = t.oneIn(2)
	// A cluster may give way if all its addresses lead to another. So a lone node gets
	// no name in DNS, which could be stale.
	other.inDNS = other.run.Int("nodes") > 1 && t.oneIn(2)
	clusters := []*trial{t, other}
	if t.oneIn(2) {
		slices.Reverse(clusters)
	}
	if t.oneIn(4) {
		t.Together(len(clusters), func(i int) { clusters[i].begin() })
	} else {
		clusters[0].begin()
		clusters[1].begin()
	}
	return other
}

// exchangeHosts restarts a member of each cluster. Theirs gets the host of ours. Ours
// gets the host of theirs or a new one, and may stay down until its address is corrected.
func (t *trial) exchangeHosts(ours, theirs *resident) {
	// Members that have never met cannot tell each other from a namesake.
	defer ours.undisturbed()()
	defer theirs.undisturbed()()
	ours.demandHealth()
	theirs.demandHealth()

	ours.mover = ours.victim()
	theirs.mover = theirs.victim()
	if i := int(ours.mover.id) - 1; i < len(theirs.nodes) && !t.oneIn(3) {
		theirs.mover = theirs.nodes[i] // the one with the same node ID
	}
	vacated := ours.mover.host
	destination := pick(t, theirs.mover.host, vacated+"b")
	ours.vacate()
	theirs.vacate()
	ours.moveTo(destination)
	theirs.moveTo(vacated)
	t.linkClusters(theirs.trial)

	theirs.start(theirs.mover)
	if !t.oneIn(3) {
		ours.start(ours.mover)
	}
}

// vacate takes the mover down amid calls.
func (r *resident) vacate() {
	r.addresses = slices.Collect(maps.Values(peersOf(r.members)))
	r.burst()
	r.mover.fault = displaced
	r.halt(r.mover)
}

// moveTo gives the mover another host. The other members do not learn of it.
func (r *resident) moveTo(host string) {
	n := r.mover
	r.tell("neighbor", "beside another cluster, %v of %d at %s moves to %s", n, len(r.members), n.address, host)
	n.host = host
	if !r.inDNS {
		n.address = host + ":7000"
		n.peers = peersOf(r.members)
		r.addresses = append(r.addresses, n.address)
	}
	if len(r.members) == 1 {
		n.fault = noFault
	}
}

// linkClusters gives the links between two clusters the latency of those within.
func (t *trial) linkClusters(other *trial) {
	latency := t.run.Duration("latency")
	for _, a := range t.members {
		for _, b := range other.members {
			t.Net().Delay(a.host, b.host, latency/5, latency)
			t.Net().Delay(b.host, a.host, latency/5, latency)
		}
	}
}

// restartSome restarts one member, or all after an outage.
func (r *resident) restartSome() {
	if r.oneIn(2) {
		r.restart(r.victim())
		return
	}
	defer r.undisturbed()() // a second fault needs a node that runs
	r.burst()
	r.tell("blackout", "all nodes crash, and restart later")
	for _, n := range r.members {
		pick(r.trial, r.kill, r.powerOff)(n)
	}
	r.Sleep(r.Jitter(meetingTime))
	for _, n := range r.members {
		r.start(n)
	}
}

// demandApartFrom demands that no member has stored a node of the other cluster as its
// peer, or an address that only that cluster has had.
func (r *resident) demandApartFrom(other *resident) {
	var directories []string
	for _, n := range other.members {
		if id, err := host.ReadIdentity(n.disk.Folder()); err == nil { // gossip has no disk
			directories = append(directories, hex.EncodeToString(id.Folder[:]))
		}
	}
	addresses := slices.DeleteFunc(slices.Clone(other.addresses), func(a string) bool { return slices.Contains(r.addresses, a) })
	slices.Sort(addresses)
	for _, n := range r.members {
		r.demand(service.OneCluster, "no neighbor becomes a member", n.checkLacks("PEERS", directories))
		r.demand(service.OneCluster, "no neighbor changes an address", n.checkLacks("ADDRESSES", addresses))
	}
}

// checkLacks returns an error if a JSON file of the host has one of some strings.
func (n *node) checkLacks(file string, foreign []string) error {
	text, _ := metafile.Read(n.disk.Folder(), file) // a missing file has no entries
	for _, value := range foreign {
		if strings.Contains(string(text), `"`+value+`"`) {
			return fmt.Errorf("%s of %v has %s of the other cluster: %s", file, n, value, text)
		}
	}
	return nil
}

// correctAddresses lets DNS or the configurations lead to the mover, unless they do.
func (r *resident) correctAddresses() {
	n := r.mover
	if n.fault != displaced {
		return
	}
	r.tell("addresses", "the address of %v is corrected", n)
	if n.process == nil {
		r.start(n)
	}
	if r.inDNS {
		r.publish(n)
	} else {
		r.reconfigure(without(r.members, n), r.members)
		r.reconnect()
	}
	n.fault = noFault
}

// publish lets the name in a node's address resolve to its current host.
func (t *trial) publish(n *node) {
	name, _, _ := strings.Cut(n.address, ":")
	t.Net().Name(name, n.host)
}

// leave switches a cluster off for good.
func (r *resident) leave() {
	r.finishing = true
	r.pause()
	for _, p := range r.outside {
		p.kill()
	}
	for _, n := range r.members {
		r.kill(n)
	}
}
