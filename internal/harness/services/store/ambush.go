package store

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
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
	w.ambushes = waiting
	if !w.mishaps.on() {
		return
	}
	if freezes {
		w.Go(func() { w.deposeSource(t.number) })
		w.repeat(0) // which has the map
	}
	if t.Phase != t.before.Phase {
		w.repeat(t.number)
	}
	switch t.command.(type) {
	case shard.Create, shard.Load, shard.Sync, shard.Thaw, shard.Freeze, shard.Resume:
		w.mishaps.repeatable[t.number] = append(w.mishaps.repeatable[t.number], t.command)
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
	w.Logf("operator: transfer shard %d to node %d: %v", number, to, w.atReplica(to, number, func(ctx context.Context, n *replicated.Node) error {
		return n.Transfer(ctx, to)
	}))
}

// repeat sends a group a recent command of a handoff again, as an old leader may.
func (w *workload) repeat(number int) {
	sent, nodes := w.mishaps.repeatable[number], w.running()
	if len(sent) == 0 || len(nodes) == 0 {
		return
	}
	command := pick(w.Run, sent[max(len(sent)-3, 0):]...)
	w.Go(func() {
		w.Logf("shard %d gets a %T again: %v", number, command, w.atReplica(pick(w.Run, nodes...), number, func(ctx context.Context, n *replicated.Node) error {
			_, err := n.Do(ctx, string(command.AppendTo(nil)))
			return err
		}))
	})
}

// atReplica calls f with a node's replica of a shard.
func (w *workload) atReplica(id machine.NodeID, number int, f func(context.Context, *replicated.Node) error) error {
	return w.At(id, func(ctx context.Context, c *service.Client) error {
		err := errors.New("it has no replica")
		for _, r := range handleOf(c).shards.Replicas() {
			if r.Shard == number {
				c.Block(func() { err = f(ctx, r.Node) })
			}
		}
		return err
	})
}
