package bare

import (
	"context"
	"io/fs"
	"log/slog"
	"net"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sched"
)

// devices is the state of a node's disk and network. They add the errors that a
// host is meant to survive.
type devices struct {
	// failing has the operations that always fail, such as "create in log".
	failing []string
	// flaky lets operations on metadata and blobs fail often.
	flaky    bool
	injected bool // an operation has failed
	// syncDelay adds to the time of each sync that begins.
	syncDelay time.Duration
	openFiles int
	conns     []*conn
}

// fails decides whether an operation in a directory fails.
func (n *node) fails(op, dir string) error {
	random := n.ready && !n.c.w.Healing() && n.Rand().IntN(100) < n.c.w.Int("errors")
	if n.flaky && (dir == "." || strings.HasPrefix(dir, "blobs-")) {
		random = n.c.oneIn(8)
	}
	if !random && !slices.Contains(n.failing, op+" in "+dir) {
		return nil
	}
	n.injected = true
	n.c.w.Logf("%s: FAULT: a %s in %s fails", n.Name, op, dir)
	return &fs.PathError{Op: op, Path: dir, Err: syscall.ENOSPC}
}

const logDir = "log"

type folder struct {
	disk.Folder
	n   *node
	dir string
}

func (f folder) Scheduler() *sched.Scheduler { return f.n.Scheduler }

func (f folder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	return folder{sub, f.n, name}, err
}

func (f folder) Create(name string) (disk.File, error) {
	if err := f.n.fails("create", f.dir); err != nil {
		return nil, err
	}
	return f.wrap(f.Folder.Create(name))
}

func (f folder) Open(name string) (disk.File, error) { return f.wrap(f.Folder.Open(name)) }

func (f folder) wrap(opened disk.File, err error) (disk.File, error) {
	if err != nil {
		return nil, err
	}
	f.n.openFiles++
	return file{opened, f}, nil
}

func (f folder) Rename(from, to string) error {
	if err := f.n.fails("rename", f.dir); err != nil {
		return err
	}
	return f.Folder.Rename(from, to)
}

// Remove fails only for the files whose removal a running host retries.
func (f folder) Remove(name string) error {
	if slices.Contains([]string{".wal", ".blob", ".part"}, path.Ext(name)) {
		if err := f.n.fails("remove", f.dir); err != nil {
			return err
		}
	}
	return f.Folder.Remove(name)
}

func (f folder) Sync() error { return f.sync(f.Folder.Sync) }

func (f folder) sync(sync func() error) error {
	if f.n.ready && f.n.c.oneIn(100) {
		f.n.inspect()
	}
	if f.n.syncDelay > 0 {
		f.n.Sleep(f.n.syncDelay)
	}
	if err := f.failsOutsideLog("sync"); err != nil {
		return err
	}
	return sync()
}

// failsOutsideLog is for operations whose failure in the log stops the host. The
// fault disk-error covers those.
func (f folder) failsOutsideLog(op string) error {
	if f.dir == logDir {
		return nil
	}
	return f.n.fails(op, f.dir)
}

type file struct {
	disk.File
	in folder
}

func (f file) ReadAt(b []byte, offset int64) (int, error) {
	if err := f.in.failsOutsideLog("read"); err != nil {
		return 0, err
	}
	return f.File.ReadAt(b, offset)
}

func (f file) WriteAt(b []byte, offset int64) (int, error) {
	if err := f.in.failsOutsideLog("write"); err != nil {
		n, _ := f.File.WriteAt(b[:len(b)/2], offset) // it fails anyway
		return n, err
	}
	return f.File.WriteAt(b, offset)
}

func (f file) Sync() error { return f.in.sync(f.File.Sync) }

func (f file) Close() error {
	err := f.File.Close()
	if err == nil {
		f.in.n.openFiles--
	}
	return err
}

type network struct {
	transport.Network
	n *node
}

func (w network) Scheduler() *sched.Scheduler { return w.n.Scheduler }

// IsLocal lets the nodes create their cluster themselves.
func (network) IsLocal() bool { return true }

func (w network) Dial(ctx context.Context, address string) (net.Conn, error) {
	return w.n.wrap(w.Network.Dial(ctx, address))
}

func (w network) Listen(address string) (net.Listener, error) {
	l, err := w.Network.Listen(address)
	return listener{l, w.n}, err
}

type listener struct {
	net.Listener
	n *node
}

func (l listener) Accept() (net.Conn, error) {
	if l.n.fails("call", "Accept") != nil {
		return nil, syscall.EMFILE
	}
	return l.n.wrap(l.Listener.Accept())
}

// socket is a connection of the simulator.
type socket interface {
	net.Conn
	CloseWrite() error
	Scheduler() *sched.Scheduler
}

type conn struct {
	socket
	n *node
}

func (n *node) wrap(raw net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	c := &conn{raw.(socket), n}
	n.conns = append(n.conns, c)
	return c, nil
}

func (c *conn) Write(b []byte) (int, error) {
	if c.n.c.oneIn(3) && c.n.fails("write", "a connection") != nil {
		_ = c.socket.Close() // the write reports it
	}
	return c.socket.Write(b)
}

func (c *conn) Close() error {
	c.n.conns = slices.DeleteFunc(c.n.conns, func(open *conn) bool { return open == c })
	return c.socket.Close()
}

// warnings checks what a host logs.
type warnings struct {
	slog.Handler
	n *node
}

func (w warnings) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }

func (w warnings) Handle(ctx context.Context, r slog.Record) error {
	// checkFullDisk fills the log's directory while there is no other fault.
	filled := w.n.injected && strings.Contains(r.Message, syscall.ENOSPC.Error())
	w.n.demand(filled || !w.n.c.calm(), trueReports, "without a fault, the host logs: %s", r.Message)
	if strings.Contains(r.Message, "could not be rewritten") || strings.Contains(r.Message, "cannot store a node's address") {
		w.n.stored.degraded = true
	}
	w.n.warned = true
	return w.Handler.Handle(ctx, r)
}
