package hashicorp_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

var errNoChange = errors.New("no change since the last snapshot")

// diary is an FSM with incremental snapshots. A snapshot has the number of words that
// it omits, and then the further words. The command "read" changes nothing.
type diary struct {
	mu    sync.Mutex
	words []string
	// saved counts the words that the store has.
	saved    int
	restores int
	// stall is how long Persist takes.
	stall time.Duration
	// store is told of each Restore, so that it can crash there.
	store *chain
}

func (d *diary) all() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.words)
}

// load changes the state without a command.
func (d *diary) load(words ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.words = words
	d.saved = 0
}

func (d *diary) Apply(log *raft.Log) any {
	d.mu.Lock()
	defer d.mu.Unlock()
	if word := strings.TrimSpace(string(log.Data)); word != "read" {
		d.words = append(d.words, word)
	}
	return nil
}

func (d *diary) Snapshot() (raft.FSMSnapshot, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.saved == len(d.words) {
		return nil, errNoChange
	}
	return &increment{diary: d, omitted: d.saved, words: slices.Clone(d.words[d.saved:])}, nil
}

func (d *diary) Restore(in io.ReadCloser) error {
	if err := d.store.step(); err != nil {
		return err
	}
	text, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	words, whole := strings.CutPrefix(string(text), "0 ")
	if !whole {
		return fmt.Errorf("the snapshot %q is incremental", text)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.words = strings.Fields(words)
	d.saved = len(d.words)
	d.restores++
	return in.Close()
}

type increment struct {
	diary   *diary
	omitted int
	words   []string
}

func (*increment) Release() {}

func (i *increment) Persist(sink raft.SnapshotSink) error {
	time.Sleep(i.diary.stall)
	if _, err := fmt.Fprintf(sink, "%d %s", i.omitted, strings.Join(i.words, " ")); err != nil {
		return err
	}
	if err := sink.Close(); err != nil {
		return err
	}
	i.diary.mu.Lock()
	defer i.diary.mu.Unlock()
	i.diary.saved = i.omitted + len(i.words)
	return nil
}

// chain is the store for a diary. Like that of rqlite, it merges snapshots under
// another ID, and is locked meanwhile.
type chain struct {
	mu     sync.Mutex
	meta   *raft.SnapshotMeta
	words  []string
	locked int // for this many calls of Open
	// With a positive fuse, that step calls crash. It and all later ones then fail.
	fuse    int
	crash   func()
	crashed bool
}

func (c *chain) step() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.fuse--
	if c.fuse == 0 {
		c.crashed = true
		c.crash()
	}
	if c.crashed {
		return errors.New("crashed")
	}
	return nil
}

// arm sets the fuse, and reports whether the previous one has blown.
func (c *chain) arm(fuse int) (crashed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	crashed = c.crashed
	c.fuse, c.crashed = fuse, false
	return crashed
}

func (c *chain) Create(_ raft.SnapshotVersion, index, term uint64, _ raft.Configuration, at uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return &link{chain: c, meta: raft.SnapshotMeta{ID: "merged", Index: index, Term: term, ConfigurationIndex: at}}, c.step()
}

func (c *chain) List() ([]*raft.SnapshotMeta, error) {
	err := c.step()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.meta == nil {
		return nil, err
	}
	return []*raft.SnapshotMeta{c.meta}, err
}

func (c *chain) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	if err := c.step(); err != nil {
		return nil, nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.locked > 0 {
		c.locked--
		return nil, nil, errors.New("locked")
	}
	if id != c.meta.ID {
		return nil, nil, errors.New("no such snapshot")
	}
	text := "0 " + strings.Join(c.words, " ")
	meta := *c.meta
	meta.Size = int64(len(text))
	return &meta, io.NopCloser(strings.NewReader(text)), nil
}

type link struct {
	bytes.Buffer
	chain  *chain
	meta   raft.SnapshotMeta
	closed bool
}

func (*link) ID() string    { return "unmerged" }
func (*link) Cancel() error { return nil }

func (l *link) Close() error {
	if l.closed {
		return nil
	}
	l.closed = true
	if err := l.chain.step(); err != nil {
		return err
	}
	if err := l.merge(); err != nil {
		return err
	}
	return l.chain.step()
}

func (l *link) merge() error {
	c := l.chain
	c.mu.Lock()
	defer c.mu.Unlock()
	fields := strings.Fields(l.String())
	switch {
	case c.meta != nil && (l.meta.Index < c.meta.Index || l.meta.Term < c.meta.Term):
		return errors.New("the snapshot is older than the latest one")
	case fields[0] == "0":
		c.words = fields[1:]
	case fields[0] == fmt.Sprint(len(c.words)):
		c.words = append(c.words, fields[1:]...)
	default:
		return fmt.Errorf("the snapshot omits %s words, but the store has %d", fields[0], len(c.words))
	}
	c.meta = &l.meta
	c.locked = 1
	return nil
}

// diarist is a server with a diary, whose disk and store outlive a restart.
type diarist struct {
	*hashicorp.Raft
	raft.Server
	t      *testing.T
	config hashicorp.Config
	disk   *disktest.Disk
	store  *chain
	fsm    *diary
	// written has the words that write has applied.
	written []string
}

func planDiarist(t *testing.T, net *transporttest.Net, id string) *diarist {
	d := &diarist{Server: named(id), t: t, disk: disktest.New(1)}
	d.config = hashicorp.Config{LocalID: d.ID, Address: d.Address, UseSnapshotStore: true, Node: replicated.Config{
		Network: net.Host(id), SegmentBytes: 64 << 10, SnapshotBytes: 4 << 10, Logger: slog.New(slog.DiscardHandler),
	}}
	d.emptyStore()
	t.Cleanup(d.stop)
	return d
}

func (d *diarist) emptyStore() { d.store = &chain{crash: func() { d.disk.Crash() }} }

func (d *diarist) tryStart() (err error) {
	d.store.locked = 0
	d.fsm = &diary{store: d.store}
	if d.config.NoSnapshotRestoreOnStart {
		d.fsm.words, d.fsm.saved = slices.Clone(d.store.words), len(d.store.words)
	}
	d.config.Node.Folder, d.config.Snapshots = d.disk.Folder(), d.store
	d.Raft, err = hashicorp.NewRaft(d.config, d.fsm)
	return err
}

func (d *diarist) start() *diarist {
	d.t.Helper()
	require.NoError(d.t, d.tryStart())
	return d
}

func (d *diarist) stop() {
	if d.Raft != nil {
		_ = d.Shutdown().Error() // it fails after a crash
	}
}

// restart cuts the power.
func (d *diarist) restart() {
	d.t.Helper()
	d.disk.Crash()
	d.stop()
	d.start()
	settle()
}

func (d *diarist) found() *diarist {
	require.NoError(d.t, d.BootstrapCluster(raft.Configuration{Servers: []raft.Server{d.Server}}).Error())
	settle()
	return d
}

// write applies n new words. The node takes a snapshot after every fourth.
func (d *diarist) write(n int) {
	d.t.Helper()
	for range n {
		require.NoError(d.t, d.tryWrite())
	}
}

func (d *diarist) tryWrite() error {
	word := fmt.Sprint("w", len(d.written))
	err := d.Apply([]byte(word+strings.Repeat(" ", 1<<10)), 0).Error()
	if err == nil {
		d.written = append(d.written, word)
	}
	time.Sleep(time.Second) // for the snapshot
	return err
}

// settle lets virtual time pass.
func settle() { time.Sleep(10 * time.Second) }
