package contract

import "github.com/tenet-go/tenet/internal/harness/service"

// finish ends the faults that can end, and makes the check of the end.
func (t *trial) finish() {
	t.finishing = true
	t.awaitTasks()
	t.heal()

	// A dead member stays if the service cannot remove it, and so does a node that
	// refuses its disk. The others must report it, and no change need succeed.
	whole := len(t.healthy()) == len(t.members)
	ifWhole := func(f func()) func() {
		if whole {
			return f
		}
		return func() {}
	}
	var restarted *node
	service.End{
		Thread:       t.Thread,
		Logf:         t.Logf,
		LongestFault: t.longestFault,
		Calls:        func() { t.demandService(service.Available) },
		Health:       ifWhole(t.demandHealth),
		State:        t.settleForGood,
		Early: func() {
			ifWhole(t.demandHealth)()
			t.settleForGood()
			ifWhole(t.checkIdle)()
			restarted = t.newestFollower()
		},
		Grow:    ifWhole(t.grow),
		Restart: func() { t.restartIdle(restarted) },
	}.Check()

	if !whole {
		return
	}
	if t.scenario.promise != service.OneCluster { // after which a member may be one in name only
		t.demandNoResidue(restarted)
	}
	if t.work.Finish != nil {
		t.work.Finish()
	}
}

// settleForGood is settle, after which the clients stay paused.
func (t *trial) settleForGood() {
	t.settle()
	t.paused = true
}

// checkIdle has the checks of a cluster whose clients are paused.
func (t *trial) checkIdle() {
	if t.work.Leader != nil && t.run.Consensus() && (t.d.Config(t.run.Settings).Quiet || t.oneIn(8)) {
		t.isolateIdleLeader()
	}
	t.demandNoLeaks()
}

// newestFollower returns the healthy member with the least history. A restart of
// another one would free memory that demandNoResidue is meant to find.
func (t *trial) newestFollower() *node {
	followers := without(t.healthy(), t.leader(t.someone()))
	if len(followers) == 0 {
		return t.someone()
	}
	return followers[len(followers)-1]
}

// grow adds a member, if the service can.
func (t *trial) grow() {
	if t.changeable() {
		t.admit(service.Operable, t.members)
	}
}

// restartIdle restarts a member while the clients are paused.
func (t *trial) restartIdle(n *node) {
	t.Logf("%v restarts", n)
	n.mayBeRemoved = true // a named node may leave when it shuts down
	t.halt(n)
	t.start(n)
	t.demandRunning(service.Available)
	t.awaitRoster(taskBound)
}
