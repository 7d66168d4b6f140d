package sim

import (
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/sim/assumed"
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

// audit watches one group.
type audit struct {
	// Group checks the assumptions of the proofs, and gets each event first.
	tap.Group
	p       *Process
	group   uint64
	node    machine.NodeID
	storage assumed.Storage
	watcher Watcher
}

// Watcher checks a step of a machine. The input may be a machine.At. Input and output
// are valid only during the call.
type Watcher func(machine.Input, machine.Machine, *machine.Output)

// Tap checks a group's recovery, and begins its next audit.
func (f folder) Tap(group uint64, recovered machine.Durable) tap.Group {
	w, key := f.p.world, auditKey{f.p.Machine.Disk, group}
	id, _ := host.ReadIdentity(f.Folder) // the host has just read it
	// A named node that was removed starts empty, with a new node ID.
	if last := w.audits[key]; last != nil && last.node == id.Node && !last.storage.Explains(recovered) {
		w.Failf("a restart keeps what was durable", "group %d at %s recovers a state that is not that of its acknowledged records and some later ones", group, f.p.Name)
	}
	a := &audit{Group: f.p.watchMachine(key.disk, group), p: f.p, group: group, node: id.Node}
	a.storage.Durable = recovered.Clone()
	if w.audits[key] = a; w.service.Watch != nil {
		a.watcher = w.service.Watch(f.p, group, a.storage.Durable)
	}
	return a
}

// Synced reports whether the log has acknowledged all records of a group.
func (m *Machine) Synced(group uint64) bool {
	a := m.world.audits[auditKey{m.Disk, group}]
	return a != nil && a.storage.Synced()
}

func (a *audit) Stepped(in machine.Input, m machine.Machine, out *machine.Output) {
	a.Group.Stepped(in, m, out)
	a.drawStep(in, m, out)
	if a.watcher != nil {
		a.watcher(in, m, out)
	}
}

func (a *audit) Wrote(seq machine.Seq, records []machine.Record) {
	a.Group.Wrote(seq, records)
	a.storage.Wrote(seq, records)
}

func (a *audit) Persisted(seq machine.Seq) {
	a.Group.Persisted(seq)
	a.storage.Persisted(seq)
	if !a.storage.Synced() {
		a.p.Reach(markBatches)
	}
}

func (a *audit) Sends(to machine.NodeID, m machine.Message) {
	a.Group.Sends(to, m)
	a.drawSend(to, m)
	if w := a.p.world; w.service.Backed != nil && !w.service.Backed(a.storage.Durable, to, m) {
		w.Failf("promises are durable", "%s sends %v to node %d before its log has made that durable", a.p.Name, m, to)
	}
}
