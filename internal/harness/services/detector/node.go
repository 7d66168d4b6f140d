// Package detector describes package detector/group to the drivers, for Tenet's own
// tests. It checks that the dead stay dead, that each start is a new incarnation,
// completeness, eventual accuracy, detection times, and the addresses of members.
//
// Its step rules check that each suspicion has a cause, and the reverse, and
// that verdicts are neither early nor late.
package detector

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/detector/quality"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
	"github.com/tenet-go/tenet/machine"
)

// Description is the failure detector.
var Description = &service.Description{
	Name: "detector",
	Settings: []service.Setting{
		service.Tuning("detection", "probes probes probes fixed chen phi"),
		service.Tuning("suspicion", "0 0 3"), service.Tuning("tolerance", "0 0 1 3"),
		service.Choice("nodes", "3 3 3 3 3 3 3 1 2 4 4 4 5 5 5 6 7 9 9"),
		// The first members have only Peers, or Peers and an Address, or only Seeds.
		service.Choice("discovery", "peers open seeds seeds"),
		service.Choice("slow-reader", "off off off on"),
	},
	MembershipFor: func(s service.Settings) service.Membership {
		if s.Setting("discovery") == "peers" {
			return service.Configured
		}
		return service.Gossiped
	},
	Start: start, New: newWorkload,
	Mistakes: []func(*service.Process){func(p *service.Process) {
		if heartbeats(p.Settings) == nil {
			p.Settings["detection"] = "fixed"
		} else {
			p.Settings["detection"] = "probes"
		}
	}},
	Events: []any{starting{}, changed{}, leaving{}},
	Exempt: map[service.Promise]string{service.Overload: "its only call reads the member's own memory"},
	API:    []any{(*group.Detector)(nil)},
}

// System is the failure detector in the simulator.
var System = &sim.System{
	Name: Description.Name, Description: Description, Faults: []string{"corruption"}, Marks: []string{"detector"},
	Settings: []service.Setting{service.Choice("pauses", "off off on")},
	New: func(w *sim.World) sim.Service {
		s := w.Describe(Description)
		s.Run.Outage = func(id machine.NodeID, during func()) {
			m := w.Machines[id-1]
			defer m.Hold()()
			m.PowerOff()
			during()
		}
		if w.Bool("pauses") {
			w.Go(func() { pauseMembers(w) })
		}
		planned := hosted.WithoutInit(s)
		planned.Watch = steps.Watch(w, func(n *steps.Node) steps.Rules { return newRules(w.Settings, n) })
		return planned
	},
}

// pauseMembers pauses members until the faults are over, also amid their suspicions.
func pauseMembers(w *sim.World) {
	for ; !w.Healing(); w.Sleep(w.Jitter(10 * w.Election())) {
		w.ArmAt(markTick, sim.Fault{Kind: "pause", For: w.Jitter(10 * w.Election())})
		w.ArmAt(markSuspect, sim.Fault{Kind: "pause", For: w.Jitter(4 * w.Election())})
	}
}

// The events of a node.
type (
	starting struct{ Address string }
	// changed has the address that the member had when the change was read.
	changed struct {
		Member  detector.Member
		Address string
	}
	leaving struct{}
)

// heartbeats returns nil for probes.
func heartbeats(s service.Settings) estimate.Settings {
	switch interval := s.Election(); s.Setting("detection") {
	case "fixed":
		return estimate.Fixed{Timeout: 3 * interval}
	case "chen":
		return estimate.Chen{Margin: 2 * interval}
	case "phi":
		return estimate.Phi{Threshold: 8, Pause: interval}
	}
	return nil
}

func configure(p *service.Process) group.Config {
	h := p.HostConfig()
	c := group.Config{
		ID: h.ID, Listen: h.Listen, Group: h.Cluster, Logger: h.Logger, Folder: h.Folder, Network: h.Network,
		Detection: detector.Config{
			Interval: p.Settings.Duration("election-timeout"), Heartbeats: heartbeats(p.Settings),
			Suspicion: p.Settings.Int("suspicion"), Tolerance: p.Settings.Int("tolerance"),
		},
	}
	switch discovery := p.Settings.Setting("discovery"); {
	case discovery == "peers":
		c.Peers = h.Peers
	case discovery == "open" && !h.Join:
		c.Peers, c.Address = h.Peers, h.Peers[h.ID]
	default:
		c.Address = h.Peers[h.ID]
		for _, id := range slices.Sorted(maps.Keys(h.Peers)) {
			c.Seeds = append(c.Seeds, h.Peers[id])
		}
	}
	return c
}

type node struct {
	*group.Detector
	process *service.Process
}

// joinAttempts is how often a first start is tried while no seed responds.
const joinAttempts = 60

func start(p *service.Process) (service.Node, error) {
	p.Report(starting{p.Config.Peers[p.Config.ID]})
	d, err := group.Join(configure(p))
	mayBeLocked := false
	for i := 1; i < joinAttempts && err != nil; i++ {
		// A failed attempt says so if it has given up waiting for its own cleanup.
		mayBeLocked = mayBeLocked || strings.Contains(err.Error(), "the data directory stays locked")
		stillLocked := mayBeLocked && errors.Is(err, disk.ErrLocked)
		if !stillLocked && !strings.Contains(err.Error(), "no seed responds") {
			break
		}
		p.Sleep(time.Second)
		d, err = group.Join(configure(p))
	}
	if err != nil {
		return nil, err
	}
	n := node{d, p}
	p.Go(n.watch)
	return n, nil
}

// watch reports changes until the member stops. Now and then it ends an iteration,
// which must lose no change.
func (n node) watch() {
	p := n.process
	for n.Err() == nil {
		ctx, cancel := p.WithTimeout(context.Background(), time.Minute)
		for change := range n.Changes(ctx) {
			p.Report(changed{change.Member, n.Address(change.ID)})
			if p.Rand().IntN(8) == 0 {
				break
			}
		}
		cancel()
		if p.Settings.Bool("slow-reader") {
			p.Sleep(p.Jitter(20 * p.Settings.Election()))
		}
	}
}

func (n node) Health(ctx context.Context) error { return service.Healthy(n.Detector.Health(ctx)) }

// Shutdown leaves the group, or just closes the member if time is short.
func (n node) Shutdown(ctx context.Context) (err error) {
	p := n.process
	switch deadline, _ := ctx.Deadline(); {
	case p.Until(deadline) < p.Settings.Election():
		err = n.Close()
	case p.Rand().IntN(2) == 0:
		p.Report(leaving{})
		err = n.Leave(ctx)
	default:
		p.Report(leaving{})
		err = n.Detector.Shutdown(ctx)
	}
	if _, late := n.Members(context.Background()); !errors.Is(late, group.ErrClosed) || n.Err() == nil {
		return fmt.Errorf("after Shutdown, Members returns %w and Err returns %w", late, n.Err())
	}
	return err
}

// View is what a member knows.
type View struct {
	Members   []detector.Member
	Addresses map[machine.NodeID]string
	Quality   quality.Quality
}

// Look returns the view of a member.
var Look = service.NewOp("detector.Members", func(ctx context.Context, n node, _ service.None) (View, error) {
	members, err := n.Members(ctx)
	v := View{members, map[machine.NodeID]string{}, n.Quality()}
	for _, m := range members {
		v.Addresses[m.ID] = n.Address(m.ID)
	}
	return v, err
})

// member returns an entry of the view. An unknown member counts as having left.
func (v View) member(id machine.NodeID) detector.Member {
	for _, m := range v.Members {
		if m.ID == id {
			return m
		}
	}
	return detector.Member{ID: id, Status: detector.Left}
}

// running returns the members that are alive or suspect.
func (v View) running() (ids []machine.NodeID) {
	for _, m := range v.Members {
		if m.Status <= detector.Suspect {
			ids = append(ids, m.ID)
		}
	}
	return ids
}
