package assumed

import (
	"fmt"
	"hash/maphash"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
)

// Run checks one run of the simulator. Only one goroutine uses it at a time.
type Run struct {
	// Violated is called for a broken duty, and Left when the run leaves a proof in a
	// new way.
	Violated func(proof string, check Check, message string)
	Left     func(proof string, check Check)

	// results says of each check that was evaluated whether it has always been true.
	results  map[fact]bool
	clusters map[clusterID]*cluster
	// saved has the states that replicas have had when they were saved. It is not part
	// of a cluster, because a backup takes a state to another one.
	saved        map[savedState]bool
	transactions map[string]*transaction
	branches     map[string]*branch
	// events counts those of the coordinators and their databases, to order them.
	events uint64
	buffer []byte
}

type fact struct {
	proof string
	check Check
}

// New returns a Run that has seen nothing. Its two functions must be set.
func New() *Run {
	return &Run{
		results: map[fact]bool{}, clusters: map[clusterID]*cluster{}, saved: map[savedState]bool{},
		transactions: map[string]*transaction{}, branches: map[string]*branch{},
	}
}

// Place is a group in one process.
type Place struct {
	Identity host.Identity
	Group    uint64
	// Disk is comparable, and changes when a fault gives the node another disk.
	Disk any
	// Killed reports whether the process has ended. Its goroutines may still unwind.
	Killed func() bool
}

func (p Place) String() string { return fmt.Sprintf("group %d of node %d", p.Group, p.Identity.Node) }

// clusterID is what nodes compare before they exchange messages.
type clusterID struct{ name, origin, firstNodes string }

// cluster is what a run knows about the nodes with one clusterID.
type cluster struct {
	groups map[uint64]*group
	// hasLostData means that a fault has taken records from a node, or has started a
	// twin of the cluster. What follows is no longer the service's own doing.
	hasLostData bool
	// hasTwin means that two processes have run at once as the same node, on two disks.
	hasTwin bool
	// disks has the disk on which each node has last started an application.
	disks map[machine.NodeID]any
	twopc twopcCluster
	log   coordinatorLog
}

// group is what a run knows about one group of a cluster.
type group struct {
	nodes map[machine.NodeID]*node
	// firstNodes describes those that the earliest node was configured with, or is "".
	firstNodes string
	sent       map[envelope]bool
	// entries has the hash of the entry that replicas have got at each index.
	entries map[uint64]uint64
	amounts map[cellVersion]int64
}

// envelope is a message, by its hash.
type envelope struct {
	from, to machine.NodeID
	message  uint64
}

func (r *Run) locate(p Place) (*cluster, *group) {
	id := clusterID{p.Identity.Cluster, p.Identity.Origin, fmt.Sprint(p.Identity.Nodes)}
	c := r.clusters[id]
	if c == nil {
		c = &cluster{groups: map[uint64]*group{}, disks: map[machine.NodeID]any{}, twopc: newTwopcCluster(), log: newCoordinatorLog()}
		r.clusters[id] = c
	}
	if c.groups[p.Group] == nil {
		c.groups[p.Group] = &group{
			nodes: map[machine.NodeID]*node{}, sent: map[envelope]bool{},
			entries: map[uint64]uint64{}, amounts: map[cellVersion]int64{},
		}
	}
	return c, c.groups[p.Group]
}

// seed differs between processes. Only the equality of hashes matters.
var seed = maphash.MakeSeed()

func (r *Run) hash(d interface{ AppendTo([]byte) []byte }) uint64 {
	r.buffer = d.AppendTo(r.buffer[:0])
	return maphash.Bytes(seed, r.buffer)
}

// checker evaluates the checks of one proof.
type checker struct {
	run   *Run
	proof string
	// where begins each message.
	where string
}

// require evaluates a duty of the service.
func (c checker) require(check Check, holds bool, format string, args ...any) {
	c.record(check, holds)
	if !holds {
		c.run.Violated(c.proof, check, c.where+": "+fmt.Sprintf(format, args...))
	}
}

// scope evaluates a limit of the proof, which a run may exceed.
func (c checker) scope(check Check, holds bool) {
	if c.record(check, holds) {
		c.run.Left(c.proof, check)
	}
}

// requireUnless evaluates a duty that the service cannot keep after a certain fault.
func (c checker) requireUnless(hadFault bool, check Check, holds bool, format string, args ...any) {
	if hadFault {
		c.scope(check, holds)
		return
	}
	c.require(check, holds, format, args...)
}

// record reports whether the check is false for the first time.
func (c checker) record(check Check, holds bool) (isNews bool) {
	f := fact{c.proof, check}
	hasHeld, wasEvaluated := c.run.results[f]
	if !wasEvaluated || hasHeld && !holds {
		c.run.results[f] = holds
		return !holds
	}
	return false
}

// Tally returns the tally of this run.
func (r *Run) Tally() Tally {
	t := Tally{}
	for f, hasHeld := range r.results {
		count := t.of(f.proof)
		count.Runs = 1
		count.Checked[f.check] = 1
		if !hasHeld {
			count.Outside = 1
			count.Broken[f.check] = 1
		}
	}
	return t
}
