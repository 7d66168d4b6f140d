package ledger

import (
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

var (
	markRestoring = sched.NewMark("database: a Restore is half done")
	markBatch     = sched.NewMark("database: a batch has several commands")
	markBeside    = sched.NewMark("database: a read runs beside an open transaction")
)

// persistent keeps the state of a replica in a database. The replica itself is
// the open transaction.
type persistent struct {
	*replica
	db *database // nil until the first call of Record
	// committed is the state in the database, or nil if that is half restored.
	committed atomic.Pointer[state]
	// interrupted says that it was half restored at the start, and still is.
	interrupted atomic.Bool
	// open says that commands have been applied since.
	open atomic.Bool
	// calls counts the calls in progress that must not overlap.
	calls atomic.Int32
}

type concurrent struct{ *persistent }

func (concurrent) ConcurrentReads() {}

// enter checks the promises of rsm.Persistent about a call.
func (p *persistent) enter(call string) (leave func()) {
	if p.calls.Add(1) > 1 {
		p.failf(api, "calls %s beside another method", call)
	}
	if p.committed.Load() == nil && call != "Restore" {
		p.failf(complete, "calls %s although a crash has interrupted a Restore", call)
	}
	return func() { p.calls.Add(-1) }
}

func (p *persistent) Record(key uint32) (string, error) {
	if p.db == nil {
		if err := p.load(); err != nil {
			return "", err
		}
	}
	return p.db.records[key], nil
}

// load opens the database, and continues from its state.
func (p *persistent) load() (err error) {
	if p.db, err = openDatabase(p.p.Database, p.group); err != nil {
		return err
	}
	if p.db.state == halfRestored {
		p.interrupted.Store(true)
		return nil
	}
	if p.db.state != "" {
		p.header = p.db.head()
		err = p.app.Restore(strings.NewReader(p.db.state[binary.Size(p.header):]))
	}
	p.committed.Store(new(p.state(true)))
	return err
}

// checkStart checks that a node does not resume from half of a Restore. Clients would
// notice only if the leader then sent entries, and no other snapshot.
func (p *persistent) checkStart(g *replicated.Node) {
	if !p.interrupted.Load() {
		return
	}
	if s, _ := g.Status(); s.Applied > 0 && p.interrupted.Load() { // Applied is also set with an error
		p.failf(complete, "resumes at log index %d although a crash has interrupted a Restore", s.Applied)
	}
}

// store commits the state. Of the bytes that were kept, it has only their number.
func (p *persistent) store(records []rsm.Record) error {
	v := view{r: p.replica, head: p.header, app: p.app.Snapshot()}
	if err := errors.Join(p.db.commit(v.encode(nil).String(), records), release(v.app)); err != nil {
		return err
	}
	p.committed.Store(new(p.state(true)))
	p.open.Store(false)
	p.interrupted.Store(false)
	return nil
}

// injectError returns an error once, if a fault waits for this method.
func (p *persistent) injectError(method string) error {
	if p.fails != method {
		return nil
	}
	p.fails, p.victim = "", p.p.Scheduler
	return errInjected
}

func (p *persistent) ApplyBatch(batch []rsm.Call) error {
	defer p.enter("ApplyBatch")()
	if len(batch) > 1 {
		p.p.Reach(markBatch)
	}
	for i := range batch {
		p.open.Store(true)
		batch[i].Result = p.Apply(batch[i].Index, batch[i].Command)
		if err := p.injectError("ApplyBatch"); err != nil {
			return err
		}
	}
	return nil
}

func (p *persistent) Commit(records []rsm.Record) error {
	defer p.enter("Commit")()
	p.dawdle(time.Millisecond)
	if err := p.injectError("Commit"); err != nil {
		return err
	}
	return p.store(records)
}

// Sync takes longer than that of a log, as in a database that flushes its tables.
// It covers nothing that is committed meanwhile.
func (p *persistent) Sync() error {
	if err := p.injectError("Sync"); err != nil {
		return err
	}
	err := p.db.file.Sync()
	p.dawdle(400 * time.Millisecond >> p.p.Rand().IntN(4))
	if p.committed.Load() == nil && p.calls.Load() > 0 {
		p.failf(api, "calls Sync beside Restore")
	}
	return err
}

// Query returns the committed state.
func (p *persistent) Query(query string) string {
	s := p.committed.Load()
	if s == nil {
		p.failf(api, "serves a read from an unfinished Restore")
		return ""
	}
	if p.open.Load() {
		p.p.Reach(markBeside)
	}
	return p.respond(*s) + paddingOf(query)
}

func (p *persistent) Snapshot() io.WriterTo { return p.takeView("Snapshot", p.replica.Snapshot) }
func (p *persistent) Digest() io.WriterTo   { return p.takeView("Digest", p.replica.Digest) }

func (p *persistent) takeView(call string, take func() io.WriterTo) io.WriterTo {
	defer p.enter(call)()
	if p.open.Load() {
		p.failf(api, "calls %s within a transaction", call)
	}
	return take()
}

// Restore is not atomic: it first destroys the state, and perhaps some of the records.
func (p *persistent) Restore(in io.Reader) error {
	defer p.enter("Restore")()
	var erased []rsm.Record
	erases := p.p.Rand().IntN(2) == 0
	for _, r := range p.db.all() {
		if erases && p.p.Rand().IntN(3) == 0 {
			erased = append(erased, rsm.Record{Key: r.Key})
		}
	}
	if err := p.db.commit(halfRestored, erased); err != nil {
		return err
	}
	p.committed.Store(nil)
	p.p.Reach(markRestoring)
	p.dawdle(time.Second >> p.p.Rand().IntN(5))
	if err := p.injectError("Restore"); err != nil {
		return err
	}
	if err := p.replica.Restore(in); err != nil {
		return err
	}
	return p.store(nil)
}
