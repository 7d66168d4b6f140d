package store

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// ambush is a client that waits for the short moment in which a key is locked or frozen.
type ambush struct {
	key  string
	wake func()
}

// awaitBusy waits for that moment, or for a random time of up to most.
func (w *workload) awaitBusy(ctx context.Context, c *service.Client, key string, most time.Duration) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	own := &ambush{key, func() { c.Go(cancel) }}
	w.ambushes = append(w.ambushes, own)
	c.Linger(ctx, most)
	w.ambushes = slices.DeleteFunc(w.ambushes, func(a *ambush) bool { return a == own })
}

// react starts the calls that are to race with a command.
func (w *workload) react(t *transition) {
	freezes := t.Phase == shard.Frozen && t.before.Phase != shard.Frozen
	var waiting []*ambush
	for _, a := range w.ambushes {
		if t.span.Contains(a.key) && (freezes || t.locks(writing(a.key))) {
			a.wake()
		} else {
			waiting = append(waiting, a)
		}
	}
	if w.ambushes = waiting; freezes && w.mishaps.on() {
		w.Go(func() { w.deposeSource(t.number) })
	}
}

// deposeSource gives a frozen shard another leader: one whose map is stale, or
// sometimes any. Two nodes then take the steps of its handoff.
func (w *workload) deposeSource(number int) {
	version := func(id machine.NodeID) uint64 { return handleOf(w.Client(id)).shards.Layout().Version }
	nodes := w.running()
	if len(nodes) == 0 {
		return
	}
	to := slices.MinFunc(nodes, func(a, b machine.NodeID) int { return cmp.Compare(version(a), version(b)) })
	if version(to) == w.audit.current.Version && w.Rand().IntN(4) > 0 {
		return
	}
	w.Logf("operator: transfer shard %d to node %d: %v", number, to, w.At(to, func(ctx context.Context, c *service.Client) (err error) {
		for _, r := range handleOf(c).shards.Replicas() {
			if r.Shard == number {
				c.Block(func() { err = r.Node.Transfer(ctx, to) })
			}
		}
		return err
	}))
}
