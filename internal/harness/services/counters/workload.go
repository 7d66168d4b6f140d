package counters

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

type workload struct {
	*service.Run
	// tallies are the counters that never expire. The first is the bounded stock.
	tallies                []*tally
	stock, current, window *tally
	names, filled          int
	evicted                map[machine.NodeID]bool
}

func newWorkload(r *service.Run) *service.Workload {
	w := &workload{Run: r, stock: &tally{key: group.Key{Name: "stock", Bounded: true}}, evicted: map[machine.NodeID]bool{}}
	w.tallies = []*tally{w.stock}
	return &service.Workload{
		Operate: w.operate, Check: w.check, Finish: w.finish, Probes: w.probes, Lost: w.lose, Fill: w.fill, Change: w.change, Members: members,
	}
}

func (w *workload) probes() []service.Probe {
	nodes := func(count int) func(*service.Client) []service.Quorum {
		return func(c *service.Client) []service.Quorum {
			needs := []service.Quorum{{Nodes: w.Members(), Count: count}}
			if c.ID != 0 {
				needs = append(needs, service.OwnNode(c)...)
			}
			return needs
		}
	}
	increment := func(replicated bool) service.Call {
		return func(ctx context.Context, c *service.Client) error { return w.count(ctx, c, w.open(), replicated) }
	}
	return []service.Probe{
		{Name: "Add", Leaderless: true, Needs: nodes(1), Call: increment(false)},
		{Name: "AddReplicated", Leaderless: true, Needs: nodes(2), Call: increment(true)},
	}
}

func (w *workload) newTally(nameBytes int, expires time.Time) *tally {
	w.names++
	t := &tally{key: group.Key{Name: fmt.Sprintf("c%-*d", nameBytes-1, w.names), Expires: expires}, sign: int64(w.names%2*2 - 1)}
	if expires.IsZero() {
		w.tallies = append(w.tallies, t)
	}
	return t
}

// open returns an unbounded counter that has room for an update.
func (w *workload) open() *tally {
	if w.current == nil || len(w.current.updates) == maxUpdates {
		w.current = w.newTally(1, time.Time{})
	}
	return w.current
}

func (w *workload) operate(ctx context.Context, c *service.Client) error {
	switch r := c.Rand(); r.IntN(8) {
	case 0:
		return w.submit(ctx, c, w.tallies[r.IntN(len(w.tallies))], 0, false)
	case 1:
		return w.submit(ctx, c, w.stock, 1+r.Int64N(1000), true)
	case 2, 3:
		return w.submit(ctx, c, w.stock, -1-r.Int64N(600), true)
	case 4:
		if w.window == nil || len(w.window.updates) == maxUpdates/4 {
			w.window = w.newTally(1, c.Scheduler.Now().Add(c.Jitter(5*time.Second)))
		}
		return w.count(ctx, c, w.window, r.IntN(2) == 0)
	default:
		return w.count(ctx, c, w.open(), r.IntN(3) == 0)
	}
}

func (w *workload) count(ctx context.Context, c *service.Client, t *tally, replicated bool) error {
	return w.submit(ctx, c, t, t.sign<<(2*len(t.updates)), replicated)
}

// submit makes an update, or a read if amount is 0, and checks the result.
func (w *workload) submit(ctx context.Context, c *service.Client, t *tally, amount int64, replicated bool) error {
	intact := t.required(func(u *update) bool { return u.copies > 0 && u.lost == 0 })
	own := t.required(func(u *update) bool { return u.survives() && u.at == c.ID && c.ID != 0 })
	u := &update{at: c.ID, amount: amount}
	if amount != 0 {
		t.updates, own[u] = append(t.updates, u), true
	}
	value, err := add.Call(ctx, c, addition{t.key, amount, replicated})
	w.Logf("%s: add %d to %.20s: %d, %v", c.Name, amount, t.key.Name, value, err)
	if w.NotApplied("Add", err) {
		u.amount = 0
	}
	switch least, _ := t.bounds(intact); {
	case errors.Is(err, group.ErrSoldOut) && least+amount >= 0 && len(w.evicted) == 0:
		w.Failf("sold out is true", "%s cannot take %d of at least %d: %v", c.Name, -amount, least, err)
	case errors.Is(err, group.ErrLimit), errors.Is(err, group.ErrExpired) && t.key.Expires.IsZero():
		w.Failf(service.APIContract, "%s refuses a call without a cause: %v", c.Name, err)
	case err == nil:
		if u.copies = 1; replicated {
			u.copies = 2
		}
		if err := t.check(value, own); err != nil {
			w.Failf("each update counts once", "at %s, %v", c.Name, err)
		}
		if _, most := t.bounds(t.required(func(u *update) bool { return u.copies > 0 })); t.key.Bounded && most < 0 {
			w.Failf("nothing is oversold", "%s has sold %d too many", c.Name, -most)
		}
	}
	return err
}

// fill creates counters with the longest names, for a quarter of the bytes: Check
// reads each one at each node.
func (w *workload) fill(ctx context.Context, c *service.Client, bytes, _ int) (err error) {
	const nameBytes = 512
	c.Together(256, func(int) {
		for w.filled < bytes/4 && err == nil {
			if failure := w.count(ctx, c, w.newTally(nameBytes, time.Time{}), false); failure != nil {
				err = failure
			} else {
				w.filled += nameBytes
			}
		}
	})
	return err
}

func (w *workload) lose(id machine.NodeID) {
	for _, t := range w.tallies {
		for _, u := range t.updates {
			if u.at == id || u.at == 0 || u.copies != 1 {
				u.lost++
			}
		}
	}
}

func members(ctx context.Context, c *service.Client) ([]machine.NodeID, error) {
	return list.Call(ctx, c, service.None{})
}

// change evicts the surplus members that do not serve, and removes the others.
func (w *workload) change(ctx context.Context, c *service.Client, wanted replicated.Peers) error {
	var known []machine.NodeID // only one node may know of an interrupted change so far
	if err := w.Delegate(ctx, c, func() error {
		return w.Everywhere(func(ctx context.Context, other *service.Client) error {
			ids, err := members(ctx, other)
			known = append(known, ids...)
			return err
		})
	}); err != nil {
		return err
	}
	slices.Sort(known)
	steps := change{Add: wanted}
	for _, id := range slices.Compact(known) {
		switch {
		case wanted[id] != "":
		case slices.Contains(w.Serving(), id):
			steps.Remove = append(steps.Remove, id)
		default:
			steps.Evict, w.evicted[id] = append(steps.Evict, id), true
		}
	}
	_, err := reconfigure.Call(ctx, c, steps)
	return err
}

// check waits until the serving nodes agree on values with all surviving updates.
func (w *workload) check() {
	for batch := range slices.Chunk(w.tallies, 64) {
		w.Eventually(func() error { return w.converged(batch) })
	}
}

func (w *workload) converged(tallies []*tally) error {
	values := map[*tally]int64{}
	err := w.Everywhere(func(ctx context.Context, c *service.Client) error {
		for _, t := range tallies {
			value, err := read.Call(ctx, c, t.key)
			if err != nil {
				return err
			}
			if other, known := values[t]; known && other != value {
				return fmt.Errorf("%.20s has the value %d, and %d at another node", t.key.Name, value, other)
			}
			if err := t.check(value, t.required((*update).survives)); err != nil {
				return err
			}
			values[t] = value
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, t := range tallies {
		for i, u := range t.updates {
			if u.survives() || !t.key.Bounded && t.times(values[t], i) == 1 {
				u.copies, u.lost = len(w.Serving()), 0
			}
		}
	}
	return nil
}

// finish checks that one node can sell the whole stock, and that no expired counter stays.
func (w *workload) finish() {
	if nodes := w.Serving(); len(w.evicted) < 2 {
		id := nodes[w.Rand().IntN(len(nodes))]
		w.Eventually(func() error { return w.At(id, w.sellAll) })
	}
	w.Sleep(w.Elapsed() / 10) // the clocks have drifted apart
	w.Eventually(func() error {
		return w.Everywhere(func(ctx context.Context, c *service.Client) error {
			held, err := size.Call(ctx, c, service.None{})
			if held > len(w.tallies) {
				return fmt.Errorf("it has %d counters, expected at most %d", held, len(w.tallies))
			}
			return err
		})
	})
}

func (w *workload) sellAll(ctx context.Context, c *service.Client) error {
	left, err := read.Call(ctx, c, w.stock.key)
	if err != nil {
		return err
	}
	if err := w.submit(ctx, c, w.stock, -left, true); err != nil {
		return err
	}
	if err := w.submit(ctx, c, w.stock, -1, true); !errors.Is(err, group.ErrSoldOut) {
		return errors.Join(errors.New("the empty stock is not sold out"), err)
	}
	return nil
}
