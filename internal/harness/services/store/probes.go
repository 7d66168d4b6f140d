package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
)

func (w *workload) probes() []service.Probe {
	a, z := w.registers[0], w.registers[1]
	all := []service.Probe{
		w.strongProbe("a strong put", kv.Span{Key: a.key}, a.put),
		w.strongProbe("a strong get", kv.Span{Key: z.key}, z.get),
		w.strongProbe("a strong page", bulkKeys, w.readPage),
	}
	all[0].Weight = 2
	if w.factor > 0 {
		all = append(all, w.placedProbes()...)
	} else { // a node on an old disk may serve only some shards
		all = append(all, service.Probe{Name: "a strong get in each shard", Call: w.getInStaticShards})
	}
	for _, k := range w.weak {
		all = append(all, k.probe())
	}
	return all
}

func (w *workload) placedProbes() []service.Probe {
	voters := func(*service.Client) []service.Quorum {
		return []service.Quorum{service.Majority(votersOf(w.layout()))}
	}
	return []service.Probe{
		w.strongProbe("a strong get in each shard", busyKeys, w.getEverywhere),
		{Name: "Layout", Needs: voters, Leaderless: true, Call: w.awaitLayout}, // any voter has the map
		{Name: "Members", Needs: voters, Call: func(ctx context.Context, c *service.Client) error {
			_, err := w.members(ctx, c)
			return err
		}},
	}
}

// awaitLayout waits until a client has the present map, without which it cannot find new shards.
func (w *workload) awaitLayout(ctx context.Context, c *service.Client) error {
	for want := w.layout().Version; handleOf(c).shards.Layout().Version < want; c.Linger(ctx, 200*time.Millisecond) {
		if ctx.Err() != nil {
			return fmt.Errorf("its map is stale, expected version %d", want)
		}
	}
	return nil
}

// getEverywhere reads a key of each shard, concurrently.
func (w *workload) getEverywhere(ctx context.Context, c *service.Client) error {
	shards := shardsOver(w.layout(), busyKeys)
	errs := make([]error, len(shards))
	c.Together(len(shards), func(i int) { errs[i] = w.lists.read(ctx, c, kv.Span{Key: max(shards[i].Span.Key, busyKeys.Key)}) })
	return cmp.Or(errs...)
}

// getInStaticShards reads a key of each shard that no transaction locks.
func (w *workload) getInStaticShards(ctx context.Context, c *service.Client) error {
	starts := append([]string{""}, splitsOf(w.Settings)...)
	errs := make([]error, len(starts))
	c.Together(len(starts), func(i int) { _, errs[i] = read(ctx, c, kv.Span{Key: starts[i] + "# absent"}) })
	return cmp.Or(errs...)
}

// strongProbe returns a probe that needs the shards of a span.
func (w *workload) strongProbe(name string, span kv.Span, call service.Call) service.Probe {
	if w.factor == 0 {
		return service.Probe{Name: name, Call: call}
	}
	return service.Probe{
		Name: name, Needs: func(c *service.Client) []service.Quorum { return w.needs(c, span) },
		Call: func(ctx context.Context, c *service.Client) error {
			if err := call(ctx, c); err != nil {
				return fmt.Errorf("%w (%s)", err, strings.Join(w.circumstances(c, span), "; "))
			}
			return nil
		},
	}
}

func (w *workload) needs(c *service.Client, span kv.Span) (all []service.Quorum) {
	l := w.layout()
	for _, sh := range shardsOver(l, span) {
		all = append(all, w.quorumOf(sh))
	}
	// Only the voters of the map can end a handoff, or tell a node about its end.
	unfinished := l.Handoffs+l.Retired > 0 || handleOf(c).shards.Layout().Version < l.Version
	if voters := service.Majority(votersOf(l)); unfinished && !w.serves(voters) {
		all = append(all, voters)
	}
	return all
}

func (w *workload) quorumOf(sh client.Shard) service.Quorum {
	if sh.Nodes == nil {
		return service.Majority(w.Members())
	}
	return service.Majority(sh.Nodes)
}

func (w *workload) serves(q service.Quorum) bool {
	return len(q.Nodes)-len(w.notServing(q.Nodes)) >= q.Count
}

func (w *workload) notServing(nodes []machine.NodeID) []machine.NodeID {
	return slices.DeleteFunc(slices.Clone(nodes), func(id machine.NodeID) bool { return slices.Contains(w.Serving(), id) })
}

// circumstances returns what may explain the failure of a call.
func (w *workload) circumstances(c *service.Client, span kv.Span) []string {
	l := w.layout()
	used := shardsOver(l, span)
	all := []string{fmt.Sprintf("it uses %d of %d shards", len(used), len(l.Shards))}
	if slices.ContainsFunc(used, func(sh client.Shard) bool { return !slices.Contains(w.quorumOf(sh).Nodes, c.ID) }) {
		all = append(all, "a shard is remote")
	}
	if slices.ContainsFunc(l.Shards, func(sh client.Shard) bool { return !w.serves(w.quorumOf(sh)) }) {
		all = append(all, "a shard has no majority")
	}
	if handleOf(c).shards.Layout().Version < l.Version {
		all = append(all, "its map is stale")
	}
	if w.bulk.sent > 0 {
		all = append(all, fmt.Sprintf("a value has %d bytes", w.bulk.size))
	}
	if l.Handoffs > 0 {
		all = append(all, "a handoff is in progress")
	}
	return all
}
