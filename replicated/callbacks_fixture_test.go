//go:build extended

package replicated_test

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// trap makes one callback panic or block.
type trap struct {
	armed atomic.Pointer[string]
	// released is nil if the callback panics.
	released chan struct{}
}

func (p *trap) arm(callback string) { p.armed.Store(&callback) }

func (p *trap) pass(callback string) {
	if armed := p.armed.Load(); armed == nil || *armed != callback {
		return
	}
	if p.released == nil {
		panic("boom")
	}
	<-p.released
}

// trapped is an application without state, all of whose methods pass the trap.
type trapped struct{ *trap }

func (a trapped) Apply(uint64, string) string { a.pass("Apply"); return "done" }
func (a trapped) ApplicationVersion() uint64  { a.pass("ApplicationVersion"); return 0 }
func (a trapped) Renumber(string, time.Time)  { a.pass("Renumber") }
func (a trapped) Snapshot() io.WriterTo       { a.pass("Snapshot"); return trappedView(a) }
func (a trapped) Digest() io.WriterTo         { a.pass("Digest"); return trappedView(a) }

func (a trapped) Restore(in io.Reader) error {
	a.pass("Restore")
	_, err := io.Copy(io.Discard, in)
	return err
}

func (a trapped) queries() replicated.Typed[string, string] {
	return replicated.Typed[string, string]{Commands: trappedCodec(a)}
}

func (a trapped) Query(query string) string {
	return a.queries().Apply(query, func(text string) (string, error) {
		a.pass("Query")
		return text, nil
	})
}

type trappedCodec struct{ *trap }

func (c trappedCodec) Encode(text string) (string, error) { c.pass("Encode"); return text, nil }
func (c trappedCodec) Decode(text string) (string, error) { c.pass("Decode"); return text, nil }

type trappedView struct{ *trap }

func (v trappedView) Close() error { v.pass("Close"); return nil }

func (v trappedView) WriteTo(w io.Writer) (int64, error) {
	v.pass("WriteTo")
	return io.Copy(w, bytes.NewReader(make([]byte, 1<<18))) // several frames
}

// trappedName is trapped with a name.
type trappedName struct{ trapped }

func (a trappedName) ApplicationName() string { a.pass("ApplicationName"); return "trapped" }
func (a trappedName) Recognizes(string) bool  { a.pass("Recognizes"); return true }

// trappedDatabase is trapped as an rsm.Persistent, for a node that starts once.
type trappedDatabase struct{ trapped }

func (a trappedDatabase) ApplyBatch([]rsm.Call) error   { a.pass("ApplyBatch"); return nil }
func (a trappedDatabase) Commit([]rsm.Record) error     { a.pass("Commit"); return nil }
func (a trappedDatabase) Record(uint32) (string, error) { a.pass("Record"); return "", nil }
func (a trappedDatabase) Sync() error                   { a.pass("Sync"); return nil }

type trappedTracer struct{ *trap }

func (r trappedTracer) Inject(context.Context) string { r.pass("Inject"); return "span" }

func (r trappedTracer) Extract(ctx context.Context, _ string) context.Context {
	r.pass("Extract")
	return ctx
}

func (r trappedTracer) Start(ctx context.Context, s replicated.Span) (context.Context, func(error)) {
	r.pass("Start " + string(s.Step))
	return ctx, func(error) { r.pass("end " + string(s.Step)) }
}

// trappedWriter is the destination of a backup.
type trappedWriter struct{ *trap }

func (w trappedWriter) Write(b []byte) (int, error) {
	if len(b) > 1<<10 { // not the header, which precedes WriteTo
		w.pass("Write")
	}
	return len(b), nil
}

// logText is a log that a test can read while a node writes it.
type logText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logText) logger() *slog.Logger { return slog.New(slog.NewTextHandler(l, nil)) }

func (l *logText) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *logText) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// trappedNode is a cluster of one node, in virtual time.
type trappedNode struct {
	*trap
	t      *testing.T
	log    logText
	disk   *disktest.Disk
	config replicated.Config
	remote replicated.ClientConfig
	app    rsm.StateMachine
	node   *replicated.Node
}

const trappedAddress = "node:1"

// pollLocks lets virtual time pass while a goroutine waits for the lock of the state.
func pollLocks(t *testing.T) {
	sched.PollLocks.Store(true)
	t.Cleanup(func() { sched.PollLocks.Store(false) })
}

// withTrap runs a test with a node that has not started.
func withTrap(t *testing.T, blocks bool, test func(*testing.T, *trappedNode)) {
	pollLocks(t)
	synctest.Test(t, func(t *testing.T) {
		n := &trappedNode{trap: new(trap), t: t, disk: disktest.New(1)}
		if blocks {
			n.released = make(chan struct{})
		}
		network := transporttest.NewLocal(1)
		n.app = trapped{n.trap}
		n.remote = replicated.ClientConfig{Network: network.Host("client"), Tracer: trappedTracer{new(trap)}}
		n.config = replicated.Config{
			ID: 1, Peers: replicated.Peers{1: trappedAddress}, SegmentBytes: 1 << 16,
			Folder: n.disk.Folder(), Network: network.Host("node"),
			Logger: n.log.logger(),
			Tracer: trappedTracer{n.trap},
			Log:    func(c replicated.LogConfig) (replog.Protocol, error) { n.pass("Log"); return replicated.Raft(c) },
			Check:  func(host.Identity) error { n.pass("Check"); return nil },
		}
		test(t, n)
	})
}

func (n *trappedNode) soon() context.Context {
	ctx, cancel := context.WithTimeout(n.t.Context(), 5*time.Second)
	n.t.Cleanup(cancel)
	return ctx
}

func (n *trappedNode) start() error {
	node, err := replicated.Start(n.t.Context(), n.app, n.config)
	if err == nil {
		n.node = node
	}
	return err
}

// run starts the node, and applies a command.
func (n *trappedNode) run() {
	require.NoError(n.t, n.start())
	require.NoError(n.t, n.do())
	synctest.Wait()
}

func (n *trappedNode) do() error {
	_, err := n.node.Do(n.soon(), "command")
	return err
}

func (n *trappedNode) close() error { return n.node.Close(n.soon()) }

func (n *trappedNode) status() replicated.Status {
	s, err := n.node.Status()
	require.NoError(n.t, err)
	return s
}

func (n *trappedNode) asClient(call func(*replicated.Client) error) error {
	client := replicated.NewClient([]string{trappedAddress}, n.remote)
	defer func() { _ = client.Close() }()
	return call(client)
}

func (n *trappedNode) doRemotely() error {
	return n.asClient(func(c *replicated.Client) error {
		// A client sends its spans only after a heartbeat has told it that the node traces.
		if _, err := c.Members(n.soon()); err != nil {
			return err
		}
		time.Sleep(time.Millisecond) // virtual
		_, err := c.Do(n.soon(), "command")
		return err
	})
}

func (n *trappedNode) query() error {
	return n.asClient(func(c *replicated.Client) error {
		_, err := trapped{n.trap}.queries().Query(n.soon(), c, "question")
		return err
	})
}

func (n *trappedNode) fetchBackup() error {
	_, err := replicated.FetchBackup(n.soon(), trappedAddress, n.remote, io.Discard)
	return err
}

func (n *trappedNode) verify() error {
	return n.asClient(func(c *replicated.Client) error {
		_, err := c.Verify(n.soon())
		return err
	})
}

func (n *trappedNode) compact() error { return n.node.Compact() }

func (n *trappedNode) read() error { return n.node.Read(n.soon(), func() { n.pass("Read") }) }

func (n *trappedNode) backup() error { return n.node.Backup(n.soon(), trappedWriter{n.trap}) }

func (n *trappedNode) lead() error {
	return n.node.Lead(n.soon(), func(context.Context, *replicated.Term) error {
		n.pass("Lead")
		return nil
	})
}

// The following methods prepare a node for a callback.

func (n *trappedNode) runDatabase() {
	n.useDatabase()
	n.run()
}

func (n *trappedNode) useDatabase() { n.app = trappedDatabase{trapped{n.trap}} }

func (n *trappedNode) stayEmpty() {}

// leaveUnnamed leaves a data directory that a named application must recognize.
func (n *trappedNode) leaveUnnamed() {
	n.run()
	require.NoError(n.t, n.close())
	require.NoError(n.t, replicated.ForgetSetting(n.config, "application"))
	n.node = nil
	n.app = trappedName{trapped{n.trap}}
}

// restoreBackup leaves a data directory whose node calls Restore and Renumber.
func (n *trappedNode) restoreBackup() {
	n.run()
	var backup bytes.Buffer
	require.NoError(n.t, n.node.Backup(n.soon(), &backup))
	require.NoError(n.t, n.close())
	n.disk = disktest.New(2)
	n.config.Folder = n.disk.Folder()
	require.NoError(n.t, replicated.Restore(n.config, &backup))
}
