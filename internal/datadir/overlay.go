package datadir

import (
	"errors"
	"io"
	"io/fs"
	"maps"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
)

// Overlay is a disk.Folder that shows the files of another one, and keeps all
// changes in memory. Opening a data directory repairs the end of its log, prepares
// the next segment and removes old snapshots. On an Overlay, that changes no file,
// and takes the memory of about two segments.
type Overlay struct {
	base disk.Folder // nil for a directory that only exists in memory
	rt   *sched.Scheduler

	mu    sync.Mutex
	files map[string]*overlayFile
	subs  map[string]*Overlay // nil for one that was not opened yet
	// opened are the files of base that Close must close.
	opened []disk.File
}

// NewOverlay returns an Overlay of the present content of base, which must not change.
func NewOverlay(base disk.Folder) (*Overlay, error) {
	names, err := base.Names()
	if err != nil {
		return nil, err
	}
	subs, err := base.Subs()
	if err != nil {
		return nil, err
	}
	o := emptyOverlay(sched.Of(base))
	o.base = base
	for _, name := range names {
		o.files[name] = &overlayFile{rt: o.rt, unopened: name}
	}
	for _, name := range subs {
		o.subs[name] = nil
	}
	return o, nil
}

func emptyOverlay(rt *sched.Scheduler) *Overlay {
	return &Overlay{rt: rt, files: map[string]*overlayFile{}, subs: map[string]*Overlay{}}
}

// Scheduler returns that of the underlying directory: see sched.Of.
func (o *Overlay) Scheduler() *sched.Scheduler { return o.rt }

// Close closes the files of the underlying directory.
func (o *Overlay) Close() {
	o.rt.Lock(&o.mu)
	defer o.mu.Unlock()
	for _, file := range o.opened {
		_ = file.Close() // it was only read
	}
	for _, name := range slices.Sorted(maps.Keys(o.subs)) {
		if sub := o.subs[name]; sub != nil {
			sub.Close()
		}
	}
}

// Create implements disk.Folder.
func (o *Overlay) Create(name string) (disk.File, error) {
	o.rt.Lock(&o.mu)
	defer o.mu.Unlock()
	if o.files[name] != nil {
		return nil, &fs.PathError{Op: "create", Path: name, Err: fs.ErrExist}
	}
	o.files[name] = &overlayFile{rt: o.rt}
	return o.files[name], nil
}

// Open implements disk.Folder.
func (o *Overlay) Open(name string) (disk.File, error) {
	o.rt.Lock(&o.mu)
	defer o.mu.Unlock()
	file := o.files[name]
	if file == nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	if file.unopened == "" {
		return file, nil
	}
	base, err := o.base.Open(file.unopened)
	if err != nil {
		return nil, err
	}
	o.opened = append(o.opened, base)
	size, err := base.Size()
	if err != nil {
		return nil, err
	}
	file.unopened, file.base, file.size = "", base, size
	return file, nil
}

// Rename implements disk.Folder.
func (o *Overlay) Rename(from, to string) error {
	o.rt.Lock(&o.mu)
	defer o.mu.Unlock()
	file := o.files[from]
	if file == nil {
		return &fs.PathError{Op: "rename", Path: from, Err: fs.ErrNotExist}
	}
	delete(o.files, from)
	o.files[to] = file
	return nil
}

// Remove implements disk.Folder, but only for files.
func (o *Overlay) Remove(name string) error {
	o.rt.Lock(&o.mu)
	defer o.mu.Unlock()
	if o.files[name] == nil {
		return &fs.PathError{Op: "remove", Path: name, Err: fs.ErrNotExist}
	}
	delete(o.files, name)
	return nil
}

// Names implements disk.Folder.
func (o *Overlay) Names() ([]string, error) {
	o.rt.Lock(&o.mu)
	defer o.mu.Unlock()
	return slices.Sorted(maps.Keys(o.files)), nil
}

// Subs implements disk.Folder.
func (o *Overlay) Subs() ([]string, error) {
	o.rt.Lock(&o.mu)
	defer o.mu.Unlock()
	return slices.Sorted(maps.Keys(o.subs)), nil
}

// Sub implements disk.Folder.
func (o *Overlay) Sub(name string) (disk.Folder, error) {
	o.rt.Lock(&o.mu)
	defer o.mu.Unlock()
	sub, exists := o.subs[name]
	// A symbolic link to a directory is listed as a file.
	mayBeLink := o.files[name] != nil && o.base != nil
	switch {
	case !exists && !mayBeLink:
		sub = emptyOverlay(o.rt)
	case sub == nil:
		base, err := o.base.Sub(name)
		if err != nil {
			return nil, err
		}
		sub, err = NewOverlay(base)
		if err != nil {
			return nil, err
		}
	}
	o.subs[name] = sub
	return sub, nil
}

// Sync implements disk.Folder.
func (*Overlay) Sync() error { return nil }

// Lock implements disk.Folder. It does nothing: lock the underlying directory before
// NewOverlay.
func (*Overlay) Lock() (unlock func() error, err error) { return func() error { return nil }, nil }

// overlayFile is a file of an Overlay.
type overlayFile struct {
	rt *sched.Scheduler
	// unopened is the file's name in the underlying directory, until base is set.
	unopened string
	base     disk.File // nil for a file that only exists in memory

	mu     sync.Mutex
	size   int64
	writes []write // oldest first
}

type write struct {
	offset int64
	data   []byte
}

func (f *overlayFile) ReadAt(b []byte, offset int64) (int, error) {
	f.rt.Lock(&f.mu)
	defer f.mu.Unlock()
	wanted := len(b)
	b = b[:max(0, min(int64(wanted), f.size-offset))]
	end := offset + int64(len(b))

	stored := 0
	if f.base != nil {
		var err error
		stored, err = f.base.ReadAt(b, offset)
		if err != nil && !errors.Is(err, io.EOF) {
			return 0, err
		}
	}
	clear(b[stored:])

	for _, w := range f.writes {
		from := max(offset, w.offset)
		to := min(end, w.offset+int64(len(w.data)))
		if from < to {
			copy(b[from-offset:], w.data[from-w.offset:to-w.offset])
		}
	}
	if len(b) < wanted {
		return len(b), io.EOF
	}
	return len(b), nil
}

func (f *overlayFile) WriteAt(b []byte, offset int64) (int, error) {
	f.rt.Lock(&f.mu)
	defer f.mu.Unlock()
	f.writes = append(f.writes, write{offset: offset, data: slices.Clone(b)})
	f.size = max(f.size, offset+int64(len(b)))
	return len(b), nil
}

func (f *overlayFile) Size() (int64, error) {
	f.rt.Lock(&f.mu)
	defer f.mu.Unlock()
	return f.size, nil
}

func (*overlayFile) Sync() error  { return nil }
func (*overlayFile) Close() error { return nil }
