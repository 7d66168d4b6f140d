package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/internal/harness/firewall"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// commonFaults are those that every system gets. Each begins its fault, and returns
// what ends it after Fault.For, or nil if there was nothing to hit.
var commonFaults = map[string]func(*World, Fault, *Machine) (end func()){
	"kill":  func(_ *World, _ Fault, m *Machine) func() { return down(m, m.Kill) },
	"power": func(_ *World, _ Fault, m *Machine) func() { return down(m, m.PowerOff) },
	"stop":  func(_ *World, _ Fault, m *Machine) func() { return down(m, m.Stop) },
	"blackout": func(w *World, _ Fault, _ *Machine) func() {
		var ends []func()
		for _, m := range w.InUse() {
			ends = append(ends, m.Hold())
			m.PowerOff()
		}
		return all(ends)
	},
	"pause":  func(_ *World, f Fault, m *Machine) func() { return halt(m, (*sched.Scheduler).Pause, f.For) },
	"starve": func(_ *World, f Fault, m *Machine) func() { return halt(m, (*sched.Scheduler).Starve, f.For) },

	"slow-disk": func(_ *World, f Fault, m *Machine) func() {
		more := between(f.Rand(), 10*time.Millisecond, time.Second)
		m.slowness += more
		return all([]func(){m.failDisk(), func() { m.slowness -= more }})
	},
	"stalled-disk": func(_ *World, f Fault, m *Machine) func() {
		m.StallDisk(f.For)
		return m.failDisk() // Close reports a disk that hangs
	},
	"full-disk": func(w *World, f Fault, m *Machine) func() {
		if f.Seed%3 != 0 {
			return m.fillDisk(f)
		}
		var ends []func()
		for _, m := range w.InUse() { // replicas fill together
			ends = append(ends, m.fillDisk(f))
		}
		return all(ends)
	},
	"disk-error": func(_ *World, f Fault, m *Machine) func() {
		if m.Process == nil {
			return nil
		}
		if f.Seed%2 == 0 {
			m.Disk.FailSync("*")
		} else {
			m.Disk.FailWrite("*")
		}
		p := m.Process
		return all([]func(){m.failDisk(), func() {
			if m.Process == p { // an error that is still pending would come after the healing
				m.Kill()
			}
		}})
	},

	"isolate": func(w *World, _ Fault, m *Machine) func() { return w.isolate(m) },
	"depose":  (*World).depose,
	"partition": func(w *World, f Fault, _ *Machine) func() {
		r, side := f.Rand(), map[string]bool{}
		for _, h := range w.hosts {
			side[h] = r.IntN(2) == 0
		}
		return w.cut(func(from, to string) bool { return side[from] != side[to] })
	},
	// Machines that were added together are often in one zone.
	"split": func(w *World, f Fault, m *Machine) func() {
		side, machines := map[string]bool{m.name: true}, w.InUse()
		for _, newest := range machines[max(len(machines)-1-int(f.Seed%2), 0):] {
			side[newest.name] = true
		}
		return w.cut(func(from, to string) bool { return side[from] != side[to] })
	},
	"one-way": func(w *World, f Fault, m *Machine) func() {
		return w.cut(func(from, to string) bool { return []string{from, to}[f.Seed%2] == m.name })
	},
	"cut-links": func(w *World, f Fault, _ *Machine) func() {
		r := f.Rand()
		return w.cut(func(_, _ string) bool { return r.IntN(4) == 0 })
	},
	"reset": func(w *World, f Fault, m *Machine) (end func()) {
		r := f.Rand()
		for _, h := range w.hosts {
			if r.IntN(2) == 0 {
				if w.net.Connected(m.name, h) {
					end = func() {}
				}
				w.net.Reset(m.name, h)
			}
		}
		return end
	},
	"slow-link": func(w *World, f Fault, m *Machine) func() {
		r := f.Rand()
		rate, delay := 16<<10<<r.IntN(7), between(r, time.Millisecond, time.Second)
		w.shape(m.name, rate, delay)
		return func() { w.shape(m.name, 0, w.Duration("latency")) }
	},
	"firewall":   func(w *World, f Fault, m *Machine) func() { return w.filter(f, m, firewall.OneWay(f.Rand(), m.name)) },
	"black-hole": func(w *World, f Fault, m *Machine) func() { return w.addRule(firewall.BlackHole(f.Rand(), m.name)) },
	"dns": func(w *World, f Fault, m *Machine) func() {
		return w.filter(f, m, firewall.BadDNS(f.Rand(), pick(w.Rand(), []string{m.name, ""})))
	},

	"overload": (*World).overload,
}

// depose isolates a leader that has just taken many calls. Soon after the next one is
// elected, they swap places, a few times. So logs of different terms compete.
func (w *World) depose(f Fault, m *Machine) (heal func()) {
	if w.service.Leader == nil || len(w.cuts) > 0 || len(w.InUse()) < 3 {
		return nil
	}
	r := f.Rand()
	for left := 2 + r.IntN(3); ; left-- {
		heal = w.isolate(m)
		w.overload(Fault{Seed: r.Uint64(), On: markSyncing}, m) // with any mark it aims at m
		for end := w.Elapsed() + 4*w.Duration("election-timeout"); w.Elapsed() < end; w.Sleep(pollInterval) {
			if id := w.service.Leader(); id != 0 && id != m.ID {
				m = w.Machines[id-1]
				break
			}
		}
		if left == 1 || w.healing {
			return heal
		}
		w.Sleep(between(r, time.Millisecond, time.Second))
		heal()
	}
}

// halt stops all goroutines of a node, or some.
func halt(m *Machine, stop func(*sched.Scheduler, time.Duration), d time.Duration) func() {
	if m.Process == nil {
		return nil
	}
	stop(m.Process.Scheduler, d)
	return m.failDisk() // to Close, it looks like a disk that hangs
}

// filter adds a rule for dials. Half of the time it resets the machine's connections,
// so that the rule matters at once.
func (w *World) filter(f Fault, m *Machine, rule firewall.Rule) (remove func()) {
	remove = w.addRule(rule)
	if f.Seed%2 == 0 {
		w.Reset(m)
	}
	return remove
}

func (w *World) addRule(rule firewall.Rule) func() {
	w.Logf("firewall: %v", rule)
	remove := w.firewall.Add(rule)
	return func() {
		if remove() {
			w.heldUp++
		}
	}
}

func down(m *Machine, end func()) func() {
	release := m.Hold()
	end()
	return release
}

func all(ends []func()) func() {
	return func() {
		for _, end := range ends {
			end()
		}
	}
}

// Begin begins a common fault outside of the plan, in the main process.
func (w *World) Begin(kind string, m *Machine) (end func()) {
	w.Logf("FAULT at %s: %s", m.name, kind)
	return commonFaults[kind](w, Fault{Kind: kind}, m)
}

// arm injects a fault, or lets it wait for its mark.
func (w *World) arm(f Fault) {
	if f.On != "" {
		w.triggers[f.On] = append(w.triggers[f.On], f)
		return
	}
	var target machine.NodeID
	if f.Node == 0 && w.service.Leader != nil {
		target = w.service.Leader()
	}
	w.inject(f, target)
}

// ArmAt lets a fault hit the next node that reaches a mark.
func (w *World) ArmAt(mark sched.Mark, f Fault) {
	f.At, f.On = w.Elapsed(), mark
	w.arm(f)
}

// ambushKinds are the faults of Ambush. One that is repeated is more likely.
var ambushKinds = strings.Fields("split split isolate power pause starve starve starve overload")

// Ambush arms up to two random faults at each mark with a prefix, until end is called. It is
// for an operator's task, whose steps are too short and rare for the plan's faults to meet.
func (w *World) Ambush(prefix string) (end func()) {
	r := w.Rand()
	var armed []Fault
	for _, mark := range sched.Marks() {
		for i := 0; i < 2 && strings.HasPrefix(string(mark), prefix) && r.IntN(4) > 0; i++ {
			f := Fault{Kind: pick(r, ambushKinds), At: w.Elapsed(), On: mark, Seed: uint64(r.Uint32())}
			f.For = between(r, 2*w.Duration("election-timeout"), 4*time.Second) // so that the others react
			f.patient = true
			w.arm(f)
			armed = append(armed, f)
		}
	}
	return func() {
		for _, f := range armed {
			w.triggers[f.On] = slices.DeleteFunc(w.triggers[f.On], func(other Fault) bool { return other == f })
		}
	}
}

func (w *World) reached(s *sched.Scheduler, mark sched.Mark) {
	w.result.Reached[mark]++
	waiting := w.triggers[mark]
	for len(waiting) > 0 && waiting[0].Within > 0 && w.Elapsed()-waiting[0].At > waiting[0].Within {
		waiting = waiting[1:]
		w.triggers[mark] = waiting
	}
	i := slices.IndexFunc(w.Machines, func(m *Machine) bool { return m.Process != nil && m.Process.Scheduler == s })
	if len(waiting) == 0 || i < 0 {
		return
	}
	if waiting[0].patient && w.Rand().IntN(2) == 0 {
		return
	}
	w.triggers[mark] = waiting[1:]
	w.trigger(waiting[0], w.Machines[i].ID)
}

// trigger injects a fault whose mark a node has reached: at once, or within the next
// syncs or round trips.
func (w *World) trigger(f Fault, node machine.NodeID) {
	inject := func() { w.inject(f, node) }
	r := f.Rand()
	if r.IntN(2) == 0 {
		w.Go(inject) // a timer would wait until the node has nothing left to do at this instant
		return
	}
	w.AfterFunc(between(r, w.syncTime/8, 8*max(w.syncTime, w.Duration("latency"))), inject)
}

// inject hits the target, or if that is 0, the machine that the fault names.
func (w *World) inject(f Fault, target machine.NodeID) {
	machines := w.InUse()
	if w.healing || len(machines) == 0 {
		return
	}
	m := machines[(uint64(max(f.Node, 1))-1)%uint64(len(machines))]
	if target != 0 {
		m = w.Machines[target-1]
	}
	w.faults++
	w.over = max(w.over, w.Elapsed()+f.For)
	w.printf("FAULT at %s: %v", m.name, f)
	w.draw(m.name, diagram.Fault, "Fault begins", fmt.Sprint(f))
	injected, hit := false, w.watch(f, m)
	w.accompany()
	if own := w.service.Faults[f.Kind]; own != nil {
		injected = !w.isCreating && own(f, m)
	} else if end := commonFaults[f.Kind](w, f, m); end != nil {
		w.Sleep(f.For)
		end()
		injected = hit()
	}
	w.faults--
	if !injected {
		w.printf("without effect at %s: %v", m.name, f)
		w.draw(m.name, diagram.Fault, "Fault ends without effect", f.Kind)
		return
	}
	w.result.Faults[f.Kind]++
	w.printf("over at %s: %v", m.name, f)
	w.draw(m.name, diagram.Fault, "Fault ends", f.Kind)
}

// addHost connects a host with all others.
func (w *World) addHost(name string) {
	if !slices.Contains(w.hosts, name) {
		w.hosts = append(w.hosts, name)
		w.net.Host(name)
		w.shape(name, 0, w.Duration("latency"))
	}
}

// LimitBandwidth gives each link between hosts this rate, or with 0 any.
func (w *World) LimitBandwidth(bytesPerSecond int) {
	for _, name := range w.hosts {
		w.shape(name, bytesPerSecond, w.Duration("latency"))
	}
}

// shape sets the bandwidth and the highest latency of a host's links.
func (w *World) shape(name string, bytesPerSecond int, latency time.Duration) {
	for _, other := range w.hosts {
		for _, way := range [][2]string{{name, other}, {other, name}} {
			w.net.Slow(way[0], way[1], bytesPerSecond)
			w.net.Delay(way[0], way[1], latency/5, latency)
		}
	}
}

func (w *World) isolate(m *Machine) (heal func()) {
	return w.cut(func(from, to string) bool { return from == m.name || to == m.name })
}

// Reset resets all connections of a machine, which loses the bytes in flight.
func (w *World) Reset(m *Machine) {
	for _, h := range w.hosts {
		w.net.Reset(m.name, h)
	}
}

// Cut cuts the chosen links between hosts, at least one, until heal is called.
func (w *World) Cut(chosen func(from, to string) bool) (heal func()) { return w.cut(chosen) }

// cut cuts the chosen links. Cuts may overlap.
func (w *World) cut(chosen func(from, to string) bool) (heal func()) {
	var ways [][2]string
	for _, from := range w.hosts {
		for _, to := range w.hosts {
			if from != to && chosen(from, to) {
				ways = append(ways, [2]string{from, to})
				w.cuts[[2]string{from, to}]++
				w.net.Cut(from, to)
			}
		}
	}
	if len(ways) == 0 {
		return nil
	}
	w.Logf("cut: %v", ways)
	return func() {
		before := w.heldUp
		for _, way := range ways {
			if w.cuts[way]--; w.cuts[way] == 0 {
				if w.net.Blocked(way[0], way[1]) {
					w.heldUp = before + 1
				}
				delete(w.cuts, way)
				w.net.Heal(way[0], way[1])
			}
		}
	}
}
