package client

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ErrStatic means that a store has no replication factor, so that its shards can
// neither split nor move.
var ErrStatic = errors.New("the store is static: set ReplicationFactor on all nodes")

// Layout is the map of a store.
type Layout struct {
	// Version increases with each change. It and ReplicationFactor are 0 in a
	// static store.
	Version           uint64
	ReplicationFactor int
	// Shards own the keys, in key order.
	Shards []Shard
	// Handoffs counts the splits, merges and moves in progress, and Retired the
	// former shards whose replicas are not yet destroyed.
	Handoffs, Retired int
	// Members are the nodes of the store. The voters keep the map available.
	Members []replicated.Member
}

// Shard describes a shard. A split, merge or move replaces it by new ones.
type Shard struct {
	// Number is never reused. The shard's group ID is FirstGroup plus Number.
	Number int
	Span   kv.Span
	// Nodes hold the replicas. It is nil for a static shard, which is on all nodes.
	Nodes []machine.NodeID
}

// Layout returns the latest map that this process knows. It does not block.
func (s *Store) Layout() Layout {
	t := s.table.Load()
	l := Layout{Version: t.Version, ReplicationFactor: t.Factor, Handoffs: len(t.Handoffs), Retired: len(t.Retired), Members: s.members()}
	for _, sh := range t.Serving {
		l.Shards = append(l.Shards, Shard{sh.Number, sh.Span, slices.Clone(sh.Nodes)})
	}
	return l
}

// Replica describes a replica in this process.
type Replica struct {
	Shard int
	Phase shard.Phase
	// Keys counts the current pairs, and Bytes their size as in kv.Limits.
	Keys  int
	Bytes uint64
	Node  *replicated.Node
}

// Replicas describes this process's replicas, by shard number. It scans their keys.
func (s *Store) Replicas() (all []Replica) {
	numbers, replicas := s.replicas()
	for i, r := range replicas {
		r.mu.Lock()
		phase, _ := r.state.Phase()
		keys := r.state.Keys().Freeze()
		r.mu.Unlock()
		m, count := measureOf(keys)
		keys.Close()
		all = append(all, Replica{numbers[i], phase, count, m.bytes, r.node})
	}
	return all
}

// Split splits the shard that owns key, so that a shard begins at key. Like Merge
// and Move, it must be called on a node, returns when the map has changed, and can
// be repeated after an error. The placement policy may later undo all three.
func (s *Store) Split(ctx context.Context, key string) error {
	if err := (shard.Splits{key}).Check(); err != nil {
		return notApplied(err)
	}
	return s.rearrange(ctx, key, func(t *table, at int) (*directory.Begin, error) {
		sh := t.Serving[at]
		if sh.Span.Key == key {
			return nil, nil
		}
		return &directory.Begin{From: []int{sh.Number}, Splits: shard.Splits{key}, To: [][]machine.NodeID{sh.Nodes, sh.Nodes}}, nil
	})
}

// Merge merges the shard that begins at key, if there is one, with the shard
// before it. See [Store.Split].
func (s *Store) Merge(ctx context.Context, key string) error {
	return s.rearrange(ctx, key, func(t *table, at int) (*directory.Begin, error) {
		if at == 0 || t.Serving[at].Span.Key != key {
			return nil, nil
		}
		return &directory.Begin{From: t.numbers[at-1 : at+1], To: [][]machine.NodeID{t.Serving[at-1].Nodes}}, nil
	})
}

// Move moves the shard that owns key to the given nodes, as many as the
// replication factor. See [Store.Split].
func (s *Store) Move(ctx context.Context, key string, nodes ...machine.NodeID) error {
	nodes = slices.Compact(slices.Sorted(slices.Values(nodes)))
	return s.rearrange(ctx, key, func(t *table, at int) (*directory.Begin, error) {
		members := s.members()
		for _, id := range nodes {
			if _, member := replog.Find(members, id); !member || slices.Contains(t.Leaving, id) {
				return nil, fmt.Errorf("node %d is not a member, or is leaving", id)
			}
		}
		if want := min(t.Factor, len(members)); len(nodes) != want {
			return nil, fmt.Errorf("got %d nodes, expected %d", len(nodes), want)
		}
		if slices.Equal(t.Serving[at].Nodes, nodes) {
			return nil, nil
		}
		return &directory.Begin{From: []int{t.numbers[at]}, To: [][]machine.NodeID{nodes}}, nil
	})
}

// rearrange begins the handoff that next returns for the shard of a key, until
// that handoff has committed or none is needed.
func (s *Store) rearrange(ctx context.Context, key string, next func(t *table, at int) (*directory.Begin, error)) error {
	t, err := s.placed(ctx)
	for classify := outcome.NotApplied; ; t = s.table.Load() {
		var c *directory.Begin
		if err == nil {
			c, err = next(t, t.splits.Of(key))
		}
		if err != nil {
			return fmt.Errorf("shard: rearrange the shard of key %.100q: %w", key, classify(err))
		} else if c == nil {
			return nil
		}
		// Begin is refused while a source is in another handoff, which ends with a new
		// table. A static shard has no nodes to keep, and is about to be moved.
		id := 0
		if _, valid := t.Apply(*c); valid {
			classify = outcome.Unknown
			id, err = s.node.first.direct(ctx, *c)
		}
		if err == nil {
			err = s.await(ctx, t, nil)
		}
		if err == nil && id != 0 {
			t, err = s.tableWhen(ctx, func(t *table) bool {
				h := t.HandoffOf(c.From[0])
				return t.Next > id && (h == nil || h.ID() != id)
			})
			if err == nil && !t.Gone(id) {
				return nil
			}
		}
	}
}

// placed returns an up-to-date table that has a directory. It founds one if the
// configuration asks for it.
func (s *Store) placed(ctx context.Context) (*table, error) {
	n := s.node
	if n == nil {
		return nil, errors.New("only a node can change the map, not a client from Dial")
	}
	if err := s.ready(ctx); err != nil {
		return nil, err
	}
	if n.config.ReplicationFactor > 0 && n.first.directory.Load() == nil {
		if err := n.found(ctx); errors.Is(err, replicated.ErrVersion) {
			return nil, fmt.Errorf("%w: %w", ErrStatic, err)
		} else if err != nil {
			return nil, outcome.Cause(err)
		}
	}
	if err := n.first.catchUp(ctx); err != nil {
		return nil, err
	}
	d := n.first.directory.Load()
	if d == nil {
		return nil, ErrStatic
	}
	return s.tableWhen(ctx, func(t *table) bool { return t.Version >= d.Version })
}

// Drain moves all replicas off the given nodes, and returns when they can be
// removed from the first group. Until the next call they get no new replicas. Call
// it on a node that stays, and run only one call at a time. It fails with
// [ErrStatic] in a static store.
func (s *Store) Drain(ctx context.Context, nodes ...machine.NodeID) error {
	nodes = slices.Compact(slices.Sorted(slices.Values(nodes)))
	t, err := s.placed(ctx)
	if err == nil && len(nodes) > 0 && nodes[0] == 0 {
		err = errors.New("node IDs are at least 1")
	}
	if err != nil {
		return fmt.Errorf("shard: drain: %w", outcome.NotApplied(err))
	}
	if !slices.Equal(t.Leaving, nodes) {
		// On a detour, a late duplicate could undo the next Drain.
		_, err = propose(ctx, s.tap, s.node.first.node, directory.SetLeaving{Nodes: nodes})
	}
	var left []int
	for retries := 0; err == nil; retries++ {
		t, left = s.table.Load(), nil
		for _, sh := range t.Shards() {
			if slices.ContainsFunc(nodes, sh.On) {
				left = append(left, sh.Number)
			}
		}
		votes := slices.ContainsFunc(votersOf(s.members()), func(id machine.NodeID) bool { return slices.Contains(nodes, id) })
		if len(left) == 0 && !votes && slices.Equal(t.Leaving, nodes) {
			return nil
		}
		err = s.backOff(ctx, t, retries)
	}
	return fmt.Errorf("shard: drain: the nodes %v still vote, or hold the shards %v: %w", nodes, left, outcome.Unknown(err))
}
