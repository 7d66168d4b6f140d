// Package blobs decides which blobs of a group are kept: those that its storage names,
// now or after a crash, those of the application, and those whose parts arrive.
package blobs

import (
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Config connects a Keeper to its group.
type Config struct {
	Dir   disk.Folder // the data directory
	Group uint64
	// Sending is called whenever a part of a blob is about to be sent. It must not block.
	Sending func(machine.Blob)
}

// Keeper is safe for concurrent use.
type Keeper struct {
	// Store has the files. Blobs are added to it only by Commit, or after Hold.
	Store *blob.Store
	// Withheld reports whether a blob must not be sent. It may be nil, and must be set
	// before the group starts.
	Withheld func(machine.Blob) bool

	rt      *sched.Scheduler
	sending func(machine.Blob)
	// dirty has a value if some blob may have become useless.
	dirty chan struct{}

	// files is held while blobs are completed and removed, and mu while the fields below
	// are used. So the group's goroutine does not wait for a disk.
	files sync.Mutex
	mu    sync.Mutex
	held  []machine.Blob // each as often as it must be released
	// versions begins with the durable one, and is never empty. A crash may keep any.
	versions []version
}

// version lists the blobs that the storage names once a batch is durable.
type version struct {
	seq   machine.Seq
	blobs []machine.Blob
}

// Open opens the blobs of a group, and removes those that its storage does not name.
func Open(rt *sched.Scheduler, c Config, storage machine.Durable) (*Keeper, error) {
	dir, err := c.Dir.Sub(layout.BlobsDir(c.Group))
	if err != nil {
		return nil, err
	}
	store, err := blob.Open(dir)
	if err != nil {
		return nil, err
	}
	k := &Keeper{
		Store:    store,
		rt:       rt,
		sending:  c.Sending,
		dirty:    make(chan struct{}, 1),
		versions: []version{{blobs: NamedBy(storage)}},
	}
	if k.allLost() {
		// After a log was truncated, a blob that it no longer names may be the only copy
		// of the state.
		return k, nil
	}
	return k, k.Clean()
}

// allLost reports whether the storage names blobs, and none of them can be opened.
func (k *Keeper) allLost() bool {
	named := k.needed()
	for _, b := range named {
		r, err := k.Store.Open(b)
		if err == nil {
			_ = r.Close() // it was not read
			return false
		}
	}
	return len(named) > 0
}

// NamedBy returns the blobs that a storage names.
func NamedBy(storage machine.Durable) []machine.Blob {
	if keeper, ok := storage.(machine.BlobKeeper); ok {
		return keeper.Blobs()
	}
	return nil
}

// Written records the blobs that the storage names once the batch seq is durable.
func (k *Keeper) Written(seq machine.Seq, storage machine.Durable) {
	named := NamedBy(storage)
	k.mu.Lock()
	defer k.mu.Unlock()
	latest := k.versions[len(k.versions)-1]
	if !slices.Equal(named, latest.blobs) {
		k.versions = append(k.versions, version{seq: seq, blobs: named})
	}
}

// Persisted records that all batches up to seq are durable. If that makes blobs useless,
// RunCleaner removes them.
func (k *Keeper) Persisted(seq machine.Seq) {
	k.mu.Lock()
	defer k.mu.Unlock()
	durable := 0
	for durable+1 < len(k.versions) && k.versions[durable+1].seq <= seq {
		durable++
	}
	if durable == 0 {
		return
	}
	k.versions = slices.Delete(k.versions, 0, durable)
	select {
	case k.dirty <- struct{}{}:
	default:
	}
}

// Commit makes a blob durable, and keeps it until Release.
func (k *Keeper) Commit(w *blob.Writer, index uint64) (machine.Blob, error) {
	// No Clean may run between the commit and the hold.
	k.rt.Lock(&k.files)
	defer k.files.Unlock()
	b, err := w.Commit(index)
	if err != nil {
		return b, err
	}
	k.addHold(b)
	return b, nil
}

// Hold keeps a blob until Release. It waits for Clean, which may have decided already
// what to remove.
func (k *Keeper) Hold(b machine.Blob) {
	k.rt.Lock(&k.files)
	defer k.files.Unlock()
	k.addHold(b)
}

func (k *Keeper) addHold(b machine.Blob) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.held = append(k.held, b)
}

// Release undoes one Commit or Hold.
func (k *Keeper) Release(b machine.Blob) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if i := slices.Index(k.held, b); i >= 0 {
		k.held = slices.Delete(k.held, i, i+1)
	}
}

// Holds returns how many calls of Release are outstanding.
func (k *Keeper) Holds() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return len(k.held)
}

// Clean removes the blobs that are useless.
func (k *Keeper) Clean() error {
	k.rt.Lock(&k.files)
	defer k.files.Unlock()
	return k.Store.Retain(k.needed())
}

func (k *Keeper) needed() []machine.Blob {
	k.mu.Lock()
	defer k.mu.Unlock()
	needed := slices.Clone(k.held)
	for _, v := range k.versions {
		needed = append(needed, v.blobs...)
	}
	return needed
}

// RunCleaner calls Clean whenever Persisted has made blobs useless, until stopped is
// closed. It passes each error to failed.
func (k *Keeper) RunCleaner(stopped <-chan struct{}, failed func(error)) {
	for {
		select {
		case <-sched.Case(k.rt, stopped):
			return
		case <-sched.Wait(k.rt, k.dirty):
		}
		if err := k.Clean(); err != nil {
			failed(err)
		}
	}
}

// Opener returns a function that opens the bytes of a part when the transport sends it.
func (k *Keeper) Opener(p machine.Part) func() (io.ReadCloser, error) {
	return func() (io.ReadCloser, error) {
		// A withheld blob is reported too, so that the application can replace it.
		k.sending(p.Blob)
		if k.Withheld != nil && k.Withheld(p.Blob) {
			return nil, fmt.Errorf("%v is withheld", p.Blob)
		}
		r, err := k.Store.Open(p.Blob)
		if err != nil {
			return nil, err
		}
		return section{Reader: io.NewSectionReader(r, int64(p.Offset), int64(p.Length)), Closer: r}, nil
	}
}

type section struct {
	io.Reader
	io.Closer
}

// TrackResources tells a simulation what an idle group must have given back.
func (k *Keeper) TrackResources(stopped <-chan struct{}) {
	k.rt.Track("holds on blobs", stopped, func() int { return len(k.held) })
	k.rt.Track("outdated lists of blobs", stopped, func() int { return len(k.versions) - 1 })
}
