package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host"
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

// corrupt corrupts the data directory of one node, and repairs the node if it
// refuses to start. The others must be a majority that has data.
func (c *Cluster) corrupt(f sim.Fault, m *sim.Machine) bool {
	if !c.consensus() || c.count(replicated.Voter) < 3 || c.count(replicated.Witness) > 0 {
		return false
	}
	r := f.Rand()
	defer m.Excuse()()
	if r.IntN(3) == 0 && c.corruptSnapshot(f, m) {
		c.w.Sleep(f.For)
		m.Kill()
	} else {
		[]func(){m.Kill, m.PowerOff, m.Stop}[r.IntN(3)]()
		m.Kill()
		image := must(corrupt.Read(m.Disk.Folder()))
		faults := image.Faults(1 + r.IntN(2000))
		fault := faults[r.IntN(len(faults))]
		c.w.Logf("corruption at node %d: %s", m.ID, fault.Name)
		m.ReplaceDisk()
		must(0, image.With(fault).Write(m.Disk.Folder()))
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

// corruptSnapshot changes a byte of each snapshot under a running node.
func (c *Cluster) corruptSnapshot(f sim.Fault, m *sim.Machine) (done bool) {
	image := must(corrupt.Read(m.Disk.Folder()))
	for _, name := range slices.Sorted(maps.Keys(image)) {
		if strings.HasPrefix(name, "blobs-1/") && strings.HasSuffix(name, ".blob") && len(image[name]) > 0 {
			c.w.Logf("corruption at node %d, which runs: %s", m.ID, name)
			m.Disk.Damage(name, f.Rand().Int64N(int64(len(image[name]))))
			done = true
		}
	}
	return done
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
	for _, p := range append(c.outside, c.console) {
		p.Kill()
	}
	for _, m := range c.w.Machines {
		defer m.Hold()()
		m.Kill()
		m.ReplaceDisk()
	}
	restored(info.Index)
	c.console = c.w.Outside("operator")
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

// misconfigure starts a node with a wrong setting. The node must refuse, and the
// attempt must do no harm.
func (c *Cluster) misconfigure(f sim.Fault, m *sim.Machine) bool {
	mistakes := []struct {
		name string
		make func(*replicated.Config)
	}{
		{"Limits", func(c *replicated.Config) { c.Limits.Sessions++ }},
		{"Application", func(c *replicated.Config) { c.Application += "x" }},
		{"Cluster", func(c *replicated.Config) { c.Cluster = "other" }},
		{"ID", func(c *replicated.Config) { c.ID, c.Peers[99] = 99, m.Address }},
	}
	mistake := mistakes[f.Rand().IntN(len(mistakes))]
	defer m.Hold()()
	m.Kill()
	err := m.Tool(func(p *sim.Process) error {
		config := c.config(p)
		mistake.make(&config)
		_, _, err := c.open(p, config)
		return err
	})
	c.w.Logf("operator: start node %d with a wrong %s: %v", m.ID, mistake.name, err)
	if err == nil {
		c.w.Failf("wrong settings are refused", "node %d has started with another %s than its data directory was made with", m.ID, mistake.name)
	}
	return !errors.Is(err, sim.ErrKilled)
}

// must is for operations on a simulated disk that no fault can reach.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
