package server

import (
	"context"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/tenet-go/tenet/kv"
)

// The log's admission control counts commands, and rejects those that would wait
// for more than about a second. A burst of large writes takes longer than that, so
// they queue here, where they do not delay small writes.
const (
	// largeWrite is the size from which a write is large.
	largeWrite = 16 << 10
	// maxUploads limits the bytes of a server's large writes in flight. A write that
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

// awaitUpload waits for the turn of a large write, for at most half of the time to
// the deadline. Under overload, the admitted writes thus have the time to complete.
func (s *Server) awaitUpload(ctx context.Context, size int) (done func(), err error) {
	deadline, _ := ctx.Deadline()
	ctx, cancel := context.WithTimeoutCause(ctx, time.Until(deadline)/2, rpctypes.ErrGRPCRequestTooManyRequests)
	defer cancel()
	share := int64(min(size, maxUploads))
	if s.uploads.Acquire(ctx, share) != nil {
		return nil, context.Cause(ctx)
	}
	return func() { s.uploads.Release(share) }, nil
}
