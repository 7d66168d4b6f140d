package disktest

import (
	"maps"
	"slices"
)

// Fork returns a copy of the whole disk with its unsynced changes, and with another
// seed. The simulator crashes the copy to see what a power loss would leave.
func (f *folder) Fork(seed uint64) *Disk {
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	d := New(seed)
	d.root = fork{seed, map[*inode]*inode{}}.directory(f.disk.root)
	return d
}

// fork copies each inode once.
type fork struct {
	seed   uint64
	copies map[*inode]*inode
}

func (f fork) directory(d *directory) *directory {
	c := newDirectory(d.path)
	for name, n := range d.names {
		c.names[name] = f.inode(n)
	}
	for name, n := range d.durable {
		c.durable[name] = f.inode(n)
	}
	for name, sub := range d.subs {
		c.subs[name] = f.directory(sub)
	}
	for _, pending := range d.changes {
		c.changes = append(c.changes, change{f.inode(pending.inode), pending.from, pending.to})
	}
	return c
}

func (f fork) inode(n *inode) *inode {
	if f.copies[n] == nil {
		c := newInode(f.seed, 0)
		c.path, c.now, c.durable = n.path, n.now.clone(), n.durable.clone()
		c.syncing, c.next = slices.Clone(n.syncing), &batch{n.next.clone(), maps.Clone(n.next.dirty)}
		f.copies[n] = c
	}
	return f.copies[n]
}

func (c content) clone() content { return content{c.size, maps.Clone(c.pages)} }
