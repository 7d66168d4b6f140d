package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
)

// keys returns how many keys each node stores.
func (ps processes) keys(ctx context.Context) (each []int, err error) {
	reports, err := ps.do(ctx, order{Count: true})
	for _, r := range reports {
		each = append(each, r.Keys)
	}
	return each, err
}

// turn lets the clients of all nodes put. Its CPU time is that of all processes.
func (ps processes) turn(ctx context.Context, o order) (sample, error) {
	before, err := ps.do(ctx, order{})
	if err != nil {
		return sample{}, err
	}
	began := time.Now()
	reports, err := ps.do(ctx, o)
	took := time.Since(began)
	after, failed := ps.do(ctx, order{})
	if err := errors.Join(err, failed); err != nil {
		return sample{}, err
	}
	var cpu time.Duration
	var latencies [][]time.Duration
	for i := range ps {
		cpu, latencies = cpu+after[i].CPU-before[i].CPU, append(latencies, reports[i].Latencies...)
	}
	return sampleOf(latencies, took, cpu), nil
}

// growthLoads returns the loads of one node. With 9 nodes, the second of each pair
// equals the first.
func growthLoads(nodes int) ([]string, []order) {
	return []string{"200 a second per node", "1,800 a second in all", "32 clients per node", "288 clients in all"},
		[]order{{Clients: 4, Rate: 200}, {Clients: 36 / nodes, Rate: 1800 / float64(nodes)}, {Clients: 32}, {Clients: 288 / nodes}}
}

// growth compares 3 and 9 processes, with as many shards as nodes.
func (b *bench) growth(ctx context.Context) error {
	b.heading(2, slices.Concat([]string{"load", "store", "nodes", "keys on a node", "idle CPU, ms per second"}, sampleColumns)...)
	var t table
	for _, kind := range []struct {
		name   string
		factor int
	}{{"factor 3", 3}, {"static", 0}} {
		for _, nodes := range []int{3, 9} {
			name := fmt.Sprint(kind.name, " | ", nodes)
			if !b.wants(fmt.Sprint(kind.name, ", ", nodes, " nodes")) {
				continue
			}
			c := nodeConfig{Factor: kind.factor, Keys: 9000, Shards: nodes}
			if err := b.withProcesses(ctx, nodes, c, func(ps processes) error { return b.puts(ctx, ps, name, &t) }); err != nil {
				return fmt.Errorf("%s, %d nodes: %w", kind.name, nodes, err)
			}
		}
	}
	t.print(b.out)
	return nil
}

func (b *bench) puts(ctx context.Context, ps processes, name string, t *table) error {
	if err := ps.await(ctx, func(l shard.Layout) bool { return l.Handoffs+l.Retired == 0 }); err != nil {
		return err
	}
	if _, err := ps.turn(ctx, order{Clients: 32, Turn: b.turn}); err != nil { // opens connections and sessions
		return err
	}
	keys, err := ps.keys(ctx)
	if err != nil {
		return err
	} else if slices.Min(keys) == 0 {
		return fmt.Errorf("the nodes store %v keys, expected some on each", keys)
	}
	idle, err := ps.turn(ctx, order{Clients: 1, Rate: 1e-3, Turn: 4 * b.turn}) // one put at each node, at the end
	if err != nil {
		return err
	}
	loads, orders := growthLoads(len(ps))
	for i, o := range orders {
		o.Turn = 2 * b.turn // the processes do not start at the same instant
		turns := make([]sample, b.turns)
		for k := range turns {
			if turns[k], err = ps.turn(ctx, o); err != nil {
				return fmt.Errorf("%s: %w", loads[i], err)
			}
		}
		t.add(loads[i], fmt.Sprintf("%s | %d to %d | %s | %v", name, slices.Min(keys), slices.Max(keys), short(1e3*idle.cpu.Seconds()/idle.took.Seconds()), o.middle(turns)))
	}
	return nil
}

// middle returns the median turn of an order. If the order sets the rate, then the
// rates differ only by chance, so the CPU time of a call decides.
func (o *order) middle(turns []sample) sample {
	if o.Rate == 0 {
		return middle(turns)
	}
	slices.SortFunc(turns, func(a, b sample) int { return cmp.Compare(a.cpu/time.Duration(a.calls), b.cpu/time.Duration(b.calls)) })
	return turns[len(turns)/2]
}

// handoffs measures the longest put while a full shard moves to three other
// nodes, and then while it splits. Each turn has a new cluster.
func (b *bench) handoffs(ctx context.Context) error {
	if !b.wants("factor 3, 6 nodes") {
		return nil
	}
	const pairOverhead = 200 // as in kv.Limits
	c := nodeConfig{Factor: 3, Keys: shard.DefaultShardBytes / (len(keyNames(1)[0]) + len(value) + pairOverhead), Shards: 1}
	var longest [2][]time.Duration
	for range b.turns {
		err := b.withProcesses(ctx, 6, c, func(ps processes) error {
			r, err := ps[0].do(ctx, order{})
			if err != nil {
				return err
			}
			others := slices.DeleteFunc([]machine.NodeID{1, 2, 3, 4, 5, 6}, func(id machine.NodeID) bool { return slices.Contains(r.Layout.Shards[0].Nodes, id) })
			for i, o := range []order{{Move: others}, {Split: true}} {
				if r, err = ps[0].do(ctx, o); err != nil {
					return err
				}
				longest[i] = append(longest[i], slices.Max(r.Latencies[0]))
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	b.heading(1, "handoff", "keys", "longest put, ms", "in the worst round, ms")
	for i, name := range []string{"move to three other nodes", "split"} {
		slices.Sort(longest[i])
		fmt.Fprintf(b.out, "| %s | %d | %d | %d |\n", name, c.Keys, longest[i][b.turns/2].Milliseconds(), longest[i][b.turns-1].Milliseconds())
	}
	return nil
}
