package sim

import (
	"fmt"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim/assumed"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
)

// Assumption returns the property that a run violates if a service breaks a duty that
// a code proof assumes.
func Assumption(proof string, check assumed.Check) string {
	return fmt.Sprintf("the proof of %s assumes that %s", proof, check)
}

// watchProofs makes the run check the assumptions of the code proofs.
func (w *World) watchProofs() {
	w.proofs = assumed.New()
	w.proofs.Violated = func(proof string, check assumed.Check, message string) {
		// The run goes on: if clients come to harm, that is the more useful verdict.
		if w.broken == nil {
			w.broken = &Violation{Property: Assumption(proof, check), Message: message, At: w.sim.Elapsed(), Promise: service.Consistent}
			w.printf("VIOLATION of %s: %s", w.broken.Property, message)
		}
	}
	w.proofs.Left = func(proof string, check assumed.Check) {
		w.printf("the run leaves the proof of %s, which assumes that %s", proof, check)
	}
}

// place describes a group on a disk of the process.
func (p *Process) place(d *disktest.Disk, group uint64) assumed.Place {
	// The host has just read the identity. Only a workload asks earlier, and needs none.
	id, _ := host.ReadIdentity(d.Folder())
	return assumed.Place{Identity: id, Group: group, Disk: d, Killed: p.Killed}
}

// watchMachine returns what checks the assumptions about a group's host.
func (p *Process) watchMachine(d *disktest.Disk, group uint64) tap.Group {
	if p.world.proofs == nil {
		return unwatched{}
	}
	return p.world.proofs.Group(p.place(d, group))
}

// watchApplication returns what checks those about its replica and its application, or nil.
func (p *Process) watchApplication(d *disktest.Disk, group uint64) tap.Listener {
	if p.world.proofs == nil {
		return nil
	}
	listen := func() tap.Listener { return p.world.proofs.Listener(p.place(d, group)) }
	if isEmpty(d) {
		return &waitingListener{disk: d, listen: listen}
	}
	return listen()
}

// Listener implements tap.Source.
func (f folder) Listener(group uint64) tap.Listener {
	return f.p.watchApplication(f.p.Machine.Disk, group)
}

// Listener implements tap.Source.
func (f mounted) Listener(group uint64) tap.Listener { return f.p.watchApplication(f.disk, group) }

// unwatched is a tap.Group that does nothing.
type unwatched struct{}

func (unwatched) Recovered(machine.Protocol, machine.Durable, machine.Machine, *machine.Output) {}
func (unwatched) Stepping(machine.Input, machine.Machine, *machine.Output)                      {}
func (unwatched) Stepped(machine.Input, machine.Machine, *machine.Output)                       {}
func (unwatched) Wrote(machine.Seq, []machine.Record)                                           {}
func (unwatched) Persisted(machine.Seq)                                                         {}
func (unwatched) Sends(machine.NodeID, machine.Message)                                         {}
func (unwatched) Applies(machine.Command)                                                       {}
func (unwatched) Replies(machine.RequestID, machine.Result)                                     {}
