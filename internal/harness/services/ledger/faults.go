package ledger

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func (r *planned) healthOf(id machine.NodeID) *health {
	if r.healths[id] == nil {
		r.healths[id] = &health{outdated: int(id) <= r.Int("nodes")}
	}
	return r.healths[id]
}

// panicInApply lets one call of Apply panic. The node must stop, and name the index.
func (r *planned) panicInApply(f sim.Fault, m *sim.Machine) bool {
	h, n := r.healthOf(m.ID), r.cluster.Node(m.ID)
	if n == nil || h.panics {
		return false
	}
	defer m.Excuse()()
	before := len(h.panicked)
	h.panics = true
	for end := r.w.Elapsed() + f.For; h.panics && r.w.Elapsed() < end; {
		r.w.Sleep(10 * time.Millisecond)
	}
	h.panics = false
	for len(h.panicked) > before && !h.victim.Killed() {
		r.w.Sleep(10 * time.Millisecond)
	}
	if e, ok := errors.AsType[*replicated.PanicError](n.Groups[0].Err()); ok && !slices.ContainsFunc(h.panicked, func(index uint64) bool {
		return index == e.Index || r.onDisk && index > e.Index // the first of a batch
	}) {
		r.w.Failf(api, "Apply panics at the log indexes %v, but %s reports %d", h.panicked, n.Name, e.Index)
	}
	return len(h.panicked) > before
}

// failInApply lets one call of ApplyBatch fail after it has changed the state.
// The node must stop.
func (r *planned) failInApply(f sim.Fault, m *sim.Machine) bool {
	h := r.healthOf(m.ID)
	if h.fails {
		return false
	}
	defer m.Excuse()()
	h.fails = true
	for end := r.w.Elapsed() + f.For; h.fails && r.w.Elapsed() < end; {
		r.w.Sleep(10 * time.Millisecond)
	}
	hit, victim := !h.fails, h.victim
	h.fails = false
	if hit {
		r.w.Retry(fmt.Sprintf("wait until node %d stops after an error of ApplyBatch", m.ID), func() error {
			if !victim.Killed() {
				return errors.New("it still runs")
			}
			return nil
		})
	}
	return hit
}

// upgrade upgrades one node, or all of them in turn. The first nodes of a run start
// with version 0 of the application, and later ones with version 1.
func (r *planned) upgrade(f sim.Fault, m *sim.Machine) (hit bool) {
	machines := []*sim.Machine{m}
	if f.Rand().IntN(2) == 0 {
		machines = r.w.InUse()
	}
	for _, m := range machines {
		if h := r.healthOf(m.ID); h.outdated {
			h.outdated, hit = false, true
			m.Kill()
			r.w.Sleep(f.For / 4)
		}
	}
	return hit
}

func (r *planned) slowApply(f sim.Fault, m *sim.Machine) bool {
	h := r.healthOf(m.ID)
	more, hit := time.Millisecond<<f.Rand().IntN(12), sim.Claim(&h.applied)
	h.slowness += more
	r.w.Sleep(f.For)
	h.slowness -= more
	return hit()
}

func (r *planned) largeCommands(f sim.Fault, _ *sim.Machine) bool {
	before := r.commands
	r.large++
	r.w.Sleep(f.For)
	r.large--
	return r.commands > before
}

// drawPadding is the workload's padding.
func (r *planned) drawPadding() int {
	limit := r.w.Scale(replicated.MaxCommand)
	switch scaled := limit < replicated.MaxCommand; {
	case scaled && (r.large > 0 || r.Bool("large") && !r.Calm()):
		return r.Rand().IntN(limit)
	case r.large > 0 && r.oneIn(4):
		return r.Rand().IntN(1 << (10 + r.Rand().IntN(10)))
	}
	return 0
}

// diverge begins or ends the fault "diverge".
func (r *planned) diverge(m *sim.Machine, wrong bool) {
	if r.healthOf(m.ID).wrong = wrong; !wrong {
		r.deleteDatabases(m)
	}
}

func (r *planned) deleteDatabases(m *sim.Machine) {
	r.cluster.Copy(m)
	for group := range r.ledgers {
		if err := deleteDatabase(m.Disk.Folder(), group); err != nil {
			panic(err) // no fault hits the copy before the node starts
		}
	}
}

// checkMiscalculation ends a run with one command that leaves a wrong result and
// state at one node, and sometimes with a restart of any node. Unless that undoes
// the command, its node must stop. Other faults could delay that without a bound.
func (r *planned) checkMiscalculation() {
	w, ids := r.w, r.Members()
	if w.Settings["miscalculation"] != "on" || !r.cluster.Repairable() {
		return
	}
	m := w.Machines[pick(r.Rand(), ids)-1]
	h, n := r.healthOf(m.ID), r.cluster.Node(m.ID)
	m.Excuse()
	h.miscalculates = true
	w.Await("a command is applied", func() bool {
		_ = r.command(n, 0, time.Second) // the node may stop first
		return !h.miscalculates
	})
	story := "no node has restarted"
	if w.Sleep(w.Jitter(w.Election() >> w.Rand().IntN(4))); !r.oneIn(3) {
		other := w.Machines[pick(r.Rand(), ids)-1]
		pick(r.Rand(), []func(){other.Kill, other.PowerOff, other.Stop})()
		story = fmt.Sprintf("node %d has restarted soon afterwards", other.ID)
	}
	if err := r.Within(20*w.Election(), func() error {
		err := r.cluster.At(m.ID, func(ctx context.Context, n *cluster.Node) error {
			s, err := r.query(ctx, n.Client(n.Local), question{})
			if s.Head.Miscalculated {
				return errors.New("it serves its wrong state")
			}
			return err
		})
		if errors.Is(err, replicated.ErrDiverged) {
			return nil
		}
		return err
	}); err != nil {
		r.Fail(service.Honest, "a wrong result is noticed", fmt.Sprintf("node %d has had a wrong result, and %s: %v", m.ID, story, err))
	}
}
