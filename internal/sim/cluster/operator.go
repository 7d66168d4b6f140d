package cluster

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/corrupt"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/sim"
	"github.com/tenet-go/tenet/replicated"
)

var markRepaired = sched.NewMark("operator: a node is repaired")

// alone runs a task unless the operator is busy, once the cluster has formed.
func (c *Cluster) alone(task func(sim.Fault, *sim.Machine) bool) func(sim.Fault, *sim.Machine) bool {
	return func(f sim.Fault, m *sim.Machine) bool {
		if c.busy {
			return false
		}
		c.busy = true
		defer func() { c.busy = false }()
		for i := 0; !c.formed && i < len(c.members); i++ {
			c.w.Retry(fmt.Sprintf("wait for node %d", c.members[i].ID), func() error { return c.At(c.members[i].ID, ready) })
		}
		c.formed = true
		return !m.Retired() && task(f, m)
	}
}

// repairable reports whether the nodes other than any one are a majority with data.
func (c *Cluster) repairable() bool {
	return c.consensus() && c.count(replicated.Voter) >= 3 && c.count(replicated.Witness) == 0
}

// corrupt corrupts the data directory of one node, and repairs the node if it
// refuses to start.
func (c *Cluster) corrupt(f sim.Fault, m *sim.Machine) bool {
	if !c.repairable() {
		return false
	}
	r := f.Rand()
	defer m.Excuse()()
	if r.IntN(3) == 0 && c.corruptSnapshot(r, m) != nil {
		c.w.Sleep(f.For)
		m.Kill()
	} else {
		acknowledged := c.acknowledged(m)
		release := m.Hold() // checking the copies takes time
		[]func(){m.Kill, m.PowerOff, m.Stop}[r.IntN(3)]()
		m.Kill()
		image := must(corrupt.Read(m.Disk.Folder()))
		faults := image.Faults(1 + r.IntN(2000))
		// Copies cost little, so they get the deletions and some other faults.
		tried := ofKind(faults, "delete")
		if len(tried) > 64 { // of a long log, only those of the newest segments
			tried = tried[len(tried)-64:]
		}
		for range 12 {
			tried = append(tried, drawCorruption(r, faults))
		}
		for i := 0; i < len(tried) && acknowledged > 0; i++ {
			c.checkKept(m, image, tried[i], acknowledged)
		}
		fault := drawCorruption(r, faults)
		c.w.Logf("corruption at node %d: %s", m.ID, fault.Name)
		m.Disk = c.diskWith(image.With(fault))
		release()
	}
	s := c.starts[m.ID]
	s.err = nil
	c.w.Retry(fmt.Sprintf("bring node %d back", m.ID), func() error {
		if s.err != nil && !sim.DiskError(s.err) {
			c.repair(m)
		}
		return c.At(m.ID, ready)
	})
	return true
}

// drawCorruption draws a kind first, since some have far more faults than others.
func drawCorruption(r *rand.Rand, faults []corrupt.Fault) corrupt.Fault {
	kind := []string{"delete", "flip", "zero a page", "zero a sector", "zero the rest", "truncate"}[r.IntN(6)]
	faults = ofKind(faults, kind)
	return faults[r.IntN(len(faults))]
}

func ofKind(faults []corrupt.Fault, kind string) []corrupt.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f corrupt.Fault) bool { return !strings.HasPrefix(f.Name, kind) })
}

// acknowledged returns a committed index that m has acknowledged to the leader, or 0.
func (c *Cluster) acknowledged(m *sim.Machine) uint64 {
	var s replicated.Status
	if leader := c.leader(); leader == 0 || c.At(leader, func(_ context.Context, n *Node) (err error) {
		s, err = n.Groups[0].Status()
		return err
	}) != nil {
		return 0
	}
	for _, f := range s.Followers {
		if f.ID == m.ID {
			return min(f.Match, s.Committed)
		}
	}
	return 0
}

// checkKept demands that a data directory is refused, or has the log up to index. A
// loss would otherwise show only if this node formed a majority with a lagging one.
func (c *Cluster) checkKept(m *sim.Machine, image corrupt.Image, fault corrupt.Fault, index uint64) {
	must(0, c.w.Call(c.console, sim.RecoveryBound, func(context.Context) error {
		left, err := replicated.Inspect(replicated.Config{Folder: c.console.Mount(c.diskWith(image.With(fault)))})
		if err == nil && len(left.Groups) > 0 && left.Groups[0].Group == 1 && left.Groups[0].Last < index {
			c.w.Failf("corruption is never silent", "node %d has acknowledged log index %d, but its log opens with %d entries after: %s", m.ID, index, left.Groups[0].Last, fault.Name)
		}
		return nil
	}))
}

func (c *Cluster) diskWith(image corrupt.Image) *disktest.Disk {
	d := disktest.New(c.w.Rand().Uint64())
	must(0, image.Write(d.Folder()))
	return d
}

// corruptSnapshot changes a byte of each snapshot under a running node. It returns
// nil if there is none, or else a check that the node has replaced them.
func (c *Cluster) corruptSnapshot(r *rand.Rand, m *sim.Machine) (replaced func() error) {
	image := must(corrupt.Read(m.Disk.Folder()))
	for _, name := range slices.Sorted(maps.Keys(image)) {
		if strings.HasPrefix(name, "blobs-1/") && strings.HasSuffix(name, ".blob") && len(image[name]) > 0 {
			c.w.Logf("corruption at node %d, which runs: %s", m.ID, name)
			m.Disk.Damage(name, r.Int64N(int64(len(image[name]))))
			replaced = func() error {
				if now, exists := must(corrupt.Read(m.Disk.Folder()))[name]; exists && !bytes.Equal(now, image[name]) {
					return fmt.Errorf("node %d has not replaced its corrupt snapshot %s", m.ID, name)
				}
				return nil
			}
		}
	}
	return replaced
}

func (c *Cluster) repair(m *sim.Machine) {
	defer m.Hold()()
	m.Kill()
	c.w.Retry(fmt.Sprintf("repair node %d", m.ID), func() error {
		return m.Tool(func(p *sim.Process) error {
			defer p.Reach(markRepaired)
			return replicated.Repair(c.config(p))
		})
	})
	c.starts[m.ID].err = nil
}

// restore takes a backup, loses the cluster a little later, and starts a new one
// from the backup.
func (c *Cluster) restore(f sim.Fault, m *sim.Machine) bool {
	if c.app.Backup == nil || c.app.Groups > 1 {
		return false
	}
	var backup bytes.Buffer
	var info replicated.BackupInfo
	restored := c.app.Backup()
	if err := c.w.Call(c.console, 10*c.w.Duration("election-timeout"), func(ctx context.Context) (err error) {
		info, err = replicated.FetchBackup(ctx, m.Address, replicated.ClientConfig{Network: c.console.Network}, &backup)
		return err
	}); err != nil {
		c.w.Logf("operator: no backup: %v", err)
		return false
	}
	c.w.Sleep(f.For / 4)
	c.abandon()
	for _, m := range c.w.Machines {
		defer m.Hold()() //nolint:gocritic // all are held until the end
		m.Kill()
		m.ReplaceDisk()
	}
	restored(info.Index)
	c.found(c.w.InUse())
	for _, m := range c.w.InUse() {
		c.w.Retry(fmt.Sprintf("restore node %d", m.ID), func() error {
			if id, err := host.ReadIdentity(m.Disk.Folder()); err == nil && !id.Unfinished {
				m.ReplaceDisk() // the tool was killed at its very end
			}
			return m.Tool(func(p *sim.Process) error { return replicated.Restore(c.config(p), bytes.NewReader(backup.Bytes())) })
		})
	}
	return true
}

// abandon ends the clients of a cluster that is lost.
func (c *Cluster) abandon() {
	for _, p := range append(c.outside, c.console) {
		p.Kill()
	}
	c.console = c.w.Outside("operator")
}

// must is for operations on a simulated disk that no fault can reach.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
