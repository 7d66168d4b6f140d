package backupfile

import (
	"errors"
	"io"
	"math"

	"github.com/tenet-go/tenet/rsm"
)

// Import writes a backup of group 1 without sessions. state writes the application's
// snapshot, and is closed if it is an io.Closer.
func Import(w io.Writer, origin string, state io.WriterTo, limits rsm.Limits) error {
	replica, err := rsm.NewReplica(snapshotOnly{state: state}, limits)
	if err != nil {
		return err
	}
	// Closing the snapshot closes state, even after an error of the writer.
	snapshot := replica.Snapshot()
	err = writeImported(w, origin, snapshot)
	return errors.Join(err, snapshot.Close())
}

func writeImported(w io.Writer, origin string, snapshot *rsm.Snapshot) error {
	if origin == "" {
		return errors.New("replicated: write a backup: the origin is empty")
	}
	if err := WriteHeader(w, Header{Origin: origin, Group: 1}); err != nil {
		return err
	}
	_, err := snapshot.WriteTo(w)
	return err
}

// Export is like Check, but also passes the application's snapshot to restore.
func (r *Reader) Export(restore func(io.Reader) error) error {
	// A replica restores only a snapshot that has its own limits.
	limits, err := r.Limits()
	if err != nil {
		return err
	}
	replica, err := rsm.NewReplica(snapshotOnly{restore: restore}, limits)
	if err != nil {
		return err
	}
	err = replica.Restore(r.snapshot)
	return r.checkEnd(replica.Applied(), err)
}

// snapshotOnly is an application to which no command is applied.
type snapshotOnly struct {
	rsm.Applier
	state   io.WriterTo
	restore func(io.Reader) error
}

// ApplicationVersion accepts a backup that requires any version.
func (snapshotOnly) ApplicationVersion() uint64 { return math.MaxUint64 }

func (a snapshotOnly) Snapshot() io.WriterTo     { return a.state }
func (a snapshotOnly) Restore(r io.Reader) error { return a.restore(r) }
