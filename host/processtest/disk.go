package processtest

import (
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/tenet-go/tenet/host/disk"
)

// unlimited is the space of a disk that does not fill up.
const unlimited = -1

// volatile is a directory on a real disk. When the process exits, unsynced writes
// are lost, as in a power failure. Parts of them may still be on the disk. When
// the space is used up, writing fails, even over existing bytes, as on file
// systems that never overwrite.
type volatile struct {
	disk.Folder
	space *atomic.Int64

	mu    sync.Mutex
	files map[string]*content // those that are open, or have unsynced writes
	below map[string]*volatile
}

// content is a file, shared by all of its open handles.
type content struct {
	disk.File
	folder *volatile
	opened int // guarded by the folder

	mu      sync.Mutex
	pending []write
	synced  int // how many writes have left pending
}

// write is a write that was not synced.
type write struct {
	at    int64
	bytes []byte
}

func newVolatile(f disk.Folder, space *atomic.Int64) *volatile {
	return &volatile{Folder: f, space: space, files: map[string]*content{}, below: map[string]*volatile{}}
}

func (v *volatile) Sub(name string) (disk.Folder, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	f, err := v.Folder.Sub(name)
	if err != nil {
		return nil, err
	}
	if v.below[name] == nil {
		v.below[name] = newVolatile(f, v.space)
	}
	return v.below[name], nil
}

func (v *volatile) Create(name string) (disk.File, error) {
	if !v.take(1) {
		return nil, &fs.PathError{Op: "create", Path: name, Err: syscall.ENOSPC}
	}
	return v.open(name, v.Folder.Create)
}

func (v *volatile) Open(name string) (disk.File, error) { return v.open(name, v.Folder.Open) }

func (v *volatile) open(name string, open func(string) (disk.File, error)) (disk.File, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	f, err := open(name)
	if err != nil {
		return nil, err
	}
	c := v.files[name]
	if c == nil {
		c = &content{File: f, folder: v}
		v.files[name] = c
	} else if err := f.Close(); err != nil {
		return nil, err
	}
	c.opened++
	return &handle{content: c}, nil
}

func (v *volatile) Rename(from, to string) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if err := v.Folder.Rename(from, to); err != nil {
		return err
	}
	delete(v.files, to)
	if c := v.files[from]; c != nil {
		v.files[to] = c
		delete(v.files, from)
	}
	return nil
}

func (v *volatile) Remove(name string) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	err := v.Folder.Remove(name)
	if err == nil {
		delete(v.files, name)
	}
	return err
}

// take takes space for n bytes.
func (v *volatile) take(n int) bool {
	for {
		left := v.space.Load()
		switch {
		case left == unlimited:
			return true
		case left < int64(n):
			return false
		case v.space.CompareAndSwap(left, left-int64(n)):
			return true
		}
	}
}

// handle is an open handle of a file.
type handle struct {
	*content
	once sync.Once
}

// Close forgets the file if no other handle is open and nothing is unsynced.
func (h *handle) Close() (err error) {
	h.once.Do(func() {
		v := h.folder
		v.mu.Lock()
		defer v.mu.Unlock()
		h.opened--
		h.mu.Lock()
		clean := len(h.pending) == 0
		h.mu.Unlock()
		if h.opened > 0 || !clean {
			return
		}
		for name, c := range v.files {
			if c == h.content {
				delete(v.files, name)
			}
		}
		err = h.File.Close()
	})
	return err
}

// tear is how many writes there are, on average, for each write that is on the
// disk in part before it is synced.
const tear = 8

func (c *content) WriteAt(b []byte, at int64) (int, error) {
	if !c.folder.take(len(b)) {
		return 0, &fs.PathError{Op: "write", Path: "a file", Err: syscall.ENOSPC}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if rand.N(tear) == 0 && len(b) > 0 {
		from := rand.N(len(b))
		if from -= int((at + int64(from)) % 512); from >= 0 { // sectors are written whole
			to := min(len(b), from+512*(1+rand.N(8)))
			if _, err := c.File.WriteAt(b[from:to], at+int64(from)); err != nil {
				return 0, err
			}
		}
	}
	c.pending = append(c.pending, write{at, append([]byte(nil), b...)})
	return len(b), nil
}

// Sync writes what was pending at the call, in order. Whatever the real file has
// survives the process, so the real sync only takes the time. It comes first or last
// at random: a kill during a sync may lose the writes, or keep them unacknowledged.
func (c *content) Sync() error { return c.sync(rand.N(2) == 0) }

func (c *content) sync(writesFirst bool) error {
	c.mu.Lock()
	covered := c.synced + len(c.pending)
	c.mu.Unlock()
	if writesFirst {
		return errors.Join(c.flush(covered), c.File.Sync())
	}
	if err := c.File.Sync(); err != nil {
		return err
	}
	return c.flush(covered)
}

// flush moves pending writes to the real file, until covered have left in all.
func (c *content) flush(covered int) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for ; c.synced < covered; c.synced++ {
		if _, err := c.File.WriteAt(c.pending[0].bytes, c.pending[0].at); err != nil {
			return err
		}
		c.pending[0] = write{} // frees its bytes
		c.pending = c.pending[1:]
	}
	return nil
}

func (c *content) Size() (int64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.size()
}

func (c *content) size() (int64, error) {
	size, err := c.File.Size()
	for _, w := range c.pending {
		size = max(size, w.at+int64(len(w.bytes)))
	}
	return size, err
}

func (c *content) ReadAt(b []byte, at int64) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n, err := c.File.ReadAt(b, at)
	if len(c.pending) == 0 || err != nil && !errors.Is(err, io.EOF) {
		return n, err
	}
	size, err := c.size()
	if err != nil {
		return 0, err
	}
	whole := int(max(0, min(int64(len(b)), size-at)))
	clear(b[n:max(n, whole)])
	for _, w := range c.pending {
		if from := w.at - at; from < int64(whole) && from+int64(len(w.bytes)) > 0 {
			copy(b[max(0, from):whole], w.bytes[max(0, -from):])
		}
	}
	if whole < len(b) {
		return whole, io.EOF
	}
	return whole, nil
}
