package sim

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Described is the workload of a description under planned faults. Packages hosted
// and cluster make a Service of it.
type Described struct {
	World       *World
	Description *service.Description
	Run         *service.Run
	Workload    *service.Workload
	// Members, unless it is nil, replaces the IDs of the machines in use.
	Members func() []machine.NodeID
	// Database, unless it is nil, returns the Database of a node's process.
	Database func(*Process) disk.Folder

	clients map[machine.NodeID]*service.Client
}

// Describe creates the workload of a run.
func (w *World) Describe(d *service.Description) *Described {
	s := &Described{World: w, Description: d, clients: map[machine.NodeID]*service.Client{}}
	s.Run = &service.Run{Thread: service.Thread{Scheduler: w.Scheduler}, Settings: w.Settings, Driver: driver{s}, Patience: RecoveryBound}
	s.Workload = d.New(s.Run)
	w.described = s
	return s
}

// Thread returns the process as workload code sees it.
func (p *Process) Thread() service.Thread {
	return service.Thread{Scheduler: p.Scheduler, Ended: p.ended}
}

// Environment returns what Start or Dial get in a process.
func (s *Described) Environment(p *Process, config replicated.Config) *service.Process {
	e := &service.Process{Scheduler: p.Scheduler, Settings: s.World.Settings, Config: config, Compute: func() {}}
	e.Report = func(event any) {
		if !p.Killed() {
			s.Workload.Observe(config.ID, event)
		}
	}
	if s.Database != nil && p.Machine != nil {
		e.Database = s.Database(p)
	}
	return e
}

// Client returns a client that calls a Node or a Remote in a process.
func (p *Process) Client(local any) *service.Client {
	c := &service.Client{Thread: p.Thread(), Name: p.Name, Stopping: p.Stopping, Local: local}
	if p.Machine != nil {
		c.ID = p.Machine.ID
	}
	return c
}

// Employ starts the clients of a Node or a Remote.
func (s *Described) Employ(p *Process, local any) {
	c := p.Client(local)
	p.employed = true
	if c.ID != 0 {
		s.clients[c.ID] = c
	}
	if s.Workload.Attend != nil {
		p.Go(func() { s.Workload.Attend(c) })
	}
	p.Work(func(ctx context.Context) error { return s.Workload.Operate(ctx, c) })
}

// driver is the service.Driver.
type driver struct{ s *Described }

func (d driver) Elapsed() time.Duration          { return d.s.World.Elapsed() }
func (d driver) Logf(format string, args ...any) { d.s.World.Logf(format, args...) }
func (d driver) Calm() bool                      { return d.s.World.Healing() }
func (d driver) Serving() []machine.NodeID       { return d.Members() }

func (d driver) Fail(promise service.Promise, property, message string) {
	d.s.World.fail(&Violation{Property: property, Message: message, Promise: promise})
}

func (d driver) Members() (ids []machine.NodeID) {
	if d.s.Members != nil {
		return d.s.Members()
	}
	for _, m := range d.s.World.InUse() {
		ids = append(ids, m.ID)
	}
	return ids
}

func (d driver) Client(id machine.NodeID) *service.Client {
	if c := d.s.clients[id]; c != nil && !c.Killed() {
		return c
	}
	return nil
}
