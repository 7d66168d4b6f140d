package coordinator

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

// A trace is all that has happened in a run of coordinators with default settings.
// Its databases are slow, lose requests and responses, prepare late, and forget a
// first branch without changes. Its processes crash, are fenced while they run, and
// start on a backup. spec_test.go and proof_test.go compare traces with the specs.
type trace struct {
	mu     sync.Mutex
	random *rand.Rand
	store  store // of the latest process
	events []event
	txns   []*tracedTxn
	// branches are those of all transactions, by ID.
	branches map[string]*tracedBranch
}

type tracedTxn struct {
	id string
	// branches are in the order of the owner: the first, its deputy, the others.
	branches []*tracedBranch
	note     decision.Note
}

type tracedBranch struct {
	txn          *tracedTxn
	id, database string
	isUnchanged  bool
	state        string // as in Recovery.tla
}

// index returns the number of a branch in RecoveryRules.tla.
func (b *tracedBranch) index() int { return slices.Index(b.txn.branches, b) }

// An event has the log as it was then.
type event struct {
	ledger *ledger
	what   any
}

// What an event can be, besides a *survey that has ended.
type (
	started  struct{}
	backedUp struct{}
	restored struct{}
	// requested is a call that a process has made.
	requested struct {
		branch *tracedBranch
		method string
	}
	// executed is the effect of a call, or of a database's restart.
	executed struct {
		branch        *tracedBranch
		method, state string
	}
	listed       struct{ branch *tracedBranch }
	ownerChanged struct {
		txn   string
		owner decision.Owner
	}
	returned struct {
		txn string
		err error
	}
)

// add appends an event. mu is held.
func (tr *trace) add(what any) {
	l, _ := tr.store.read(context.Background()) // a local log returns no error
	tr.events = append(tr.events, event{l, what})
}

func (tr *trace) locked(f func()) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	f()
}

func (tr *trace) note(what any) { tr.locked(func() { tr.add(what) }) }

func (tr *trace) opened(s store) {
	tr.locked(func() {
		tr.store = s
		tr.add(started{})
	})
}

func (tr *trace) owner(txn string, o decision.Owner) { tr.note(ownerChanged{txn, o}) }

func (tr *trace) surveyed(s *survey) {

	tr.note(s)
}

func (tr *trace) draw(n int) (drawn int) {
	tr.locked(func() { drawn = tr.random.IntN(n) })
	return drawn
}

// pause lets up to that much virtual time pass.
func (tr *trace) pause(most time.Duration) { time.Sleep(time.Duration(tr.draw(int(most)))) }

// tracedDatabase is a database as one process sees it.
type tracedDatabase struct {
	*trace
	name string
	dead *atomic.Bool
}

// transitions has the state that each method leads from, and the one that it leads to.
var transitions = map[string][2]string{
	"Prepare": {"absent", "prepared"}, "Commit": {"prepared", "committed"}, "Abort": {"prepared", "aborted"}, "Forget": {"prepared", "forgotten"},
}

// execute is the effect of a call. mu is held.
func (tr *trace) execute(method string, b *tracedBranch) {
	if b.state == transitions[method][0] {
		b.state = transitions[method][1]
	}
	tr.add(executed{b, method, b.state})
}

func (d tracedDatabase) call(method, id string) (err error) {
	d.pause(50 * time.Millisecond)
	d.locked(func() {
		err = errDown
		if d.dead.Load() {
			return
		}
		b := d.branches[id]
		d.add(requested{b, method})
		switch fate := d.random.IntN(16); {
		case fate == 0: // the request is lost
		case fate == 1 && method == "Prepare":
			delay := time.Duration(d.random.IntN(int(2 * time.Second)))
			time.AfterFunc(delay, func() { d.locked(func() { d.execute(method, b) }) })
		case fate == 2: // the response is lost
			d.execute(method, b)
		default:
			d.execute(method, b)
			err = nil
		}
	})
	d.pause(50 * time.Millisecond)
	return err
}

func (d tracedDatabase) Prepare(_ context.Context, id string) error { return d.call("Prepare", id) }
func (d tracedDatabase) Commit(_ context.Context, id string) error  { return d.call("Commit", id) }
func (d tracedDatabase) Abort(_ context.Context, id string) error   { return d.call("Abort", id) }

func (d tracedDatabase) Unchanged(_ context.Context, id string) (is bool) {
	d.locked(func() { is = d.branches[id].isUnchanged })
	return is
}

func (d tracedDatabase) Recover(context.Context) (ids []string, err error) {
	d.pause(300 * time.Millisecond)
	if d.dead.Load() || d.draw(8) == 0 {
		return nil, errDown
	}
	d.locked(func() {
		for _, txn := range d.txns {
			for _, b := range txn.branches {
				switch {
				case b.database != d.name || b.state != "prepared":
				case b.index() == 0 && txn.note == decision.HasDeputy && d.random.IntN(2) == 0:
					d.execute("Forget", b)
				default:
					ids = append(ids, b.id)
					d.add(listed{b})
				}
			}
		}
	})
	return ids, nil
}

// transact runs a transaction on one to three databases, of which the first few may
// have no changes.
func (tr *trace) transact(c *Coordinator) {
	tr.pause(time.Second)
	size, offset := 1+tr.draw(3), tr.draw(3)
	unchanged := max(0, tr.draw(2*size+1)-size)
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(tr.draw(int(2*time.Second))))
	defer cancel()
	txn := &tracedTxn{}
	err := c.Run(ctx, func(_ context.Context, tx *Tx) error {
		txn.id = tx.ID()
		for i := range size {
			name := string(rune('a' + (offset+i)%3))
			id, _ := tx.Branch(name) // the name is known, and few branches fail
			txn.branches = append(txn.branches, &tracedBranch{txn, id, name, i < unchanged, "absent"})
		}
		switch {
		case unchanged == 0 || size == 1:
		case unchanged == size:
			txn.note = decision.Unchanged
		default:
			txn.note = decision.HasDeputy
			txn.branches[1], txn.branches[unchanged] = txn.branches[unchanged], txn.branches[1]
		}
		tr.locked(func() {
			tr.txns = append(tr.txns, txn)
			for _, b := range txn.branches {
				tr.branches[b.id] = b
			}
		})
		return nil
	})
	tr.note(returned{txn.id, err})
}

// live runs one process until it crashes. It returns the backup that it has taken, if any.
func (tr *trace) live(t *testing.T, d *disktest.Disk, transactions int, lifetime time.Duration) (backup *disktest.Disk) {
	dead := &atomic.Bool{}
	slowSync := func(string) { tr.pause(50 * time.Millisecond) }
	config := Config{Folder: steppedFolder{d.Folder(), slowSync}, Logger: slog.New(slog.DiscardHandler), Resources: map[string]Resource{}}
	for _, name := range []string{"a", "b", "c"} {
		config.Resources[name] = tracedDatabase{tr, name, dead}
	}
	c, err := open(context.Background(), config, tr)
	require.NoError(t, err)
	var clients sync.WaitGroup
	for range transactions {
		clients.Go(func() { tr.transact(c) })
	}
	for range 4 {
		tr.pause(lifetime / 2)
		synctest.Wait()
		c.mu.Lock()
		in := c.current
		c.mu.Unlock()
		c.log.mu.Lock()
		isWriting := !c.log.since.IsZero()
		c.log.mu.Unlock()
		switch fault := tr.draw(4); {
		case fault == 0 && in != nil:
			// So does a node that takes over, while the owners still run.
			c.log.add(record{kind: kindFence, id: in.id})
			c.log.flush()
		case fault == 1 && !isWriting:
			// With no write in flight, the disk has the very log that the trace has.
			backup = (&world{disk: d}).backup()
			tr.note(backedUp{})
		}
	}
	dead.Store(true)
	d.Crash()
	_ = c.Close() // its disk has failed
	clients.Wait()
	runFor(time.Second) // for the goroutines of the transactions
	return backup
}

// eachTransaction makes traces, and passes each of their transactions to check. A seed
// does not fix the order of goroutines, so a failure prints the transaction's events.
func eachTransaction(t *testing.T, runs int, check func(*tracedTxn, []event) error) {
	for seed := range uint64(runs) {
		tr := &trace{random: rand.New(rand.NewPCG(seed, 0)), branches: map[string]*tracedBranch{}}
		synctest.Test(t, func(t *testing.T) {
			d := disktest.New(seed)
			backup := disktest.New(seed) // a lost directory
			for range 3 {
				if taken := tr.live(t, d, 5, time.Second); taken != nil {
					backup = taken
				}
				if tr.draw(3) == 0 {
					d, backup = backup, (&world{disk: backup}).backup()
					tr.note(restored{})
				}
			}
			tr.live(t, d, 0, 5*time.Second)
			runFor(2 * time.Second) // for the late prepares
		})
		for _, txn := range tr.txns {
			if err := check(txn, tr.events); err != nil {
				require.Fail(t, err.Error(), "seed %d:\n%s", seed, txn.describe(tr.events))
			}
		}
	}
}

// logEntry is what a log has about a transaction, in the words of the specs.
type logEntry struct{ incarnation, decision string }

func (txn *tracedTxn) entryIn(l *ledger) logEntry {
	return logEntry{
		map[kind]string{0: "unknown", kindOpen: "open", kindFence: "fenced"}[l.incarnations[parentOf(txn.id)].kind],
		map[kind]string{0: "none", kindCommit: "commit", kindAbort: "abort"}[l.decisions[txn.id].kind],
	}
}

// stepsTo returns the entries from e to a later one, with one change in each. A batch
// can have both, and its commit record comes before its fence.
func (e logEntry) stepsTo(later logEntry) []logEntry {
	between := logEntry{later.incarnation, e.decision}
	if later.decision == "commit" {
		between = logEntry{e.incarnation, later.decision}
	}
	return slices.Compact([]logEntry{e, between, later})[1:]
}

// describe lists the events of a transaction.
func (txn *tracedTxn) describe(events []event) (text string) {
	for _, e := range events {
		var line string
		switch what := e.what.(type) {
		case started, backedUp, restored:
			line = fmt.Sprintf("%T", what)
		case executed:
			if what.branch.txn == txn {
				line = fmt.Sprintf("%s of branch %d: %s", what.method, what.branch.index(), what.state)
			}
		case ownerChanged:
			if what.txn == txn.id {
				line = fmt.Sprintf("owner %+v", what.owner)
			}
		case returned:
			if what.txn == txn.id {
				line = fmt.Sprint("Run returns ", what.err)
			}
		}
		if line != "" {
			text += fmt.Sprintln(txn.entryIn(e.ledger), line)
		}
	}
	return text
}
