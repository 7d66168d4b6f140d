package systems

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sim"
)

// Counter is package counter/group. It checks the bounds of each value, that
// the nodes converge to a sum that counts each call once, and that no right is
// lost.
var Counter = &sim.System{
	Name:     "counter",
	Settings: []sim.Setting{sim.Choice("counter", "growing signed bounded")},
	Faults:   []string{"corruption"},
	New: func(w *sim.World) sim.Service {
		r := &counterRun{hosted: newHosted[*group.Counter](w), bounded: w.Setting("counter") == "bounded"}
		return r.service(func(_ *sim.Process, h *host.Host) (*group.Counter, error) {
			return group.Start(h, group.Config{Bounded: r.bounded, Interval: w.Duration("election-timeout") / 5})
		}, r.operate, r.check)
	},
}

type counterRun struct {
	*hosted[*group.Counter]
	bounded bool
	adds    []*addition
	clock   int // counts acknowledgments
}

// addition is a call of Add. Its amount is 0 if it was not applied.
type addition struct {
	at           *sim.Machine
	amount       int64
	acknowledged int // by counterRun.clock, or 0
}

func (r *counterRun) operate(ctx context.Context, p *sim.Process, c *group.Counter) error {
	// Few subsets of large amounts have the same sum.
	amount := 1 + p.Rand().Int64N(1<<14)
	switch kind := p.Rand().IntN(6); {
	case kind < 2:
		return r.read(ctx, p, c)
	case kind == 2 && r.bounded:
		err := c.Give(ctx, r.w.Machines[p.Rand().IntN(len(r.w.Machines))].ID, amount)
		r.notApplied(err)
		return err
	case kind >= 4 && r.w.Setting("counter") != "growing":
		amount = -amount
	}
	a := &addition{at: p.Machine, amount: amount}
	r.adds = append(r.adds, a)
	err := c.Add(ctx, amount)
	if r.notApplied(err) {
		a.amount = 0
	} else if err == nil {
		r.clock++
		a.acknowledged = r.clock
	}
	return err
}

// read checks that a value has what its own node had acknowledged, and nothing
// that was not requested.
func (r *counterRun) read(ctx context.Context, p *sim.Process, c *group.Counter) error {
	begun := r.clock
	value, err := c.Value(ctx)
	if err != nil {
		return err
	}
	var least, most int64
	for _, a := range r.adds {
		if a.at == p.Machine && a.acknowledged != 0 && a.acknowledged <= begun {
			least, most = least+a.amount, most+a.amount
		} else {
			least, most = least+min(a.amount, 0), most+max(a.amount, 0)
		}
	}
	if r.bounded {
		least = max(least, 0)
	}
	if value < least || value > most {
		r.w.Failf("the value is within its bounds", "%s has the value %d, expected %d to %d", p.Name, value, least, most)
	}
	return nil
}

func (r *counterRun) check() {
	var values []int64
	r.w.Eventually(func() error {
		values = nil
		var rights int64
		err := r.everywhere(func(ctx context.Context, c *group.Counter) error {
			value, err := c.Value(ctx)
			if values = append(values, value); err == nil && r.bounded {
				value, err = c.Rights(ctx)
				rights += value
			}
			return err
		})
		if err == nil && (slices.Min(values) != slices.Max(values) || r.bounded && rights != values[0]) {
			err = fmt.Errorf("the nodes have the values %v, and %d rights in all", values, rights)
		}
		return err
	})
	// Bit i of sums says that least+i is possible, with some of the unknown calls.
	least, sums := int64(0), big.NewInt(1)
	for _, a := range r.adds {
		if a.acknowledged != 0 || a.amount < 0 {
			least += a.amount
		}
		if a.acknowledged == 0 {
			sums.Or(sums, new(big.Int).Lsh(sums, uint(max(a.amount, -a.amount))))
		}
	}
	if values[0] < least || sums.Bit(int(values[0]-least)) == 0 {
		r.w.Failf("each call counts once", "the final value %d is not the sum of all acknowledged calls and some unknown ones, which is %d to %d",
			values[0], least, least+int64(sums.BitLen())-1)
	}
}
