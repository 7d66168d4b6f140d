package cluster

import (
	"fmt"
	"math"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/replicated"
)

// recoverNode stops all nodes, and makes a new cluster of m with replicated.Recover.
// If that is refused, the old cluster goes on. m may have been repaired just before,
// and a directory of another cluster may be among those of the other survivors.
func (c *Cluster) recoverNode(f sim.Fault, m *sim.Machine) bool {
	r := f.Rand()
	if c.app.Recovered == nil || !c.consensus() || c.app.Groups > 1 || len(c.w.Machines) >= maxMachines {
		return false
	}
	had := c.inspect(m).Groups[0]
	keep := max(had.Snapshot, min(had.Last, 1)) // later entries may not be committed
	repaired := r.IntN(2) == 0 && c.Repairable()
	if repaired {
		c.repair(m)
		c.w.Sleep(f.For / 10)
	}
	var others []*disktest.Disk
	var releases []func()
	survivors := r.IntN(3) // none, some or all
	for _, o := range c.w.InUse() {
		releases = append(releases, o.Hold())
		if o.Kill(); o != m && r.IntN(2) < survivors {
			others = append(others, c.diskWith(must(corrupt.Read(o.Disk.Folder()))))
		}
	}
	if len(others) == len(c.members)-1 && !repaired {
		keep = math.MaxUint64 // no node is lost
	}
	stranger := c.w.Machines[r.IntN(len(c.w.Machines))]
	foreign := stranger != m && r.IntN(3) == 0
	if foreign {
		others = append(others, c.foreign(stranger))
	}
	recovered := c.runRecover(m, others)
	if recovered && foreign {
		c.w.Failf(refused, "Recover has accepted the data directory of another cluster")
	}
	if recovered {
		c.w.Reach(markRecovered)
		c.abandon()
		for _, o := range c.w.InUse() {
			if o != m {
				o.Retire()
			}
		}
		left := c.inspect(m).Groups[0]
		if keep != math.MaxUint64 && left.Last < keep {
			c.w.Failf("Recover keeps a node's data", "node %d had the log up to index %d, and is recovered with %d entries", m.ID, keep, left.Last)
		}
		c.app.Recovered(max(keep, left.Snapshot))
		c.found([]*sim.Machine{m})
	}
	for _, release := range releases {
		release()
	}
	c.w.Retry(fmt.Sprintf("wait for node %d", m.ID), func() error { return c.At(m.ID, ready) })
	if recovered {
		c.reach([]replicated.Member{c.members[0], c.recruit(replicated.Voter), c.recruit(replicated.Voter)}, change)
	}
	return true
}

// runRecover reports whether the node belongs to a new cluster afterwards.
func (c *Cluster) runRecover(m *sim.Machine, others []*disktest.Disk) (recovered bool) {
	before, copied := must(host.ReadIdentity(m.Disk.Folder())).Origin, must(corrupt.Read(m.Disk.Folder()))
	c.w.Retry(fmt.Sprintf("recover node %d beside %d others", m.ID, len(others)), func() error {
		err := m.Tool(func(p *sim.Process) error {
			var beside []replicated.Config
			for _, d := range others {
				d.Kill()
				beside = append(beside, replicated.Config{Folder: p.Mount(d)})
			}
			return replicated.Recover(c.config(p), beside...)
		})
		if recovered = must(host.ReadIdentity(m.Disk.Folder())).Origin != before; !recovered {
			c.w.Logf("operator: node %d is not recovered: %v", m.ID, err)
			return nil
		}
		if err != nil { // as the manual says
			m.Disk = c.diskWith(copied)
		}
		return err
	})
	return recovered
}

// inspect kills a node, and returns what its data directory has.
func (c *Cluster) inspect(m *sim.Machine) (left replicated.Left) {
	defer m.Hold()()
	m.Kill()
	c.w.Retry(fmt.Sprintf("inspect node %d", m.ID), func() error {
		return m.Tool(func(p *sim.Process) (err error) {
			left, err = replicated.Inspect(c.config(p))
			return err
		})
	})
	return left
}
