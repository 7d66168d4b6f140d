package processtest

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"
)

// Deck is a set of faults that are injected in random order.
type Deck struct {
	faults []Fault
	random *rand.Rand
	order  []int
}

func (d *Deck) next() *Fault {
	if len(d.order) == 0 {
		d.order = d.random.Perm(len(d.faults))
	}
	f := &d.faults[d.order[0]]
	d.order = d.order[1:]
	return f
}

// counts counts the injected faults by name.
type counts struct {
	mu sync.Mutex
	of map[string]int
}

func (c *counts) add(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.of[name]++
}

// run injects faults until the deadline or the end of the context.
func (d *Deck) run(ctx context.Context, c *Cluster, until time.Time) {
	for ctx.Err() == nil {
		gap := Between(d.random, 0, time.Second)
		if time.Until(until) < gap {
			return
		}
		Sleep(ctx, gap)
		if ctx.Err() != nil {
			return
		}
		f := d.next()
		f.Do(ctx, c, d.random)
		c.faults.add(f.Name)
	}
}
