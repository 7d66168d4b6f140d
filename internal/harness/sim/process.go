package sim

import (
	"context"
	"io"
	"log/slog"
	"maps"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
)

// Process is a node from its start to its end, or a program outside the cluster.
type Process struct {
	*sched.Scheduler
	Name string
	// Machine and Folder are nil outside the cluster.
	Machine *Machine
	Folder  disk.Folder
	Network transport.Network
	Logger  *slog.Logger
	// Stopping ends when the process is to stop gracefully.
	Stopping context.Context

	world *World
	stop  context.CancelFunc
	ended chan struct{}
	// sockets are its connections and listeners, which its end closes.
	sockets     []io.Closer
	connections int
	// files are those that it has open.
	files     []*file
	temporary []temporaryFile
	// employed says that it has started, and runs the clients of a description.
	employed bool
	// diskFailed allows a DiskError at its end.
	diskFailed bool
	// checked says that the end of the run waits for its goroutines.
	checked bool
}

func (w *World) newProcess(name string, m *Machine) *Process {
	if m == nil {
		return w.newSkewed(name, nil, 0)
	}
	return w.newSkewed(name, m, m.Skew)
}

func (w *World) newSkewed(name string, m *Machine, skew time.Duration) *Process {
	clock := sched.Clock{}
	if drift := w.Int("drift"); drift > 0 {
		clock = sched.Clock{Offset: w.Jitter(10 * time.Second), Drift: float64(w.Rand().IntN(2*drift+1)-drift) / 100}
	}
	clock.Offset += skew
	p := &Process{Scheduler: w.sim.Process(name, clock), Name: name, Machine: m, world: w, ended: make(chan struct{})}
	p.Stopping, p.stop = context.WithCancel(context.Background())
	p.Network = network{w.net.Host(name), p}
	p.trackFiles()
	if m != nil {
		p.Folder = folder{m.Disk.Folder(), p}
	}
	// A logger that takes no errors would let a node write some to the default one.
	p.Logger = slog.New(slog.NewTextHandler(io.Discard, &slog.HandlerOptions{Level: slog.LevelError}))
	if w.log != nil {
		p.Logger = slog.New(slog.NewTextHandler(logWriter{p}, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			if a.Key == slog.TimeKey {
				return slog.Attr{}
			}
			return a
		}}))
	}
	return p
}

type logWriter struct{ *Process }

func (l logWriter) Write(line []byte) (int, error) {
	if !l.Killed() {
		l.world.Logf("%s: %s", l.Name, line[:len(line)-1])
	}
	return len(line), nil
}

// Outside returns a new process on a machine of that name outside the cluster.
// Network faults hit it too.
func (w *World) Outside(name string) *Process { return w.OutsideSkewed(name, 0) }

// OutsideSkewed is Outside with a clock that is ahead by skew, which may be negative.
func (w *World) OutsideSkewed(name string, skew time.Duration) *Process {
	w.addHost(name)
	return w.newSkewed(name, nil, skew)
}

// Connections returns how many connections the process has not closed.
func (p *Process) Connections() int { return p.connections }

// Tool runs f in a new process on the machine, whose node must be held down. It
// returns ErrKilled if a fault ends the process first.
func (m *Machine) Tool(f func(*Process) error) error {
	maps.DeleteFunc(m.world.audits, func(key auditKey, _ *audit) bool { return key.disk == m.Disk })
	p := m.world.newProcess(m.name, m)
	m.Process = p
	err := m.world.Call(p, RecoveryBound, func(context.Context) error { return f(p) })
	if m.Process == p {
		m.Kill()
	}
	return err
}

// Mount returns the root directory of a further disk, whose groups are not audited.
func (p *Process) Mount(d *disktest.Disk) disk.Folder { return mounted{folder{d.Folder(), p}, p, d} }

// mounted is the root directory of such a disk.
type mounted struct {
	scheduled
	p    *Process
	disk *disktest.Disk
}

type scheduled interface {
	disk.Folder
	syncer
	Scheduler() *sched.Scheduler
}

// Tap checks only the assumptions of the proofs.
func (f mounted) Tap(group uint64, _ machine.Durable) tap.Group {
	watcher := f.p.watchMachine(f.disk, group)
	if !f.p.world.isDrawing() {
		return watcher
	}
	id, _ := host.ReadIdentity(f) // the host has just read it
	f.p.world.drawing.hosts[id.Node] = f.p.Name
	return sketch{watcher, &audit{p: f.p, group: group, node: id.Node}}
}

// Kill ends a process outside the cluster. For a node, use Machine.Kill.
func (p *Process) Kill() {
	if p.Killed() {
		return
	}
	for _, s := range p.sockets {
		_ = s.Close() // most are closed already
	}
	p.sockets = nil
	p.Scheduler.Kill()
	p.stop()
	close(p.ended)
}

// Peers returns the addresses of the first nodes.
func (w *World) Peers() map[machine.NodeID]string {
	peers := map[machine.NodeID]string{}
	for _, m := range w.Machines[:w.Int("nodes")] {
		peers[m.ID] = m.Address
	}
	return peers
}

// HostConfig returns the configuration of the node's host.
func (p *Process) HostConfig() host.Config {
	return host.Config{
		ID: p.Machine.ID, Cluster: "tenet", Listen: p.Machine.Address, Peers: p.world.Peers(),
		SegmentBytes: int64(p.world.Int("segment-bytes")), Logger: p.Logger, Folder: p.Folder, Network: p.Network,
	}
}
