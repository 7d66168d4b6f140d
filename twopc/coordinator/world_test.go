package coordinator

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var errDown = errors.New("connection refused")

type tester interface {
	require.TestingT
	Cleanup(func())
}

// world has the databases a, b and c, and a disk. Both outlive the processes.
type world struct {
	t    tester
	disk *disktest.Disk
	// oneServer makes each database list the branches of all.
	oneServer bool

	mu       sync.Mutex
	database map[string]string // by branch
	state    map[string]string // by branch: the last method that had an effect
	failing  []string          // steps, such as "Commit b"
}

func newWorld(t tester, seed uint64) *world {
	return &world{t: t, disk: disktest.New(seed), database: map[string]string{}, state: map[string]string{}}
}

func inWorld(t *testing.T, f func(*testing.T, *world)) {
	synctest.Test(t, func(t *testing.T) { f(t, newWorld(t, 1)) })
}

func (w *world) fail(steps ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failing = steps
}

// states describes the branches of a transaction, as in "Commit a, Prepare b".
func (w *world) states(txn string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	var all []string
	for _, id := range sortedKeys(w.state) {
		if parentOf(id) == txn {
			all = append(all, w.state[id]+" "+w.database[id])
		}
	}
	return strings.Join(all, ", ")
}

func (w *world) set(branch, state string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.state[branch] = state
}

// runFor lets virtual time pass. A round of recovery may begin at the very instant
// at which the sleep ends, so it also waits for that round. Otherwise, the test's
// next step would take effect somewhere in the middle of it.
func runFor(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// expect checks a transaction after recovery has had some rounds.
func (w *world) expect(txn, states string) {
	runFor(4 * scanInterval)
	require.Equal(w.t, states, w.states(txn))
}

// backup returns a snapshot of the disk.
func (w *world) backup() *disktest.Disk {
	d := w.disk.Folder().(interface{ Fork(uint64) *disktest.Disk }).Fork(1)
	d.Crash()
	return d
}

// process is a coordinator whose steps a test can intercept.
type process struct {
	*Coordinator
	w      *world
	config Config
	dead   atomic.Bool
	before func(step string)
}

func (w *world) process() *process {
	p := &process{w: w, before: func(string) {}}
	p.config = Config{Folder: w.disk.Folder(), Logger: slog.New(slog.DiscardHandler), Resources: map[string]Resource{}}
	for _, name := range []string{"a", "b", "c"} {
		p.config.Resources[name] = database{p, name}
	}
	return p
}

func (p *process) open() (err error) {
	if p.Coordinator, err = Open(context.Background(), p.config); err == nil {
		p.w.t.Cleanup(p.kill)
	}
	return err
}

func (w *world) start(options ...func(*process)) *process {
	p := w.process()
	for _, o := range options {
		o(p)
	}
	require.NoError(w.t, p.open())
	return p
}

func (p *process) kill() {
	p.dead.Store(true)
	_ = p.Close() // its disk may have failed
}

func (p *process) enlist(tx *Tx, databases string) error {
	for name := range strings.SplitSeq(databases, "") {
		id, err := tx.Branch(name)
		if err != nil {
			return err
		}
		p.w.mu.Lock()
		p.w.database[id], p.w.state[id] = name, "Work"
		p.w.mu.Unlock()
	}
	return nil
}

// transact runs a transaction on databases such as "ab".
func (p *process) transact(databases string) (id string, err error) {
	err = p.Run(context.Background(), func(_ context.Context, tx *Tx) error {
		id = tx.ID()
		return p.enlist(tx, databases)
	})
	return id, err
}

// must runs a transaction on a and b with a known result.
func (p *process) must(result error) string {
	id, err := p.transact("ab")
	require.ErrorIs(p.w.t, err, result)
	return id
}

func (p *process) inDoubt() []Transaction {
	list, err := p.InDoubt(context.Background())
	require.NoError(p.w.t, err)
	return list
}

func (p *process) problems() string {
	return strings.Join(p.Health(context.Background()).Problems, "\n")
}

func (p *process) ledger() *ledger {
	l, err := p.store.read(context.Background())
	require.NoError(p.w.t, err)
	return l
}

type database struct {
	*process
	name string
}

func (d database) call(method string, f func()) error {
	step := method + " " + d.name
	d.before(step)
	d.w.mu.Lock()
	defer d.w.mu.Unlock()
	if d.dead.Load() || slices.Contains(d.w.failing, step) {
		return errDown
	}
	f()
	return nil
}

func (d database) move(method, id string, from ...string) error {
	return d.call(method, func() {
		if d.w.database[id] == d.name && slices.Contains(from, d.w.state[id]) {
			d.w.state[id] = method
		}
	})
}

func (d database) Prepare(_ context.Context, id string) error { return d.move("Prepare", id, "Work") }
func (d database) Commit(_ context.Context, id string) error  { return d.move("Commit", id, "Prepare") }
func (d database) Abort(_ context.Context, id string) error {
	return d.move("Abort", id, "Work", "Prepare")
}

func (d database) Recover(context.Context) ([]string, error) {
	ids := []string{"", "tenet-", "another manager's branch"}
	err := d.call("Recover", func() {
		for id, state := range d.w.state {
			if state == "Prepare" && (d.w.oneServer || d.w.database[id] == d.name) {
				ids = append(ids, id)
			}
		}
	})
	return ids, err
}

// steppedFolder makes a step of each sync of a file.
type steppedFolder struct {
	disk.Folder
	before func(string)
}

func (f steppedFolder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	return steppedFolder{sub, f.before}, err
}

func (f steppedFolder) Open(name string) (disk.File, error)   { return f.wrap(f.Folder.Open(name)) }
func (f steppedFolder) Create(name string) (disk.File, error) { return f.wrap(f.Folder.Create(name)) }

func (f steppedFolder) wrap(file disk.File, err error) (disk.File, error) {
	if err != nil {
		return nil, err
	}
	return steppedFile{file, f.before}, nil
}

type steppedFile struct {
	disk.File
	before func(string)
}

func (f steppedFile) Sync() error {
	f.before("Sync")
	return f.File.Sync()
}
