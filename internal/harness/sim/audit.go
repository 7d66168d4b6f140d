package sim

import (
	"bytes"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
)

// A node that forgets a record, or promises what it has not stored, harms clients
// only after further faults at the right moments. An audit sees it at once.

var markBatches = sched.NewMark("host: a batch is durable while the next is written")

// auditKey names a group's storage. A tool that runs on the disk ends its audit.
type auditKey struct {
	disk  *disktest.Disk
	group uint64
}

// audit keeps what the log of one group has acknowledged, and what it may have besides.
type audit struct {
	p       *Process
	group   uint64
	node    machine.NodeID
	durable machine.Durable
	pending []batch
	watcher Watcher
}

// Watcher checks a step of a machine. The input may be a machine.At. Input and output
// are valid only during the call.
type Watcher func(machine.Input, machine.Machine, *machine.Output)

type batch struct {
	seq     machine.Seq
	records []machine.Record
}

// Tap checks a group's recovery, and begins its next audit.
func (f folder) Tap(group uint64, recovered machine.Durable) tap.Group {
	w, key := f.p.world, auditKey{f.p.Machine.Disk, group}
	id, _ := host.ReadIdentity(f.Folder) // the host has just read it
	// A named node that was removed starts empty, with a new node ID.
	if last := w.audits[key]; last != nil && last.node == id.Node && !last.explains(recovered) {
		w.Failf("a restart keeps what was durable", "group %d at %s recovers a state that is not that of its acknowledged records and some later ones", group, f.p.Name)
	}
	a := &audit{p: f.p, group: group, node: id.Node, durable: recovered.Clone()}
	if w.audits[key] = a; w.service.Watch != nil {
		a.watcher = w.service.Watch(f.p, group, a.durable)
	}
	return a
}

// Synced reports whether the log has acknowledged all records of a group.
func (m *Machine) Synced(group uint64) bool {
	a := m.world.audits[auditKey{m.Disk, group}]
	return a != nil && len(a.pending) == 0
}

func (a *audit) Stepped(in machine.Input, m machine.Machine, out *machine.Output) {
	a.drawStep(in, m, out)
	if a.watcher != nil {
		a.watcher(in, m, out)
	}
}

// explains reports whether a state is the durable one with a prefix of the pending records.
func (a *audit) explains(recovered machine.Durable) bool {
	want, state := recovered.AppendTo(nil), a.durable.Clone()
	for _, b := range a.pending {
		for _, r := range b.records {
			if bytes.Equal(want, state.AppendTo(nil)) {
				return true
			}
			must(0, state.Add(r)) // the host has added it before
		}
	}
	return bytes.Equal(want, state.AppendTo(nil))
}

func (a *audit) Wrote(seq machine.Seq, records []machine.Record) {
	a.pending = append(a.pending, batch{seq, slices.Clone(records)})
}

func (a *audit) Persisted(seq machine.Seq) {
	for ; len(a.pending) > 0 && a.pending[0].seq <= seq; a.pending = a.pending[1:] {
		for _, r := range a.pending[0].records {
			must(0, a.durable.Add(r))
		}
	}
	if len(a.pending) > 0 {
		a.p.Reach(markBatches)
	}
}

func (a *audit) Sends(to machine.NodeID, m machine.Message) {
	a.drawSend(to, m)
	if w := a.p.world; w.service.Backed != nil && !w.service.Backed(a.durable, to, m) {
		w.Failf("promises are durable", "%s sends %v to node %d before its log has made that durable", a.p.Name, m, to)
	}
}
