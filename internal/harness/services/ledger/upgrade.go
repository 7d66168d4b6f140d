package ledger

import (
	"cmp"
	"context"
	"errors"
	"io"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
)

// The first nodes of a run start with version 0 of the application, until the
// fault "upgrade" restarts them with version 1. Later nodes have version 1.

const versions = "a command reaches only the versions that know it"

var markVersion = sched.NewMark("database: a command of the new version is applied")

func (r *replica) ApplicationVersion() uint64 { return r.version }

// upgrade upgrades one node, or all of them in turn.
func (r *run) upgrade(f sim.Fault, m *sim.Machine) (hit bool) {
	machines := []*sim.Machine{m}
	if f.Rand().IntN(2) == 0 {
		machines = r.w.InUse()
	}
	for _, m := range machines {
		if h := r.healthOf(m.ID); !h.upgraded {
			h.upgraded, hit = true, true
			m.Kill()
			r.w.Sleep(f.For / 4)
		}
	}
	return hit
}

func (r *run) versionOf(m *sim.Machine) uint64 {
	if r.healthOf(m.ID).upgraded || int(m.ID) > r.w.Int("nodes") {
		return 1
	}
	return 0
}

// doer is a node or a client.
type doer interface {
	Do(context.Context, string) (string, error)
	DoVersion(context.Context, uint64, string) (string, error)
}

// doOf returns Do, or sometimes a function that sends a command of version 1.
func (r *run) doOf(p *sim.Process, group int, d doer) func(context.Context, string) (string, error) {
	if !r.onDisk || r.w.Healing() || p.Rand().IntN(8) > 0 {
		return d.Do
	}
	return func(ctx context.Context, command string) (string, error) {
		r.ledgers[group].versioned[r.commands] = true
		return d.DoVersion(ctx, 1, command)
	}
}

func (r *replica) checkVersion(id int) {
	if !r.l.versioned[id] {
		return
	}
	r.p.Reach(markVersion)
	if r.version == 0 {
		r.l.w.Failf(versions, "%s has version 0, and applies command %d of version 1", r.p.Name, id)
	}
}

func (r *replica) Digest() io.WriterTo { return r.Snapshot() }

// verify compares the states, which are always equal. The fault "diverge"
// changes only results.
func (r *run) verify(ctx context.Context, n *cluster.Node, group int) error {
	v, err := n.Groups[group].Verify(ctx)
	first := ""
	for _, m := range v.Members {
		if first = cmp.Or(first, m.Digest); m.Digest != "" && m.Digest != first {
			r.w.Failf(equalReplicas, "Verify at %s reports different states: %v", n.Name, err)
		}
	}
	if errors.Is(err, replicated.ErrWitness) {
		return nil
	}
	return err
}

// diverge begins or ends the fault "diverge".
func (r *run) diverge(m *sim.Machine, wrong bool) {
	if r.healthOf(m.ID).wrong = wrong; wrong {
		return
	}
	r.cluster.Copy(m) // which no fault hits before the node starts
	for group := range r.ledgers {
		dir, _ := m.Disk.Folder().Sub(databaseDir(group))
		_ = dir.Remove(databaseFile) // a node that is in memory has none
		_ = dir.Sync()
	}
}
