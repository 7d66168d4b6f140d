//go:build extended

package released

// This file and services_test.go also run at each release, when its fixtures
// are written. They must use only the API of commit 20c9781.

import (
	"archive/zip"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
)

// A fixture is an archive with the data directories of a cluster.
type fixture struct {
	name  string
	start func(*env) service
	log   replicated.Log
	// compacted says that the write-ahead log begins with a summary of older
	// records. The detector writes too little for that.
	compacted bool
}

// fixtures are written by every release since 20c9781.
var fixtures = []fixture{
	{"kv-raft", startKV, replicated.Raft, true},
	{"kv-multipaxos", startKV, replicated.MultiPaxos, true},
	{"lock-raft", startLock, replicated.Raft, true},
	{"lock-multipaxos", startLock, replicated.MultiPaxos, true},
	{"cluster-raft", startCluster, replicated.Raft, true},
	{"cluster-multipaxos", startCluster, replicated.MultiPaxos, true},
	{"recovery-primary-backup", startKV, recovery.PrimaryBackup.Log(nil), true},
	{"recovery-chain", startKV, recovery.Chain.Log(nil), true},
	{"recovery-replay", startKV, recovery.Replay.Log(nil), true},
	{"recovery-consensus", startKV, recovery.Consensus.Log(nil), true},
	{"counter", startCounter, nil, true},
	{"register", startRegister, nil, true},
	{"paxoscommit", startCommit, nil, true},
	{"detector", startDetector, nil, false},
}

// A phase says where the data of a write ends up.
type phase int

const (
	inSnapshot phase = iota + 1 // covered by the fixture's snapshot
	inTail                      // only in the fixture's log
	afterOpen                   // written by the test that opens the fixture
)

func (p phase) String() string { return [...]string{"", "snapshot", "tail", "new"}[p] }

// A service is a running cluster.
type service struct {
	nodes []*replicated.Node // of all replicated logs
	write func(phase)
	pad   func() // makes the logs grow
	dump  func() // prints the state
	// check, unless it is nil, asserts what is special about the fixture. It is
	// called before the first election.
	check func()
}

// env runs services on real data directories and a simulated network. It must
// be used in virtual time (testing/synctest).
type env struct {
	*testing.T
	fixture
	release                     string // the commit that wrote the fixture
	dir                         string
	snapshotBytes, segmentBytes int64
	writing                     phase // of the fixture, 0 when it is read
	restarted                   bool  // after the writes of the phase afterOpen

	network   *transporttest.Net
	disks     map[machine.NodeID]disk.Folder // replace data directories
	stops     []func() error
	out       strings.Builder
	token     string   // of a kv.Session
	committed sync.Map // the durable state of Paxos Commit's resource managers
}

var peers = replicated.Peers{1: "node1:7000", 2: "node2:7000", 3: "node3:7000"}

func newEnv(t *testing.T, release string, f fixture) *env {
	return &env{T: t, fixture: f, release: release, dir: t.TempDir(), segmentBytes: 64 << 10, network: transporttest.NewLocal(1)}
}

// path returns the path of one of the release's files.
func (e *env) path(name string) string { return filepath.Join("testdata", e.release, name) }

func (e *env) read(name string) string { return string(must(os.ReadFile(e.path(name)))) }

func (e *env) printf(format string, args ...any) { fmt.Fprintf(&e.out, format+"\n", args...) }

// must returns a value, or panics with the error.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (e *env) config(id machine.NodeID) replicated.Config {
	name := fmt.Sprint("node", id)
	return replicated.Config{
		ID: id, Dir: filepath.Join(e.dir, name), Peers: peers, Log: e.log, Network: e.network.Host(name),
		SnapshotBytes: e.snapshotBytes, SegmentBytes: e.segmentBytes, Folder: e.disks[id],
	}
}

func (e *env) host(id machine.NodeID) *host.Host {
	c := e.config(id)
	h := must(host.Open(host.Config{
		ID: id, Cluster: "released", Dir: c.Dir, Listen: peers[id], Peers: peers, Network: c.Network, SegmentBytes: c.SegmentBytes,
	}))
	e.stops = append(e.stops, func() error {
		_ = h.Close() // the writer of Paxos Commit makes hosts fail
		return nil
	})
	return h
}

// run starts the service, calls f, and stops the service. A panic of must fails
// only this test.
func (e *env) run(f func(service)) {
	defer func() {
		if cause := recover(); cause != nil {
			e.Errorf("%v\n%s", cause, debug.Stack())
		}
		for _, stop := range slices.Backward(e.stops) {
			assert.NoError(e, stop()) //nolint:testifylint // the other nodes must stop too
		}
		e.stops = nil
		if e.Failed() {
			e.FailNow()
		}
	}()
	f(e.start(e))
}

// settle lets all nodes catch up.
func settle() { time.Sleep(5 * time.Second) }

func (e *env) unpack(file string) {
	archive, err := zip.OpenReader(file)
	require.NoError(e, err)
	require.NoError(e, os.CopyFS(e.dir, archive))
	require.NoError(e, archive.Close())
}

// open unpacks the fixture, and checks that it has snapshots and log tails.
// It returns the transcript.
func (e *env) open() string {
	e.unpack(e.path(e.name + ".zip"))
	e.token = strings.TrimSpace(e.read("session.token"))
	for _, id := range peers.IDs() {
		segments := e.segments(id)
		require.NotEmpty(e, segments)
		if e.name == "paxoscommit" && id == 3 {
			continue // it stopped after the first write
		}
		require.Equal(e, e.compacted, filepath.Base(segments[0]) != "00000001.wal", "the log of node %d is compacted", id)
	}
	return e.transcript(func(s replicated.Status) {
		require.Positive(e, s.Snapshot, "node %d has a snapshot", s.ID)
		require.Greater(e, s.Last, s.Snapshot, "node %d has a log tail", s.ID)
	})
}

func (e *env) segments(id machine.NodeID) []string {
	return must(filepath.Glob(filepath.Join(e.config(id).Dir, "log", "*.wal")))
}

// openBackup restores the backup, and returns the transcript.
func (e *env) openBackup() string {
	backup := e.read("kv.backup")
	info := must(replicated.CheckBackup(strings.NewReader(backup)))
	e.printf("backup of %s, group %d, index %d, term %d, origin %s", info.Cluster, info.Group, info.Index, info.Term, info.Origin)
	for _, id := range peers.IDs() {
		require.NoError(e, replicated.Restore(e.config(id), strings.NewReader(backup)))
	}
	return e.transcript(func(s replicated.Status) { require.Equal(e, info.Index, s.Snapshot) })
}

// transcript prints the state, writes more, restarts, and prints the state
// again. It calls check for each replicated log before the first election.
func (e *env) transcript(check func(replicated.Status)) string {
	time.Sleep(10 * time.Minute) // virtual clocks start at the same time in each run
	e.run(func(s service) {
		for _, n := range s.nodes {
			check(must(n.Status()))
		}
		if s.check != nil {
			s.check()
		}
		settle()
		e.printf("# opened")
		s.dump()
		e.printf("# write")
		s.write(afterOpen)
		settle()
	})
	e.restarted = true
	e.run(func(s service) {
		settle()
		e.printf("# restarted")
		s.dump()
	})
	return e.out.String()
}
