package ledger

import (
	"bytes"
	"context"

	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/replicated"
)

// chase reads at a random replica at the moment when a command has completed, which
// is when a stale read is most likely. Some of these reads are backups.
func (r *run) chase(group int) {
	ids, random := r.cluster.Replicas(), r.w.Rand()
	n := r.cluster.Node(ids[random.IntN(len(ids))])
	if n == nil || r.w.Healing() || random.IntN(2) == 0 {
		return
	}
	r.chaseAt(n, group)
}

func (r *run) chaseAt(n *cluster.Node, group int) {
	n.Go(func() {
		ctx, cancel := n.WithTimeout(n.Stopping, 3*r.w.Duration("election-timeout"))
		defer cancel()
		switch choice := r.w.Rand().IntN(8); {
		case choice == 0:
			r.backUp(ctx, n, group)
		case choice == 1 && r.onDisk && r.w.Rand().IntN(4) == 0:
			_ = r.verify(ctx, n, group) // the end of the run shows that it succeeds
		default:
			_ = r.readAt(ctx, n, group) // other clients show that reads succeed
		}
	})
}

// backUp checks that a backup has all that had completed when it was requested.
func (r *run) backUp(ctx context.Context, n *cluster.Node, group int) {
	l := r.ledgers[group]
	last := l.entries[l.floor]
	var backup bytes.Buffer
	if n.Groups[group].Backup(ctx, &backup) != nil {
		return
	}
	if info, err := replicated.CheckBackup(&backup); err != nil || info.Index < last.index {
		r.w.Failf(linearizable, "a backup at %s has the log up to index %d (error: %v), but %v had completed before", n.Name, info.Index, err, last)
	}
}
