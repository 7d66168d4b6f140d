package hashicorp_test

import (
	"fmt"
	"io"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// trapped is a server whose FSM has one method that panics or blocks.
type trapped struct {
	*hashicorp.Raft
	t      *testing.T
	config hashicorp.Config
	armed  atomic.Value // the method's name
	// released is nil if the method panics.
	released chan struct{}
}

func (s *trapped) pass(method string) {
	if s.armed.Load() != method {
		return
	}
	if s.released == nil {
		panic("boom")
	}
	<-s.released
}

type trappedFSM struct{ server *trapped }

func (f trappedFSM) Apply(*raft.Log) any                 { f.server.pass("Apply"); return nil }
func (f trappedFSM) Snapshot() (raft.FSMSnapshot, error) { f.server.pass("Snapshot"); return f, nil }
func (f trappedFSM) Restore(io.ReadCloser) error         { f.server.pass("Restore"); return nil }
func (f trappedFSM) Persist(raft.SnapshotSink) error     { f.server.pass("Persist"); return nil }
func (f trappedFSM) Release()                            { f.server.pass("Release") }

func (s *trapped) start() (err error) {
	s.Raft, err = hashicorp.NewRaft(s.config, trappedFSM{s})
	return err
}

func (s *trapped) apply() error    { return s.Apply([]byte("command"), 0).Error() }
func (s *trapped) snapshot() error { return s.Snapshot().Error() }
func (s *trapped) backup() error   { return s.Node().Backup(s.t.Context(), io.Discard) }
func (s *trapped) compact() error  { return s.Node().Compact() }

func (s *trapped) restart() error {
	require.NoError(s.t, s.compact())
	require.NoError(s.t, s.Shutdown().Error())
	return s.start()
}

// withTrap runs a test with a leader that has applied a command.
func withTrap(t *testing.T, blocks bool, test func(*testing.T, *trapped)) {
	sched.PollLocks.Store(true)
	t.Cleanup(func() { sched.PollLocks.Store(false) })
	synctest.Test(t, func(t *testing.T) {
		s := &trapped{t: t, config: hashicorp.Config{LocalID: "a", Servers: []raft.Server{named("a")}, Node: replicated.Config{
			Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("a"), SegmentBytes: 64 << 10, Logger: slog.New(slog.DiscardHandler),
		}}}
		if blocks {
			s.released = make(chan struct{})
		}
		require.NoError(t, s.start())
		require.True(t, <-s.LeaderCh())
		require.NoError(t, s.apply())
		synctest.Wait()
		test(t, s)
	})
}

// TestCallbacks backs the comments of NewRaft and NewObserver.
func TestCallbacks(t *testing.T) {
	for name, c := range map[string]struct {
		method  string
		trigger func(*trapped) error
		// panicked is a part of the trigger's error, or "" if it succeeds.
		panicked string
		stops    bool
		// blocked is the name in the node's problems, or "" if only the trigger waits.
		blocked string
	}{
		"Apply":                     {method: "Apply", trigger: (*trapped).apply, stops: true, blocked: "ApplyBatch"},
		"Restore":                   {method: "Restore", trigger: (*trapped).restart, panicked: "Restore panicked: boom"},
		"Snapshot for the node":     {method: "Snapshot", trigger: (*trapped).compact, panicked: "Snapshot panicked: boom", blocked: "Snapshot"},
		"Persist for the node":      {method: "Persist", trigger: (*trapped).backup, panicked: "WriteTo panicked: boom", blocked: "WriteTo"},
		"Release for the node":      {method: "Release", trigger: (*trapped).compact, blocked: "Close of a snapshot"},
		"Snapshot in Raft.Snapshot": {method: "Snapshot", trigger: (*trapped).snapshot, panicked: "panicked: boom"},
		"Persist in Raft.Snapshot":  {method: "Persist", trigger: (*trapped).snapshot, panicked: "Persist panicked: boom"},
		"Release in Raft.Snapshot":  {method: "Release", trigger: (*trapped).snapshot, panicked: "panicked: boom"},
	} {
		t.Run(name+" panics", func(t *testing.T) {
			withTrap(t, false, func(t *testing.T, s *trapped) {
				s.armed.Store(c.method)
				err := c.trigger(s)
				switch {
				case c.stops:
					require.Error(t, err)
					require.ErrorAs(t, s.Shutdown().Error(), new(*replicated.PanicError))
					return
				case c.panicked == "":
					require.NoError(t, err)
				default:
					require.ErrorContains(t, err, c.panicked)
				}
				s.armed.Store("")
				if s.Raft == nil {
					require.NoError(t, s.start())
					require.True(t, <-s.LeaderCh())
				}
				require.NoError(t, s.apply())
				require.NoError(t, s.snapshot())
				require.NoError(t, s.Shutdown().Error())
			})
		})
		t.Run(name+" blocks", func(t *testing.T) {
			withTrap(t, true, func(t *testing.T, s *trapped) {
				s.armed.Store(c.method)
				returned := make(chan error, 1)
				go func() { returned <- c.trigger(s) }()
				time.Sleep(70 * time.Second)
				assert.Empty(t, returned)
				if c.blocked != "" {
					status, err := s.Node().Status()
					require.NoError(t, err)
					assert.Contains(t, fmt.Sprint(status.Problems()), "the application's "+c.blocked+" has not returned")
				}
				close(s.released)
				require.NoError(t, <-returned)
				require.NoError(t, s.Shutdown().Error())
			})
		})
	}
}

func TestShutdownNamesABlockedApply(t *testing.T) {
	withTrap(t, true, func(t *testing.T, s *trapped) {
		defer close(s.released)
		s.armed.Store("Apply")
		s.Apply([]byte("command"), 0)
		time.Sleep(time.Second)
		require.ErrorContains(t, s.Shutdown().Error(), "the application's ApplyBatch has not returned")
	})
}

// observe registers an observer whose filter is trapped. Shutdown calls that filter.
func (s *trapped) observe() *hashicorp.Observer {
	s.armed.Store("filter")
	o := hashicorp.NewObserver(make(chan raft.Observation, 10), false, func(*raft.Observation) bool {
		s.pass("filter")
		return true
	})
	s.RegisterObserver(o)
	return o
}

func TestFilterOfAnObserver(t *testing.T) {
	withTrap(t, false, func(t *testing.T, s *trapped) {
		o := s.observe()
		require.NoError(t, s.Shutdown().Error())
		assert.NotZero(t, o.GetNumDropped())
	})
	withTrap(t, true, func(t *testing.T, s *trapped) {
		s.observe()
		stopped := make(chan error, 1)
		go func() { stopped <- s.Shutdown().Error() }()
		time.Sleep(time.Minute)
		assert.Empty(t, stopped)
		close(s.released)
		require.NoError(t, <-stopped)
	})
}
