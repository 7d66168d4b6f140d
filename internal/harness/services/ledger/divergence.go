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

// checkMiscalculation ends a run with one command that leaves a wrong result and
// state at one node, and with databases sometimes with a restart of any node. Unless
// that undoes the command, its node must stop. Other faults could delay that without
// a bound. Some runs end with checkWrongState instead.
func (r *planned) checkMiscalculation() {
	w := r.w
	if w.Settings["miscalculation"] != "on" || !r.cluster.Repairable() {
		return
	}
	m := r.machine(r.anyMember())
	h, n := r.healthOf(m.ID), r.cluster.Node(m.ID)
	m.Excuse()
	if r.Duration("replace-dead") == 0 && r.oneIn(2) { // a majority must know the same voters
		r.checkWrongState(m)
		return
	}
	h.miscalculates = true
	w.Await("a command is applied", func() bool {
		_ = r.command(n, 0, time.Second) // the node may stop first
		return !h.miscalculates
	})
	story := "no node has restarted"
	if w.Sleep(w.Jitter(w.Election() >> w.Rand().IntN(4))); r.onDisk && !r.oneIn(3) {
		other := r.machine(r.anyMember())
		if i := slices.IndexFunc(r.Members(), func(id machine.NodeID) bool { return inMemory(w.Settings, id) }); i >= 0 && !r.oneIn(4) {
			other = r.machine(r.Members()[i])
			_ = r.cluster.At(other.ID, func(_ context.Context, n *cluster.Node) error { return n.Groups[0].Compact() }) // it may have stopped
		}
		pick(r.Rand(), []func(){other.Kill, other.PowerOff, other.Stop})()
		story = fmt.Sprintf("node %d has restarted soon afterwards", other.ID)
		if inMemory(w.Settings, other.ID) {
			story += ", without a database"
		}
	}
	if err := r.Within(20*w.Election(), func() error {
		err := r.cluster.At(m.ID, func(ctx context.Context, n *cluster.Node) error {
			s, err := r.query(ctx, n.Client(n.Local), question{})
			if s.Head.Miscalculated {
				return errors.New("it serves its wrong state")
			}
			return err
		})
		// After a restart, the node may find that its own record has the wrong result.
		if errors.Is(err, replicated.ErrDiverged) || errors.Is(err, replicated.ErrReplayDiffers) {
			return nil
		}
		return err
	}); err != nil {
		r.Fail(service.Honest, "a wrong result is noticed", fmt.Sprintf("node %d has had a wrong result, and %s: %v", m.ID, story, err))
	}
}

// checkWrongState changes the state of a node, but none of its results. Verify must
// blame that node alone, which must stop and not start again.
func (r *planned) checkWrongState(m *sim.Machine) {
	const property = "a wrong state is noticed"
	for _, id := range r.Members() { // the digests of different versions are not compared
		r.upgradeNode(r.machine(id))
	}
	r.insist(m.ID, func(ctx context.Context, c *service.Client) error { return r.verify(ctx, c, 0) })
	r.awaitHealth()
	n := r.cluster.Node(m.ID)
	replicaAt(n).Miscalculated = true
	var v replicated.Verification
	err := r.At(pick(r.Rand(), without(r.Members(), m.ID)), func(ctx context.Context, c *service.Client) (err error) {
		v, err = callerOf(c, 0).Verify(ctx)
		return err
	})
	if !replicaAt(n).Miscalculated { // a snapshot has replaced the state
		return
	}
	if !errors.Is(err, replicated.ErrDiverged) || slices.ContainsFunc(v.Members, func(d replicated.MemberDigest) bool { return d.Diverged != (d.ID == m.ID) }) {
		r.Fail(service.Honest, property, fmt.Sprintf("%s has a wrong state, and Verify returns %+v: %v", n.Name, v, err))
	}
	r.w.Await("a node with a wrong state stops", n.Killed)
	pick(r.Rand(), []func(){m.Kill, m.PowerOff})()
	r.Sleep(3 * time.Second)
	if r.cluster.Node(m.ID) != nil {
		r.Fail(service.Honest, property, n.Name+" has diverged, and starts again without a repair")
	}
}
