package group

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
)

// Join declares that this node has never voted. Call it once on each node, when
// the cluster is created or before the first Move to the node. A second call
// returns ErrJoined, and one after a deletion ErrDeleted.
//
// It waits until the host has a cluster. A node that has lost its disk has none, so
// it is safe to call Join on every start.
func (r *Register[T]) Join(ctx context.Context) error {
	if err := r.begin(ctx); err != nil {
		return err
	}
	defer r.end(ctx)

	// A node that has removed the data of a deleted register looks like a new one.
	// Only this empty file tells them apart.
	dir, err := r.host.Internal(private.Key{}).GroupDir(r.number)
	if err != nil {
		return fmt.Errorf("group: join: %w", err)
	}
	names, err := dir.Names()
	if err != nil {
		return fmt.Errorf("group: join: %w", err)
	}
	isMarked := slices.Contains(names, datadir.JoinedFile)

	joinErr := r.join(ctx, isMarked)
	hasJoined := joinErr == nil || errors.Is(joinErr, ErrJoined)
	if hasJoined && !isMarked {
		// The file comes second, since a crash in between must not look like a deletion.
		r.markJoined(dir)
	}
	return joinErr
}

// join is Join for the machine. isMarked means that an earlier Join has succeeded.
func (r *Register[T]) join(ctx context.Context, isMarked bool) error {
	op := paxos.Join{New: true}
	var refusal error
	// Join does not wait for an abandoned request, which may lack a quorum. But an
	// abandoned Join may not be durable yet, and ErrJoined must outlast a power loss.
	if !r.joining {
		err := r.group.Look(ctx, func(m machine.Machine) { refusal = m.(*register.Node).Check(op) })
		switch {
		case err != nil && isMarked:
			return fmt.Errorf("group: join: %w", err)
		case err == nil && errors.Is(refusal, register.ErrJoined):
			return ErrJoined
		case isMarked:
			return fmt.Errorf("group: join: %w", outcome.NotApplied(ErrDeleted))
		}
	}
	_, err := r.ask(ctx, op)
	joined := errors.Is(err, register.ErrJoined)
	r.joining = err != nil && !joined && (r.joining || errors.Is(err, ErrUnknown))
	if joined {
		return ErrJoined
	}
	return err
}

// markJoined reports a failure among the host's problems, because the node has joined
// nevertheless. The next Join tries again.
func (r *Register[T]) markJoined(dir disk.Folder) {
	h := r.host.Internal(private.Key{})
	h.Hold(func() {
		err := metafile.WritePlain(dir, datadir.JoinedFile, nil)
		if err == nil {
			err = dir.Sync()
		}
		h.NoteWrite(fmt.Sprintf("blobs-%d/%s", r.number, datadir.JoinedFile), err)
	})
}
