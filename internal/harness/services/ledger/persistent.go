package ledger

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/internal/corrupt"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm"
)

var (
	markRestoring = sched.NewMark("database: a Restore is half done")
	markBatch     = sched.NewMark("database: a batch has several commands")
	markBeside    = sched.NewMark("database: a read runs beside an open transaction")
)

// OnDisk returns the system that runs an application as an rsm.Persistent one.
func OnDisk(name string, app App) *sim.System {
	s := System(name, app)
	s.Marks = append(s.Marks, "database")
	s.Settings = append(slices.DeleteFunc(s.Settings, func(s sim.Setting) bool { return s.Name == "log" }),
		sim.Choice("log", "raft raft multipaxos"), sim.Choice("commit-delay", "0s 20ms 20ms 1s"),
		sim.Choice("concurrent-reads", "off on"), sim.Choice("in-memory-node", "off off off on"))
	s.Faults = append(s.Faults, "apply-error", "upgrade", "diverge")
	s.New = func(w *sim.World) sim.Service { return newRun(w, &app, true) }
	return s
}

// persistent keeps the state of a replica in a database. The replica itself is
// the open transaction.
type persistent struct {
	*replica
	group int
	db    *database // nil until the first call of Record
	// calls counts the calls in progress that must not overlap.
	calls int
}

type concurrent struct{ *persistent }

func (concurrent) ConcurrentReads() {}

// store returns the application that a node runs for a replica.
func (r *run) store(replica *replica, group int) rsm.StateMachine {
	if !r.onDisk || r.w.Bool("in-memory-node") && replica.p.Machine.ID == 2 {
		return replica
	}
	p := &persistent{replica: replica, group: group}
	if r.w.Bool("concurrent-reads") {
		return concurrent{p}
	}
	return p
}

func replicaOf(app rsm.StateMachine) *replica {
	return app.(interface{ self() *replica }).self()
}

func (r *replica) self() *replica { return r }

// enter checks the promises of rsm.Persistent about a call.
func (p *persistent) enter(call string) (leave func()) {
	if p.calls++; p.calls > 1 {
		p.l.w.Failf(contract, "%s calls %s beside another method", p.p.Name, call)
	}
	if p.db.state == halfRestored && call != "Restore" {
		p.l.w.Failf(complete, "%s calls %s although a crash has interrupted a Restore", p.p.Name, call)
	}
	return func() { p.calls-- }
}

func (p *persistent) Record(key uint32) (_ string, err error) {
	if p.db == nil {
		if p.db, err = openDatabase(p.p.Folder, p.group); err != nil {
			return "", err
		}
		if p.db.state != "" && p.db.state != halfRestored && p.db.head().Position < int64(len(p.l.entries)) {
			err = p.replica.Restore(strings.NewReader(p.db.state))
		}
	}
	return p.db.records[key], err
}

func (p *persistent) ApplyBatch(batch []rsm.Call) error {
	defer p.enter("ApplyBatch")()
	if len(batch) > 1 {
		p.p.Reach(markBatch)
	}
	for i := range batch {
		batch[i].Result = p.Apply(batch[i].Index, batch[i].Command)
		if p.fails {
			p.fails, p.victim = false, p.p
			return fmt.Errorf("an injected fault: %w", syscall.EIO)
		}
	}
	return nil
}

func (p *persistent) Commit(records []rsm.Record) error {
	defer p.enter("Commit")()
	p.p.Sleep(p.p.Jitter(time.Millisecond))
	return p.db.commit(p.encode(), records)
}

func (p *persistent) Sync() error {
	err := p.db.file.Sync()
	if p.db.state == halfRestored && p.calls > 0 {
		p.l.w.Failf(contract, "%s calls Sync beside Restore", p.p.Name)
	}
	return err
}

// Query returns the committed position.
func (p *persistent) Query(string) string {
	h := p.db.head()
	switch {
	case p.db.state == halfRestored:
		p.l.w.Failf(contract, "%s serves a read during a Restore", p.p.Name)
	case h.Renumbered != p.l.restores:
		p.l.w.Failf(contract, "%s of a restored cluster serves a read before Renumber is committed", p.p.Name)
	case int(h.Position) != p.position:
		p.p.Reach(markBeside)
	}
	return strconv.FormatInt(h.Position, 10)
}

func (p *persistent) Snapshot() io.WriterTo {
	defer p.enter("Snapshot")()
	if int(p.db.head().Position) != p.position {
		p.l.w.Failf(contract, "%s calls Snapshot within a transaction", p.p.Name)
	}
	return p.replica.Snapshot()
}

func (p *persistent) Digest() io.WriterTo { return p.Snapshot() }

// Restore is not atomic: it first destroys the state and some of the records.
func (p *persistent) Restore(in io.Reader) error {
	defer p.enter("Restore")()
	var erased []rsm.Record
	for _, r := range p.db.all() {
		if p.p.Rand().IntN(3) == 0 {
			erased = append(erased, rsm.Record{Key: r.Key})
		}
	}
	if err := p.db.commit(halfRestored, erased); err != nil {
		return err
	}
	p.p.Reach(markRestoring)
	p.p.Sleep(p.p.Jitter(100 * time.Millisecond))
	if err := p.replica.Restore(in); err != nil {
		return err
	}
	return p.db.commit(p.encode(), nil)
}

// failInApply lets one call of ApplyBatch fail after it has changed the state.
// The node must stop.
func (r *run) failInApply(f sim.Fault, m *sim.Machine) bool {
	h := r.healthOf(m.ID)
	if h.fails {
		return false
	}
	defer m.Excuse()()
	h.fails = true
	for end := r.w.Elapsed() + f.For; h.fails && r.w.Elapsed() < end; {
		r.w.Sleep(10 * time.Millisecond)
	}
	hit, victim := !h.fails, h.victim
	h.fails = false
	if hit {
		r.w.Retry(fmt.Sprintf("wait until %s stops after an error of ApplyBatch", victim.Name), func() error {
			if !victim.Killed() {
				return fmt.Errorf("%s still runs", victim.Name)
			}
			return nil
		})
	}
	return hit
}

// inDatabase returns the log index of the last command in the database of the
// only node, which is about to be recovered. It makes that command durable.
func (r *run) inDatabase() uint64 {
	m := r.w.InUse()[0]
	image, _ := corrupt.Read(m.Disk.Folder()) // no fault hits reads
	if !r.onDisk || image[databaseDir(0)+"/"+databaseFile] == nil {
		return 0
	}
	r.cluster.Copy(m)
	dir, _ := m.Disk.Folder().Sub(databaseDir(0))
	if c, _ := readDatabase(dir); c.state != halfRestored {
		return r.ledgers[0].entries[c.head().Position].index
	}
	return 0
}
