package hashicorp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/callback"
)

// With Config.UseSnapshotStore, the FSM writes only to the application's store, and
// restores only from it. The node's own snapshot is a copy of what the store
// returns, so the node and its log are complete without the store.
//
// The two are not written atomically, and need not be. Each is the result of
// committed commands, so a restart takes the later one:
//
//   - If the store is ahead, state.Ahead skips the commands that it covers.
//   - If the node is ahead, Restore writes the node's snapshot to the store.

// busyTimeout is how long a store may refuse to open a snapshot that it has just
// accepted. One that merges incremental snapshots is locked meanwhile.
const busyTimeout = time.Minute

// drainTimeout is how long Shutdown waits for a snapshot. The node waits as long for
// other calls of the application.
const drainTimeout = 10 * time.Second

const emptyStoreRemedy = "give the server an empty store, or correct the paths"

// snapshotStore is Config.Snapshots, as the node's store.
type snapshotStore struct {
	raft.SnapshotStore
	running       context.Context
	configuration func() raft.Configuration
	// loaded means that loadStore has succeeded. Only NewRaft and the goroutine of
	// Raft.run use it.
	loaded bool

	// turn is full from FSM.Snapshot until Release, and during a restore, because an
	// incremental snapshot builds on the store's latest one. It is taken before
	// stateMachine.mu, and guards the other fields.
	turn chan struct{}
	// owner is the current node, or the writer of the latest snapshot while there is none.
	owner owner
	// inherited means that the FSM's state may be from an earlier node of this server.
	inherited bool
	// latest is the index of the store's latest snapshot. It can stand for the FSM at
	// that index only if reusable is set.
	latest   uint64
	reusable bool
}

// acquire takes the turn.
func (s *snapshotStore) acquire() (release func()) {
	s.turn <- struct{}{}
	return func() { <-s.turn }
}

// latestOf returns the latest snapshot of a store, or nil.
func latestOf(store raft.SnapshotStore) (*raft.SnapshotMeta, error) {
	all, err := store.List()
	if err != nil {
		return nil, fmt.Errorf("hashicorp: list the snapshots of Config.Snapshots: %w", err)
	}
	if len(all) == 0 {
		return nil, nil
	}
	return all[0], nil
}

// checkEmptyStore is for a data directory without a log. A new log would reuse the
// indexes of the stored snapshots, and its commands would be skipped.
func (c Config) checkEmptyStore() error {
	if !c.UseSnapshotStore {
		return nil
	}
	meta, err := latestOf(c.Snapshots)
	if err != nil || meta == nil {
		return err
	}
	return fmt.Errorf("hashicorp: Config.Snapshots has the snapshot %s, but the data directory has no log: %s",
		meta.ID, emptyStoreRemedy)
}

// adoptStore prepares the store and the FSM for a node with this identity.
func (r *Raft) adoptStore(id host.Identity) error {
	s := r.machine.store
	if s == nil {
		return nil
	}
	meta, err := latestOf(s)
	if err != nil {
		return err
	}
	own := ownerOf(id)
	var writer owner
	if meta != nil {
		writer = decodeOwner(meta.ConfigurationIndex)
		if !writer.isOfCluster(id) {
			return fmt.Errorf("hashicorp: the snapshot %s of Config.Snapshots is of another cluster, "+
				"or was taken without UseSnapshotStore, or before a restore or a recovery: %s", meta.ID, emptyStoreRemedy)
		}
		// isOfCluster accepts two hashes. The build that wrote this one may accept no
		// other, and must still start after a rollback.
		own.cluster = writer.cluster
		// Only a server that has returned has had an earlier data directory.
		returned := id.Node != nodeID(r.config.LocalID)
		if writer.directory != own.directory && !returned {
			return fmt.Errorf("hashicorp: the snapshot %s of Config.Snapshots belongs to another data directory: %s",
				meta.ID, emptyStoreRemedy)
		}
	}
	if err := r.loadStore(); err != nil {
		return err
	}
	release := s.acquire()
	defer release()
	s.owner = own
	s.inherited = writer != own
	return nil
}

// loadStore begins from the store's latest snapshot. Later calls do nothing, because
// the FSM keeps its state when the server gets another node.
func (r *Raft) loadStore() error {
	m, s := r.machine, r.machine.store
	if s == nil || s.loaded {
		return nil
	}
	release := s.acquire()
	defer release()
	meta, err := latestOf(s)
	if err != nil {
		return err
	}
	if meta == nil {
		s.loaded = true
		return nil
	}
	if !r.config.NoSnapshotRestoreOnStart {
		if err := s.restoreAtStart(m.fsm, meta.ID); err != nil {
			// An older snapshot may lack what the application has loaded outside the log.
			return fmt.Errorf("hashicorp: restore the snapshot %s of Config.Snapshots: %w; "+
				"with an empty store, the server starts from the node's own snapshot and log", meta.ID, err)
		}
	}
	m.state.Store(&state{Format: snapshotFormat, Index: meta.Index, Term: meta.Term, Names: names{}})
	s.owner = decodeOwner(meta.ConfigurationIndex)
	s.latest = meta.Index
	s.reusable = true
	s.loaded = true
	return nil
}

func (s *snapshotStore) restoreAtStart(fsm raft.FSM, id string) error {
	_, in, err := s.Open(id)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // the FSM may have closed it
	return callback.Run("FSM.Restore", func() error { return fsm.Restore(in) })
}

// write adds a snapshot to the store, and returns its ID. The caller has the turn.
func (s *snapshotStore) write(at *state, persist func(raft.SnapshotSink) error) (id string, err error) {
	s.reusable = false // a store may list a snapshot that has failed
	writer := s.owner
	if s.inherited && at.Ahead != 0 {
		// The node has not caught up, so this is still the state of an earlier node.
		writer.directory = 0
	}
	_, addresses := raft.NewInmemTransport("") // Create needs one to encode addresses
	out, err := s.Create(raft.SnapshotVersionMax, at.applied(), at.Term, s.configuration(), writer.encode(), addresses)
	if err != nil {
		return "", fmt.Errorf("hashicorp: create a snapshot in Config.Snapshots: %w", err)
	}
	// The sink must be canceled after a panic too.
	if err := callback.Run("FSMSnapshot.Persist", func() error { return persist(out) }); err != nil {
		return "", errors.Join(err, out.Cancel())
	}
	if err := out.Close(); err != nil {
		return "", fmt.Errorf("hashicorp: close a snapshot of Config.Snapshots: %w", err)
	}
	s.latest = at.applied()
	s.reusable = true
	return out.ID(), nil
}

// openLatest opens the snapshot that was written last, and returns its size. The
// caller has the turn.
func (s *snapshotStore) openLatest() (io.ReadCloser, int64, error) {
	deadline := time.Now().Add(busyTimeout)
	for {
		in, size, err := s.tryToOpenLatest()
		if err == nil {
			return in, size, nil
		}
		if errors.Is(err, errNotListed) || time.Now().After(deadline) || !pause(s.running, retryInterval) {
			s.reusable = false // the next snapshot must not depend on this one
			return nil, 0, fmt.Errorf("hashicorp: open the snapshot of index %d in Config.Snapshots: %w", s.latest, err)
		}
	}
}

var errNotListed = errors.New("the store does not list it as its latest")

func (s *snapshotStore) tryToOpenLatest() (io.ReadCloser, int64, error) {
	// The sink's ID is of no use, because a store may rename the snapshots that it merges.
	meta, err := latestOf(s)
	if err != nil {
		return nil, 0, err
	}
	if meta == nil || meta.Index != s.latest {
		return nil, 0, errNotListed
	}
	meta, in, err := s.Open(meta.ID)
	if err != nil {
		return nil, 0, err
	}
	return in, meta.Size, nil
}

// install passes the FSM's part of a snapshot of the node through the store to fsm.
// The caller has the turn.
func (s *snapshotStore) install(fsm raft.FSM, at *state, content io.Reader) error {
	s.inherited = false
	_, err := s.write(at, func(out raft.SnapshotSink) error {
		_, err := io.Copy(out, content)
		return err
	})
	if err != nil {
		return err
	}
	in, _, err := s.openLatest()
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // the FSM may have closed it
	return fsm.Restore(in)
}

// takeIntoStore writes a snapshot to the store alone, and returns its ID.
func (m *stateMachine) takeIntoStore() (id string, err error) {
	release := m.store.acquire()
	defer release()
	if m.store.running.Err() != nil { // the application may have closed its store
		return "", raft.ErrRaftShutdown
	}
	s, err := m.snapshot()
	if err != nil {
		return "", err
	}
	defer s.view.Release()
	return m.store.write(s.state, s.view.Persist)
}

// drain waits for the snapshot in progress, so that the application can close its
// store after Shutdown.
func (s *snapshotStore) drain() error {
	select {
	case s.turn <- struct{}{}:
		<-s.turn
		return nil
	case <-time.After(drainTimeout):
		return fmt.Errorf("hashicorp: a snapshot has not ended within %v, so Config.Snapshots is still in use", drainTimeout)
	}
}

// outdate makes the next snapshot call the FSM, even if that has applied no command
// since the last one.
func (s *snapshotStore) outdate() {
	release := s.acquire()
	defer release()
	s.reusable = false
}

// storedSnapshot is a snapshot of package rsm whose content is from the store.
type storedSnapshot struct {
	*state
	// opening sets content and size. It holds the store's turn, and runs in its own
	// goroutine: otherwise a backup whose writer stalls would hold up the node's next
	// snapshot, and all commands with it.
	opening *future
	content io.ReadCloser
	size    int64
}

// snapshotThroughStore is called between two batches.
func (m *stateMachine) snapshotThroughStore() (result *storedSnapshot, _ error) {
	release := m.store.acquire()
	defer func() {
		if result == nil { // also after a panic
			release()
		}
	}()
	// An incremental FSM may refuse a snapshot without changes.
	s := &snapshot{state: m.state.Load()}
	if !m.store.reusable || m.store.latest != s.applied() {
		var err error
		if s, err = m.snapshot(); err != nil {
			return nil, err
		}
	}
	stored := &storedSnapshot{state: s.state}
	stored.opening = start(func() error {
		defer release()
		// A panic in this goroutine would end the process.
		return callback.Run("FSMSnapshot.Release or SnapshotStore", func() error { return stored.open(m.store, s.view) })
	})
	return stored, nil
}

// open writes view to the store, unless it is nil, and opens the latest snapshot.
func (s *storedSnapshot) open(store *snapshotStore, view raft.FSMSnapshot) (err error) {
	if view != nil {
		defer view.Release()
		if _, err := store.write(s.state, view.Persist); err != nil {
			return err
		}
	}
	s.content, s.size, err = store.openLatest()
	return err
}

func (s *storedSnapshot) WriteTo(w io.Writer) (int64, error) {
	if err := s.opening.Error(); err != nil {
		return 0, err
	}
	header, err := s.writeHeader(w)
	if err != nil {
		return header, err
	}
	copied, err := io.Copy(w, s.content)
	if err == nil && copied != s.size {
		err = fmt.Errorf("hashicorp: the snapshot of index %d in Config.Snapshots has %d bytes, expected %d", s.applied(), copied, s.size)
	}
	return header + copied, err
}

// Close never fails, because the content was only read.
func (s *storedSnapshot) Close() error {
	_ = s.opening.Error() // WriteTo reports it
	if s.content != nil {
		_ = s.content.Close()
	}
	return nil
}
