package server

import (
	"context"
	"errors"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

// The log's admission control counts commands, and rejects those that would wait
// for more than about a second. A burst of large writes takes longer than that, so
// they queue here, where they do not delay small writes. A rejected small write
// joins them if its client allows for the wait.
const (
	// largeWrite is the size from which a write is large.
	largeWrite = 16 << 10
	// maxUploads limits the bytes in flight that have left the queue. A write that
	// is larger still runs alone.
	maxUploads = 4 << 20
	// minUploadRate is the slowest replication that a write's timeout allows for, in
	// bytes per second.
	minUploadRate = 16 << 10
)

// payload returns the bytes of the keys and values in an action.
func payload(action kv.Action) (size int) {
	t, is := action.(*kv.Txn)
	if !is || t == nil {
		return 0
	}
	for _, c := range t.If {
		size += len(c.Key) + len(c.End) + len(c.Text)
	}
	for _, ops := range [...][]kv.Op{t.Then, t.Else} {
		for _, o := range ops {
			size += len(o.Key) + len(o.End) + len(o.Value) + payload(o.Txn)
		}
	}
	return size
}

// uploadTime returns how much longer than other requests a write may take. If it
// timed out while it crosses a slow link, each retry would queue another copy there.
func uploadTime(size int) time.Duration { return time.Duration(size/minUploadRate) * time.Second }

// submit proposes a command, and decides how long it may wait.
func (s *Server) submit(ctx context.Context, u *user, c kv.Command) (result string, err error) {
	size := payload(c.Do)
	end, limited := ctx.Deadline()
	patient := !limited || time.Until(end) > s.timeout()
	ctx, cancel := context.WithTimeoutCause(ctx, s.timeout()+uploadTime(size), rpctypes.ErrGRPCTimeout)
	defer cancel()
	switch _, renews := c.Do.(kv.Renew); {
	case renews: // a rejection or a long wait could cost the client its lease
		result, err = s.propose(deadline.Renewal(ctx), u, c)
	case size >= largeWrite && !s.lacksRoom(): // from the queue, it would wait for disk space
		result, err = s.proposeInTurn(ctx, u, c, size)
	default:
		result, err = s.propose(ctx, u, c)
		if patient && errors.Is(err, replicated.ErrOverloaded) && errors.Is(err, replicated.ErrNotApplied) {
			result, err = s.proposeInTurn(ctx, u, c, max(size, largeWrite))
		}
	}
	if errors.Is(err, replicated.ErrUnknown) || errors.Is(err, replicated.ErrNotApplied) || errors.Is(err, rpctypes.ErrGRPCRequestTooManyRequests) {
		s.metrics.failedProposals.Add(1)
	}
	return result, blame(ctx, err)
}

// proposeInTurn waits in the queue, for at most half of the time to the deadline.
// Under overload, the writes that leave the queue thus have the time to complete.
func (s *Server) proposeInTurn(ctx context.Context, u *user, c kv.Command, size int) (string, error) {
	end, _ := ctx.Deadline()
	waiting, cancel := context.WithTimeout(ctx, time.Until(end)/2)
	defer cancel()
	share := int64(min(size, maxUploads))
	if s.uploads.Acquire(waiting, share) != nil {
		return "", rpctypes.ErrGRPCRequestTooManyRequests
	}
	defer s.uploads.Release(share)
	return s.propose(deadline.Hide(ctx), u, c)
}
