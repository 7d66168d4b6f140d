package counter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

type workload struct {
	*service.Run
	ledger
	bounded bool
	// heirs has the heir of each node that was told to retire.
	heirs map[machine.NodeID]machine.NodeID
}

func newWorkload(r *service.Run) *workload {
	return &workload{Run: r, bounded: bounded(r.Settings), heirs: map[machine.NodeID]machine.NodeID{}}
}

func (w *workload) hooks() *service.Workload {
	return &service.Workload{Operate: w.operate, Check: w.check, Finish: w.finish, Summary: w.summary, Probes: w.probes, Lost: w.lose, Change: w.change}
}

func (w *workload) probes() []service.Probe {
	// The amount is small, since an overload leaves thousands of outcomes unknown.
	increment := func(ctx context.Context, c *service.Client) error { return w.submit(ctx, c, &update{amount: 1}) }
	return []service.Probe{{Name: "Add", Needs: service.OwnNode, Call: increment}, {Name: "Value", Needs: service.OwnNode, Call: w.read}}
}

func (w *workload) operate(ctx context.Context, c *service.Client) error {
	// Few subsets of large amounts have the same sum.
	u := &update{amount: 1 + c.Rand().Int64N(1<<14)}
	switch kind := c.Rand().IntN(6); {
	case kind < 2:
		return w.read(ctx, c)
	case kind == 2 && w.bounded:
		members := w.Members()
		u.to = members[c.Rand().IntN(len(members))]
	case kind == 3 && c.Rand().IntN(10) == 0:
		u.amount = 0
	case kind >= 4 && w.Setting("counter") != "growing":
		u.amount = -u.amount
	}
	return w.submit(ctx, c, u)
}

func (w *workload) submit(ctx context.Context, c *service.Client, u *update) (err error) {
	u.at, u.begun = c.ID, w.clock
	w.updates = append(w.updates, u)
	if u.to == 0 {
		_, err = Add.Call(ctx, c, u.amount)
	} else {
		_, err = give.Call(ctx, c, gift{u.to, u.amount})
	}
	w.Logf("%s: add %d, or give it to node %d: %v", c.Name, u.amount, u.to, err)
	if w.wronglyRefused(u, err) {
		w.Failf(service.APIContract, "%s refuses an update without a cause: %v", c.Name, err)
	}
	if w.NotApplied("Add or Give", err) {
		u.amount = 0
	} else if err == nil {
		w.clock++
		u.acknowledged = w.clock
	}
	return err
}

func (w *workload) wronglyRefused(u *update, err error) bool {
	switch {
	case errors.Is(err, counter.ErrRights):
		left, _ := w.bounds(onRights(w.estate(u.at)), u.at, u.begun) // after u too
		return !w.bounded || left >= 0 && len(w.heirs) == 0
	case errors.Is(err, counter.ErrRetired):
		return w.heirs[u.at] == 0 && w.heirs[u.to] == 0
	}
	return errors.Is(err, counter.ErrOverflow)
}

// estate returns a node, and those whose shares it inherits.
func (w *workload) estate(id machine.NodeID) []machine.NodeID {
	nodes := []machine.NodeID{id}
	for _, retired := range slices.Sorted(maps.Keys(w.heirs)) {
		if w.heirs[retired] == id {
			nodes = append(nodes, w.estate(retired)...)
		}
	}
	return nodes
}

// read checks that a value has what its own node had acknowledged, and nothing
// that was not requested.
func (w *workload) read(ctx context.Context, c *service.Client) error {
	begun := w.clock
	got, err := look.Call(ctx, c, service.None{})
	if err != nil {
		return err
	}
	least, most := w.bounds(onValue, c.ID, begun)
	if w.bounded {
		least = max(least, 0)
	}
	if got.Value < least || got.Value > most {
		w.Failf("the value is within its bounds", "%s has the value %d, expected %d to %d", c.Name, got.Value, least, most)
	}
	if got.Repeated || got.Rights < 0 || got.Rights > 0 && !w.bounded || got.Retired && w.heirs[c.ID] == 0 {
		w.Failf(service.APIContract, "%s has the state %+v", c.Name, got)
	}
	return nil
}

// change retires the serving nodes that are not among members.
func (w *workload) change(ctx context.Context, c *service.Client, members replicated.Peers) error {
	return w.Delegate(ctx, c, func() error {
		return w.Everywhere(func(ctx context.Context, other *service.Client) error {
			if members[other.ID] != "" {
				return nil
			}
			w.heirs[other.ID] = cmp.Or(w.heirs[other.ID], c.ID)
			if _, err := retire.Call(ctx, other, w.heirs[other.ID]); err != nil && !errors.Is(err, counter.ErrRetired) {
				return err
			}
			return takenOver(ctx, other)
		})
	})
}

// takenOver returns nil once the heir of a client's node has its share.
func takenOver(ctx context.Context, c *service.Client) error {
	got, err := look.Call(ctx, c, service.None{})
	if err == nil && !got.Retired {
		return errors.New("its heir has not taken over")
	}
	return err
}

// active returns the serving nodes that were not told to retire.
func (w *workload) active() []machine.NodeID {
	return slices.DeleteFunc(w.Serving(), func(id machine.NodeID) bool { return w.heirs[id] != 0 })
}

func (w *workload) check() {
	clock, values, rights := w.clock, w.outcomes(onValue), map[machine.NodeID]sums{}
	if w.bounded {
		for _, id := range w.Serving() {
			rights[id] = w.outcomes(onRights(w.estate(id)))
		}
	}
	w.Eventually(func() error { return w.converged(values, rights) })
	w.settled = clock
}

// converged returns nil if the serving nodes have the same one of the values, and
// each has its rights.
func (w *workload) converged(values sums, rights map[machine.NodeID]sums) error {
	var found []int64
	var held int64
	err := w.Everywhere(func(ctx context.Context, c *service.Client) error {
		got, err := look.Call(ctx, c, service.None{})
		found, held = append(found, got.Value), held+got.Rights
		switch {
		case err != nil:
			return err
		case !values.has(got.Value):
			return fmt.Errorf("the value %d is not the sum of all acknowledged calls and some unknown ones, which is %v", got.Value, values)
		case got.Announced != got.Value:
			return fmt.Errorf("the value is %d, but Changed was last called with %d", got.Value, got.Announced)
		case w.heirs[c.ID] != 0:
			return takenOver(ctx, c)
		case w.bounded && !rights[c.ID].has(got.Rights):
			return fmt.Errorf("%d rights are not the sum of all acknowledged calls and some unknown ones, which is %v", got.Rights, rights[c.ID])
		}
		return nil
	})
	if err != nil {
		return err
	}
	if slices.Min(found) != slices.Max(found) || w.bounded && (held > found[0] || held < found[0] && !w.rightsAreAbsent()) {
		return fmt.Errorf("the nodes have the values %v, and %d rights in all", found, held)
	}
	return nil
}

// rightsAreAbsent reports whether a node that does not serve may have rights.
func (w *workload) rightsAreAbsent() bool {
	var present []machine.NodeID
	for _, id := range w.Serving() {
		present = append(present, w.estate(id)...)
	}
	return slices.ContainsFunc(w.updates, func(u *update) bool { return !slices.Contains(present, cmp.Or(u.to, u.at)) })
}

// finish takes a node to its limits.
func (w *workload) finish() {
	nodes := w.active()
	id := nodes[w.Rand().IntN(len(nodes))]
	if w.bounded {
		w.Eventually(func() error { return w.At(id, w.spendRights) })
		w.check()
	}
	w.Eventually(func() error {
		return w.At(id, func(ctx context.Context, c *service.Client) error {
			if _, err := Add.Call(ctx, c, math.MaxInt64); !errors.Is(err, counter.ErrOverflow) {
				return errors.Join(errors.New("its total does not overflow"), err)
			}
			return nil
		})
	})
}

// spendRights checks that a node can decrement by its rights, and by no more.
func (w *workload) spendRights(ctx context.Context, c *service.Client) error {
	got, err := look.Call(ctx, c, service.None{})
	if err != nil {
		return err
	}
	if err := w.submit(ctx, c, &update{amount: -got.Rights - 1}); !errors.Is(err, counter.ErrRights) {
		return errors.Join(fmt.Errorf("a decrement by more than its %d rights is not refused", got.Rights), err)
	}
	return w.submit(ctx, c, &update{amount: -got.Rights})
}

func (w *workload) summary() (string, map[string]any) {
	increments, unknown := 0, 0
	for _, u := range w.updates {
		if onValue(u) == 0 {
			continue
		}
		if increments++; u.acknowledged == 0 {
			unknown++
		}
	}
	return fmt.Sprintf("%s increments on %d nodes (%d with unknown outcome): all nodes have the same value, and each increment counts once",
		digits.Grouped(increments), len(w.Members()), unknown), map[string]any{"increments": increments, "unknown": unknown}
}
