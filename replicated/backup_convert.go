package replicated

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"math"

	"github.com/tenet-go/tenet/rsm"
)

// WriteBackup writes a backup without a running node, so that [Restore] can
// import data from another system. state writes the application's snapshot, and
// is closed if it is an io.Closer. The backup has no client sessions, and is for
// a node created by [Start].
//
// origin becomes BackupInfo.Origin. It must differ for different states: use a
// hash of the data.
func WriteBackup(w io.Writer, origin string, state io.WriterTo) error {
	replica, err := rsm.NewReplica(snapshotOnly{state: state}, DefaultLimits)
	if err != nil {
		return err
	}
	snapshot := replica.Snapshot()
	if origin == "" {
		err = errors.New("replicated: write a backup: the origin is empty")
	} else if err = writeBackupHead(w, BackupInfo{Origin: origin, Group: 1}); err == nil {
		_, err = snapshot.WriteTo(w)
	}
	return errors.Join(err, snapshot.Close())
}

// ReadBackup passes the application's snapshot in a backup to restore, so that
// the data can be exported to another system. restore must follow the rules of
// rsm.StateMachine.Restore. The data are valid only if ReadBackup returns nil.
func ReadBackup(backup io.Reader, restore func(io.Reader) error) (BackupInfo, error) {
	in := bufio.NewReaderSize(backup, longestLine)
	head, err := readBackupHead(in)
	if err != nil {
		return head, err
	}
	var begin bytes.Buffer
	limits, err := rsm.SnapshotLimits(io.TeeReader(in, &begin))
	if err != nil {
		return head, contentError(0, err, head)
	}
	replica, err := rsm.NewReplica(snapshotOnly{restore: restore}, limits)
	if err != nil {
		return head, err
	}
	err = replica.Restore(io.MultiReader(&begin, in))
	return head, contentError(replica.Applied(), err, head)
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
