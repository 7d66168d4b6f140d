package disktest

import (
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
)

// directory is a directory on the disk.
type directory struct {
	path           string
	names, durable map[string]*inode
	subs           map[string]*directory
	changes        []change // of names, not yet durable
	synced         int      // how many changes syncs have made durable
	locked         bool
}

// change moves the inode from the name from to the name to. Either name is ""
// if there is none.
type change struct {
	inode    *inode
	from, to string
}

func newDirectory(path string) *directory {
	return &directory{path: path, names: map[string]*inode{}, durable: map[string]*inode{}, subs: map[string]*directory{}}
}

func (c change) apply(names map[string]*inode) {
	if names[c.from] == c.inode {
		delete(names, c.from)
	}
	if c.to != "" {
		names[c.to] = c.inode
	}
}

func (d *directory) apply(c change) {
	if c.to != "" {
		c.inode.path = path.Join(d.path, c.to)
	}
	c.apply(d.names)
	d.changes = append(d.changes, c)
}

func (d *directory) crash(kept func() bool) {
	for _, c := range d.changes {
		if kept() {
			c.apply(d.durable)
		}
	}
	d.changes = nil
	d.names = maps.Clone(d.durable)
	for _, name := range slices.Sorted(maps.Keys(d.names)) {
		d.names[name].crash(kept)
	}
	for _, name := range slices.Sorted(maps.Keys(d.subs)) {
		d.subs[name].crash(kept)
	}
}

func (d *directory) unlock() {
	d.locked = false
	for _, s := range d.subs {
		s.unlock()
	}
}

func (d *directory) used() int64 {
	var bytes int64
	for _, n := range d.names {
		bytes += int64(len(n.now.pages)) * pageBytes
	}
	for _, s := range d.subs {
		bytes += s.used()
	}
	return bytes
}

// folder is a directory that a process has opened.
type folder struct {
	disk *Disk
	*directory
	life uint64
}

// enter locks the disk for an operation on a name.
func (f *folder) enter(op, name string) (leave func(), err error) {
	f.disk.mu.Lock()
	if f.disk.life != f.life {
		f.disk.mu.Unlock()
		return nil, &fs.PathError{Op: op, Path: path.Join(f.path, name), Err: ErrDead}
	}
	return f.disk.mu.Unlock, nil
}

func (f *folder) wrong(op, name string, err error) error {
	return &fs.PathError{Op: op, Path: path.Join(f.path, name), Err: err}
}

func (f *folder) Create(name string) (disk.File, error) {
	leave, err := f.enter("create", name)
	if err != nil {
		return nil, err
	}
	defer leave()
	if f.names[name] != nil || f.subs[name] != nil {
		return nil, f.wrong("create", name, fs.ErrExist)
	}
	f.disk.inodes++
	n := newInode(f.disk.seed, f.disk.inodes)
	f.apply(change{n, "", name})
	return &file{f.disk, n, f.life, false}, nil
}

func (f *folder) Open(name string) (disk.File, error) {
	leave, err := f.enter("open", name)
	if err != nil {
		return nil, err
	}
	defer leave()
	n := f.names[name]
	if n == nil {
		return nil, f.wrong("open", name, fs.ErrNotExist)
	}
	return &file{f.disk, n, f.life, false}, nil
}

func (f *folder) Rename(from, to string) error {
	leave, err := f.enter("rename", from)
	if err != nil {
		return err
	}
	defer leave()
	if f.names[from] == nil {
		return f.wrong("rename", from, fs.ErrNotExist)
	}
	if from != to {
		f.apply(change{f.names[from], from, to})
	}
	return nil
}

func (f *folder) Remove(name string) error {
	leave, err := f.enter("remove", name)
	if err != nil {
		return err
	}
	defer leave()
	if sub := f.subs[name]; sub != nil {
		if len(sub.names)+len(sub.subs) > 0 {
			return f.wrong("remove", name, fs.ErrExist)
		}
		delete(f.subs, name) // durably, as Sub has created it
		return nil
	}
	if f.names[name] == nil {
		return f.wrong("remove", name, fs.ErrNotExist)
	}
	f.apply(change{f.names[name], name, ""})
	return nil
}

func (f *folder) Names() ([]string, error) {
	leave, err := f.enter("read", "")
	if err != nil {
		return nil, err
	}
	defer leave()
	return slices.Sorted(maps.Keys(f.names)), nil
}

func (f *folder) Subs() ([]string, error) {
	leave, err := f.enter("read", "")
	if err != nil {
		return nil, err
	}
	defer leave()
	return slices.Sorted(maps.Keys(f.subs)), nil
}

func (f *folder) Sync() error { return f.SyncDuring(func() {}) }

// SyncDuring is a Sync that lasts until wait returns. The simulator calls it.
func (f *folder) SyncDuring(wait func()) error {
	leave, err := f.enter("sync", "")
	if err != nil {
		return err
	}
	defer leave()
	covered := f.synced + len(f.changes)
	f.disk.unlocked(wait)
	f.disk.hang(f.path, f.life)
	if f.disk.life != f.life {
		return f.wrong("sync", "", ErrDead)
	}
	if err := f.disk.failing(syncing, f.path); err != nil {
		return f.wrong("sync", "", err)
	}
	for ; f.synced < covered; f.synced++ {
		f.changes[0].apply(f.durable)
		f.changes[0] = change{} // frees a removed file
		f.changes = f.changes[1:]
	}
	return nil
}

func (f *folder) Sub(name string) (disk.Folder, error) {
	leave, err := f.enter("open", name)
	if err != nil {
		return nil, err
	}
	defer leave()
	if f.names[name] != nil {
		return nil, f.wrong("open", name, fs.ErrExist)
	}
	if f.subs[name] == nil {
		f.subs[name] = newDirectory(path.Join(f.path, name))
	}
	return &folder{f.disk, f.subs[name], f.life}, nil
}

func (f *folder) Lock() (unlock func() error, err error) {
	leave, err := f.enter("lock", "")
	if err != nil {
		return nil, err
	}
	defer leave()
	if f.locked {
		return nil, f.wrong("lock", "", disk.ErrLocked)
	}
	f.locked = true
	return func() error {
		leave, err := f.enter("unlock", "")
		if err != nil {
			return err
		}
		defer leave()
		f.locked = false
		return nil
	}, nil
}
