package contract

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
)

// The scenarios whose faults outlast the default timers.
const (
	LongFaults      = "long-faults"
	NamedLongFaults = "named-long-faults"
)

// IsLong reports whether a scenario has faults of minutes or more.
func IsLong(scenario string) bool { return scenario == LongFaults || scenario == NamedLongFaults }

// longFaults injects one or two faults that outlast timers. The cluster has recovered
// from the first before the second begins.
func (t *trial) longFaults() {
	t.begin()
	// A named cluster removes no silent node unless it has more members than founders.
	if len(t.members) < 5 && !t.oneIn(3) {
		t.grow()
	}
	least := t.run.Duration("age")
	for range pick(t, 1, 1, 2) {
		inject := pick(t, t.longPartition, t.longPartition, t.longPartition, t.longLoss, t.longLoss, t.longOutage, t.longPause, t.longBlackout) //nolint:gocritic // a repeated choice is more likely
		t.Sleep(t.Jitter(5 * time.Second))
		t.awaitTasks() // their deadlines leave no room for a pause
		inject(max(t.faultLength(), least))
		least = 0

		t.heal()
		if len(t.healthy()) < len(t.members) { // a dead member cannot be removed
			return
		}
		t.awaitRoster(taskBound)
		t.burst()
		t.demandService(service.Available)
		t.demandHealth()
	}
}

// faultLength draws the length of a fault. Nodes send heartbeats throughout, so the
// cost of a run follows that length, and long ones must be rare.
func (t *trial) faultLength() time.Duration {
	switch choice := t.Rand().IntN(64); {
	case choice == 0:
		return service.Outlast(service.SessionTimer)
	case choice < 16: // it may end just as a timer runs out
		return time.Minute + t.Jitter(service.MinuteTimers)
	}
	return service.Outlast(service.MinuteTimers) + t.Jitter(2*time.Minute)
}

// endure lets the present faults last, and demands service at their start and their end.
// Clients call ever more rarely (see think), so bursts meet each stage of the fault.
func (t *trial) endure(length time.Duration) {
	t.story = append(t.story, "that lasts for "+length.Round(time.Second).String())
	t.longestFault = max(t.longestFault, length)
	end := t.Elapsed() + length
	t.burst()
	t.demandService(service.Available)

	const stages = 4
	for left := time.Duration(stages); left > 0; left-- {
		t.Sleep(max(end-t.Elapsed(), 0) / left)
		t.burst()
	}
	t.demandService(service.Available)
	t.demandHonesty()
	t.burst()
}

// longPartition separates up to half of the members from the rest. The clients in the
// nodes keep calling on both sides, and those outside reach both.
func (t *trial) longPartition(length time.Duration) {
	t.burst()
	t.partitioned = true
	for range 1 + t.Rand().IntN(len(t.members)/2) {
		t.inflict(t.victim(), isolated)
	}
	t.endure(length)
	t.partitioned = false
}

// longOutage takes a node down, which returns with its disk.
func (t *trial) longOutage(length time.Duration) {
	t.burst()
	t.inflict(t.victim(), down)
	t.endure(length)
}

// pauseStep is how far ahead a process is paused. A pause cannot be cut short.
const pauseStep = 10 * time.Second

// longPause stops a node like SIGSTOP, amid calls. It wakes with all its timers overdue.
func (t *trial) longPause(length time.Duration) {
	defer t.undisturbed()() // a task would wait for the node beyond its deadline
	n := t.victim()
	t.burst()
	t.inflict(n, suspended)
	over := false
	t.Go(func() {
		for process := n.process.Scheduler; !over; t.Sleep(pauseStep / 2) {
			process.Pause(pauseStep)
		}
	})
	t.endure(length)
	over = true
	t.Sleep(pauseStep)
}

// longBlackout takes all nodes down, while the clients outside keep trying. That costs
// little, so it often lasts for an hour or a day.
func (t *trial) longBlackout(length time.Duration) {
	defer t.undisturbed()() // a second fault needs a node that runs
	length = max(length, pick(t, 0, service.Outlast(service.SessionTimer), service.LongestFault))
	t.burst()
	t.tell("blackout", "all nodes lose power for %v", length.Round(time.Second))
	for _, n := range t.members {
		t.powerOff(n)
	}
	t.Sleep(length)
	for _, n := range t.members {
		t.start(n)
	}
	t.demandRunning(service.Available)
}

// longLoss destroys a node, and replaces it much later. Mostly the node is isolated
// before, so that it takes writes with it that clients have seen.
func (t *trial) longLoss(length time.Duration) {
	n := t.victim()
	if t.d.Exempt[service.SelfHealing] != "" || !t.tolerated(n) {
		t.longPartition(length)
		return
	}
	t.burst()
	if !t.oneIn(4) {
		t.inflict(n, isolated)
		for range 3 {
			t.burst()
			t.Sleep(t.moment(time.Minute))
		}
	}
	t.inflict(n, dead)
	t.endure(length)
	if t.changeable() {
		t.admit(service.SelfHealing, slices.Clone(t.healthy()))
	}
}
