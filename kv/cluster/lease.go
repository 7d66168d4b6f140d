package cluster

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/kv/client"
)

// Lease returns a lease for strong keys, and renews it until ctx is done or the
// store is closed. Put keys with kv.Map.WithLease, through this Store. They are
// deleted about ttl after the last renewal, but not atomically across shards.
// See [docs/build/shard.md].
//
// [docs/build/shard.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/shard.md
func (s *Store) Lease(ctx context.Context, ttl time.Duration) (*client.Lease, error) {
	return s.shards.Lease(ctx, ttl)
}
