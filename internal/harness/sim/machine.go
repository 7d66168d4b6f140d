package sim

import (
	"errors"
	"fmt"
	"regexp"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Machine is the computer of one node. It restarts the node whenever it ends, as
// a service manager does.
type Machine struct {
	ID      machine.NodeID
	Address string
	Disk    *disktest.Disk
	// Process is the node's process, or nil while the node is down.
	Process *Process
	// LastWrite is the offset of the last write of several sectors, in whichever file.
	// Writes that begin a file or fill it with zeros do not count.
	LastWrite int64
	Usage     Usage
	// Skew is how far the clock is ahead, from the next process on. It may be negative.
	Skew time.Duration

	world *World
	name  string
	// holds counts the faults that keep the node down, and excuses those that
	// allow it to stop with an error.
	holds, excuses int
	retired        bool
	// diskFaults counts the faults that can make the disk return errors.
	diskFaults int
	noFiles    bool // the disk is too full to create a file
	// The disk takes up to slowness more for each sync, and none ends before
	// stalled.
	slowness, stalled time.Duration
	effects           effects
	released          sched.Notifier // a hold has ended
}

// Usage counts what the processes of a machine have done.
type Usage struct {
	// Messages counts the frames of package transport that have a payload, and each
	// write of another protocol as one. KeepAlives counts the empty frames, and Sent
	// all bytes.
	Messages, KeepAlives, Sent int
	Syncs                      int
}

// AddMachine adds the machine of the next node ID, and starts the node soon.
func (w *World) AddMachine() *Machine {
	m := &Machine{ID: machine.NodeID(len(w.Machines) + 1), world: w}
	m.name = fmt.Sprint("node", m.ID)
	m.Address = m.name + ":7000"
	m.ReplaceDisk()
	w.addHost(m.name)
	if w.isDrawing() {
		w.drawing.lane(m.name) // in the order of the IDs
	}
	w.Machines = append(w.Machines, m)
	w.Go(m.supervise)
	return m
}

// InUse returns the machines that are not retired.
func (w *World) InUse() (machines []*Machine) {
	for _, m := range w.Machines {
		if !m.retired {
			machines = append(machines, m)
		}
	}
	return machines
}

// ReplaceDisk gives the machine an empty disk. The node must be down.
func (m *Machine) ReplaceDisk() { m.Disk = disktest.New(m.world.Rand().Uint64()) }

// Retire says that the node is not started again, and need not serve.
func (m *Machine) Retire() { m.retired = true }

// Retired reports whether Retire was called.
func (m *Machine) Retired() bool { return m.retired }

// Hold keeps the node from starting until release is called.
func (m *Machine) Hold() (release func()) {
	m.holds++
	return func() {
		m.holds--
		m.released.Notify()
	}
}

// Excuse allows the node to stop with an error until end is called.
func (m *Machine) Excuse() (end func()) {
	m.excuses++
	return func() { m.excuses-- }
}

// StallDisk lets no sync end within d.
func (m *Machine) StallDisk(d time.Duration) { m.stalled = max(m.stalled, m.world.Elapsed()+d) }

// failDisk allows the current process to stop with a DiskError, and so those that
// start until end is called.
func (m *Machine) failDisk() (end func()) {
	m.diskFaults++
	if m.Process != nil {
		m.Process.diskFailed = true
	}
	return func() { m.diskFaults-- }
}

// fillDisk leaves the disk little space. A start or a Close may then fail, but a node that
// runs must not stop: see stoppedByFullDisk.
func (m *Machine) fillDisk(f Fault) (end func()) {
	d := m.Disk
	d.Limit(d.Used() + 1 + f.Rand().Int64N(64<<10))
	m.noFiles = f.Seed%2 == 0
	endFailure := m.failDisk()
	return func() {
		endFailure()
		d.Limit(0)
		m.noFiles = false
	}
}

// stoppedByFullDisk reports whether a running node has stopped because its log or a
// snapshot lacked space.
func stoppedByFullDisk(err error) bool {
	return err != nil && stopsForSpace.MatchString(err.Error())
}

var stopsForSpace = regexp.MustCompile(`(the disk failed, so the node has stopped|bft: snapshot:).*` + syscall.ENOSPC.Error())

// DiskError reports whether err names a disk that is full, fails or hangs.
func DiskError(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EIO) || hangs.MatchString(err.Error())
}

var hangs = regexp.MustCompile(`the disk has been stalled|because the disk is stalled`)

// Kill ends the node like kill -9: the disk keeps all that was written.
func (m *Machine) Kill() {
	m.Disk.Kill()
	if p := m.Process; p != nil {
		m.Process = nil
		m.drawEnd()
		p.Kill()
	}
}

// PowerOff ends the node without a word to its peers. The disk loses any part of
// what was not synced.
func (m *Machine) PowerOff() {
	m.world.net.Crash(m.name)
	m.Disk.Crash()
	m.Kill()
}

// Stop asks the node to stop gracefully, and waits for it, in the main process.
func (m *Machine) Stop() {
	if p := m.Process; p != nil {
		p.stop()
		<-sched.Wait(m.world.Scheduler, p.ended)
	}
}

// restartDelay is how long a node stays down after an error.
const restartDelay = 500 * time.Millisecond

func (m *Machine) supervise() {
	w := m.world
	for starts := 0; ; starts++ {
		for w.Sleep(w.Jitter(w.startTime)); m.holds > 0; w.Sleep(w.Jitter(w.startTime)) {
			<-sched.Wait(w.Scheduler, m.released.Next(w.Scheduler))
		}
		if m.retired {
			return
		}
		w.result.Restarts += min(starts, 1)
		p := w.newProcess(m.name, m)
		m.Process, p.diskFailed = p, m.diskFaults > 0
		w.printf("%s starts", m.name)
		w.draw(m.name, diagram.Start, "Process starts", "")
		returned := make(chan error, 1)
		p.Go(func() { returned <- w.service.Node(p) })
		select {
		case <-sched.Case(w.Scheduler, p.ended):
		case err := <-sched.Wait(w.Scheduler, returned):
			w.Logf("%s exits: %v", m.name, err)
			if err != nil && m.excuses == 0 && (!p.diskFailed || !DiskError(err)) {
				w.Failf("no node stops without a cause", "%s: %v", m.name, err)
			}
			if stoppedByFullDisk(err) {
				w.Failf("a full disk stops no node", "%s: %v", m.name, err)
			}
			if m.Process == p && !p.checked {
				m.Kill()
			} else if m.Process == p {
				m.drawEnd()
			}
			if err != nil {
				w.Sleep(restartDelay)
			}
		}
	}
}
