package client

import (
	"context"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/shard"
)

// After a Commit has ended with ErrUnknown, a Look through the same Store either sees
// the transaction, or it never commits. At the transaction's home, the Look first waits
// until the Commit is settled. At its other shards, locks keep the Look waiting for the
// decision. A shard that has handed its keys over commits nothing more.
//
// Snapshots are not covered: a late Commit may belong to the era after the snapshot.

// contextFor keeps reads from waiting for any command in doubt but a Commit. The
// others can be repeated, so no caller bases a retry on a read.
func contextFor(ctx context.Context, c shard.Command) context.Context {
	if _, commits := c.(shard.Commit); commits {
		return ctx
	}
	return outcome.Background(ctx)
}

// settleRemoteCommits waits for the commits in doubt that went to other processes.
// Reads do not use the connection of those. The read of a local replica does the
// same for that replica's own commits.
func (r *route) settleRemoteCommits(ctx context.Context) error {
	r.mu.Lock()
	client := r.client
	r.mu.Unlock()
	if client == nil {
		return nil
	}
	return client.SettleDoubts(ctx, private.Key{})
}
