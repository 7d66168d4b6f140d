package hashicorp

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// stateMachine runs a raft.FSM as an rsm.Batcher.
type stateMachine struct {
	rsm.BatchOnly
	// mu serializes the calls of fsm, and the changes of state.
	mu    sync.Mutex
	fsm   raft.FSM
	state atomic.Pointer[state]
	// Whoever takes proposal must complete its futures.
	proposal atomic.Pointer[proposal]
	// committed is the index of the last command that was passed to fsm.
	committed atomic.Uint64
	queue     queue
	// partial means that the FSM's last Restore has failed. mu guards it.
	partial bool
	// store is nil without Config.UseSnapshotStore.
	store *snapshotStore
}

// state is the replicated state beside the FSM's. It is immutable. A snapshot is
// one line with its JSON, followed by the FSM's bytes.
type state struct {
	Format int `json:"hashicorp"`
	// Index and Term are those of the last command.
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	// BaseTerm is the last term of the imported cluster. It is added to terms.
	BaseTerm uint64 `json:"base_term"`
	Names    names  `json:"names"`
	// Staged has the learners that the leader must promote.
	Staged map[machine.NodeID]bool `json:"staged,omitempty"`
	// Ahead, if not 0, exceeds Index. It is the last command that the FSM has applied
	// under an earlier node of its server, or has from Config.Snapshots. Term is then
	// that command's.
	Ahead uint64 `json:"ahead,omitempty"`
}

// A snapshot with state.Ahead has aheadFormat, because release 3 would apply
// commands twice after it.
const snapshotFormat, aheadFormat = 1, 2

// applied returns the index of the last command that the FSM has.
func (s *state) applied() uint64 { return max(s.Index, s.Ahead) }

// setApplied records that the FSM has the commands up to index.
func (s *state) setApplied(index uint64) {
	s.Format, s.Ahead = snapshotFormat, 0
	if index > s.Index {
		s.Format, s.Ahead = aheadFormat, index
	}
}

// record applies a name and its mark. It copies the maps, which earlier states share.
func (s *state) record(item markedName) {
	if s.Names.check(item.name) != nil {
		return
	}
	id := nodeID(item.name)
	s.Names = maps.Clone(s.Names)
	s.Names[id] = item.name

	staged := map[machine.NodeID]bool{}
	maps.Copy(staged, s.Staged)
	switch item.mark {
	case markStaged:
		staged[id] = true
	case markUnstaged:
		delete(staged, id)
	}
	s.Staged = staged
}

// rewind prepares for a node that receives the log from its beginning. The FSM keeps
// its state, and gets no command twice.
func (m *stateMachine) rewind() {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := *m.state.Load()
	applied := s.applied()
	s.Index = 0
	s.setApplied(applied)
	m.state.Store(&s)
}

var errPartial = errors.New("hashicorp: the FSM's Restore was interrupted: restart the server")

func newStateMachine(fsm raft.FSM) (*stateMachine, error) {
	if fsm == nil {
		return nil, errors.New("hashicorp: the FSM is nil")
	}
	if _, ok := fsm.(raft.ConfigurationStore); ok {
		return nil, errors.New("hashicorp: the FSM is a raft.ConfigurationStore, whose StoreConfiguration would never be called: use GetConfiguration instead")
	}
	m := &stateMachine{fsm: fsm, queue: queue{calls: make(chan *applyFuture, maxBatch)}}
	m.state.Store(&state{Format: snapshotFormat, Names: names{}})
	return m, nil
}

// ApplicationName keeps other applications out of the cluster and its data.
func (*stateMachine) ApplicationName() string { return "hashicorp" }

func (m *stateMachine) ApplyBatch(batch []rsm.Call) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.partial {
		return errPartial
	}
	var logs []*raft.Log
	p, own := m.proposal.Load(), -1 // the position of p's commands in logs
	next := *m.state.Load()
	for i, call := range batch {
		e, err := decodeEntry(call.Command)
		if err != nil {
			batch[i].Result = err.Error()
			continue
		}
		batch[i].Result = ""
		if p != nil && e.id == p.id {
			own = len(logs)
		}
		for _, log := range e.logs {
			if next.Index++; next.Index > next.Ahead {
				next.Term = next.BaseTerm + log.Term
				log.Index, log.Term = next.Index, next.Term
				logs = append(logs, log)
			}
		}
		for _, item := range e.names {
			next.record(item)
		}
	}
	next.setApplied(next.applied())
	m.committed.Store(next.applied())
	first, begun := m.state.Load().applied()+1, time.Now()
	responses, err := applyLogs(m.fsm, logs)
	if err != nil {
		return err
	}
	m.queue.measure(len(logs), time.Since(begun))
	m.state.Store(&next)
	if own >= 0 && m.proposal.CompareAndSwap(p, nil) {
		p.complete(first+uint64(own), responses[own:])
	}
	return nil
}

// applyLogs passes commands to fsm, and returns its responses.
func applyLogs(fsm raft.FSM, logs []*raft.Log) ([]any, error) {
	responses := make([]any, 0, len(logs))
	batching, ok := fsm.(raft.BatchingFSM)
	if !ok {
		for _, log := range logs {
			responses = append(responses, fsm.Apply(log))
		}
		return responses, nil
	}
	for batch := range slices.Chunk(logs, maxBatch) {
		some := batching.ApplyBatch(batch)
		if len(some) != len(batch) {
			return nil, fmt.Errorf("hashicorp: the FSM's ApplyBatch returned %d responses for %d logs", len(some), len(batch))
		}
		responses = append(responses, some...)
	}
	return responses, nil
}

func (m *stateMachine) Snapshot() io.WriterTo {
	var s io.WriterTo
	var err error
	if m.store != nil {
		s, err = m.snapshotThroughStore()
	} else {
		s, err = m.snapshot()
	}
	if err != nil {
		return rsm.FailedSnapshot(err)
	}
	return s
}

func (m *stateMachine) snapshot() (*snapshot, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.partial {
		return nil, errPartial
	}
	view, err := m.fsm.Snapshot()
	if err != nil {
		return nil, fmt.Errorf("hashicorp: the FSM's Snapshot failed: %w", err)
	}
	return &snapshot{m.state.Load(), view}, nil
}

func (m *stateMachine) Restore(r io.Reader) error {
	if m.store != nil {
		release := m.store.acquire()
		defer release()
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	in, s := bufio.NewReader(r), state{Names: names{}}
	line, err := in.ReadBytes('\n')
	if err != nil {
		return fmt.Errorf("hashicorp: read the snapshot's header: %w", err)
	}
	if json.Unmarshal(line, &s) != nil || s.Format != snapshotFormat && s.Format != aheadFormat || s.Names == nil {
		return fmt.Errorf("hashicorp: the snapshot begins with %.40q, expected a header of format %d", line, snapshotFormat)
	}
	if old := m.state.Load(); m.covers(&s) {
		s.Term = old.Term
		s.setApplied(old.Ahead)
	} else if err := m.restoreFSM(&s, in); err != nil {
		m.partial = true
		return fmt.Errorf("hashicorp: the FSM's Restore failed: %w", err)
	}
	m.partial = false
	m.state.Store(&s)
	_, err = io.Copy(io.Discard, in) // an FSM need not read to the end
	return err
}

// covers reports whether the FSM has all commands of a snapshot already. The caller
// holds mu, and the store's turn.
func (m *stateMachine) covers(snapshot *state) bool {
	ahead := m.state.Load().Ahead
	if m.partial || ahead == 0 {
		return false
	}
	if ahead != snapshot.applied() {
		return ahead > snapshot.applied()
	}
	// Two states with one index differ if data was loaded outside the log. The store is
	// written after the node's copy, so it wins. But a server that returns must get
	// what the leader has loaded in its absence.
	return m.store != nil && !m.store.inherited
}

func (m *stateMachine) restoreFSM(at *state, content io.Reader) error {
	if m.store != nil {
		return m.store.install(m.fsm, at, content)
	}
	return m.fsm.Restore(io.NopCloser(content))
}

// writeHeader writes the line with which a snapshot begins.
func (s *state) writeHeader(w io.Writer) (int64, error) {
	var header bytes.Buffer
	if err := json.NewEncoder(&header).Encode(s); err != nil {
		return 0, err
	}
	return header.WriteTo(w)
}

// snapshot is a raft.FSMSnapshot as a snapshot of package rsm.
type snapshot struct {
	*state
	view raft.FSMSnapshot
}

func (s *snapshot) WriteTo(w io.Writer) (int64, error) {
	size, err := s.writeHeader(w)
	if err != nil {
		return size, err
	}
	n, err := s.persist(w, fmt.Sprintf("%d-%d", s.Term, s.applied()))
	return size + n, err
}

// persist writes the FSM's bytes.
func (s *snapshot) persist(w io.Writer, id string) (int64, error) {
	out := &sink{w: w, id: id}
	err := s.view.Persist(out)
	if err == nil && out.canceled {
		err = errors.New("hashicorp: the FSM's Persist canceled the snapshot")
	}
	return out.size, cmp.Or(out.err, err) // the writer's error does not stop the node
}

func (s *snapshot) Close() error {
	s.view.Release()
	return nil
}

// sink is a raft.SnapshotSink that remembers the first error of w.
type sink struct {
	w                io.Writer
	id               string
	size             int64
	err              error
	closed, canceled bool
}

func (s *sink) Write(b []byte) (n int, _ error) {
	if s.err == nil {
		n, s.err = s.w.Write(b)
		s.size += int64(n)
	}
	return n, s.err
}

func (s *sink) ID() string { return s.id }

func (s *sink) Close() error {
	s.closed = true
	return s.err
}

// Cancel does nothing after Close, so an FSM can defer it.
func (s *sink) Cancel() error {
	s.canceled = s.canceled || !s.closed
	return nil
}
