package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/replicated"
)

const refused = "mistakes are refused"

type mistake struct {
	name string
	make func(*replicated.Config)
}

var otherLimits = mistake{"other Limits", func(c *replicated.Config) { c.Limits.Sessions++ }}

// contradictions differ from what a data directory has stored.
var contradictions = []mistake{
	otherLimits,
	{"another Application", func(c *replicated.Config) { c.Application += "x" }},
	{"another Cluster", func(c *replicated.Config) { c.Cluster = "other" }},
	{"another ID", func(c *replicated.Config) { c.ID, c.Peers[99] = 99, c.Peers[c.ID] }},
}

// invalid are the mistakes that a first start must refuse.
var invalid = []mistake{
	{"an address without a port", func(c *replicated.Config) { c.Peers[c.ID] = "node" }},
	{"a Limits.Outstanding of 0", func(c *replicated.Config) { c.Limits.Sessions, c.Limits.Outstanding = 1, 0 }},
	{"a tiny SegmentBytes", func(c *replicated.Config) { c.SegmentBytes = 1 }},
	{"a negative ElectionTimeout", func(c *replicated.Config) { c.ElectionTimeout = -1 }},
}

// expectRefusal starts a node that is held down with a mistake. The other checks
// show that the attempt has done no harm.
func (c *Cluster) expectRefusal(m *sim.Machine, wrong mistake) (tried bool) {
	err := m.Tool(func(p *sim.Process) error {
		config := c.config(p)
		if p.Rand().IntN(2) == 0 { // as in a first experiment
			config.Peers = replicated.Peers{m.ID: m.Address}
		}
		wrong.make(&config)
		_, err := c.open(p, config)
		return err
	})
	c.w.Logf("operator: start node %d with %s: %v", m.ID, wrong.name, err)
	if err == nil {
		c.w.Failf(refused, "node %d has started with %s", m.ID, wrong.name)
	}
	return !errors.Is(err, sim.ErrKilled)
}

// misconfigure restarts a node with a wrong setting, or starts a second one on the
// data directory of a node that runs.
func (c *Cluster) misconfigure(f sim.Fault, m *sim.Machine) bool {
	if i := f.Rand().IntN(len(contradictions) + 1); i < len(contradictions) {
		defer m.Hold()()
		m.Kill()
		return c.expectRefusal(m, contradictions[i])
	}
	return c.At(m.ID, func(_ context.Context, n *Node) error {
		config := c.config(n.Process)
		config.Listen = m.Address + "1"
		second, err := replicated.Open(config)
		if err != nil {
			return nil //nolint:nilerr // the refusal is expected
		}
		if n.Groups[0].Err() == nil {
			c.w.Failf(refused, "node %d has started twice on one data directory", m.ID)
		}
		return second.Close()
	}) == nil
}

// spoilFirstStart makes the mistake of the setting first-start, and corrects it.
func (c *Cluster) spoilFirstStart(m *sim.Machine) {
	switch how := c.w.Setting("first-start"); {
	case how == "invalid":
		release := m.Hold()
		c.w.Go(func() {
			defer release()
			if own := m.Disk; c.w.Rand().IntN(4) == 0 {
				m.Disk = c.diskWith(corrupt.Image{"member/wal/0.wal": {1}, "member/snap/db": {1}})
				c.expectRefusal(m, mistake{"the data directory of etcd", func(*replicated.Config) {}})
				m.Disk = own
			}
			c.expectRefusal(m, invalid[c.w.Rand().IntN(len(invalid))])
		})
	case how == "other-limits" && c.consensus() && len(c.members) > 1:
		c.w.Go(func() { c.expectExclusion(m, otherLimits, c.w.Jitter(3*time.Second)) })
	}
}

// expectExclusion runs a node with a mistake that only its peers can notice. The
// node may stop when they reject it.
func (c *Cluster) expectExclusion(m *sim.Machine, wrong mistake, d time.Duration) {
	defer m.Excuse()()
	c.w.Logf("operator: run node %d with %s", m.ID, wrong.name)
	s := c.starts[m.ID]
	s.mistake = wrong.make
	c.w.Sleep(d)
	if c.consensus() && c.At(m.ID, ready) == nil { // the other logs begin with a leader
		c.w.Failf(refused, "node %d takes part with %s", m.ID, wrong.name)
	}
	m.Kill()
	s.mistake = nil
}

// runWrongNode runs a member that all others have met with an empty data directory,
// with that of another cluster, or with a setting that is not stored.
func (c *Cluster) runWrongNode(f sim.Fault, m *sim.Machine) bool {
	if c.count(replicated.Voter) < 2 || !c.allConnectedTo(m) {
		return false
	}
	m.Kill()
	own := m.Disk
	wrong := mistake{"an empty data directory", func(config *replicated.Config) { config.Peers = c.peers() }}
	switch choice := f.Rand().IntN(3); {
	case choice == 0 && c.consensus():
		wrong = mistake{"other Leases", func(config *replicated.Config) { config.Leases = !config.Leases }}
	case choice == 1 && c.w.Int("nodes") > 1: // or else it would be that whole cluster
		wrong.name, m.Disk = "the data directory of another cluster", c.foreign(m)
	default:
		m.ReplaceDisk()
	}
	c.expectExclusion(m, wrong, f.For)
	if m.Disk != own {
		m.Disk = own
		for i, p := range c.outside { // one may have taken the wrong node's cluster for its own
			p.Kill()
			c.startRemote(i)
		}
	}
	return true
}

// unmount restarts initial members without their volumes. A node with Join would join again.
func (c *Cluster) unmount(f sim.Fault, _ *sim.Machine) bool {
	var initial []*sim.Machine
	for _, m := range c.members {
		if !c.starts[m.ID].join {
			initial = append(initial, c.w.Machines[m.ID-1])
		}
	}
	return c.w.Unmount(f, initial)
}

func (c *Cluster) allConnectedTo(m *sim.Machine) bool {
	return !slices.ContainsFunc(c.members, func(other replicated.Member) bool {
		return other.ID != m.ID && c.At(other.ID, func(_ context.Context, n *Node) error {
			s, err := n.Groups[0].Status()
			if !slices.ContainsFunc(s.Peers, func(p replicated.PeerStatus) bool { return p.ID == m.ID && p.Connected }) {
				return fmt.Errorf("no connection to node %d", m.ID)
			}
			return err
		}) != nil
	})
}

// foreign returns the disk of m's namesake in another cluster of the same name.
func (c *Cluster) foreign(m *sim.Machine) *disktest.Disk {
	defer m.Hold()()
	d := disktest.New(c.w.Rand().Uint64())
	must(0, c.w.Call(c.console, sim.RecoveryBound, func(context.Context) error {
		config := host.Config{ID: m.ID, Cluster: "tenet", Peers: c.w.Peers(), SegmentBytes: 1024, Folder: c.console.Mount(d)}
		return host.Create(config, "another backup", func(*host.Host) error { return nil })
	}))
	return d
}
