package disktest

import (
	"bytes"
	"cmp"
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

// batch is what was written to a file between the calls of two syncs.
type batch struct {
	content // only the pages that were written
	dirty   map[int64]sectors
}

func newBatch(size int64) *batch {
	return &batch{content{size, map[int64]*page{}}, map[int64]sectors{}}
}

// inode is a file on the disk.
type inode struct {
	path         string // its latest
	now, durable content
	// syncing are the batches of the syncs that have not returned, oldest first.
	syncing []*batch
	// next is the batch of the next sync.
	next   *batch
	random *rand.Rand
}

func newInode(seed, number uint64) *inode {
	return &inode{
		now: content{pages: map[int64]*page{}}, durable: content{pages: map[int64]*page{}},
		next: newBatch(0), random: rand.New(rand.NewPCG(seed, ^number)),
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
	if again := n.next.dirty[number] & touched; again != 0 && n.random.IntN(4) == 0 {
		n.keep(n.next, number, again)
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
	n.next.size, n.next.pages[number] = n.now.size, n.now.pages[number]
	n.next.dirty[number] |= touched
}

// keep makes sectors of a page of a batch durable.
func (n *inode) keep(b *batch, number int64, which sectors) {
	written, old := b.pages[number], cmp.Or(n.durable.pages[number], &zeros)
	merged := written // shared, unless another sector differs
	for s := range pageBytes / sectorBytes {
		from, to := s*sectorBytes, (s+1)*sectorBytes
		if which&(1<<s) != 0 || bytes.Equal(old[from:to], written[from:to]) {
			continue
		}
		if merged == written {
			merged = (*page)(bytes.Clone(written[:]))
		}
		copy(merged[from:to], old[from:to])
	}
	n.durable.pages[number] = merged
}

func (n *inode) keepAll(b *batch) {
	for number, which := range b.dirty {
		n.keep(b, number, which)
	}
	n.durable.size = b.size
}

// keepSome makes some sectors of a batch durable.
func (n *inode) keepSome(b *batch, kept func() bool) {
	for _, number := range slices.Sorted(maps.Keys(b.dirty)) {
		var some sectors
		for s := range pageBytes / sectorBytes {
			if b.dirty[number]&(1<<s) != 0 && kept() {
				some |= 1 << s
			}
		}
		n.keep(b, number, some)
	}
	if kept() {
		n.durable.size = b.size
	}
}

// beginSync closes the current batch, and returns it.
func (n *inode) beginSync() *batch {
	b := n.next
	n.syncing, n.next = append(n.syncing, b), newBatch(b.size)
	return b
}

// endSync writes a batch and all earlier ones, unless a later sync has done so.
// What a failed sync leaves out is never written.
func (n *inode) endSync(last *batch, failed bool) {
	covered := slices.Index(n.syncing, last) + 1
	for _, b := range n.syncing[:covered] {
		if failed {
			n.keepSome(b, func() bool { return n.random.IntN(2) == 0 })
		} else {
			n.keepAll(b)
		}
	}
	n.syncing = slices.Delete(n.syncing, 0, covered)
}

// unsynced returns all batches, oldest first.
func (n *inode) unsynced() []*batch { return append(slices.Clip(n.syncing), n.next) }

func (n *inode) crash(kept func() bool) {
	for _, b := range n.unsynced() {
		n.keepSome(b, kept)
	}
	n.durable.cut()
	n.now = content{n.durable.size, maps.Clone(n.durable.pages)}
	n.syncing, n.next = nil, newBatch(n.now.size)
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
	versions := []content{n.now, n.durable}
	for _, b := range n.unsynced() {
		versions = append(versions, b.content)
	}
	for _, c := range versions {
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

func (f *file) Sync() error { return f.SyncDuring(func() {}) }

// SyncDuring is a Sync that lasts until wait returns. The simulator calls it.
func (f *file) SyncDuring(wait func()) error {
	if err := f.enter("sync"); err != nil {
		return err
	}
	defer f.disk.mu.Unlock()
	written := f.inode.beginSync()
	f.disk.unlocked(wait)
	f.disk.hang(f.inode.path, f.life)
	if f.disk.life != f.life {
		return f.wrong("sync", ErrDead)
	}
	err := f.disk.failing(syncing, f.inode.path)
	f.inode.endSync(written, err != nil)
	if err != nil {
		return f.wrong("sync", err)
	}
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
