package named

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// System runs the services that take a replicated.Naming.
var System = &sim.System{
	Name: "named",
	Settings: service.Merge(service.LogSettings, []sim.Setting{
		sim.Choice("nodes", "3 3 3 3 3 1 1 1 1 1 2 5"), // the founders
		sim.Choice("log", "raft multipaxos"),
		sim.Choice("think", "600ms 2s"),
		sim.Choice("replace-dead", "20s 3s 3s"),
		sim.Choice("restless", "off on on on on on"),
		sim.Choice("service", "replicated replicated replicated replicated replicated replicated lock lock kv-cluster placement"),
		// These apply only to the service replicated, and peers only to one founder.
		sim.Choice("losses", "minority minority any"),
		sim.Choice("naming", "names names names peers"),
	}),
	Faults: []string{"scale-up", "scale-down", "rollout", "move", "wipe", "dns", "grow", "old-disk", "restore", "replace"},
	Marks:  []string{"replicated"},
	New:    newFleet,
}

// fleet is the state of one run.
type fleet struct {
	w        *sim.World
	workload workload
	// log is the workload if that is a commandLog, or else nil. No other can follow
	// a restore, or two clusters.
	log *commandLog
	// pods begins with one for each founder, which the supervisor keeps running.
	pods    []*pod
	named   int // how many names have been used
	outages []*outage
	// backup is the latest one, or nil.
	backup *backup
	// formerID is the ID that a pod of Neighbors had before it lost its volume, or 0. That
	// member is no neighbor, and it stays a learner for a moment after it was replaced.
	formerID machine.NodeID

	// seed and founders configure the nodes at their next start. If numbered
	// is set, the nodes have ID and Peers instead of names.
	seed     string
	founders []string
	numbered bool

	era
}

// era is what the checks know since the first start, or since the last restore.
type era struct {
	// restored is the backup with which it began, or nil.
	restored *backup
	// founded has the clusters that have started.
	founded map[clusterID]bool
	// directories has the ID of the data directory of each node ID.
	directories map[machine.NodeID][16]byte
	// floor is the least number of voters, and losses counts the possible voters that
	// have gone for good since the cluster was last settled.
	floor, losses int
	// unprotected means that the manual promises no service until a restore, as after
	// the loss of a majority.
	unprotected bool
}

func newEra(voters int, restored *backup) era {
	return era{floor: voters, restored: restored, founded: map[clusterID]bool{}, directories: map[machine.NodeID][16]byte{}}
}

// workload starts the nodes of one service, and checks their results.
type workload interface {
	start(*sim.Process, replicated.Config) (*node, error)
}

// node is a running node of any service.
type node struct {
	// Node is that of the group whose members are those of the cluster.
	*replicated.Node
	// wait is the service's Wait, and work is one operation of a client. verify must
	// eventually succeed in a settled cluster.
	wait, work, verify func(context.Context) error
	// counter is nil unless the workload is a commandLog.
	counter *counter
}

func (f *fleet) newWorkload() workload {
	w, factor := f.w, 0
	switch w.Setting("service") {
	case "replicated":
		f.log = newCommandLog(f)
		return f.log
	case "lock":
		return newTokens(w)
	case "placement":
		factor = min(3, w.Int("nodes"))
	}
	w.Quantize(time.Millisecond) // which makes a store much cheaper
	w.DelayIdle(2 * time.Millisecond)
	return &keys{w: w, fleet: f, factor: factor}
}

func (f *fleet) isStore() bool {
	_, store := f.workload.(*keys)
	return store
}

// run is the main function of a node.
func (f *fleet) run(p *sim.Process) error {
	pod := f.podOn(p.Machine)
	err := cluster.Closed(f.serve(p, pod))
	if err != nil {
		f.checkStop(p, pod, err)
	}
	return err
}

func (f *fleet) serve(p *sim.Process, pod *pod) error {
	n, err := f.workload.start(p, f.config(p, pod))
	if err != nil {
		return err
	}
	if f.numbered { // only a named node waits for its cluster in Start
		if _, err := n.ReadStale(p.Stopping, func() {}); err != nil {
			return n.wait(p.Stopping)
		}
	}
	id, err := host.ReadIdentity(p.Folder)
	if err != nil {
		return err
	}
	f.checkFounding(pod, id)
	f.checkDirectory(pod, id)
	pod.process, pod.node, pod.identity = p, n, id
	p.Work(func(ctx context.Context) error {
		err := n.work(ctx)
		if err == nil {
			pod.behind = false
		}
		return err
	})
	return n.wait(p.Stopping)
}

func (f *fleet) config(p *sim.Process, pod *pod) replicated.Config {
	c := f.w.LogConfig()
	c.Logger, c.Folder, c.Network = p.Logger, p.Folder, &network{Network: p.Network, f: f, pod: pod}
	if f.numbered {
		c.ID, c.Peers = p.Machine.ID, f.peers()
		return c
	}
	c.ReplaceDead = f.w.Duration("replace-dead")
	c.Naming = replicated.Naming{Name: pod.name, Advertise: p.Machine.Address, Seeds: []string{f.seed}, Founders: f.founders}
	return c
}

// peers numbers the pods of the founders from 1.
func (f *fleet) peers() replicated.Peers {
	peers := replicated.Peers{}
	for i, p := range f.pods[:len(f.founders)] {
		peers[machine.NodeID(i+1)] = p.address
	}
	return peers
}

func (f *fleet) watch(p *sim.Process, group uint64, _ machine.Durable) sim.Watcher {
	pod := f.podOn(p.Machine)
	return func(_ machine.Input, m machine.Machine, _ *machine.Output) {
		if group == 1 {
			pod.changing = m.(replog.ChangeableNode).Membership().Changing
		}
	}
}
