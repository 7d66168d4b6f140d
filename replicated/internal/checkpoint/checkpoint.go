// Package checkpoint compacts the log of an application that has a database.
//
// A checkpoint is a blob without content that stands for the state in the database.
// It is never sent. When a follower needs it, a real snapshot replaces it until that
// follower has caught up. spec/resume specifies this.
package checkpoint

import (
	"io"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// text is shorter than any snapshot, so its size identifies it.
const text = "tenet checkpoint\n"

// Is reports whether a blob is a checkpoint.
func Is(b machine.Blob) bool { return b.Size == uint64(len(text)) }

// HasSnapshot reports whether the log begins with a real snapshot.
func HasSnapshot(log replog.State) bool { return log.Snapshot.Size > 0 && !Is(log.Snapshot) }

// Write syncs the database, and then returns a checkpoint that is yet to be
// committed. It stands for the transactions that were committed before the call.
func Write(sync func() error, create func() (*blob.Writer, error)) (*blob.Writer, error) {
	if err := sync(); err != nil {
		return nil, err
	}
	w, err := create()
	if err != nil {
		return nil, err
	}
	if _, err := io.WriteString(w, text); err != nil {
		w.Abort()
		return nil, err
	}
	return w, nil
}
