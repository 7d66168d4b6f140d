package contract

import (
	"bytes"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
)

// drive is the speed of a node's disks. The node's own goroutines read it.
type drive struct {
	// A full drive also refuses to overwrite, like a copy-on-write file system.
	hung, full atomic.Bool
	// stalls counts the short faults that hold up its syncs.
	stalls atomic.Int32
	// refused is the prefix of a file name whose next creation fails, or nil.
	refused atomic.Pointer[string]
	// delay is added to each sync, in nanoseconds.
	delay atomic.Int64
	// written counts the bytes that are not zero, so neither padding nor preallocation.
	written atomic.Int64
}

type folder struct {
	disk.Folder
	p          *process
	drive      *drive
	bottleneck *bottleneck
	root       disk.Folder
}

func (t *trial) mount(p *process, n *node, d *disktest.Disk) disk.Folder {
	root := p.Mount(d)
	return folder{root, p, &n.drive, &t.bottleneck, root}
}

// Listener lets the platform watch the application of a group.
func (f folder) Listener(group uint64) tap.Listener { return tap.ListenerOf(f.root, group) }

// Tap lets the platform watch the steps of a group.
func (f folder) Tap(group uint64, recovered machine.Durable) tap.Group {
	if source, ok := f.root.(tap.Source); ok {
		return source.Tap(group, recovered)
	}
	return nil
}

func (f folder) Scheduler() *sched.Scheduler         { return f.p.Scheduler }
func (f folder) Open(name string) (disk.File, error) { return f.file(f.Folder.Open(name)) }

func (f folder) Create(name string) (disk.File, error) {
	if prefix := f.drive.refused.Load(); prefix != nil && strings.HasPrefix(name, *prefix) {
		f.drive.refused.Store(nil)
		return nil, syscall.EIO
	}
	return f.file(f.Folder.Create(name))
}

func (f folder) file(opened disk.File, err error) (disk.File, error) {
	if err != nil {
		return nil, err
	}
	return &file{File: opened, in: f}, nil
}

func (f folder) Sub(name string) (_ disk.Folder, err error) {
	if f.Folder, err = f.Folder.Sub(name); err != nil {
		return nil, err
	}
	return f, nil
}

func (f folder) Sync() error { return f.sync(f.Folder.(syncer), 0) }

// syncer is a file or a directory of package disktest.
type syncer interface{ SyncDuring(wait func()) error }

func (f folder) sync(s syncer, dirty int64) error {
	return s.SyncDuring(func() {
		delay := f.drive.delay.Load() + dirty*f.bottleneck.perByte.Load()
		if delay > 0 {
			f.p.Scheduler.Sleep(time.Duration(delay))
		}
		for f.drive.stalls.Load() > 0 && !f.p.Killed() {
			f.p.Scheduler.Sleep(10 * time.Millisecond)
		}
		for f.drive.hung.Load() && !f.p.Killed() {
			f.p.Scheduler.Sleep(500 * time.Millisecond)
		}
	})
}

type file struct {
	disk.File
	in    folder
	dirty atomic.Int64
}

func (f *file) WriteAt(b []byte, offset int64) (int, error) {
	if f.in.drive.full.Load() {
		return 0, syscall.ENOSPC
	}
	size := int64(len(b) - bytes.Count(b, []byte{0}))
	f.dirty.Add(size)
	f.in.drive.written.Add(size)
	return f.File.WriteAt(b, offset)
}

func (f *file) Sync() error { return f.in.sync(f.File.(syncer), f.dirty.Swap(0)) }

// copyOf returns a snapshot of a disk, as a volume manager takes it.
func (t *trial) copyOf(d *disktest.Disk) *disktest.Disk {
	copied := t.newDisk()
	image, err := corrupt.Read(d.Folder())
	if err == nil {
		err = image.Write(copied.Folder())
	}
	if err != nil {
		panic(err) // the node is down, and its disk has no fault
	}
	return copied
}
