package disktest

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"path"
	"strings"
	"sync"
	"syscall"

	"github.com/tenet-go/tenet/host/disk"
)

// ErrDead is returned by files and directories that were opened before a crash.
var ErrDead = errors.New("disktest: the process that opened this is gone")

// Disk is a simulated disk. It is safe for concurrent use.
type Disk struct {
	mu      sync.Mutex
	changed sync.Cond // the disk continues, or the process is gone
	seed    uint64
	life    uint64 // counts crashes and kills
	inodes  uint64
	root    *directory
	limit   int64
	faults  []fault
	stalled string
	hangs   chan struct{}
}

type operation int

const (
	writing operation = iota
	syncing
)

// fault is an operation that will fail.
type fault struct {
	on      operation
	pattern string
}

// New returns an empty disk.
func New(seed uint64) *Disk {
	d := &Disk{seed: seed, root: newDirectory("")}
	d.changed.L = &d.mu
	return d
}

// Folder returns the root directory of the disk.
func (d *Disk) Folder() disk.Folder {
	d.mu.Lock()
	defer d.mu.Unlock()
	return &folder{d, d.root, d.life}
}

// Crash simulates a power loss, which kills the process and loses some unsynced
// data. It also clears stalls and pending faults.
func (d *Disk) Crash() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.die()
	// Often everything is kept, or nothing.
	random := rand.New(rand.NewPCG(d.seed, d.life))
	odds := []float64{0, 0.1, 0.5, 0.9, 1}[random.IntN(5)]
	d.root.crash(func() bool { return random.Float64() < odds })
}

// Kill simulates a process crash. Written data stays readable, but does not
// become durable.
func (d *Disk) Kill() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.die()
}

func (d *Disk) die() {
	d.life++
	d.faults, d.stalled = nil, ""
	d.root.unlock()
	d.changed.Broadcast()
}

// Limit sets the disk's capacity in bytes, counted in pages of 4096. 0 means no
// limit. Existing bytes can still be overwritten on a full disk.
func (d *Disk) Limit(bytes int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.limit = bytes
}

// Used returns how many bytes the files have, as Limit counts them.
func (d *Disk) Used() int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.root.used()
}

// FailSync fails the next sync of a file or directory whose name, or path from
// the disk's root, matches pattern (see path.Match). The root's name is ".".
func (d *Disk) FailSync(pattern string) { d.fail(syncing, pattern) }

// FailWrite fails the next write to a file whose name or path matches pattern.
// Half of the bytes are written.
func (d *Disk) FailWrite(pattern string) { d.fail(writing, pattern) }

func (d *Disk) fail(on operation, pattern string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.faults = append(d.faults, fault{on, pattern})
}

// Stall blocks syncs of files and directories whose name or path matches
// pattern, until Resume, Crash or Kill. The channel is closed when a sync
// blocks. A blocked sync does not cover what is written meanwhile.
func (d *Disk) Stall(pattern string) (hangs <-chan struct{}) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stalled, d.hangs = pattern, make(chan struct{})
	return d.hangs
}

// Resume ends Stall.
func (d *Disk) Resume() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stalled = ""
	d.changed.Broadcast()
}

// Damage durably corrupts one byte of a file. name is the path from the disk's
// root. Damage panics if there is no such byte.
func (d *Disk) Damage(name string, offset int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	at, parts := d.root, strings.Split(path.Clean(name), "/")
	for _, dir := range parts[:len(parts)-1] {
		at = at.subs[dir]
	}
	at.names[path.Base(name)].damage(offset)
}

// failing returns the error of an operation that is to fail. Each fault happens
// once.
func (d *Disk) failing(on operation, name string) error {
	for i, f := range d.faults {
		if f.on == on && matches(f.pattern, name) {
			d.faults = append(d.faults[:i:i], d.faults[i+1:]...)
			return syscall.EIO
		}
	}
	return nil
}

// unlocked releases the disk's lock during wait.
func (d *Disk) unlocked(wait func()) {
	d.mu.Unlock()
	defer d.mu.Lock()
	wait()
}

// hang waits while the disk hangs for syncs of name.
func (d *Disk) hang(name string, life uint64) {
	for d.life == life && d.stalled != "" && matches(d.stalled, name) {
		select {
		case <-d.hangs:
		default:
			close(d.hangs)
		}
		d.changed.Wait()
	}
}

func matches(pattern, name string) bool {
	whole, _ := path.Match(pattern, cmp.Or(name, "."))
	base, _ := path.Match(pattern, path.Base(name))
	return whole || base
}
