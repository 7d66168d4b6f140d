package contract

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
)

const emptyDisk = "an empty disk"

// rejectionTime is enough for a starting node to ask its peers, and to store their objection.
const rejectionTime = 3 * time.Second

// wrongDisk restarts a node on a disk or with settings that are not its own. All
// that it had is on the other nodes too.
func (t *trial) wrongDisk() {
	t.begin()
	// Without a replicated log, a node may serve unless its peers object. Second faults
	// can silence them all: see "What cannot be detected" in docs/operate/failures.md.
	endCalm := func() {}
	if !t.d.OnLog {
		endCalm = sync.OnceFunc(t.undisturbed())
	}
	n := t.victim()
	if !t.tolerated(n) {
		return
	}
	disk, database, what := t.newDisk(), t.newDisk(), emptyDisk
	foreign := false
	var mistake func(*service.Process)
	switch choice := t.Rand().IntN(6); {
	case choice < 2:
		t.halt(n)
		disk, database, what = t.copyOf(n.disk), t.copyOf(n.database), "an old disk"
		t.start(n)
		t.demandService(service.Available)
		t.Sleep(t.Jitter(5 * time.Second))
	case choice == 2:
		stranger := t.foreignCluster().nodes[n.id-1]
		foreign = true
		disk, database, what = stranger.disk, stranger.database, "the disk of another cluster"
	case choice == 4 && t.d.OnLog && len(t.members) == 3:
		t.forgetfulMajority(n)
		return
	case choice == 3:
		mistakes := append(slices.Clone(t.d.Mistakes), func(p *service.Process) { p.Config.Cluster = "other" })
		i := t.Rand().IntN(len(mistakes))
		mistake = mistakes[i]
		disk, database, what = n.disk, n.database, fmt.Sprintf("other settings (mistake %d)", i+1)
	}
	t.demandService(service.Available)
	t.settle()
	t.paused = true
	t.halt(n)
	t.tell("wrong-disk", "%v restarts with %s", n, what)
	n.disk, n.database, n.mistake, n.fault, n.excused = disk, database, mistake, suspect, true
	n.foreign = foreign && t.d.OnLog
	t.start(n)
	t.paused = false
	if !t.d.OnLog && what == emptyDisk { // once rejected, such a node must stay stopped without its peers
		t.After(rejectionTime, func() {
			endCalm()
			t.planMeddling()
		})
	}
	t.observeSuspects(n)
	switch {
	case mistake != nil:
		t.kill(n)
		n.mistake, n.fault = nil, down
	case n.fault == suspect && t.changeable():
		t.kill(n)
		endCalm()
		t.change(service.Operable, append(without(t.members, n), t.recruit()))
	}
}

// forgetfulMajority leaves only a node on an empty disk and one that has missed the
// last writes. They are a majority, and must not serve as if nothing was written.
func (t *trial) forgetfulMajority(n *node) {
	others := without(t.members, n)
	t.inflict(others[0], isolated)
	t.demandService(service.Available)
	t.settle()
	t.halt(n)
	t.lose(n)
	t.inflict(others[1], down)
	t.tell("wrong-disk", "%v restarts with an empty disk, and %v returns", n, others[0])
	n.disk, n.database, n.fault, n.excused, others[0].fault = t.newDisk(), t.newDisk(), suspect, true, noFault
	t.start(n)
	t.Sleep(10 * time.Second)
	t.heal()
	t.observeSuspects(n)
}

// foreignCluster runs another cluster with the same name and node IDs, and stops it.
func (t *trial) foreignCluster() *trial {
	other := newTrial(t.Platform, t.d, t.scenario, maps.Clone(t.run.Settings), t.outcome, "other-")
	other.begin()
	other.demandService(service.Available)
	for _, p := range other.outside {
		p.kill()
	}
	for _, n := range other.nodes {
		other.kill(n)
	}
	return other
}

// scaleUp starts more nodes from the template of the first, which lists all nodes and
// does not set Join. The old nodes then restart with that template too.
func (t *trial) scaleUp() {
	t.begin()
	t.demandService(service.Available)
	var added []*node
	for range pick(t, 1, len(t.members)+1) {
		added = append(added, t.addNode())
	}
	t.tell("scale-up", "%d nodes start beside %d, with all of them as peers", len(added), len(t.members))
	for _, n := range added {
		n.peers, n.fault, n.excused = peersOf(t.nodes), suspect, true
		t.start(n)
	}
	if t.Sleep(t.Jitter(5 * time.Second)); t.changeable() { // any other refuses other peers
		t.reconfigure(t.members, t.nodes)
	}
	t.observeSuspects(added...)
	for _, n := range without(added, t.members...) {
		t.kill(n)
	}
}

// observeSuspects lets clients use nodes that may not belong to the cluster. One that
// serves must then keep all promises of a member. The others must do no harm.
func (t *trial) observeSuspects(suspects ...*node) {
	t.Sleep(5*time.Second + t.Jitter(5*time.Second))
	t.demandService(service.OneCluster)
	t.demandHonesty()
	t.restart(t.victim())
	t.demandService(service.OneCluster)
	t.Together(len(suspects), func(i int) {
		if n := suspects[i]; t.probeAll(n.client()) == nil {
			t.story = append(t.story, n.String()+" serves")
			n.fault, t.members = noFault, append(without(t.members, n), n)
		}
	})
	t.settle()
}
