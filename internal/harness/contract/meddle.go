package contract

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/firewall"
	"github.com/tenet-go/tenet/internal/harness/service"
)

// A scenario is one story, but deployments have several at once. So beside any
// scenario, a short second fault and an operator's task can come at any moment.

const (
	// meddlings is how many of each a run has at most.
	meddlings = 3
	// longestMeddling leaves most of failoverBound to the service.
	longestMeddling = 3 * time.Second
)

// meddler is the state of the second faults and tasks of a run.
type meddler struct {
	planned int
	// barred counts the parts of the scenario that must not be disturbed.
	barred int
	// happened says that a second fault has ended, and its effects may not have.
	happened bool
}

// planMeddling may let a fault and a task follow an event of the scenario.
func (t *trial) planMeddling() {
	if t.meddler.planned == meddlings || t.oneIn(2) {
		return
	}
	t.meddler.planned++
	for _, meddle := range []func(){t.secondFault, t.administer} {
		t.After(t.moment(8*time.Second), func() {
			if t.paused || t.finishing || t.meddler.barred > 0 || len(t.running()) == 0 {
				return
			}
			t.tasks++
			meddle()
			t.tasks--
		})
	}
}

// undisturbed is for a demand whose bound leaves no room for a second fault. It waits
// until the service has recovered from the last one, and bars others until end is called.
func (t *trial) undisturbed() (end func()) {
	t.meddler.barred++
	t.awaitTasks()
	if t.meddler.happened {
		t.meddler.happened = false
		t.Sleep(2 * longestMeddling) // for the backoff of connections, and for leases
		t.demandService(service.Available)
	}
	return func() { t.meddler.barred-- }
}

// running returns the healthy members that have started, and are not being stopped.
func (t *trial) running() []*node {
	return slices.DeleteFunc(t.healthy(), func(n *node) bool { return n.client() == nil || n.client().Stopping.Err() != nil })
}

// secondFault injects a fault, and waits for its end. It leaves the node's own state
// of faults alone, which belongs to the scenario.
func (t *trial) secondFault() {
	n, length := pick(t, t.running()...), t.moment(longestMeddling)
	t.meddler.happened = true
	switch t.Rand().IntN(6) {
	case 0:
		t.tell("restart", "meanwhile %v crashes and restarts", n)
		pick(t, t.kill, t.powerOff)(n)
		t.start(n)
	case 1:
		t.tell("stalled-disk", "meanwhile the disk of %v stalls for %v", n, length)
		n.drive.stalls.Add(1)
		t.Sleep(length)
		n.drive.stalls.Add(-1)
	case 2:
		t.tell("reset", "meanwhile the connections of %v are reset", n)
		t.resetConnections(n)
	default:
		rule := pick(t, firewall.OneWay, firewall.BadDNS, firewall.BlackHole, firewall.BlackHole)(t.Rand(), n.host) //nolint:gocritic // a repeated choice is more likely
		rule.Forever = t.oneIn(2)
		t.tell("firewall", "meanwhile for %v, %v", length, rule)
		remove := t.Firewall().Add(rule)
		if t.oneIn(2) {
			t.resetConnections(n)
		}
		t.Sleep(length)
		remove()
	}
}

func (t *trial) resetConnections(n *node) {
	for _, other := range without(t.nodes, n) {
		t.Net().Reset(n.host, other.host)
	}
	for _, p := range t.outside {
		t.Net().Reset(n.host, p.host)
	}
}
