package contract

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
)

// turmoil is short faults and restarts, with bursts of calls and an operator's tasks.
func (t *trial) turmoil() {
	t.begin()
	for range 4 + t.Rand().IntN(8) {
		t.Go(t.administer)
		switch t.Rand().IntN(6) {
		case 0:
			t.burst()
			t.tell("blackout", "all nodes lose power")
			for _, n := range t.members {
				t.powerOff(n)
				t.start(n)
			}
		case 1, 2:
			t.restart(t.victim())
		default:
			t.inflictAny()
			if t.Sleep(t.Jitter(3 * time.Second)); t.oneIn(2) {
				t.inflictAny()
			}
		}
		t.Sleep(t.Jitter(2 * time.Second))
		t.heal()
		t.burst()
		t.Sleep(t.Jitter(2 * time.Second))
	}
}

func (t *trial) restart(n *node) {
	t.burst()
	t.tell("restart", "%v restarts", n)
	if t.halt(n); !t.replacing && t.oneIn(3) {
		t.falseStart(n)
	}
	t.start(n)
}

// lastingFaults demands service during one fault, and then during two. Neither ends
// meanwhile. An operator's tasks may fail, but must leave the service as it was.
func (t *trial) lastingFaults() {
	t.begin()
	t.administer()
	endCalm := func() {}
	if t.work.Hold != nil { // a lease need outlast only one fault
		endCalm = t.undisturbed()
	}
	lease := t.hold(t.anyClient())
	for range 1 + t.Rand().IntN(2) {
		t.inflictAny()
		t.paused = t.oneIn(3) // then all calls have short deadlines
		t.demandService(service.Available)
		t.demandHonesty()
		t.demandKept(lease)
		endCalm()
		lease, endCalm = nil, func() {}
		t.reconnect() // a new program may try the faulty node first
		t.administer()
		t.administer()
		t.Sleep(t.Jitter(10 * time.Second))
		t.demandService(service.Available)
		t.paused = false
	}
}

// deaths takes nodes away for good, as long as the service can tolerate it. The
// second may go while the first is being replaced.
func (t *trial) deaths() {
	t.replacing = t.work.Redundant != nil && t.run.Consensus()
	t.begin()
	if t.replacing && t.work.Spare != nil {
		t.insist(service.Operable, "keep nodes in reserve", func(ctx context.Context, c *service.Client) error {
			return t.work.Spare(ctx, c, t.Members()[3:])
		})
	}
	t.administer()
	t.demandRedundancy()
	for range 2 {
		n := t.victim()
		if t.burst(); !t.tolerated(n) {
			continue
		}
		t.inflict(n, pick(t, dead, dead, hungDisk, fullDisk, isolated))
		if t.oneIn(3) {
			t.Sleep(replaceDead + t.Jitter(3*time.Second))
			t.restart(t.victim())
		}
		t.demandService(service.Available)
		t.demandRedundancy()
	}
	for _, n := range without(t.members, t.healthy()...) {
		if n.fault != dead {
			t.inflict(n, dead)
		}
	}
	if !t.replacing { // it need not regain redundancy, but must not wait for the dead
		t.demandService(service.SelfHealing)
	}
	// Without replacement, the dead may have taken a quorum that no probe needs.
	if t.replacing || t.work.CanBackUp == nil || t.work.CanBackUp() {
		t.demandBackup(service.SelfHealing)
	}
	if t.changeable() {
		t.change(service.SelfHealing, t.healthy())
	}
}

func (t *trial) demandRedundancy() {
	if !t.replacing {
		return
	}
	t.demand(service.SelfHealing, "redundancy returns", t.run.Within(replaceDead+failoverBound*2, func() error {
		return t.call(t.someone().client(), callTimeout, deadlineSlack, t.work.Redundant)
	}))
}

// rollingShutdown shuts nodes down amid calls, also while another is down. The others
// must have all that a node has acknowledged, and its duties, without its return.
func (t *trial) rollingShutdown() {
	t.begin()
	for range 3 {
		endCalm := t.undisturbed()
		n := t.victim()
		if other := pick(t, without(t.members, n)...); t.oneIn(2) && t.tolerated(n, other) {
			t.settle() // so that it takes no write with it
			t.inflict(other, down)
			t.Sleep(t.Jitter(3 * t.run.Election()))
			t.demandService(service.Available)
		}
		tolerated, lease := t.tolerated(n), t.hold(n.client())
		t.burst()
		_ = t.probe(n.client(), t.work.Probes()[0]) // a last write, which may fail amid the burst
		led := t.leader(n) == n
		t.tell("stop", "%v shuts down", n)
		n.fault = down
		t.demand(service.Graceful, "Shutdown succeeds", t.shutDown(n))
		if led && tolerated && t.run.Consensus() {
			t.demandSuccessor(n)
		}
		if tolerated && lease != nil && lease.EndsWithShutdown {
			t.demandEnded(service.Graceful, lease, lease.TTL/2)
		}
		t.demand(service.Graceful, "Shutdown releases everything", t.run.Within(failoverBound, func() error { return released(n) }))
		t.kill(n)
		endCalm()
		if tolerated {
			t.demandService(service.Graceful)
			t.settle()
		}
		t.heal()
		t.demandHealth()
		t.demandService(service.Available)
		if t.run.Settings["leases"] == "on" { // a node that has restarted waits out any lease that it may have granted
			t.Sleep(2 * t.run.Election())
		}
	}
}

// demandSuccessor demands a new leader sooner than an election would bring one.
func (t *trial) demandSuccessor(old *node) {
	bound := t.run.Election()/2 + 4*(t.run.Duration("latency")+t.run.Duration("sync")+t.run.Duration("lag"))
	t.demand(service.Graceful, "Shutdown transfers leadership", t.run.Within(bound, func() error {
		for _, n := range t.healthy() {
			if t.leader(n) == n {
				return nil
			}
		}
		return fmt.Errorf("there is no leader %v after the Shutdown of %v", bound, old)
	}))
}

// released returns an error if a node holds its directory or has a goroutine.
func released(n *node) error {
	if usage := n.process.Usage; usage != nil {
		if goroutines, _ := usage(); goroutines > 0 {
			return fmt.Errorf("%v has %d goroutines left", n, goroutines)
		}
	}
	unlock, err := n.disk.Folder().Lock()
	if err != nil {
		return fmt.Errorf("the data directory of %v: %w", n, err)
	}
	return unlock()
}
