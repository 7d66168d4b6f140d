package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	kvcluster "github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// leader returns that of the first group, which has the members and the map.
func leader(c *service.Client) machine.NodeID {
	id, _ := handleOf(c).shards.Nodes()[0].Leader()
	return id
}

func (w *workload) administer(ctx context.Context, c *service.Client) (err error) {
	groups := handleOf(c).shards.Nodes()
	switch {
	case w.factor > 0 && (c.ID == 0 || w.Rand().IntN(8) > 0):
		return w.rearrange(ctx, c)
	case c.ID == 0:
		return errors.New("only a node can transfer leadership")
	}
	group, to := pick(w.Run, groups...), pick(w.Run, w.Members()...)
	c.Block(func() { err = group.Transfer(ctx, to) })
	return err
}

// arranger is the shards of a node, or a client of package kv/cluster.
type arranger interface {
	Split(ctx context.Context, key string) error
	Merge(ctx context.Context, key string) error
	Move(ctx context.Context, key string, nodes ...machine.NodeID) error
}

// rearrange tries one split, merge or move.
func (w *workload) rearrange(ctx context.Context, c *service.Client) error {
	if w.Duration("dawdle") > 0 && w.stalled < w.Elapsed() {
		return w.behindWatchers(ctx, c, w.handOff)
	}
	return w.handOff(ctx, c)
}

func (w *workload) handOff(ctx context.Context, c *service.Client) (err error) {
	h := handleOf(c)
	var a arranger = h.shards
	if c.ID == 0 {
		a = h.api.(*kvcluster.Client)
	}
	l, key := h.shards.Layout(), pick(w.Run, w.lists.keys...)
	if w.bulk.stored > 1 && w.Rand().IntN(3) > 0 {
		key = bulkKey(w.Rand().IntN(w.bulk.stored))
	}
	var needed bool
	switch kind := w.Rand().IntN(4); {
	case kind == 0 || kind < 3 && len(l.Shards) < 2:
		needed = ownerOf(l, key).Span.Key != key
		c.Block(func() { err = a.Split(ctx, key) })
	case kind < 3:
		key, needed = pick(w.Run, l.Shards[1:]...).Span.Key, true
		c.Block(func() { err = a.Merge(ctx, key) })
	default:
		to := w.Members()
		w.Rand().Shuffle(len(to), func(i, j int) { to[i], to[j] = to[j], to[i] })
		to = to[:min(l.ReplicationFactor, len(to))]
		needed = !slices.Equal(ownerOf(l, key).Nodes, slices.Sorted(slices.Values(to)))
		c.Block(func() { err = a.Move(ctx, key, to...) })
	}
	w.NotApplied("Split, Merge or Move", err)
	if old := ownerOf(l, key); err == nil && needed && c.ID != 0 && ownerOf(h.shards.Layout(), key).Number == old.Number {
		w.Fail(service.Honest, "a change that is reported is done", fmt.Sprintf("%s has rearranged the shard of %q, which is still %+v", c.Name, key, old))
	}
	return err
}

func (w *workload) change(ctx context.Context, c *service.Client, peers replicated.Peers) (err error) {
	for _, id := range w.Members() {
		if _, begun := w.leaving[id]; peers[id] == "" && !begun {
			w.beginRemoval(id)
		}
	}
	h := handleOf(c)
	change := h.changeGroups
	if w.mixed {
		change = pick(w.Run, h.changeStore, h.changeStore, h.changeRemotely) //nolint:gocritic // a repeated choice is more likely
	}
	c.Block(func() { err = change(ctx, peers) })
	return err
}

func (w *workload) beginRemoval(id machine.NodeID) {
	w.leaving[id] = w.Elapsed()
	if c := w.Client(id); c != nil && w.mixed && len(w.leaving) <= 2 { // the first two, to bound the cost
		c.Go(func() { w.weak[0].writeWhileLeaving(c) })
	}
}

// checkAbandoned demands that the store has waited for a node that it presumes dead.
func (w *workload) checkAbandoned(id machine.NodeID) {
	if since, known := w.leaving[id]; known && w.Elapsed()-since < 6*time.Second {
		w.Fail(service.OnTime, "a removal waits about 7 s for a silent node", fmt.Sprintf("node %d is presumed dead after %v", id, w.Elapsed()-since))
	}
}

// changeGroups changes each group of a static store, the first one last.
func (h *handle) changeGroups(ctx context.Context, peers replicated.Peers) error {
	var voters []replicated.Member
	for _, id := range peers.IDs() {
		voters = append(voters, replicated.Member{ID: id, Address: peers[id]})
	}
	for _, group := range slices.Backward(h.shards.Nodes()) {
		if err := group.Change(ctx, voters...); err != nil {
			return err
		}
	}
	return nil
}

func storeMembers(peers replicated.Peers) (members []kvcluster.Member) {
	for _, id := range peers.IDs() {
		members = append(members, kvcluster.Member{ID: id, Address: peers[id]})
	}
	return members
}

func (h *handle) changeStore(ctx context.Context, peers replicated.Peers) error {
	return h.node.Change(ctx, storeMembers(peers)...)
}

func (h *handle) address() string { return h.process.Config.Peers[h.process.Config.ID] }

// changeRemotely connects to its own node, as the command-line tool would.
func (h *handle) changeRemotely(ctx context.Context, peers replicated.Peers) error {
	remote, err := kvcluster.Dial(ctx, []string{h.address()}, clientConfig(h.process))
	if err != nil {
		return err
	}
	return errors.Join(remote.Change(ctx, storeMembers(peers)...), remote.Close(ctx))
}

func (w *workload) members(ctx context.Context, c *service.Client) (ids []machine.NodeID, err error) {
	if !w.mixed {
		for _, m := range handleOf(c).shards.Layout().Members {
			ids = append(ids, m.ID)
		}
		return ids, nil
	}
	var members []kvcluster.Member
	c.Block(func() { members, err = handleOf(c).api.(administrator).Members(ctx) })
	for _, m := range members {
		ids = append(ids, m.ID)
	}
	return ids, err
}

// checkStatus compares a node's status with what it sends, and with its keys.
func (w *workload) checkStatus(ctx context.Context, c *service.Client) error {
	pairs, err := read(ctx, c, kv.Prefix(""))
	if err != nil {
		return err
	}
	h := handleOf(c)
	var status, sent kvcluster.Status
	c.Block(func() {
		sent, err = kvcluster.FetchStatus(ctx, h.address(), clientConfig(h.process))
		status = h.node.Status()
	})
	if err != nil {
		return err
	}
	l, keys := h.shards.Layout(), 0
	for _, r := range status.Replicas {
		keys += r.Keys
	}
	own := slices.DeleteFunc(pairs, func(p kv.Pair) bool { return !slices.Contains(w.quorumOf(ownerOf(l, p.Key)).Nodes, c.ID) })
	same := func(s kvcluster.ShardStatus, sh client.Shard) bool {
		return s.Number == sh.Number && string(s.Start) == sh.Span.Key && slices.Equal(s.Nodes, w.quorumOf(sh).Nodes)
	}
	switch {
	case fmt.Sprint(sent) != fmt.Sprint(status):
		return fmt.Errorf("its status is %+v, but it sends %+v", status, sent)
	case status.ID != c.ID || !slices.Equal(status.Members.IDs(), w.Members()) || keys != len(own):
		return fmt.Errorf("its status is %+v, expected the members %v and %d keys", status, w.Members(), len(own))
	case status.MapVersion != l.Version || !slices.EqualFunc(status.Shards, l.Shards, same):
		return fmt.Errorf("its status is %+v, but its map is %+v", status, l)
	}
	return nil
}
