package ledger

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

var (
	markSnapshot = sched.NewMark("application: a snapshot is taken")
	markRestore  = sched.NewMark("application: a snapshot replaces a running state")
)

// Replica is the state machine of a node. Its snapshots must be closed.
type Replica interface {
	rsm.StateMachine
	replicated.Querier
}

// NewReplica returns the state machine of a node that the workload of New calls.
func NewReplica(p *service.Process) Replica { return newReplica(p, &checksums, 0, &health{}) }

// replica wraps the application at one node, and reports what it does.
type replica struct {
	p       *service.Process
	kind    *App
	app     rsm.StateMachine
	group   int
	version uint64
	*health

	header
	restoredAt int          // the position of the last Restore, or -1
	views      atomic.Int32 // snapshots that are not closed
	// torn is set during Apply and Restore, and stays set if they fail.
	torn atomic.Bool
}

// header is what a replica adds to the state of the application.
type header struct {
	// Position counts the commands that were applied, and Kept the bytes that they
	// have added to the state.
	Position, Kept int64
	// Run is that of the first command, and Origin a hash of that of the last Renumber.
	Run, Origin   uint32
	Miscalculated bool
}

func (h header) position() int { return int(h.Position) }

// health is the state of the planned faults that hit Apply on one machine.
type health struct {
	// priority is Config.Priority at the next start.
	priority uint
	// Apply takes cost, and up to slowness more.
	cost, slowness time.Duration
	applied        int
	// panics makes the next Apply panic, and panicked has the log indexes of those
	// that did. victim is the process of the last one.
	panics   bool
	panicked []uint64
	victim   *sched.Scheduler
	// stuck keeps Apply from returning.
	stuck bool
	// fails names a method of a database whose next call returns an error. failing
	// says that such a fault is in progress.
	fails   string
	failing bool
	// unwritable makes views fail midway.
	unwritable bool
	// wrong adds wrongSuffix to all results. miscalculates adds it to the next one,
	// and marks the state.
	wrong, miscalculates bool
	// outdated starts the node with version 0 of the application.
	outdated bool
}

var errInjected = fmt.Errorf("an injected fault: %w", syscall.EIO)

func newReplica(p *service.Process, kind *App, group int, h *health) *replica {
	r := &replica{p: p, kind: kind, app: kind.New(), group: group, version: 1, health: h, restoredAt: -1}
	if h.outdated {
		r.version = 0
	}
	return r
}

func (r *replica) failf(property, format string, args ...any) {
	r.p.Report(violation{property, fmt.Sprintf(format, args...)})
}

// dawdle takes up to most in the simulator. Under testing/synctest, time would stand
// still while another goroutine waits for a lock of the caller.
func (r *replica) dawdle(most time.Duration) {
	if r.p.Scheduler != nil {
		r.p.Sleep(r.p.Jitter(most))
	}
}

// state describes the replica, with a hash of the application's state if whole is set.
func (r *replica) state(whole bool) state {
	s := state{Group: r.group, Head: r.header, RestoredAt: r.restoredAt, Whole: whole}
	if whole {
		s.Text = r.kind.text(r.app)
		s.Hash = hashOf(s.Text)
	}
	return s
}

func (r *replica) Apply(index uint64, encoded string) string {
	r.torn.Store(true)
	r.p.Compute()
	for r.stuck {
		r.p.Sleep(100 * time.Millisecond)
	}
	if r.applied++; r.cost+r.slowness > 0 {
		r.p.Sleep(r.cost + r.p.Jitter(r.slowness+1))
	}
	if r.panics {
		r.panics, r.panicked, r.victim = false, append(r.panicked, index), r.p.Scheduler
		panic("an injected fault")
	}
	defer r.torn.Store(false)
	if isTyped(encoded) {
		return applyTyped(encoded, func(inner string) string { return r.apply(index, inner) })
	}
	return r.apply(index, encoded)
}

// compareEvery is after how many commands a replica's whole state is compared.
const compareEvery = 16

func (r *replica) apply(index uint64, encoded string) string {
	c, err := decodeCommand(encoded)
	if r.Run = cmp.Or(r.Run, c.Run); err != nil || c.Run != r.Run {
		r.failf(equalReplicas, "applies %.60q, which no client of its cluster has sent", encoded)
		return ""
	}
	if r.Position++; c.Keep {
		r.Kept += int64(c.Padding)
	}
	if t := r.kind.Transcript; t != nil { // before Apply, which may panic
		t.add(logID{r.Run, r.group}, r.position(), index, c.Text)
	}
	result := resultOf(r.app, index, c.Text)
	r.p.Report(applied{r.state(r.Position%compareEvery == 0), index, r.version, c, result})
	if r.wrong || r.miscalculates {
		result += wrongSuffix
	}
	if r.miscalculates {
		r.miscalculates, r.Miscalculated = false, true
	}
	return c.response(result)
}

// wholeState is the query whose response has a hash of the state.
const wholeState = "whole state"

// paddedState is the query whose response is padded with 1 MiB of spaces.
const paddedState = "padded state"

// Query returns the state as JSON.
func (r *replica) Query(query string) string {
	r.checkIntact("Query")
	s := r.state(query == wholeState)
	if s.Whole && r.kind != &checksums {
		r.p.Report(shown{s})
	}
	return r.respond(s) + paddingOf(query)
}

func paddingOf(query string) string {
	if query == paddedState {
		return strings.Repeat(" ", 1<<20)
	}
	return ""
}

func (r *replica) checkIntact(method string) {
	if r.torn.Load() {
		r.failf(api, "calls %s although an Apply or a Restore has not completed", method)
	}
}

func (r *replica) respond(s state) string {
	s.Views = int(r.views.Load())
	text, _ := json.Marshal(s) // it has only numbers
	return string(text)
}

func (r *replica) Renumber(origin string, _ time.Time) { r.Origin = crc32.ChecksumIEEE([]byte(origin)) }
func (r *replica) ApplicationVersion() uint64          { return r.version }

// Digest has the hash of the state, since the application's snapshots need not be canonical.
func (r *replica) Digest() io.WriterTo {
	r.checkIntact("Digest")
	r.views.Add(1)
	return &view{r: r, head: r.header, app: bytes.NewBufferString(fmt.Sprint(r.kind.hash(r.app)))}
}

// view is a snapshot: the header, the bytes that were kept, and the application's
// own. It yields before it is written, so that commands are applied in between.
type view struct {
	r      *replica
	head   header
	app    io.WriterTo
	closed bool
}

func (r *replica) Snapshot() io.WriterTo {
	r.checkIntact("Snapshot")
	r.p.Reach(markSnapshot)
	r.views.Add(1)
	return &view{r: r, head: r.header, app: r.app.Snapshot()}
}

// ballast returns the bytes that were kept. Their period is no power of two.
func ballast(size int64) []byte {
	const pattern = "0123456789a"
	return bytes.Repeat([]byte(pattern), int(size)/len(pattern)+1)[:size]
}

func (v *view) WriteTo(w io.Writer) (int64, error) {
	v.r.dawdle(v.r.p.Settings.Duration("think") / 4)
	// The application may hold a lock while it writes, so it must not wait for w.
	b := v.encode(ballast(v.head.Kept))
	if v.r.unwritable {
		n, err := w.Write(b.Next(v.r.p.Rand().IntN(b.Len())))
		return int64(n), cmp.Or(err, errInjected)
	}
	return b.WriteTo(w)
}

func (v *view) encode(kept []byte) *bytes.Buffer {
	var b bytes.Buffer
	_ = binary.Write(&b, binary.BigEndian, v.head) // a header has a fixed size
	b.Write(kept)
	if _, err := v.app.WriteTo(&b); err != nil {
		v.r.failf(complete, "has a snapshot that cannot be written to memory: %v", err)
	}
	return &b
}

func (v *view) Close() error {
	if v.closed {
		v.r.failf(api, "closes a snapshot twice")
	}
	v.closed = true
	v.r.views.Add(-1)
	return release(v.app)
}

// watched remembers whether a reader has failed.
type watched struct {
	io.Reader
	failed bool
}

func (w *watched) Read(b []byte) (int, error) {
	n, err := w.Reader.Read(b)
	w.failed = w.failed || err != nil && !errors.Is(err, io.EOF)
	return n, err
}

func (r *replica) Restore(snapshot io.Reader) error {
	if r.Position > 0 {
		r.p.Reach(markRestore)
	}
	r.torn.Store(true)
	r.dawdle(20 * time.Millisecond)
	in := &watched{Reader: snapshot}
	var head header
	if err := binary.Read(in, binary.BigEndian, &head); err != nil {
		return err
	}
	kept, _ := io.ReadAll(io.LimitReader(in, head.Kept)) // in remembers an error
	err := r.app.Restore(in)
	if _, rest := io.Copy(io.Discard, in); in.failed { // the file is corrupt
		return errors.Join(err, rest, errors.New("the snapshot cannot be read"))
	}
	if err != nil {
		r.failf(complete, "reports that Restore fails on what Snapshot has written: %v", err)
		return err
	}
	if int64(len(kept)) != head.Kept || !bytes.Equal(kept, ballast(head.Kept)) {
		r.failf(equalReplicas, "restores other bytes than the %d that a snapshot has written", head.Kept)
	}
	r.header, r.restoredAt = head, head.position()
	r.torn.Store(false)
	event := restored{State: r.state(true)}
	if r.kind.Invariant != nil {
		if err := r.kind.Invariant(r.app); err != nil {
			event.Broken = fmt.Sprintf("the invariant fails with %q", err)
		}
	}
	r.p.Report(event)
	return nil
}
