package server

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/tenet-go/tenet/host/disk"
)

// volumes has a file system for each incarnation of a database. The driver's disk
// has only a file with the number of the last one, so that the driver can lose,
// copy and swap databases.
type volumes struct {
	mu  sync.Mutex
	all []*volume
}

// volume is Pebble's file system during one process. Every end of a process is a
// power loss to it.
type volume struct {
	live *vfs.MemFS
	disk disk.Folder

	mu sync.Mutex
	// image, unless it is nil, is what the next process will find.
	image *vfs.MemFS
}

// mount returns the volume of a new process, with what its predecessor has left.
func (vs *volumes) mount(d disk.Folder) (*volume, error) {
	names, err := d.Names()
	if err != nil {
		return nil, err
	}
	v := &volume{live: vfs.NewCrashableMem(), disk: d}
	vs.mu.Lock()
	if len(names) > 0 {
		v.live = vs.all[must(strconv.Atoi(slices.Max(names)))].crash().CrashClone(vfs.CrashCloneCfg{})
	}
	name := fmt.Sprintf("%06d", len(vs.all))
	vs.all = append(vs.all, v)
	vs.mu.Unlock()

	f, err := d.Create(name)
	if err != nil {
		return nil, err
	}
	_, err = f.WriteAt([]byte(name), 0) // the driver takes an empty disk for one without a database
	return v, errors.Join(err, f.Close(), d.Sync())
}

func erase(d disk.Folder) error {
	names, err := d.Names()
	for _, name := range names {
		err = errors.Join(err, d.Remove(name))
	}
	return errors.Join(err, d.Sync())
}

// crash returns the image, and takes it now if there is none. It has none or half
// of the unsynced data.
func (v *volume) crash() *vfs.MemFS {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.image == nil {
		v.image = v.live.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50 * rand.IntN(2), RNG: rand.New(rand.NewPCG(rand.Uint64(), 0))})
	}
	return v.image
}

// beforeOperation takes the image once the process is killed, since Pebble's
// goroutines go on. It may also take it earlier: flushes and compactions take no
// virtual time, so that no fault would otherwise hit the middle of one.
func (v *volume) beforeOperation(op errorfs.Op) error {
	if op.Kind.ReadOrWrite() == errorfs.OpIsRead {
		return nil
	}
	if _, killed := v.disk.Names(); killed != nil || rand.IntN(200) == 0 {
		v.crash()
	}
	return nil
}

// catchUp discards an early image, when the store reports that it has synced. It
// waits while the driver's disk hangs.
func (v *volume) catchUp() error {
	if err := v.disk.Sync(); err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	_, killed := v.disk.Names()
	if killed == nil {
		v.image = nil
	}
	return killed
}
