package sim

import (
	"context"
	"encoding/binary"
	"io/fs"
	"net"
	"path"
	"slices"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sched"
)

// These types give a process its view of packages disktest and transporttest.
// They bring its scheduler along, and add all written bytes to the trace.

var (
	markRenamed = sched.NewMark("disk: a file is renamed")
	markRemoved = sched.NewMark("disk: a file is removed")
	markSyncing = sched.NewMark("disk: a sync begins")
	markSending = sched.NewMark("host: bytes are sent")
)

type folder struct {
	disk.Folder
	p *Process
}

func (f folder) Scheduler() *sched.Scheduler { return f.p.Scheduler }

func (f folder) Create(name string) (disk.File, error) {
	f.p.awaitCache()
	if m := f.p.Machine; m != nil && m.noFiles {
		return nil, f.p.fromDisk(&fs.PathError{Op: "create", Path: name, Err: syscall.ENOSPC})
	}
	return f.file(f.Folder.Create, name)
}

func (f folder) Open(name string) (disk.File, error) { return f.file(f.Folder.Open, name) }

func (f folder) file(open func(string) (disk.File, error), name string) (disk.File, error) {
	opened, err := open(name)
	if err != nil {
		return nil, err
	}
	own := &file{File: opened, p: f.p, name: name}
	if path.Ext(name) == newBlob {
		own.fuse = f.p.newFuse("snapshots", 4)
		f.p.temporary = append(f.p.temporary, temporaryFile{f.Folder, name})
	}
	f.p.files = append(f.p.files, own)
	return own, nil
}

func (f folder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	if err != nil {
		return nil, err
	}
	return folder{sub, f.p}, nil
}

func (f folder) Rename(from, to string) error {
	f.p.Reach(markRenamed)
	f.p.awaitCache()
	return f.Folder.Rename(from, to)
}

func (f folder) Remove(name string) error {
	f.p.Reach(markRemoved)
	f.p.awaitCache()
	return f.Folder.Remove(name)
}

func (f folder) Sync() error { return f.p.sync(f.Folder.(syncer)) }

type file struct {
	disk.File
	p    *Process
	name string
	fuse fuse
}

func (f *file) WriteAt(b []byte, offset int64) (int, error) {
	if f.fuse.blows(f.p.world) {
		return 0, &fs.PathError{Op: "write", Path: f.name, Err: syscall.ENOSPC}
	}
	// Writes to a new blob never wait, because an application may write its snapshot
	// under a mutex that the scheduler does not know.
	if path.Ext(f.name) != newBlob {
		f.p.awaitCache()
	}
	f.p.world.record(b)
	if m := f.p.Machine; m != nil && offset > 0 && len(b) > 512 && b[0] != 0 {
		m.LastWrite = offset
	}
	n, err := f.File.WriteAt(b, offset)
	return n, f.p.fromDisk(err)
}

func (f *file) Sync() error {
	if f.fuse.blows(f.p.world) {
		return &fs.PathError{Op: "sync", Path: f.name, Err: syscall.ENOSPC}
	}
	return f.p.sync(f.File.(syncer))
}

func (f *file) Close() error {
	f.p.files = slices.DeleteFunc(f.p.files, func(open *file) bool { return open == f })
	return f.File.Close()
}

// syncer is a file or a directory of package disktest.
type syncer interface{ SyncDuring(wait func()) error }

// sync takes time. Then it makes durable what was written before the call.
func (p *Process) sync(s syncer) error {
	return p.fromDisk(s.SyncDuring(func() {
		p.Reach(markSyncing)
		if m := p.Machine; m != nil {
			m.Usage.Syncs++
			p.awaitDisk()
		}
	}))
}

// awaitCache precedes a change in the page cache. Other goroutines may run and
// faults may hit meanwhile. Some changes wait for a disk that is slow or stalled.
func (p *Process) awaitCache() {
	m := p.Machine
	if m == nil {
		return
	}
	if congested := m.slowness > 0 || p.world.Elapsed() < m.stalled; congested && p.Rand().IntN(4) == 0 {
		p.awaitDisk()
		return
	}
	p.Yield()
}

// fromDisk counts the errors that faults cause.
func (p *Process) fromDisk(err error) error {
	if err != nil && p.Machine != nil && DiskError(err) {
		p.Machine.effects.diskErrors++
	}
	return err
}

// awaitDisk takes the time of one access to the machine's disk.
func (p *Process) awaitDisk() {
	w, m := p.world, p.Machine
	if m.slowness > 0 {
		m.effects.syncs++
	}
	for p.Sleep(p.Jitter(w.syncTime + m.slowness)); w.Elapsed() < m.stalled; {
		m.effects.syncs++
		p.Sleep(m.stalled - w.Elapsed())
	}
}

type network struct {
	transport.Network
	p *Process
}

func (n network) Scheduler() *sched.Scheduler { return n.p.Scheduler }

func (n network) Listen(address string) (net.Listener, error) {
	l, err := n.Network.Listen(address)
	if err != nil {
		return nil, err
	}
	n.p.sockets = append(n.p.sockets, l)
	return listener{l, n.p}, nil
}

func (n network) ListenDatagrams(address string) (*transporttest.Socket, error) {
	s, err := n.Network.(*transporttest.Host).ListenDatagrams(address)
	if err != nil {
		return nil, err
	}
	n.p.sockets = append(n.p.sockets, s)
	s.Simulate(n.p.Scheduler, func(to string, b []byte) {
		n.p.sending(b)
		n.p.drawSent(to, b)
	}, n.p.drawReceived)
	return s, nil
}

func (n network) Dial(ctx context.Context, address string) (net.Conn, error) {
	return n.p.conn(n.p.world.firewall.Dial(ctx, n.p.Scheduler, n.p.Name, n.Network, address))
}

type listener struct {
	net.Listener
	p *Process
}

func (l listener) Accept() (net.Conn, error) { return l.p.conn(l.Listener.Accept()) }

func (p *Process) conn(c net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	p.sockets = append(p.sockets, c)
	p.connections++
	return &conn{Conn: c, p: p, fuse: p.newFuse("connections", 16)}, nil
}

type conn struct {
	net.Conn
	p      *Process
	fuse   fuse
	closed bool
}

func (c *conn) Close() error {
	if !c.closed {
		c.closed = true
		c.p.connections--
	}
	return c.Conn.Close()
}

func (c *conn) Scheduler() *sched.Scheduler { return c.p.Scheduler }

// frameHeader is the size of the header of a frame of package transport. It begins
// with the length of the payload and its complement.
const frameHeader = 12

// count adds a write to a connection.
func (u *Usage) count(b []byte) {
	for u.Sent += len(b); len(b) > 0; {
		if len(b) < frameHeader || binary.LittleEndian.Uint32(b) != ^binary.LittleEndian.Uint32(b[4:]) {
			u.Messages++
			return
		}
		length := binary.LittleEndian.Uint32(b)
		if b = b[frameHeader:]; length == 0 {
			u.KeepAlives++
		} else {
			u.Messages++
		}
		b = b[min(length, uint32(len(b))):]
	}
}

func (c *conn) Write(b []byte) (int, error) {
	if c.fuse.blows(c.p.world) {
		n, _ := c.Conn.Write(b[:c.p.Rand().IntN(max(len(b), 1))]) // it fails anyway
		_ = c.Close()
		return n, &net.OpError{Op: "write", Net: "tcp", Err: syscall.ECONNRESET}
	}
	c.p.sending(b)
	return c.Conn.Write(b)
}

// sending records bytes that the process gives to the network.
func (p *Process) sending(b []byte) {
	p.world.record(b)
	if m := p.Machine; m != nil {
		m.effects.writes++
		m.Usage.count(b)
		p.Reach(markSending)
	}
}

func (c *conn) CloseWrite() error { return c.Conn.(interface{ CloseWrite() error }).CloseWrite() }

func (c *conn) SetDeadline(t time.Time) error      { return c.Conn.SetDeadline(c.exact(t)) }
func (c *conn) SetReadDeadline(t time.Time) error  { return c.Conn.SetReadDeadline(c.exact(t)) }
func (c *conn) SetWriteDeadline(t time.Time) error { return c.Conn.SetWriteDeadline(c.exact(t)) }

// exact converts a deadline from the process's clock to the network's.
func (c *conn) exact(t time.Time) time.Time {
	if t.IsZero() {
		return t
	}
	return c.p.world.Now().Add(c.p.Until(t))
}
