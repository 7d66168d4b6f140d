package named

import (
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
)

// action is a fault of sim.Service. Any may begin while others are in progress.
type action = func(sim.Fault, *sim.Machine) bool

func newFleet(w *sim.World) sim.Service {
	f := &fleet{w: w, seed: "all:7000", era: newEra(len(w.Machines), nil)}
	f.workload = f.newWorkload()
	f.numbered = f.log != nil && len(w.Machines) == 1 && w.Setting("naming") == "peers"
	for range len(w.Machines) + extraPods {
		p := new(pod)
		f.renew(p)
		f.pods = append(f.pods, p)
	}
	for i, m := range w.Machines {
		f.pods[i].place(m)
	}
	f.setFounders(len(w.Machines))
	w.Go(f.reconcile)
	f.create()
	if w.Bool("restless") {
		w.Go(f.disturb)
	}
	names, stores := !f.numbered, f.isStore()
	return sim.Service{Node: f.run, Leader: f.leader, Watch: f.watch, Check: f.check, Grow: f.addPod, State: f.awaitService, Faults: map[string]action{
		"rollout":    f.rollOut,
		"dns":        f.breakDNS,
		"scale-up":   only(names, f.scaleUp),
		"scale-down": only(names, f.scaleDown),
		"move":       only(names, f.move),
		"wipe":       only(names, f.wipe),
		"replace":    only(names, f.replace),
		"old-disk":   only(names, f.rollBack),
		"grow":       only(!stores, f.grow),
		"restore":    only(f.log != nil, f.restore),
	}}
}

// only returns an action that has no effect unless it applies to the run.
func only(applies bool, a action) action {
	return func(fault sim.Fault, m *sim.Machine) bool { return applies && a(fault, m) }
}

// setFounders makes the first pods the founders.
func (f *fleet) setFounders(count int) {
	f.founders = nil
	for _, p := range f.pods[:count] {
		f.founders = append(f.founders, p.name)
	}
}

// disturb adds faults that a plan has too seldom: those during the founding, and
// the supervisor's actions, half of them together with another fault.
func (f *fleet) disturb() {
	w, r := f.w, f.w.Rand()
	if !f.numbered && !f.isStore() && r.IntN(3) > 0 {
		f.start(f.pods[:len(f.pods)-r.IntN(2)])
	}
	for range r.IntN(5) {
		w.Sleep(w.Jitter(400 * time.Millisecond))
		f.arm("disk: a file is renamed", "power stop disk-error isolate wipe move old-disk dns", w.Jitter(time.Second))
	}
	actions := f.drawActions()
	for ; !w.Healing(); w.Sleep(w.Jitter(4 * time.Second)) {
		// Most losses are allowed only in a cluster that has settled.
		if r.IntN(2) == 0 {
			f.pauseUntilSettled()
		}
		// A node that is alone sends nothing.
		mark := []sched.Mark{"host: bytes are sent", "disk: a sync begins"}[r.IntN(2)]
		length := w.Jitter(6 * time.Second)
		if r.IntN(2) == 0 {
			f.arm(mark, "dns dns dns dns power isolate partition", length+w.Jitter(6*time.Second))
		}
		f.arm(mark, actions, length)
	}
}

// drawActions returns the actions of one run. With only some of them, each is
// repeated more often.
func (f *fleet) drawActions() string {
	if f.numbered {
		return "grow grow grow rollout restore"
	}
	var actions []string
	for range 4 {
		actions = append(actions, f.pick("scale-up scale-up scale-down rollout move wipe wipe wipe replace old-disk old-disk grow restore"))
	}
	return strings.Join(actions, " ")
}

func (f *fleet) pick(words string) string {
	from := strings.Fields(words)
	return from[f.w.Rand().IntN(len(from))]
}

// arm lets a fault of one of some kinds hit the next node that reaches a mark.
func (f *fleet) arm(mark sched.Mark, kinds string, length time.Duration) {
	f.w.ArmAt(mark, sim.Fault{Kind: f.pick(kinds), For: length, Seed: uint64(f.w.Rand().Uint32())})
}

func (f *fleet) pauseUntilSettled() {
	for end := f.w.Elapsed() + 5*time.Second; f.w.Elapsed() < end && f.settled() != nil; {
		f.w.Sleep(200 * time.Millisecond)
	}
}

// create has an operator run an init whenever a deployment has begun empty, and no node has
// served since.
func (f *fleet) create() {
	f.w.NeedInit()
	f.w.Go(func() {
		for ; ; f.w.Sleep(200 * time.Millisecond) {
			first := f.find(func(p *pod) bool { return p.name == f.founders[0] && p.stays() })
			if f.restored == nil && len(f.founded) == 0 && first != nil {
				_ = f.w.Init(first.address) // the log has the error
			}
		}
	})
}

// isLatecomer reports whether a node with Peers is no member of the cluster that has started.
func (f *fleet) isLatecomer(p *pod) bool {
	first := f.pods[0]
	return first.hasData() && len(first.identity.Nodes) == 1 && p != first
}

// reconcile does what the manual asks of a deployment.
func (f *fleet) reconcile() {
	for ; ; f.w.Sleep(500 * time.Millisecond) {
		if f.w.Healed() {
			f.repair()
		}
	}
}

// repair applies the manual's remedies. It comes only after the faults, so that
// nodes which have stopped are restarted amid them.
func (f *fleet) repair() {
	if f.unprotected {
		f.startOver(f.backup, f.w.Rand())
	}
	for _, p := range f.placed() {
		switch {
		case f.numbered && f.isLatecomer(p): // only an operator can add it
			p.evict()
		case p.reusesID:
			f.w.Logf("supervisor: %s is refused, so its volume is emptied", p.name)
			p.mount(f.emptyVolume())
		}
	}
}

// start places the pods that are scaled down.
func (f *fleet) start(pods []*pod) (started bool) {
	for _, p := range pods {
		if p.machine == nil {
			p.place(f.w.AddMachine())
			started = true
		}
	}
	return started
}

// addPod starts a node on an empty volume, unless only an operator could add it.
func (f *fleet) addPod() {
	if f.numbered {
		return
	}
	p := new(pod)
	f.renew(p)
	f.pods = append(f.pods, p)
	p.place(f.w.AddMachine())
	f.awaitService()
}

func (f *fleet) scaleUp(fault sim.Fault, _ *sim.Machine) bool {
	return f.start(f.pods[:len(f.pods)-int(fault.Seed%extraPods)])
}

// scaleDown counts as a loss, because a fault may keep the node from leaving.
func (f *fleet) scaleDown(sim.Fault, *sim.Machine) bool {
	extras := f.extras()
	if len(extras) == 0 || !f.allowLoss() {
		return false
	}
	stopped := extras[len(extras)-1].evict()
	f.start(f.pods[:len(f.founders)]) // it may have become a founder meanwhile
	return stopped
}

func (f *fleet) move(_ sim.Fault, m *sim.Machine) bool {
	p := f.podOn(m)
	if !p.evict() {
		return false
	}
	p.place(f.w.AddMachine())
	return true
}

// rollOut restarts all nodes in turn, and does not wait until they are ready.
func (f *fleet) rollOut(fault sim.Fault, _ *sim.Machine) bool {
	machines := f.w.InUse()
	for _, m := range slices.Backward(machines) {
		m.Stop()
		f.w.Sleep(fault.For / time.Duration(len(machines)))
	}
	return true
}

// grow edits the list of founders or peers from one node to three. The first node
// gets the new list at its restart, before or after the others start.
func (f *fleet) grow(fault sim.Fault, _ *sim.Machine) bool {
	first := f.pods[0]
	if len(f.founders) != 1 || !first.hasData() || !first.stays() {
		return false
	}
	m := first.machine
	f.setFounders(3)
	f.start(f.pods[:3])
	if fault.Seed%2 == 0 {
		f.w.Sleep(fault.For)
	}
	release := m.Hold()
	m.Stop()
	f.w.Sleep(fault.For / 2)
	release()
	return true
}

// replace starts a node with a new name, and later stops another for good.
func (f *fleet) replace(fault sim.Fault, m *sim.Machine) bool {
	old := f.podOn(m)
	spare := f.find(func(p *pod) bool { return p.machine == nil })
	if !old.stays() || spare == nil {
		return false
	}
	f.renew(spare)
	spare.place(f.w.AddMachine())
	f.w.Sleep(fault.For)
	i, j := slices.Index(f.pods, old), slices.Index(f.pods, spare)
	// Before the founding, all founders are needed.
	if !old.stays() || !spare.stays() || !spare.hasData() || j < len(f.founders) || !f.allowLoss() {
		return true
	}
	f.pods[i], f.pods[j] = spare, old
	old.evict()
	f.renew(old)
	f.start(f.pods[:len(f.founders)]) // as in scaleDown
	return true
}

// allowLoss counts a loss, unless the losses could be half of the voters. With
// losses=any it allows that too.
func (f *fleet) allowLoss() bool {
	// A store has three copies, and may be restoring one while it looks settled.
	if f.isStore() && f.losses > 0 {
		return false
	}
	voters := f.floor
	if f.settled() == nil && f.find(func(p *pod) bool { return p.behind }) == nil {
		f.losses = 0
		f.floor = max(f.floor, min(len(f.founders), f.w.Int("nodes")))
		// The loss of a lone founder may lead to two clusters, which only the log follows.
		if f.log != nil {
			voters = len(f.placed())
		}
	}
	if 2*(f.losses+1) >= voters {
		if f.log == nil || f.w.Setting("losses") != "any" {
			return false
		}
		f.unprotected = true
	}
	f.losses++
	return true
}
