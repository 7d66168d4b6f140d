package processes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/kv/shard/workload"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/machine"
)

// Growth runs a store with a replication factor of 3 on 3, then 6, then 4
// processes, which are killed now and then. Meanwhile the shard of the bank's
// accounts is split, moved and merged, and the placement policy does the same to
// others. After each stage, every key must be on exactly the 3 nodes of its shard.
func Growth(ctx context.Context, o evidence.Options) evidence.Rung {
	return growthConfig.Evidence(ctx, o)
}

// stages are the memberships. Node 1 stays, and takes the orders.
var stages = [...][]machine.NodeID{{1, 2, 3}, {1, 2, 3, 4, 5, 6}, {1, 4, 5, 6}}

var growthConfig = faultrun.Config{
	Program: growing, Nodes: 6, Ready: workload.Ready, Time: 3 * time.Second, DeepTime: time.Minute,
	New: func() faultrun.Workload { return &growth{} },
}

// growth is the faultrun.Workload.
type growth struct {
	c *faultrun.Cluster
	// done and unknown count the transactions.
	done, unknown int
	// ordered counts the rounds of a split, a move and a merge, and created the
	// shards that handoffs have created.
	ordered, created int
	// stored describes the data on each node, after each stage.
	stored []string
}

func (g *growth) Report() (string, evidence.Figures) {
	return fmt.Sprintf("%s transactions (bank, write skew, long fork, append) are strictly serializable (%d more with unknown outcome) "+
			"while handoffs created %d shards, %d times by a split, move and merge among the accounts; keys on each node: %s",
			digits.Grouped(g.done), g.unknown, g.created, g.ordered, strings.Join(g.stored, ", then ")),
		evidence.Figures{"transactions": g.done, "unknown": g.unknown, "shards": g.created}
}

func (g *growth) members(ids []machine.NodeID) (members []*processtest.Member) {
	for _, id := range ids {
		members = append(members, g.c.Members[id-1])
	}
	return members
}

func (g *growth) Run(ctx context.Context, c *faultrun.Cluster) error {
	g.c = c
	all, random := workload.New(1, processtest.ErrUnknown), c.Random(100)
	var before []machine.NodeID
	for _, ids := range stages {
		members := g.members(ids)
		var clients []func(context.Context)
		for _, m := range members {
			if !slices.Contains(before, m.ID) {
				m.Start(ctx)
			}
			for _, one := range all.Clients(random) {
				clients = append(clients, faultrun.Client(c.Random(random.Uint64()), time.Duration(len(ids))*30*time.Millisecond, func() error {
					return client{one, m}.try(ctx)
				}))
			}
		}
		kill := processtest.Fault{Name: processtest.Kill.Name, Do: func(ctx context.Context, _ *processtest.Cluster, r *rand.Rand) {
			m := members[r.IntN(len(members))]
			m.Kill()
			processtest.Sleep(ctx, processtest.Between(r, 0, time.Second))
			m.Start(ctx)
		}}
		g.suffer(ctx, c.Decks([]processtest.Fault{kill}), clients, func() {
			g.change(ctx, before, ids)
			for end := time.Now().Add(c.Config.Time / time.Duration(len(stages))); ctx.Err() == nil; {
				if g.rearrange(ctx, ids, random); time.Now().After(end) {
					break
				}
			}
		})
		c.Expect(ctx, "the clients stopped", func(ctx context.Context) error { return g.audit(ctx, members) })
		before = ids
	}
	return g.check(ctx, c, all)
}

// suffer runs the clients and injects faults until operate returns.
func (g *growth) suffer(ctx context.Context, decks []*processtest.Deck, clients []func(context.Context), operate func()) {
	operated := make(chan struct{})
	go func() {
		defer close(operated)
		operate()
	}()
	for {
		g.c.Suffer(ctx, time.Second, decks, clients...)
		select {
		case <-operated:
			return
		case <-ctx.Done():
			<-operated
			return
		default:
		}
	}
}

func ask(ctx context.Context, m *processtest.Member, o order) (h holdings, _ error) {
	request, err := json.Marshal(o)
	if err != nil {
		return h, err
	}
	response, err := m.Ask(ctx, orderMark+string(request))
	if err != nil {
		return h, faultrun.At(m, err)
	}
	return h, json.Unmarshal([]byte(response), &h)
}

// order retries an order until it has succeeded.
func (g *growth) order(ctx context.Context, o order) {
	g.c.Note("order %+v", o)
	faultrun.Expect(ctx, g.c.Cluster, 2*processtest.HealTime, fmt.Sprintf("the order %+v", o), func(ctx context.Context) error {
		_, err := ask(ctx, g.c.Members[0], o)
		return err
	})
}

// change changes the members, and waits for those that leave to exit.
func (g *growth) change(ctx context.Context, before, after []machine.NodeID) {
	var o order
	for _, m := range g.members(after) {
		o.Members = append(o.Members, cluster.Member{ID: m.ID, Address: m.Address()})
	}
	change := func() error {
		g.order(ctx, o)
		return nil
	}
	for _, m := range g.members(before) {
		if inner := change; !slices.Contains(after, m.ID) {
			change = func() error { return m.Retire(ctx, inner) }
		}
	}
	_ = change() // failures are violations
}

// rearrange cuts between the accounts 0 and 3, and joins them again.
func (g *growth) rearrange(ctx context.Context, ids []machine.NodeID, random *rand.Rand) {
	const key = "a/1/bank/0/3"
	move := order{Move: key}
	for _, i := range random.Perm(len(ids))[:factor] {
		move.To = append(move.To, ids[i])
	}
	for _, o := range []order{{Split: key}, move, {Merge: key}} {
		g.order(ctx, o)
	}
	g.ordered++
}

// audit checks what the members store.
func (g *growth) audit(ctx context.Context, members []*processtest.Member) error {
	all := make([]holdings, len(members))
	for i, m := range members {
		var err error
		if all[i], err = ask(ctx, m, order{Count: i == 0}); err != nil {
			return err
		}
	}
	stored, err := judge(all)
	if err != nil {
		return err
	}
	for _, sh := range all[0].Layout.Shards {
		g.created = max(g.created, sh.Number+1-shard.MaxShards)
	}
	g.stored = append(g.stored, fmt.Sprintf("%v of %d", stored, all[0].Total))
	return nil
}

// judge returns the number of keys on each node, if the nodes agree on a map
// without handoffs and store exactly what it says.
func judge(all []holdings) (stored []int, _ error) {
	l := all[0].Layout
	if l.Handoffs+l.Retired > 0 || len(l.Members) != len(all) {
		return nil, fmt.Errorf("there are %d handoffs, %d retired shards and %d members", l.Handoffs, l.Retired, len(l.Members))
	}
	sizes, total := map[int]int{0: 0}, 0 // shard 0 is left with the directory
	for _, h := range all {
		if h.Layout.Version != l.Version {
			return nil, fmt.Errorf("node %d has version %d of the map, expected %d", h.Node, h.Layout.Version, l.Version)
		}
		want, keys := map[int]int{0: 0}, 0
		for _, sh := range l.Shards {
			if _, seen := sizes[sh.Number]; slices.Contains(sh.Nodes, h.Node) {
				if !seen {
					sizes[sh.Number] = h.Keys[sh.Number]
				}
				want[sh.Number], keys = sizes[sh.Number], keys+sizes[sh.Number]
			}
			if len(sh.Nodes) != factor {
				return nil, fmt.Errorf("shard %d is on the nodes %v, expected %d", sh.Number, sh.Nodes, factor)
			}
		}
		if !maps.Equal(h.Keys, want) {
			return nil, fmt.Errorf("node %d has these numbers of keys by shard: %v, expected %v", h.Node, h.Keys, want)
		}
		total, stored = total+keys, append(stored, keys)
	}
	if uint64(total) != factor*all[0].Total {
		return nil, fmt.Errorf("the nodes store %d keys, expected %d times %d", total, factor, all[0].Total)
	}
	return stored, nil
}

// client runs transactions at one node.
type client struct {
	*workload.Client
	node *processtest.Member
}

func (c client) try(context.Context) error {
	return faultrun.At(c.node, c.Try(func(request string) (string, error) { return c.node.Ask(context.Background(), request) }))
}

func (g *growth) check(ctx context.Context, c *faultrun.Cluster, all *workload.Run) error {
	verdicts, err := all.Check(context.WithoutCancel(ctx)) // an interrupted run is checked too
	for i := range verdicts {
		err = errors.Join(err, g.report(c, &verdicts[i]))
	}
	return err
}

// report counts a history, and saves it unless it is strictly serializable.
func (g *growth) report(c *faultrun.Cluster, v *workload.Verdict) error {
	g.done, g.unknown = g.done+v.Done, g.unknown+v.Unknown
	if v.Outcome == engine.Valid {
		return nil
	}
	path, err := faultrun.SaveHistory(c.Cluster, v.Workload+".edn", v.History)
	if v.Outcome == engine.Undecided {
		c.Undecided(fmt.Sprintf("cannot decide whether %s is strictly serializable: %s", path, v.Why))
	} else {
		c.Violate("the client history %s.edn is not strictly serializable:\n%s", v.Workload, v.Why)
	}
	return err
}
