package raft

import (
	"errors"
	"io"
	"runtime"

	"github.com/tenet-go/tenet/compat/raft/internal/future"
)

// earlierState is the state of the FSM just before a backup replaces it. The backup
// is committed before any FSM can refuse it, so only a second restore undoes it.
type earlierState struct {
	// term is that in which the backup was appended.
	term uint64
	open func() (SnapshotMeta, io.ReadCloser, error)
	// held is the snapshot if it was opened in advance, or nil.
	held io.Closer
}

// saveState takes a snapshot while a backup holds all other logs back. A failure does
// not stop the restore, which may be the remedy for a broken FSM.
func (r *Raft) saveState(term uint64) earlierState {
	id, err := r.currentSnapshot()
	open := func() (SnapshotMeta, io.ReadCloser, error) {
		if err != nil {
			return SnapshotMeta{}, nil, err
		}
		return r.stores.OpenSnapshot(id)
	}
	if !r.mayHoldSnapshotOpen() {
		return earlierState{term: term, open: open}
	}
	// The store may retain only one snapshot, and remove this one for the backup.
	meta, data, openErr := open()
	held := func() (SnapshotMeta, io.ReadCloser, error) { return meta, io.NopCloser(data), openErr }
	return earlierState{term: term, open: held, held: data}
}

// mayHoldSnapshotOpen reports whether an open snapshot outlasts its removal. With a program's
// own store it may block the FSM, and on Windows it would fail the removal.
func (r *Raft) mayHoldSnapshotOpen() bool {
	switch r.stores.Snapshots.(type) {
	case *InmemSnapshotStore:
		return true
	case *FileSnapshotStore:
		return runtime.GOOS != "windows"
	default:
		return false
	}
}

func (s *earlierState) release() {
	if s.held != nil {
		_ = s.held.Close() // it was only read
	}
}

// currentSnapshot returns the ID of a snapshot that has the FSM's current state.
func (r *Raft) currentSnapshot() (string, error) {
	// It takes no permit, for the same reason as addToBackup.
	taken := r.post(future.New(nil), r.node.Snapshot)
	err := taken.Error()
	if err == nil {
		return taken.Result.(string), nil
	}
	if !errors.Is(err, ErrNothingNewToSnapshot) {
		return "", err
	}
	newest, err := r.stores.NewestSnapshot()
	if err == nil && newest.Index == 0 {
		return "", errors.New("it was empty, and has no snapshot")
	}
	return newest.ID, err
}

var errRestoredAfterAll = errors.New("the FSM has restored the backup at a later attempt")

// undoRestore undoes the backup whose seal is at an index.
func (r *Raft) undoRestore(before earlierState, seal uint64) error {
	meta, data, err := before.open()
	if err != nil {
		return err
	}
	defer func() { _ = data.Close() }() // it was only read
	_, err = r.replaceState(&meta, data, func(term uint64) error {
		// Only the backup's snapshot takes an FSM past the seal. It may then have
		// acknowledged the commands that had waited. Later ones wait for this undo.
		if r.AppliedIndex() > seal {
			return errRestoredAfterAll
		}
		// A restore ends with one election. After more, another server may have led,
		// whose FSM has taken the backup, and has acknowledged later commands.
		if term != before.term+1 {
			return ErrLeadershipLost
		}
		return nil
	})
	return err
}
