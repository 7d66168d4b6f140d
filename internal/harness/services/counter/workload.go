package counter

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/tenet-go/tenet/internal/digits"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
)

type workload struct {
	*service.Run
	bounded bool
	adds    []*addition
	clock   int // counts acknowledgments
}

// addition is a call of Add. Its amount is 0 if it was not applied.
type addition struct {
	at           machine.NodeID
	amount       int64
	acknowledged int // by workload.clock, or 0
}

func newWorkload(r *service.Run) *service.Workload {
	w := &workload{Run: r, bounded: r.Setting("counter") == "bounded"}
	return &service.Workload{Operate: w.operate, Check: w.check, Summary: w.summary, Probes: w.probes, Lost: w.lose}
}

func (w *workload) probes() []service.Probe {
	return []service.Probe{
		{Name: "Add", Needs: service.OwnNode, Call: func(ctx context.Context, c *service.Client) error { return w.add(ctx, c, w.amount()) }},
		{Name: "Value", Needs: service.OwnNode, Call: w.read},
	}
}

// amount returns a large one, since few subsets of those have the same sum.
func (w *workload) amount() int64 { return 1 + w.Rand().Int64N(1<<14) }

func (w *workload) operate(ctx context.Context, c *service.Client) error {
	switch kind := c.Rand().IntN(6); {
	case kind < 2:
		return w.read(ctx, c)
	case kind == 2 && w.bounded:
		members := w.Members()
		_, err := give.Call(ctx, c, gift{members[c.Rand().IntN(len(members))], w.amount()})
		w.NotApplied("Give", err)
		return err
	case kind >= 4 && w.Setting("counter") != "growing":
		return w.add(ctx, c, -w.amount())
	}
	return w.add(ctx, c, w.amount())
}

func (w *workload) add(ctx context.Context, c *service.Client, amount int64) error {
	a := &addition{at: c.ID, amount: amount}
	w.adds = append(w.adds, a)
	_, err := add.Call(ctx, c, amount)
	if w.NotApplied("Add", err) {
		a.amount = 0
	} else if err == nil {
		w.clock++
		a.acknowledged = w.clock
	}
	return err
}

// lose excuses the additions of a node, which may not have reached another.
func (w *workload) lose(id machine.NodeID) {
	for _, a := range w.adds {
		if a.at == id {
			a.acknowledged = 0
		}
	}
}

// read checks that a value has what its own node had acknowledged, and nothing
// that was not requested.
func (w *workload) read(ctx context.Context, c *service.Client) error {
	begun := w.clock
	got, err := value.Call(ctx, c, service.None{})
	if err != nil {
		return err
	}
	var least, most int64
	for _, a := range w.adds {
		if a.at == c.ID && a.acknowledged != 0 && a.acknowledged <= begun {
			least, most = least+a.amount, most+a.amount
		} else {
			least, most = least+min(a.amount, 0), most+max(a.amount, 0)
		}
	}
	if w.bounded {
		least = max(least, 0)
	}
	if got < least || got > most {
		w.Failf("the value is within its bounds", "%s has the value %d, expected %d to %d", c.Name, got, least, most)
	}
	return nil
}

func (w *workload) check() {
	// Bit i of sums says that least+i is possible, with some of the unknown calls.
	least, sums := int64(0), big.NewInt(1)
	for _, a := range w.adds {
		if a.acknowledged != 0 || a.amount < 0 {
			least += a.amount
		}
		if a.acknowledged == 0 {
			sums.Or(sums, new(big.Int).Lsh(sums, uint(max(a.amount, -a.amount))))
		}
	}
	if final := w.converge(); final < least || sums.Bit(int(final-least)) == 0 {
		w.Failf("each call counts once", "the final value %d is not the sum of all acknowledged calls and some unknown ones, which is %d to %d",
			final, least, least+int64(sums.BitLen())-1)
	}
}

// converge returns the value once all nodes have it, and as many rights.
func (w *workload) converge() int64 {
	var values []int64
	w.Eventually(func() error {
		values = nil
		var sum int64
		err := w.Everywhere(func(ctx context.Context, c *service.Client) error {
			n, err := value.Call(ctx, c, service.None{})
			if values = append(values, n); err == nil && w.bounded {
				n, err = rights.Call(ctx, c, service.None{})
				sum += n
			}
			return err
		})
		if err == nil && (slices.Min(values) != slices.Max(values) || w.bounded && sum != values[0]) {
			err = fmt.Errorf("the nodes have the values %v, and %d rights in all", values, sum)
		}
		return err
	})
	return values[0]
}

func (w *workload) summary() (string, map[string]any) {
	increments, unknown := 0, 0
	for _, a := range w.adds {
		if a.amount != 0 {
			increments++
		}
		if a.amount != 0 && a.acknowledged == 0 {
			unknown++
		}
	}
	return fmt.Sprintf("%s increments on %d nodes (%d with unknown outcome): all nodes have the same value, and each increment counts once",
		digits.Grouped(increments), len(w.Members()), unknown), map[string]any{"increments": increments, "unknown": unknown}
}
