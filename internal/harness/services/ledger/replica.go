package ledger

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm"
)

var (
	markSnapshot = sched.NewMark("application: a snapshot is taken")
	markRestore  = sched.NewMark("application: a snapshot replaces a running state")
)

// replica wraps the application at one node, and compares it with the ledger.
type replica struct {
	l       *ledger
	p       *sim.Process
	app     rsm.StateMachine
	version uint64
	*health

	// position counts the commands that were applied, and renumbered is the
	// ledger's restores at the last Renumber. Both are part of a snapshot.
	position   int
	renumbered int32
	restoredAt int // the position of the last Restore, or -1
	views      int // snapshots that are not closed
}

// health is the state of the faults that hit Apply on one machine.
type health struct {
	// Apply takes cost, and up to slowness more.
	cost, slowness time.Duration
	applied        int
	// panics makes the next Apply panic, and panicked has the log indexes of those
	// that did. victim is the process of the last one.
	panics   bool
	panicked []uint64
	victim   *sim.Process
	// fails makes the next ApplyBatch return an error.
	fails bool
	// wrong adds wrongSuffix to all results.
	wrong    bool
	upgraded bool
}

// wrap puts a command's ID and padding before it. Its result gets the same padding.
func wrap(id, padding int, command string) string {
	return strconv.Itoa(id) + " " + strings.Repeat(" ", padding) + "|" + command
}

// compareEvery is after how many commands a replica's whole state is compared.
const compareEvery = 16

func (r *replica) Apply(index uint64, wrapped string) string {
	if r.applied++; r.cost+r.slowness > 0 {
		r.p.Sleep(r.cost + r.p.Jitter(r.slowness+1))
	}
	if r.panics {
		r.panics, r.panicked, r.victim = false, append(r.panicked, index), r.p
		panic("an injected fault")
	}
	head, command, _ := strings.Cut(wrapped, "|")
	digits, padding, _ := strings.Cut(head, " ")
	id, err := strconv.Atoi(digits)
	if err != nil {
		r.l.w.Failf(equalReplicas, "%s applies %.60q, which no client has sent", r.p.Name, wrapped)
		return ""
	}
	if id > r.l.inherited {
		r.checkRenumbered()
	}
	r.checkVersion(id)
	r.position++
	want := r.l.entryAt(r.position, entry{index: index, id: id, command: command}, r.p.Name)
	result := Apply(r.app, index, command)
	if result != want.result {
		r.l.diagnose(r, fmt.Sprintf("%v returns %.60q at %s, but %.60q at another instance", want, result, r.p.Name, want.result))
	} else if r.position%compareEvery == 0 {
		r.compare()
	}
	if r.wrong {
		result += wrongSuffix
	}
	return padding + result
}

// wrongSuffix marks the results of a node that has diverged. Clients ignore it.
const wrongSuffix = "\x00diverged"

func (r *replica) compare() {
	if r.l.app.hash(r.app) != r.l.entries[r.position].state {
		r.l.diagnose(r, fmt.Sprintf("after %d commands, %s has another state than another instance", r.position, r.p.Name))
	}
}

// Query returns the position.
func (r *replica) Query(string) string {
	r.checkRenumbered()
	return strconv.Itoa(r.position)
}

func (r *replica) Renumber(string, time.Time) { r.renumbered = r.l.restores }

func (r *replica) checkRenumbered() {
	if r.renumbered != r.l.restores {
		r.l.w.Failf(contract, "%s of a restored cluster serves a call before Renumber", r.p.Name)
	}
}

// view is a snapshot. It yields before it is written, so that commands are applied
// in between.
type view struct {
	r      *replica
	head   header
	app    io.WriterTo
	closed bool
}

type header struct {
	Position   int64
	Renumbered int32
}

func (r *replica) Snapshot() io.WriterTo {
	r.p.Reach(markSnapshot)
	r.views++
	return &view{r: r, head: header{int64(r.position), r.renumbered}, app: r.app.Snapshot()}
}

// encode returns a snapshot at once.
func (r *replica) encode() string {
	v := view{r: r, head: header{int64(r.position), r.renumbered}, app: r.app.Snapshot()}
	defer func() { _ = release(v.app) }() // the content is complete
	return v.encode().String()
}

func (v *view) WriteTo(w io.Writer) (int64, error) {
	v.r.p.Sleep(v.r.p.Jitter(v.r.l.w.Duration("think") / 4))
	// The application may hold a lock while it writes, so it must not wait for w.
	return v.encode().WriteTo(w)
}

func (v *view) encode() *bytes.Buffer {
	var b bytes.Buffer
	_ = binary.Write(&b, binary.BigEndian, v.head) // a header has a fixed size
	if _, err := v.app.WriteTo(&b); err != nil {
		v.r.l.w.Failf(complete, "a snapshot cannot be written to memory: %v", err)
	}
	return &b
}

func (v *view) Close() error {
	if v.closed {
		v.r.l.w.Failf(contract, "%s closes a snapshot twice", v.r.p.Name)
	}
	v.closed = true
	v.r.views--
	return release(v.app)
}

func release(snapshot io.WriterTo) error {
	if c, ok := snapshot.(io.Closer); ok {
		return c.Close()
	}
	return nil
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
	if r.position > 0 {
		r.p.Reach(markRestore)
	}
	in := &watched{Reader: snapshot}
	var head header
	if err := binary.Read(in, binary.BigEndian, &head); err != nil {
		return err
	}
	err := r.app.Restore(in)
	if _, rest := io.Copy(io.Discard, in); in.failed { // the file is corrupt
		return errors.Join(err, rest, errors.New("the snapshot cannot be read"))
	}
	switch {
	case err != nil:
		r.l.w.Failf(complete, "Restore fails on what Snapshot has written: %v", err)
	case head.Position < 0 || head.Position >= int64(len(r.l.entries)):
		r.l.w.Failf(equalReplicas, "%s restores a snapshot of %d commands, but only %d were applied", r.p.Name, head.Position, len(r.l.entries)-1)
	default:
		r.position, r.renumbered, r.restoredAt = int(head.Position), head.Renumbered, int(head.Position)
		r.compare()
		if r.l.app.Invariant != nil && r.l.app.Invariant(r.app) != nil {
			r.l.diagnose(r, fmt.Sprintf("at %s, the invariant fails with %q, but it holds at another instance", r.p.Name, r.l.app.Invariant(r.app)))
		}
	}
	return err
}
