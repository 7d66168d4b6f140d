package contract

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
)

// demandNoLeaks demands that the members give back what the scenario has made them take.
func (t *trial) demandNoLeaks() {
	if t.Scheduler != nil { // only the simulator tracks resources
		t.demand(service.Bounded, service.NoLeaks, t.run.Leaked())
	}
}

// idleTimeouts is how many election timeouts an idle group may need to stop its timers.
const idleTimeouts = 4

// isolateIdleLeader demands that a leader without a quorum steps down, even if it was
// idle before. The clients are paused, and the cluster has settled again afterwards.
func (t *trial) isolateIdleLeader() {
	t.Sleep(idleTimeouts * t.run.Election())
	n := t.leader(t.someone())
	if !slices.Contains(t.members, n) || !t.tolerated(n) {
		return
	}
	story := t.story
	t.inflict(n, isolated)
	t.demand(service.Honest, "a leader without a quorum steps down", t.run.Within(failoverBound, func() error {
		if t.leader(n) != n {
			return nil
		}
		// A quiet leader notices only when it has work.
		_, _ = t.probe(n.client(), t.work.Probes()[0]), t.health(n)
		return fmt.Errorf("%v has reached no other node for %v, and calls itself the leader", n, failoverBound)
	}))
	t.heal()
	t.story = story // its events must not displace those of the scenario
	t.demandService(service.Available)
	t.demandHealth()
	t.settleForGood()
}
