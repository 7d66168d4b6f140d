package ledger

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Endpoint is a node or a remote client, as a Workload calls it.
type Endpoint interface {
	// Group returns a group, counted from 0. The workload of New has only one.
	Group(int) Group
}

// Group is a replicated state machine.
type Group interface {
	// Do returns the result of Replica.Apply. Each error matches either
	// machine.ErrNotApplied or machine.ErrUnknown.
	Do(ctx context.Context, command string) (string, error)
	// Query returns the result of Replica.Query, in a linearizable read.
	Query(ctx context.Context, query string) (string, error)
}

type question struct {
	Group int
	Text  string
}

var (
	doOp = service.NewOp("ledger.Do", func(ctx context.Context, e Endpoint, c command) (string, error) {
		return e.Group(c.Group).Do(ctx, c.encode())
	})
	queryOp = service.NewOp("ledger.Query", func(ctx context.Context, e Endpoint, q question) (string, error) {
		return e.Group(q.Group).Query(ctx, q.Text)
	})
)

// Workload sends commands and reads to Endpoints, and compares the responses and
// the events of the replicas with a ledger.
type Workload struct {
	*service.Run
	ledgers []*ledger // by group
	tag     uint32    // see command.Run
	// padding draws that of a client's command.
	padding                  func() int
	commands, reads, unknown int
	largest                  int // command, in bytes
	filled                   int // by a Fill that has failed, which the next one continues
	// recorder, unless it is nil, has the calls after the command unrecorded.
	recorder   *history.Recorder
	unrecorded int
}

// New returns the workload of nodes that run NewReplica.
func New(r *service.Run) *Workload { return newWorkload(r, &checksums, 1) }

func newWorkload(r *service.Run, app *App, groups int) *Workload {
	w := &Workload{Run: r, tag: r.Rand().Uint32() | 1}
	w.padding = func() int { return r.Rand().IntN(1 << r.Rand().IntN(10)) }
	for range groups {
		w.ledgers = append(w.ledgers, newLedger(r, app))
	}
	return w
}

// Hooks returns those that need only an Endpoint. The caller may add others.
func (w *Workload) Hooks() *service.Workload {
	probes := []service.Probe{
		{Name: "Do", Call: func(ctx context.Context, c *service.Client) error { return w.send(ctx, c, w.newCommand(0, 0)) }},
		{Name: "Read", Call: func(ctx context.Context, c *service.Client) error { return w.read(ctx, c, 0) }},
	}
	return &service.Workload{
		Observe: w.observe, Check: w.checkReplicas, Summary: w.summary, Fill: w.fill, Fetch: w.fetch,
		Probes: func() []service.Probe { return slices.Clone(probes) },
		Operate: func(ctx context.Context, c *service.Client) error {
			if w.oneIn(2) {
				return w.read(ctx, c, 0)
			}
			return w.send(ctx, c, w.newCommand(0, w.padding()))
		},
	}
}

// BeginBackup is called before a backup is requested. Its result is Backup.Rewind
// for a backup up to a log index, in a service that does not call Renumber.
func (w *Workload) BeginBackup() (rewind func(index uint64)) {
	l, floor := w.ledgers[0], w.ledgers[0].floor
	return func(index uint64) {
		l.rollBack(index, floor)
		clear(l.origins)
	}
}

func (w *Workload) oneIn(n int) bool { return w.Rand().IntN(n) == 0 }

func pick[T any](r *rand.Rand, from []T) T { return from[r.IntN(len(from))] }

func (w *Workload) newCommand(group, padding int) command {
	w.commands++
	return command{Group: group, ID: w.commands, Run: w.tag, Padding: padding, Text: w.ledgers[group].app.Command(w.Rand())}
}

// send sends a command, and checks the response.
func (w *Workload) send(ctx context.Context, c *service.Client, cmd command) error {
	w.begin(c, cmd)
	record := w.recordCommand(cmd.ID)
	response, err := doOp.Call(ctx, c, cmd)
	record(err)
	w.end(c, cmd, response, err)
	return err
}

// sendBy is send by another method of the service.
func (w *Workload) sendBy(c *service.Client, cmd command, do func(encoded string) (string, error)) (err error) {
	w.begin(c, cmd)
	var response string
	c.Block(func() { response, err = do(cmd.encode()) })
	w.end(c, cmd, response, err)
	return err
}

// trace logs a call, unless a history has it.
func (w *Workload) trace(format string, args ...any) {
	if w.recorder == nil {
		w.Logf(format, args...)
	}
}

func (w *Workload) begin(c *service.Client, cmd command) {
	w.largest = max(w.largest, len(cmd.encode()))
	w.trace("%s: command %d begins: %.60q", c.Name, cmd.ID, cmd.Text)
}

func (w *Workload) end(c *service.Client, cmd command, response string, err error) {
	w.trace("%s: command %d ends: %v", c.Name, cmd.ID, cmp.Or[any](err, "applied"))
	l := w.ledgers[cmd.Group]
	switch position, no := l.positions[cmd.ID], w.NotApplied("Do", err); {
	case err == nil && position == 0:
		w.Failf(exactlyOnce, "command %d succeeds at %s, but no replica has applied it", cmd.ID, c.Name)
	case err == nil && strings.TrimSuffix(response, wrongSuffix) != cmd.response(l.entries[position].result):
		got, want := difference.Texts(response, cmd.response(l.entries[position].result))
		w.Failf(linearizable, "%v returns %s to %s, but its result was %s", l.entries[position], got, c.Name, want)
	case err == nil:
		l.floor = max(l.floor, position)
	case errors.Is(err, replicated.ErrClosed) && !errors.Is(err, host.ErrClosed):
		w.Failf(api, "the ErrClosed of one package must be that of all: %v", err)
	case no && position != 0:
		w.Failf(notApplied, "%v was applied, but %s is told: %v", l.entries[position], c.Name, err)
	case no:
		l.refused[cmd.ID] = err
	default:
		w.unknown++
		l.recordDoubt(c, cmd.ID)
	}
}

func (w *Workload) read(ctx context.Context, c *service.Client, group int) error {
	_, err := w.query(ctx, c, question{Group: group})
	return err
}

// query checks that a read sees all that had completed when it began.
func (w *Workload) query(ctx context.Context, c *service.Client, q question) (s state, _ error) {
	l := w.ledgers[q.Group]
	floor, begun := l.floor, w.Elapsed()
	w.reads++
	record := w.recordRead()
	checkDoubts := l.beginRead(c)
	response, err := queryOp.Call(ctx, c, q)
	switch {
	case err != nil:
	case json.Unmarshal([]byte(response), &s) != nil || s.Group != q.Group || w.foreign(s):
		w.Failf(linearizable, "a read at %s returns %.200q, which is no state of its group", c.Name, response)
	case s.position() < floor:
		w.Failf(linearizable, "a stale read at %s: it has seen %d commands, but operations that had seen %d completed before it began at %v", c.Name, s.position(), floor, begun)
	case l.compare(c.Name, s):
		l.checkRenumbered(c.Name, s)
		checkDoubts(s.position())
		l.floor = max(l.floor, s.position())
	}
	record(s, err)
	return s, err
}

func (w *Workload) fill(ctx context.Context, c *service.Client, bytes, size int) error {
	for ; w.filled < bytes; w.filled += size {
		cmd := w.newCommand(0, size)
		cmd.Keep = true
		if err := w.send(ctx, c, cmd); err != nil {
			return err
		}
	}
	w.filled = 0
	return nil
}

func (w *Workload) fetch(ctx context.Context, c *service.Client) error {
	_, err := w.query(ctx, c, question{Text: paddedState})
	return err
}

func (w *Workload) checkReplicas() {
	for _, id := range w.Serving() {
		w.CheckReplica(id)
	}
}

// CheckReplica demands that a node reaches the end of the ledger, with the
// reference's state, and has released its snapshots.
func (w *Workload) CheckReplica(id machine.NodeID) {
	for group, l := range w.ledgers {
		w.insist(id, func(ctx context.Context, c *service.Client) error {
			s, err := w.query(ctx, c, question{group, wholeState})
			if err == nil && (s.position() != len(l.entries)-1 || s.Views != 0) {
				return fmt.Errorf("it has applied %d of %d commands, and has %d open snapshots", s.position(), len(l.entries)-1, s.Views)
			}
			return err
		})
	}
}

// insist repeats a call at a node until it succeeds.
func (w *Workload) insist(id machine.NodeID, f service.Call) {
	w.Eventually(func() error { return w.At(id, f) })
}

// Counts returns the number of all calls, and of those whose outcome is unknown.
func (w *Workload) Counts() (operations, unknown int) { return w.commands + w.reads, w.unknown }

func (w *Workload) summary() (string, map[string]any) {
	operations, _ := w.Counts()
	return fmt.Sprintf("%s operations on %d nodes are linearizable (%d with unknown outcome)", digits.Grouped(operations), len(w.Members()), w.unknown),
		map[string]any{"operations": operations, "unknown": w.unknown}
}
