package sim

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/replicated"
)

// This file has the creation of a cluster. Unless a system calls NeedInit, its network counts
// as loopback, and its clusters create themselves.

// initTimeout limits one init. The operator then runs another.
const initTimeout = 20 * time.Second

// NeedInit makes the nodes wait for an init, as they do on machines of their own. Call it
// before the first node starts.
func (w *World) NeedInit() { w.needsInit = true }

// IsLocal is for package creation.
func (n network) IsLocal() bool { return !n.p.world.needsInit }

// Init runs "tenet node init" once, and waits for it, in the main process. No fault of the
// network hits the operator, but all hit the nodes.
func (w *World) Init(address string) error {
	err := w.initWithin(address, initTimeout)
	if err != nil && strings.Contains(err.Error(), "allow more time") { // as a lock service demands
		return w.initWithin(address, initTimeout+time.Minute)
	}
	return err
}

func (w *World) initWithin(address string, timeout time.Duration) error {
	p := w.newProcess("init", nil)
	defer p.Kill()
	return w.Call(p, timeout, func(ctx context.Context) error {
		created, err := replicated.Init(ctx, address, replicated.ClientConfig{Network: p.Network})
		w.Logf("operator: init at %s: %+v, %v", address, created, err)
		return err
	})
}

// CreateCluster is NeedInit, and repeats the init at the first node until it succeeds. The
// system's own faults have no effect until then.
func (w *World) CreateCluster() {
	w.NeedInit()
	w.isCreating = true
	w.Go(func() {
		for w.Init(w.Machines[0].Address) != nil {
			w.Sleep(4 * pollInterval)
		}
		w.isCreating = false
	})
}

// Unmount is a fault for a system that has called CreateCluster. Some of the machines, often
// most or all, restart without their volumes, and get them back after f.For. The checks of the
// clients' histories show that they have served nothing meanwhile.
func (w *World) Unmount(f Fault, machines []*Machine) bool {
	r := f.Rand()
	machines = slices.DeleteFunc(slices.Clone(machines), func(*Machine) bool { return r.IntN(4) == 0 })
	var remounts sched.WaitGroup
	for _, m := range machines {
		m.PowerOff()
		volume := m.Disk
		m.ReplaceDisk()
		remounts.Go(w.Scheduler, func() {
			w.Sleep(f.For/2 + w.Jitter(f.For/2))
			m.PowerOff()
			m.Disk = volume
		})
	}
	remounts.Wait(w.Scheduler)
	return len(machines) > 0
}

// isEmpty reports whether a node has started on a disk, and waits for its cluster.
func isEmpty(d *disktest.Disk) bool {
	_, err := host.ReadIdentity(d.Folder())
	names, _ := d.Folder().Names() // a disk that fails counts as unused
	return errors.Is(err, fs.ErrNotExist) && slices.Contains(names, "IDENTITY")
}

// waitingListener keeps the events of an empty node, until it is known to which cluster they belong.
type waitingListener struct {
	disk     *disktest.Disk
	listen   func() tap.Listener
	events   []any
	listener tap.Listener
}

func (l *waitingListener) Note(event any) {
	if l.listener == nil && isEmpty(l.disk) {
		l.events = append(l.events, event)
		return
	}
	if l.listener == nil {
		l.listener = l.listen()
		for _, earlier := range l.events {
			l.listener.Note(earlier)
		}
	}
	l.listener.Note(event)
}
