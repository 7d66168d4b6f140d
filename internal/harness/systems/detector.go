package systems

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
)

// Detector is package detector/group. It checks that the dead stay dead, that
// each start is a new incarnation, completeness, and eventual accuracy.
var Detector = &sim.System{
	Name:     "detector",
	Settings: []sim.Setting{sim.Choice("detection", "probes probes probes fixed chen phi")},
	Faults:   []string{"corruption"},
	New: func(w *sim.World) sim.Service {
		r := &detectorRun{hosted: newHosted[*member](w), lives: map[machine.NodeID]uint32{}, left: map[machine.NodeID]bool{}}
		s := r.service(nil, nil, r.check)
		s.Node = r.node // a detector opens its own host
		return s
	},
}

type detectorRun struct {
	*hosted[*member]
	// lives has the latest Incarnation.Life in which another node has reported
	// a node alive.
	lives   map[machine.NodeID]uint32
	left    map[machine.NodeID]bool // has ever called Leave
	changes int
}

// member is a detector, with the last change that it has reported of each node.
type member struct {
	*group.Detector
	reported map[machine.NodeID]detector.Member
}

func (r *detectorRun) node(p *sim.Process) error {
	c, interval := p.HostConfig(), r.w.Duration("election-timeout")
	heartbeats := map[string]estimate.Settings{
		"fixed": estimate.Fixed{Timeout: 3 * interval}, "chen": estimate.Chen{Margin: 2 * interval}, "phi": estimate.Phi{Threshold: 8, Pause: interval},
	}[r.w.Setting("detection")]
	before := r.lives[c.ID]
	d, err := group.Join(group.Config{
		ID: c.ID, Peers: c.Peers, Group: c.Cluster, Logger: c.Logger, Folder: c.Folder, Network: c.Network,
		Detection: detector.Config{Interval: interval, Heartbeats: heartbeats},
	})
	if err != nil {
		return err
	}
	m := &member{d, map[machine.NodeID]detector.Member{}}
	r.nodes[p.Machine] = hostedNode[*member]{p, m}
	p.Work(func(ctx context.Context) error {
		members, err := d.Members(ctx)
		if err == nil && (len(members) != len(c.Peers) || members[c.ID-1].Incarnation.Life() <= before) {
			r.w.Failf("each start is a new incarnation", "%s has the members %v, and was in life %d before its start", p.Name, members, before)
		}
		return err
	})
	for change := range d.Changes(p.Stopping) {
		r.w.Logf("%s: %v", p.Name, change)
		last, known := m.reported[change.ID]
		// A heartbeat withdraws a suspicion within one incarnation.
		withdrawn := heartbeats != nil && last.Status == detector.Suspect && change.Status == detector.Alive
		switch order := cmp.Compare(change.Incarnation, last.Incarnation); {
		case known && (order < 0 || order == 0 && change.Status <= last.Status && !withdrawn):
			r.w.Failf("the dead stay dead", "%s reports that %v, after %v", p.Name, change, last)
		case change.Status == detector.Left && !r.left[change.ID]:
			r.w.Failf("only Leave makes a member leave", "%s reports that %v", p.Name, change)
		case change.Status == detector.Alive && change.ID != c.ID:
			r.lives[change.ID] = max(r.lives[change.ID], change.Incarnation.Life())
		}
		m.reported[change.ID] = change.Member
		r.changes++
	}
	if p.Stopping.Err() == nil || p.Rand().IntN(2) == 0 {
		return d.Close()
	}
	r.left[c.ID] = true
	ctx, cancel := p.WithTimeout(context.Background(), 3*interval)
	defer cancel()
	if err := d.Leave(ctx); !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return nil
}

// check waits until all nodes trust each other, and then until they have
// detected a crash.
func (r *detectorRun) check() {
	r.settle(nil)
	down := r.w.Machines[r.w.Rand().IntN(len(r.w.Machines))]
	down.Retire()
	down.PowerOff()
	r.settle(down)
}

// settle waits until exactly the machine down is reported dead, and nothing has
// changed for five intervals.
func (r *detectorRun) settle(down *sim.Machine) {
	right := func(ctx context.Context, m *member) error {
		members, err := m.Members(ctx)
		for i, got := range members {
			want := detector.Alive
			if r.w.Machines[i] == down {
				want = detector.Dead
			}
			if last := m.reported[got.ID]; got.Status != want || last.Status != want {
				return fmt.Errorf("%v, and the last change was to %v; expected %v", got, last.Status, want)
			}
		}
		return err
	}
	changes, since := r.changes, r.w.Now()
	r.w.Eventually(func() (err error) {
		if changes != r.changes {
			changes, since = r.changes, r.w.Now()
		}
		if r.w.Since(since) < 5*r.w.Duration("election-timeout") {
			return errors.New("the status of a member keeps changing")
		}
		for _, m := range r.w.InUse() {
			err = errors.Join(err, r.at(m, right))
		}
		return err
	})
}
