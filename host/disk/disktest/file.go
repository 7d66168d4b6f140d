package disktest

import (
	"bytes"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"syscall"
)

const (
	pageBytes   = 4096
	sectorBytes = 512
)

// page is never changed, so that contents can share it.
type page [pageBytes]byte

var zeros page

// content is what a file holds. Pages that are missing are zeros.
type content struct {
	size  int64
	pages map[int64]*page
}

// sectors is a set of the sectors of a page.
type sectors uint8

// inode is a file on the disk.
type inode struct {
	path         string // its latest
	now, durable content
	// dirty are the sectors that the next sync writes, and lost those that were
	// dirty when a sync failed.
	dirty, lost map[int64]sectors
	random      *rand.Rand
}

func newInode(seed, number uint64) *inode {
	return &inode{
		now: content{pages: map[int64]*page{}}, durable: content{pages: map[int64]*page{}},
		dirty: map[int64]sectors{}, lost: map[int64]sectors{}, random: rand.New(rand.NewPCG(seed, ^number)),
	}
}

// write writes what fits into one page.
func (n *inode) write(b []byte, offset int64) {
	number, start := offset/pageBytes, int(offset%pageBytes)
	var touched sectors
	for s := start / sectorBytes; s <= (start+len(b)-1)/sectorBytes; s++ {
		touched |= 1 << s
	}
	// The operating system may write at any time, even bytes that are
	// overwritten later.
	if again := n.dirty[number] & touched; again != 0 && n.random.IntN(4) == 0 {
		n.keep(number, again)
	}
	old := n.now.pages[number]
	if old == nil {
		old = &zeros
	}
	switch {
	case bytes.Equal(b, zeros[:]):
		n.now.pages[number] = &zeros
	case bytes.Equal(b, old[start:start+len(b)]):
		n.now.pages[number] = old
	default:
		n.now.pages[number] = (*page)(bytes.Clone(old[:]))
		copy(n.now.pages[number][start:], b)
	}
	n.now.size = max(n.now.size, offset+int64(len(b)))
	n.dirty[number] |= touched
	n.lost[number] &^= touched
}

// keep makes sectors of a page durable.
func (n *inode) keep(number int64, which sectors) {
	now := n.now.pages[number]
	if which|n.dirty[number] == which && n.lost[number] == 0 {
		n.durable.pages[number] = now
		return
	}
	old := n.durable.pages[number]
	if old == nil {
		old = &zeros
	}
	merged := *old
	for s := range pageBytes / sectorBytes {
		if which&(1<<s) != 0 {
			copy(merged[s*sectorBytes:(s+1)*sectorBytes], now[s*sectorBytes:])
		}
	}
	n.durable.pages[number] = &merged
}

func (n *inode) sync() {
	for number, which := range n.dirty {
		n.keep(number, which)
	}
	clear(n.dirty)
	n.durable.size = n.now.size
}

// keepSome makes some dirty sectors durable.
func (n *inode) keepSome(kept func() bool) {
	for _, number := range slices.Sorted(maps.Keys(n.dirty)) {
		var some sectors
		for s := range pageBytes / sectorBytes {
			if n.dirty[number]&(1<<s) != 0 && kept() {
				some |= 1 << s
			}
		}
		n.keep(number, some)
	}
	if kept() {
		n.durable.size = n.now.size
	}
}

func (n *inode) failSync() {
	n.keepSome(func() bool { return n.random.IntN(2) == 0 })
	for number, which := range n.dirty {
		n.lost[number] |= which
	}
	clear(n.dirty)
}

func (n *inode) crash(kept func() bool) {
	n.keepSome(kept)
	clear(n.dirty)
	clear(n.lost)
	n.durable.cut()
	n.now = content{n.durable.size, maps.Clone(n.durable.pages)}
}

// cut sets the bytes beyond the end to zero.
func (c content) cut() {
	for number, p := range c.pages {
		if inside := c.size - number*pageBytes; inside <= 0 {
			delete(c.pages, number)
		} else if inside < pageBytes && !bytes.Equal(p[inside:], zeros[inside:]) {
			changed := *p
			clear(changed[inside:])
			c.pages[number] = &changed
		}
	}
}

func (n *inode) damage(offset int64) {
	for _, c := range []content{n.now, n.durable} {
		changed := zeros
		if p := c.pages[offset/pageBytes]; p != nil {
			changed = *p
		}
		changed[offset%pageBytes] ^= 0x55
		c.pages[offset/pageBytes] = &changed
	}
}

// file is an inode that a process has opened.
type file struct {
	disk   *Disk
	inode  *inode
	life   uint64
	closed bool
}

func (f *file) wrong(op string, err error) error {
	return &fs.PathError{Op: op, Path: f.inode.path, Err: err}
}

func (f *file) enter(op string) error {
	f.disk.mu.Lock()
	err := error(nil)
	switch {
	case f.disk.life != f.life:
		err = ErrDead
	case f.closed:
		err = fs.ErrClosed
	default:
		return nil
	}
	f.disk.mu.Unlock()
	return f.wrong(op, err)
}

func (f *file) ReadAt(b []byte, offset int64) (int, error) {
	if err := f.enter("read"); err != nil {
		return 0, err
	}
	defer f.disk.mu.Unlock()
	now, n := f.inode.now, 0
	for n < len(b) && offset < now.size {
		p := now.pages[offset/pageBytes]
		if p == nil {
			p = &zeros
		}
		part := p[offset%pageBytes:]
		m := copy(b[n:], part[:min(int64(len(part)), now.size-offset)])
		n += m
		offset += int64(m)
	}
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}

func (f *file) WriteAt(b []byte, offset int64) (int, error) {
	if err := f.enter("write"); err != nil {
		return 0, err
	}
	defer f.disk.mu.Unlock()
	failed := f.disk.failing(writing, f.inode.path)
	if failed != nil {
		b = b[:len(b)/2]
	}
	free := int64(-1)
	if f.disk.limit > 0 {
		free = max(0, f.disk.limit-f.disk.root.used())
	}
	n := 0
	for n < len(b) {
		number := offset / pageBytes
		if f.inode.now.pages[number] == nil && free >= 0 {
			if free < pageBytes {
				return n, f.wrong("write", syscall.ENOSPC)
			}
			free -= pageBytes
		}
		m := min(len(b)-n, int(pageBytes-offset%pageBytes))
		f.inode.write(b[n:n+m], offset)
		n += m
		offset += int64(m)
	}
	if failed != nil {
		return n, f.wrong("write", failed)
	}
	return n, nil
}

func (f *file) Size() (int64, error) {
	if err := f.enter("size"); err != nil {
		return 0, err
	}
	defer f.disk.mu.Unlock()
	return f.inode.now.size, nil
}

func (f *file) Sync() error {
	if err := f.enter("sync"); err != nil {
		return err
	}
	defer f.disk.mu.Unlock()
	f.disk.hang(f.inode.path, f.life)
	if f.disk.life != f.life {
		return f.wrong("sync", ErrDead)
	}
	if err := f.disk.failing(syncing, f.inode.path); err != nil {
		f.inode.failSync()
		return f.wrong("sync", err)
	}
	f.inode.sync()
	return nil
}

func (f *file) Close() error {
	if err := f.enter("close"); err != nil {
		return err
	}
	defer f.disk.mu.Unlock()
	f.closed = true
	return nil
}
