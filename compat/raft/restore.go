package raft

import (
	"errors"
	"fmt"
	"io"
	"math"
	"time"

	metrics "github.com/hashicorp/go-metrics/compat"

	"github.com/tenet-go/tenet/compat/raft/internal/entry"
	"github.com/tenet-go/tenet/compat/raft/internal/future"
	"github.com/tenet-go/tenet/compat/raft/internal/node"
)

// backupChunkBytes keeps each log of a backup below [SuggestedMaxDataSize].
const backupChunkBytes = 256 << 10

// Restore replaces the state of all servers with a backup: a snapshot of this or of
// another cluster. The configuration stays. The log continues above both its own
// index and meta.Index. Only the leader takes a backup, and other commands and
// changes wait meanwhile. The timeout limits only the wait for another Restore.
//
// The backup is committed through the log before any FSM sees it. So all servers
// restore it or none does, and the log store needs room for it. An error of reader,
// or a size other than meta.Size, changes nothing. After [ErrLeadershipLost], the
// next leader may complete the restore.
//
// If FSM.Restore refuses the backup, Restore returns that error, and puts the earlier
// state back from a snapshot that it has taken. That needs a leader that lasts. On
// Windows, or with a snapshot store of your own, it also needs two retained snapshots.
// Otherwise the error says that the state is gone, and the servers apply nothing until
// Restore is called with a valid backup. Meanwhile the FSM is tried again each 5 s. If it
// takes the backup before the undo, that stays.
func (r *Raft) Restore(meta *SnapshotMeta, reader io.Reader, timeout time.Duration) error {
	metrics.IncrCounter([]string{"raft", "restore"}, 1)
	if err := checkBackup(meta, reader); err != nil {
		return err
	}
	if err := r.acquire(r.restoring, timeout); err != nil {
		return err
	}
	defer func() { <-r.restoring }()
	defer metrics.MeasureSince([]string{"raft", "restoreUserSnapshot"}, time.Now())

	var before earlierState
	defer before.release()
	seal, err := r.replaceState(meta, reader, func(term uint64) error {
		before = r.saveState(term)
		return nil
	})
	if !errors.Is(err, node.ErrBackupRefused) {
		return err
	}
	switch undoErr := r.undoRestore(before, seal); {
	case undoErr == nil:
		return fmt.Errorf("%w; the earlier state is back", err)
	case errors.Is(undoErr, errRestoredAfterAll):
		return r.awaitQuorum()
	default:
		// Wrapping undoErr could match an error that means that nothing has changed.
		const format = "%w; the earlier state cannot be put back (%s), so nothing is applied until Restore is called with a valid backup"
		return fmt.Errorf(format, err, undoErr.Error())
	}
}

// replaceState makes one attempt. It calls beforeSeal when the backup is in the log,
// with the term of that, and while the FSM still has the state that it will replace.
// It returns the index of the seal, if that is committed.
func (r *Raft) replaceState(meta *SnapshotMeta, reader io.Reader, beforeSeal func(term uint64) error) (seal uint64, err error) {
	seal, err = r.commitBackup(meta, reader, beforeSeal)
	if err != nil {
		return seal, err
	}
	return seal, r.awaitQuorum()
}

// awaitQuorum waits until a quorum has restored the snapshot of a backup. Only then
// can a log after it be committed.
func (r *Raft) awaitQuorum() error {
	err := r.Barrier(0).Error()
	if errors.Is(err, ErrNotLeader) || errors.Is(err, ErrLeadershipTransferInProgress) {
		return ErrLeadershipLost // the other two would mean that nothing has changed
	}
	return err
}

func checkBackup(meta *SnapshotMeta, reader io.Reader) error {
	switch {
	case meta == nil || reader == nil:
		return errors.New("an argument of Restore is nil, expected the description and the bytes of a snapshot")
	case meta.Version < SnapshotVersionMin || meta.Version > SnapshotVersionMax:
		return fmt.Errorf("unsupported snapshot version %d", meta.Version)
	case meta.Index > math.MaxInt64:
		return fmt.Errorf("the index of the snapshot is %d, expected at most %d", meta.Index, int64(math.MaxInt64))
	default:
		return nil
	}
}

func (r *Raft) commitBackup(meta *SnapshotMeta, reader io.Reader, beforeSeal func(term uint64) error) (uint64, error) {
	defer r.pump.Do(r.node.CloseBackup)
	start, err := r.addToBackup(node.BackupPart{Start: true}, entry.Start())
	if err != nil {
		return 0, err
	}
	size, err := r.commitChunks(reader)
	if err != nil {
		return 0, err
	}
	if size != meta.Size {
		return 0, fmt.Errorf("failed to write snapshot, size didn't match: read %d bytes, expected %d", size, meta.Size)
	}
	if err := beforeSeal(start.Term); err != nil {
		return 0, err
	}
	seal := entry.Seal{Start: start.Index, Index: meta.Index, Size: uint64(size)}
	at, err := r.addToBackup(node.BackupPart{Seal: true}, seal.Log())
	return at.Index, err
}

// commitChunks returns the number of bytes that it has read.
func (r *Raft) commitChunks(reader io.Reader) (int64, error) {
	trial, endTrial := r.stores.TrialSink()
	defer endTrial()
	var size int64
	for {
		chunk, err := io.ReadAll(io.LimitReader(reader, backupChunkBytes))
		if err != nil {
			return size, fmt.Errorf("failed to read snapshot: %w", err)
		}
		if len(chunk) == 0 {
			return size, nil
		}
		if _, err := trial.Write(chunk); err != nil {
			return size, fmt.Errorf("failed to write snapshot: %w", err)
		}
		if _, err := r.addToBackup(node.BackupPart{}, entry.Chunk(chunk)); err != nil {
			return size, err
		}
		size += int64(len(chunk))
	}
}

// addToBackup waits for a part, and returns its position. It takes no permit, since
// the calls that wait for the backup may have them all.
func (r *Raft) addToBackup(part node.BackupPart, log Log) (entry.Position, error) {
	part.Future = future.New(nil)
	part.Future.Log = log
	r.post(part.Future, func(*future.Future) { r.node.AddToBackup(part) })
	err := part.Future.Error()
	return entry.Position{Index: part.Future.Log.Index, Term: part.Future.Log.Term}, err
}
