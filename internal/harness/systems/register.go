package systems

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

// Register is package paxos/group. It checks linearizability, also during
// moves, that an update takes effect at most once, and deletion.
var Register = &sim.System{
	Name:   "register",
	Faults: []string{"corruption", "move"},
	New: func(w *sim.World) sim.Service {
		r := &registerRun{hosted: newHosted[*group.Register[int]](w), versions: []version{{}}, chain: []int{0}, joined: map[*sim.Machine]bool{}}
		all := majority(r.someNodes(sim.Fault{}, nil, len(w.Machines)))
		s := r.service(func(_ *sim.Process, h *host.Host) (*group.Register[int], error) {
			return group.Open[int](h, group.Config{Group: 1, Nodes: all, RetryInterval: w.Duration("election-timeout")})
		}, r.operate, r.check)
		s.Faults["move"] = r.alone(func(f sim.Fault, m *sim.Machine) bool {
			r.move(m, majority(r.someNodes(f, m, 1)))
			w.Sleep(f.For)
			r.move(m, all)
			return true
		})
		return s
	},
}

// registerRun gives each value that is proposed a number, and that is what the
// register stores. So an observed value shows the order of all updates before
// it.
type registerRun struct {
	*hosted[*group.Register[int]]
	versions []version
	// chain has the observed versions and their ancestors, by depth.
	chain  []int
	joined map[*sim.Machine]bool
	calls  int // in progress
}

type version struct {
	parent, depth int
	by            *update
}

// update is a call of Update, which may propose several versions.
type update struct {
	applied bool
	refused error
}

var errUnchanged = errors.New("the function declines")

func majority(ids []machine.NodeID) quorum.System {
	nodes, err := quorum.Majority(ids...)
	if err != nil {
		panic(err)
	}
	return nodes
}

func (r *registerRun) operate(ctx context.Context, p *sim.Process, g *group.Register[int]) error {
	// The register is not fair: under heavy contention a node may starve. So
	// service in bounded time is demanded only among three calls. See
	// docs/internals/paxos.md.
	if r.w.Healed() && r.calls >= 3 {
		return errors.New("three other calls are in progress")
	}
	r.calls++
	defer func() { r.calls-- }()
	if !r.joined[p.Machine] { // no disk is lost, so Join may be retried
		if err := g.Join(ctx); err != nil && !errors.Is(err, group.ErrJoined) {
			return err
		}
		r.joined[p.Machine] = true
	}
	kind := p.Rand().IntN(8)
	if kind < 3 {
		return r.read(ctx, g)
	}
	floor, u, last := len(r.chain)-1, new(update), 0
	err := g.Update(ctx, func(old int) (int, error) {
		if last = old; kind == 3 {
			return 0, errUnchanged
		}
		last, r.versions = len(r.versions), append(r.versions, version{old, r.versions[old].depth + 1, u})
		return last, nil
	})
	switch {
	case err == nil:
		r.observe(last, floor+1)
	case errors.Is(err, errUnchanged):
		r.observe(last, floor)
	case r.notApplied(err):
		if u.refused = err; u.applied {
			r.w.Failf(`"not applied" is true`, "an update was observed, and then returns: %v", err)
		}
	}
	return err
}

func (r *registerRun) read(ctx context.Context, g *group.Register[int]) error {
	floor := len(r.chain) - 1
	value, err := g.Read(ctx)
	if err == nil {
		r.observe(value, floor)
	}
	return r.readOnly(err)
}

// observe adds a version to the chain. floor is the least depth that it may
// have.
func (r *registerRun) observe(id, floor int) {
	v := r.versions[id]
	if v.depth > len(r.chain) {
		r.observe(v.parent, 0)
	}
	switch {
	case v.depth < floor:
		r.w.Failf("linearizability", "an operation has seen %d updates, expected at least %d", v.depth, floor)
	case v.depth < len(r.chain) && r.chain[v.depth] == id:
	case v.depth != len(r.chain) || r.chain[v.depth-1] != v.parent:
		r.w.Failf("linearizability", "an update is lost: version %d, at depth %d, is not in line with those observed before", id, v.depth)
	case v.by.applied:
		r.w.Failf("exactly-once", "an update has taken effect again, as version %d", id)
	case v.by.refused != nil:
		r.w.Failf(`"not applied" is true`, "version %d is observed, but its update has returned: %v", id, v.by.refused)
	default:
		v.by.applied, r.chain = true, append(r.chain, id)
	}
}

func (r *registerRun) move(m *sim.Machine, to quorum.System) {
	r.w.Retry(fmt.Sprintf("move to %v", to), func() error {
		return r.at(m, func(ctx context.Context, g *group.Register[int]) error { return g.Move(ctx, to, nil) })
	})
}

// check reads at each node, and deletes the register.
func (r *registerRun) check() {
	r.w.Eventually(func() error { return r.everywhere(r.read) })
	r.w.Eventually(func() error {
		return r.at(r.w.Machines[0], func(ctx context.Context, g *group.Register[int]) error { return g.Delete(ctx) })
	})
	r.w.Eventually(func() error {
		return r.everywhere(func(ctx context.Context, g *group.Register[int]) error {
			value, err := g.Read(ctx)
			if err == nil {
				r.w.Failf("a deleted register has no value", "a read returns version %d", value)
			}
			if !errors.Is(err, group.ErrDeleted) {
				return err
			}
			return g.Removed(ctx)
		})
	})
}
