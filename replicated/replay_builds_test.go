package replicated_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/unblock"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// The command of a job queue in its first build, and in later ones.
type (
	firstJob struct {
		Name  string
		Trace int `json:",omitzero"`
	}
	jobWithoutTrace struct{ Name string }
	jobWithSpan     struct {
		Name string
		Span int
	}
	jobWithTextTrace struct{ Name, Trace string }
)

// jobCounter is what all builds of the queue have in common.
type jobCounter interface {
	rsm.StateMachine
	count() int
}

// jobQueue counts the jobs that commands of type C submit.
type jobQueue[C any] struct {
	typed replicated.Typed[C, int]
	// offset is added to each result.
	offset int
	jobs   int
}

func (q *jobQueue[C]) Apply(_ uint64, command string) string {
	return q.typed.Apply(command, func(C) (int, error) {
		q.jobs++
		return q.jobs + q.offset, nil
	})
}

func (q *jobQueue[C]) Snapshot() io.WriterTo { return strings.NewReader(strconv.Itoa(q.jobs)) }

func (q *jobQueue[C]) Restore(r io.Reader) error {
	_, err := fmt.Fscan(r, &q.jobs)
	return err
}

func (q *jobQueue[C]) count() int { return q.jobs }

// jobTable is the committed content of a database.
type jobTable struct {
	jobs    int
	records map[uint32]string
}

// storedQueue is a jobQueue with a database.
type storedQueue[C any] struct {
	jobQueue[C]
	table *jobTable
}

func openQueue[C any](table *jobTable) *storedQueue[C] {
	return &storedQueue[C]{jobQueue: jobQueue[C]{jobs: table.jobs}, table: table}
}

func (q *storedQueue[C]) ApplyBatch(batch []rsm.Call) error {
	return q.typed.ApplyBatch(batch, func(uint64, C) (int, error) {
		q.jobs++
		return q.jobs, nil
	})
}

func (q *storedQueue[C]) Commit(records []rsm.Record) error {
	q.table.jobs = q.jobs
	for _, r := range records {
		q.table.records[r.Key] = r.Value
	}
	return nil
}

func (q *storedQueue[C]) Record(key uint32) (string, error) { return q.table.records[key], nil }
func (q *storedQueue[C]) Sync() error                       { return nil }

// lockedText collects the log of several nodes.
type lockedText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lockedText) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *lockedText) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// builds is a cluster in virtual time whose nodes can start with any build.
type builds struct {
	t       *testing.T
	network *transporttest.Net
	founded replicated.Peers
	disks   map[machine.NodeID]*disktest.Disk
	nodes   map[machine.NodeID]*replicated.Node
	apps    map[machine.NodeID]jobCounter
	log     lockedText
	// config has the settings of the next start, and strategy replaces its Log.
	config   replicated.Config
	strategy recovery.Strategy
}

func withBuilds(t *testing.T, size int, f func(*testing.T, *builds)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		b := &builds{
			t:       t,
			network: transporttest.NewLocal(1),
			founded: replicated.Peers{},
			disks:   map[machine.NodeID]*disktest.Disk{},
			nodes:   map[machine.NodeID]*replicated.Node{},
			apps:    map[machine.NodeID]jobCounter{},
		}
		for id := range machine.NodeID(size) {
			b.founded[id+1] = buildsAddress(id + 1)
		}
		defer b.stopAll()
		f(t, b)
	})
}

func buildsHost(id machine.NodeID) string    { return fmt.Sprint("n", id) }
func buildsAddress(id machine.NodeID) string { return buildsHost(id) + ":1" }

func (b *builds) ctx() context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	b.t.Cleanup(cancel)
	return ctx
}

// configOf returns the configuration of a node's next start. One that is no founder joins.
func (b *builds) configOf(id machine.NodeID) replicated.Config {
	if b.disks[id] == nil {
		b.disks[id] = disktest.New(uint64(id))
	}
	c := b.config
	c.ID = id
	c.Peers = maps.Clone(b.founded)
	c.Join = c.Peers[id] == ""
	c.Peers[id] = buildsAddress(id)
	c.SegmentBytes = 1 << 16
	c.Logger = slog.New(slog.NewTextHandler(&b.log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	c.Folder = b.disks[id].Folder()
	c.Network = b.network.Host(buildsHost(id))
	return c
}

func (b *builds) start(id machine.NodeID, app jobCounter) *replicated.Node {
	b.t.Helper()
	c := b.configOf(id)
	var n *replicated.Node
	var err error
	if b.strategy == "" {
		n, err = replicated.Start(b.ctx(), app, c)
	} else {
		n, err = recovery.Start(b.ctx(), b.strategy, app, c)
	}
	require.NoError(b.t, err)
	b.nodes[id] = n
	b.apps[id] = app
	return n
}

// startAllWith starts each founder with a queue for commands of type C.
func startAllWith[C any](b *builds) {
	b.t.Helper()
	for _, id := range b.founded.IDs() {
		b.start(id, new(jobQueue[C]))
	}
}

func (b *builds) stop(id machine.NodeID) {
	_ = b.nodes[id].Close(b.ctx()) // it returns the error of a node that has refused
	delete(b.nodes, id)
}

func (b *builds) stopAll() {
	for id := range b.nodes {
		b.stop(id)
	}
}

// killAll ends all processes at one instant. end is Kill or Crash of a disk.
func (b *builds) killAll(end func(*disktest.Disk)) {
	for id := range b.nodes {
		b.network.Crash(buildsHost(id))
		end(b.disks[id])
	}
	b.stopAll()
}

// forget makes a directory like that of release 234cdcbd.
func (b *builds) forget(id machine.NodeID) {
	b.t.Helper()
	dir, err := b.disks[id].Folder().Sub("blobs-1")
	require.NoError(b.t, err)
	require.NoError(b.t, dir.Remove("RESULTS"))
}

// stopsInReplay checks that a node serves no read, and stops because of another result.
func (b *builds) stopsInReplay(id machine.NodeID) error {
	b.t.Helper()
	n := b.nodes[id]
	require.Error(b.t, n.Read(b.ctx(), func() { b.t.Errorf("node %d serves a read", id) }))
	err := n.Wait(b.ctx())
	require.ErrorIs(b.t, err, replicated.ErrReplayDiffers, "node %d", id)
	return err
}

// acceptReplay is "tenet node unblock --dir DIR replay".
func (b *builds) acceptReplay(id machine.NodeID) {
	b.t.Helper()
	config := unblock.Config{Folder: b.disks[id].Folder(), Confirm: func(string) error { return nil }}
	require.NoError(b.t, unblock.Run(b.ctx(), config, "replay"))
}

func (b *builds) restartAccepting(id machine.NodeID, app jobCounter) {
	b.t.Helper()
	b.stop(id)
	b.acceptReplay(id)
	b.start(id, app)
}

// submit has jobs of the first build acknowledged, and waits until all is quiet.
func (b *builds) submit(at machine.NodeID, jobs int) {
	b.t.Helper()
	for range jobs {
		_, err := replicated.Typed[firstJob, int]{}.Do(b.ctx(), b.nodes[at], firstJob{Name: "mail", Trace: 7})
		require.NoError(b.t, err)
	}
	synctest.Wait()
}

// submitGarbage sends a command that no build can decode.
func (b *builds) submitGarbage(at machine.NodeID) {
	b.t.Helper()
	_, err := replicated.Typed[string, int]{}.Do(b.ctx(), b.nodes[at], "garbage")
	require.ErrorIs(b.t, err, replicated.ErrUndecodable)
}

// leader waits for one.
func (b *builds) leader() machine.NodeID {
	b.t.Helper()
	for _, n := range b.nodes {
		require.NoError(b.t, n.Read(b.ctx(), func() {}))
		leader, _ := n.Leader()
		return leader
	}
	return 0
}

// serves checks that a node becomes ready with all jobs, and returns its status.
func (b *builds) serves(id machine.NodeID, jobs int) replicated.Status {
	b.t.Helper()
	n := b.nodes[id]
	found := 0
	require.NoError(b.t, n.Read(b.ctx(), func() { found = b.apps[id].count() }), "node %d", id)
	require.Equal(b.t, jobs, found, "jobs of node %d", id)
	require.NoError(b.t, n.Ready(b.ctx()), "node %d", id)
	s, err := n.Status()
	require.NoError(b.t, err)
	return s
}

// allServe checks that each node has all jobs, and nothing to report about its replay.
func (b *builds) allServe(jobs int) {
	b.t.Helper()
	for id := range b.nodes {
		s := b.serves(id, jobs)
		require.Zero(b.t, s.ReplayDiffers, "node %d", id)
		require.Zero(b.t, s.Skipped, "node %d", id)
	}
}

// noneServes checks that no node serves a read, also after a while.
func (b *builds) noneServes() {
	b.t.Helper()
	time.Sleep(time.Minute) // virtual
	for id, n := range b.nodes {
		require.Error(b.t, n.Read(b.ctx(), func() { b.t.Errorf("node %d serves a read", id) }))
		_ = n.Compact() // if it took effect, the earlier build would lack jobs
	}
}

// refuses checks that a node neither serves nor compacts, and that it stops.
func (b *builds) refuses(id machine.NodeID) *replicated.UndecodableError {
	b.t.Helper()
	n := b.nodes[id]
	require.Error(b.t, n.Read(b.ctx(), func() { b.t.Errorf("node %d serves a read", id) }))
	require.Error(b.t, n.Ready(b.ctx()))
	_ = n.Compact() // if it took effect, the earlier build would lack jobs
	var refusal *replicated.UndecodableError
	require.ErrorAs(b.t, n.Wait(b.ctx()), &refusal, "node %d", id)
	return refusal
}
