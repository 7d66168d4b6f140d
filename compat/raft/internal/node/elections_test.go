package node_test

import (
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft/internal/driver"
	"github.com/tenet-go/tenet/compat/raft/internal/entry"
	"github.com/tenet-go/tenet/compat/raft/internal/node"
	"github.com/tenet-go/tenet/compat/raft/internal/storage"
)

// These tests replay counterexamples of the specs in spec/compat on real nodes.

// story runs nodes on one goroutine, with a virtual clock. A call reaches its
// receiver at once, unless that is not running.
type story struct {
	t       *testing.T
	now     time.Time
	stores  map[raft.ServerID]storage.Stores
	running map[raft.ServerID]*actor
}

type actor struct {
	node   *node.Node
	jobs   []driver.Job
	status node.Status
}

var storyServers = []raft.ServerID{"a", "b", "c"}

func newStory(t *testing.T) *story {
	s := &story{t: t, now: time.Unix(1, 0), stores: map[raft.ServerID]storage.Stores{}, running: map[raft.ServerID]*actor{}}
	for _, id := range storyServers {
		logs := raft.NewInmemStore()
		_, transport := raft.NewInmemTransport(raft.ServerAddress(id))
		s.stores[id] = storage.Stores{Logs: logs, Stable: logs, Snapshots: raft.NewInmemSnapshotStore(), Transport: storyTransport{transport, s}}
	}
	return s
}

// give stores a term and logs, from index 1 on.
func (s *story) give(id raft.ServerID, term uint64, logs ...raft.Log) {
	stores := s.stores[id]
	require.NoError(s.t, stores.Stable.SetUint64([]byte("CurrentTerm"), term))
	require.NoError(s.t, stores.Stable.SetUint64([]byte("LastVoteTerm"), term))
	for i, log := range logs {
		log.Index = uint64(i + 1)
		require.NoError(s.t, stores.Logs.StoreLog(&log))
	}
}

func (s *story) start(id raft.ServerID, seed uint64) *actor {
	config := raft.DefaultConfig()
	config.LocalID = id
	config.MaxAppendEntries = 1 // so that large logs travel one at a time
	a := new(actor)
	var err error
	a.node, err = node.Start(node.Env{
		Config:    *config,
		FSM:       new(raft.MockFSM),
		Stores:    s.stores[id],
		Transport: s.stores[id].Transport,
		Logger:    hclog.NewNullLogger(),
		Now:       func() time.Time { return s.now },
		Rand:      rand.New(rand.NewPCG(seed, uint64(id[0]))),
		Go:        func(job driver.Job) { a.jobs = append(a.jobs, job) },
		GoFSM:     func(job driver.Job) { a.jobs = append(a.jobs, job) },
		Publish:   func(status node.Status) { a.status = status },
		Observe:   func(any) {},
	})
	require.NoError(s.t, err)
	s.running[id] = a
	return a
}

// step runs one job, and reports whether there was one.
func (a *actor) step() bool {
	a.node.Settle()
	if len(a.jobs) == 0 {
		return false
	}
	job := a.jobs[0]
	a.jobs = a.jobs[1:]
	job()()
	return true
}

// runUntil reports whether a condition came to hold within 20 s.
func (s *story) runUntil(holds func() bool) bool {
	for range 1000 {
		s.now = s.now.Add(20 * time.Millisecond)
		for _, id := range storyServers {
			for a := s.running[id]; a != nil && a.step(); {
				if holds() {
					return true
				}
			}
		}
	}
	return holds()
}

func (a *actor) leads() bool { return a.status.State == raft.Leader }

type storyTransport struct {
	raft.Transport
	story *story
}

func callInStory[Response any](s *story, id raft.ServerID, rpc raft.RPC, response *Response) error {
	receiver := s.running[id]
	if receiver == nil {
		return raft.ErrTransportShutdown
	}
	responses := make(chan raft.RPCResponse, 1)
	rpc.RespChan = responses
	receiver.node.Receive(rpc)
	for len(responses) == 0 && receiver.step() {
	}
	require.Len(s.t, responses, 1)
	r := <-responses
	*response = *r.Response.(*Response)
	return r.Error
}

func (t storyTransport) RequestVote(id raft.ServerID, _ raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return callInStory(t.story, id, raft.RPC{Command: request}, response)
}

func (t storyTransport) AppendEntries(id raft.ServerID, _ raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	return callInStory(t.story, id, raft.RPC{Command: request}, response)
}

func (t storyTransport) InstallSnapshot(id raft.ServerID, _ raft.ServerAddress, request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, data io.Reader) error {
	return callInStory(t.story, id, raft.RPC{Command: request, Reader: data}, response)
}

func votersNamed(names string) (c raft.Configuration) {
	for name := range strings.FieldsSeq(names) {
		c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
	}
	return c
}

func votersLog(names string) raft.Log {
	return raft.Log{Type: raft.LogConfiguration, Term: 1, Data: raft.EncodeConfiguration(votersNamed(names))}
}

func inTerm(term uint64, log raft.Log) raft.Log {
	log.Term = term
	return log
}

// Server a has appended a seal in term 2, and committed it with c in term 4. It
// has saved the backup. Server b has led term 3, and lacks the seal.
func sealedStory(t *testing.T) (s *story, backupIndex uint64) {
	s = newStory(t)
	noop := raft.Log{Type: raft.LogNoop}
	const backup = "\x90" // an empty list for raft.MockFSM
	seal := entry.Seal{Start: 2, Size: uint64(len(backup))}
	logs := []raft.Log{votersLog("a b c"), inTerm(2, entry.Start()), inTerm(2, entry.Chunk([]byte(backup))), inTerm(2, seal.Log()), inTerm(4, noop)}
	s.give("a", 4, logs...)
	s.give("b", 3, logs[0], logs[1], logs[2], inTerm(3, noop))
	s.give("c", 4, logs...)
	saved, err := s.stores["a"].SaveBackup(4, raft.SnapshotMeta{Configuration: votersNamed("a b c"), ConfigurationIndex: 1})
	require.NoError(t, err)
	return s, saved.Index
}

func TestAServerWithTheBackupLeadsWhateverTheOthersLastTerm(t *testing.T) {
	for name, other := range map[string]raft.ServerID{"the other lacks the seal": "b", "the other has a void entry": "c"} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(8) {
				s, backupIndex := sealedStory(t)
				seeded := s.start("a", seed)
				unseeded := s.start(other, seed)
				require.True(t, s.runUntil(func() bool { return seeded.leads() || unseeded.leads() }))
				require.False(t, unseeded.leads())
				require.True(t, s.runUntil(func() bool { return unseeded.node.Applied() > backupIndex }))
			}
		})
	}
}

// Servers a and b have removed c, which does not know. Then b has lost its stores.
func pairStory(t *testing.T) *story {
	s := newStory(t)
	// Each command fills a message, so that b gets the log in parts.
	command := raft.Log{Term: 1, Data: make([]byte, raft.SuggestedMaxDataSize)}
	s.give("a", 1, votersLog("a b c"), command, command, votersLog("a b"), command)
	s.give("c", 1, votersLog("a b c"), command)
	return s
}

func TestOneOfTwoVotersIgnoresARemovedServerUntilItHasTheLog(t *testing.T) {
	for name, logs := range map[string]uint64{"after its vote": 0, "with a part of the log": 2} {
		t.Run(name, func(t *testing.T) {
			s := pairStory(t)
			a := s.start("a", 0)
			b := s.start("b", 0)
			require.True(t, s.runUntil(func() bool {
				last, err := s.stores["b"].Logs.LastIndex()
				return err == nil && a.leads() && last >= logs
			}))
			last, err := s.stores["b"].Logs.LastIndex()
			require.NoError(t, err)
			require.Less(t, last, uint64(4), "b must not know of the removal")

			delete(s.running, "a")
			c := s.start("c", 0)
			require.False(t, s.runUntil(func() bool { return b.leads() || c.leads() }), "a leader lacks committed logs")

			// A restart of either server does not keep the pair from going on.
			s.start("a", 1)
			b = s.start("b", 1)
			require.True(t, s.runUntil(func() bool { return b.node.Applied() > 5 }))
			loaded, err := s.stores["b"].Stable.GetUint64([]byte("TenetRepair"))
			require.NoError(t, err)
			require.Zero(t, loaded, "the repair has ended")
		})
	}
}

func TestALeaderOfTwoRefillsAVoterThatHasLostAcknowledgedLogs(t *testing.T) {
	s := pairStory(t)
	s.start("a", 0)
	b := s.start("b", 0)
	require.True(t, s.runUntil(func() bool { return b.node.Applied() > 5 }))

	stores := s.stores["b"]
	empty := raft.NewInmemStore()
	stores.Logs = empty
	stores.Stable = empty
	s.stores["b"] = stores
	b = s.start("b", 1)
	require.True(t, s.runUntil(func() bool { return b.node.Applied() > 5 }))
}
