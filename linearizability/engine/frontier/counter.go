package frontier

import (
	"context"
	"math"
	"math/bits"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Counter returns the engine named "counter". It decides histories of a sum,
// with operations that add to it and operations that read it. It keeps at most
// the given number of configurations at once.
//
// The sum depends only on which additions took effect. So a configuration is
// the set of additions that took effect, together with the open reads that have
// seen their value on the way. Additions of unknown outcome that have the same
// amount are alike, so that their number is enough.
//
// An addition takes effect only when it returns, or when a read needs it: any
// other one can take effect later. So the search goes from one value that an
// open read has seen to the next, always toward it. With amounts as small as
// those of most tests there are few ways to do this. In general there are many:
// to find out whether k additions can give the sum that a read has seen is the
// subset sum problem. The engine then gives up.
//
// With additions of unknown outcome, whose number only grows, the engine first
// keeps only the configurations that have used the fewest of them. If all of
// these die, it starts again and keeps more.
func Counter(configurations int) engine.Engine {
	return counterEngine{most: configurations, widths: []int{4, 8, 16, 32, 64, 128}}
}

type counterEngine struct {
	most int
	// widths are the numbers of configurations that are kept at first, if there
	// are additions of unknown outcome.
	widths []int
}

func (counterEngine) Name() string { return "counter" }

func (e counterEngine) Solve(ctx context.Context, p *engine.Problem) engine.Result {
	if p.Model.Shape() != model.Counter {
		return engine.Result{Why: "the model is not a counter"}
	}
	events := eventsOf(p)
	if slices.Contains(p.Return, engine.Never) {
		if read := outOfBounds(p, events, sumOf(p.Model)); read != none {
			return engine.Result{Outcome: engine.Invalid, Witness: &engine.Witness{Cut: p.Return[read]}}
		}
		for _, width := range e.widths {
			c := newCounter(p, &halt{ctx: ctx, most: e.most})
			c.width = width
			if r := c.run(events); r.Outcome != engine.Invalid || !c.lossy {
				return r
			}
		}
	}
	return newCounter(p, &halt{ctx: ctx, most: e.most}).run(events)
}

// run sweeps over the events. If it has left out configurations, the history
// may be valid although the result is Invalid.
func (c *counter) run(events []int32) engine.Result {
	for _, op := range events {
		var why string
		if op >= 0 {
			why = c.call(op)
		} else {
			c.ret(^op)
		}
		switch {
		case c.halt.err != nil:
			why = c.halt.err.Error()
		case c.tired():
			why = "too many combinations of open or uncertain additions could explain the reads"
		case len(c.front.sums) == 0:
			return engine.Result{Outcome: engine.Invalid, Witness: &engine.Witness{Cut: c.p.Return[^op]}}
		}
		if why != "" {
			return engine.Result{Why: why}
		}
	}
	return engine.Result{Outcome: engine.Valid, Order: c.order()}
}

// counter is the sweep over the events. Additions and reads have separate slots.
// Sums are relative to the initial one.
type counter struct {
	p     *engine.Problem
	halt  *halt
	chain chain
	// front has the current configurations, and reached has those that the
	// search has found at the values of reads.
	front, next, reached sumSet
	// bySize has the sets of additions in reached by their sizes, from least on.
	bySize [][]int32
	least  int
	legs   legs

	adds, reads    uint64 // slots in use
	addIn, readIn  [64]int32
	amount, sought [64]int64
	sooner         [64]uint64 // open additions of the same amount that return sooner: see objects
	slotOf         []int8
	lost           []lostAdditions
	work           int  // number of configurations looked at so far
	width          int  // largest number of configurations that thin keeps; 0 if there is no limit
	lossy          bool // thin has left out configurations that may matter
}

// patience and patienceEach limit the number of configurations that the engine
// looks at: a fixed number, and a number for each operation. Beyond that, it
// leaves the history to searches that may leave out configurations.
const (
	patience     = 2_000_000
	patienceEach = 5_000
)

// sum is a configuration.
type sum struct {
	applied
	reads uint64 // open reads that took effect
	value int64
	step  int32 // the last addition, in the chain
	other int32 // the next configuration with the same additions, in its set; none after the last
}

func newCounter(p *engine.Problem, h *halt) *counter {
	c := &counter{p: p, halt: h, chain: chain{limit: firstLimit}, slotOf: make([]int8, p.Len())}
	c.front.add(sum{step: none})
	return c
}

// tired reports whether the sweep has looked at too many configurations.
func (c *counter) tired() bool { return c.work > patience+patienceEach*c.p.Len() }

// initial returns the initial sum.
func (c *counter) initial() int64 { return sumOf(c.p.Model) }

func sumOf(m model.Model) int64 {
	s, _ := m.Init().(model.Summed)
	return s.Sum()
}

func (c *counter) call(op int32) (why string) {
	a := c.p.Action(op)
	amount, _ := a.A.Int()
	if a.Op == model.Read {
		return c.callRead(op, amount-c.initial())
	}
	if most := math.MaxInt64 / int64(c.p.Len()+1); amount > most || amount < -most {
		return "the amounts are so large that the sum may wrap around"
	}
	if c.p.Pending(op) && c.lose(op, amount) {
		return ""
	}
	slot := bits.TrailingZeros64(^c.adds)
	if slot == 64 {
		return tooManyOpen
	}
	c.slotOf[op] = int8(slot)
	c.rank(op, slot, amount)
	c.adds |= 1 << slot
	c.addIn[slot], c.amount[slot] = op, amount
	return ""
}

const tooManyOpen = "more than 64 operations are open at once, or of unknown outcome"

func (c *counter) callRead(op int32, sought int64) (why string) {
	slot := bits.TrailingZeros64(^c.reads)
	if slot == 64 {
		return tooManyOpen
	}
	c.slotOf[op] = int8(slot)
	c.reads |= 1 << slot
	c.readIn[slot], c.sought[slot] = op, sought
	for i := range c.front.sums {
		if s := &c.front.sums[i]; s.value == sought {
			s.reads |= 1 << slot
		}
	}
	return ""
}

// rank compares an addition that is called with the open additions of the same
// amount.
func (c *counter) rank(op int32, slot int, amount int64) {
	c.sooner[slot] = 0
	for open := c.adds; open != 0; open &= open - 1 {
		other := bits.TrailingZeros64(open)
		switch {
		case c.amount[other] != amount:
		case c.p.Return[c.addIn[other]] <= c.p.Return[op]: // both may never return
			c.sooner[slot] |= 1 << other
		default:
			c.sooner[other] |= 1 << slot
		}
	}
}

// ret replaces the configurations by those in which op took effect.
func (c *counter) ret(op int32) {
	slot := uint64(1) << c.slotOf[op]
	isRead := c.p.Action(op).Op == model.Read
	c.next.reset()
	c.reached.reset()
	c.bySize, c.least = c.bySize[:0], math.MaxInt
	for i := range c.front.sums {
		c.least = min(c.least, c.front.sums[i].size())
	}
	for _, s := range c.front.sums {
		switch {
		case isRead && s.reads&slot != 0, !isRead && s.adds&slot != 0:
			c.emit(s, slot, isRead)
		default:
			c.reach(s)
		}
	}
	c.search(op, slot, isRead)
	c.work += len(c.reached.sums) + len(c.next.sums)
	if isRead {
		c.reads &^= slot
	} else {
		c.adds &^= slot
		for open := c.adds; open != 0; open &= open - 1 {
			c.sooner[bits.TrailingZeros64(open)] &^= slot
		}
	}
	c.front, c.next = c.next, c.front
	c.front.compact()
	c.thin()
	if len(c.chain.steps) > c.chain.limit {
		steps := make([]*int32, len(c.front.sums))
		for i := range steps {
			steps[i] = &c.front.sums[i].step
		}
		c.chain.drop(steps)
	}
}

// emit keeps a configuration in which the returning operation took effect.
func (c *counter) emit(s sum, slot uint64, isRead bool) *sum {
	if isRead {
		s.reads &^= slot
	} else {
		s.adds &^= slot
	}
	return c.next.add(s)
}

// reach adds a configuration to reached.
func (c *counter) reach(s sum) *sum {
	known := len(c.reached.firsts)
	kept := c.reached.add(s)
	if len(c.reached.firsts) > known {
		size := s.size() - c.least
		for len(c.bySize) <= size {
			c.bySize = append(c.bySize, nil)
		}
		c.bySize[size] = append(c.bySize[size], c.reached.firsts[known])
	}
	return kept
}

// search lets additions take effect until the returning operation can. It looks
// at small sets of additions first, so that all ways to a set are known when it
// looks at that set.
func (c *counter) search(op int32, slot uint64, isRead bool) {
	moment, except := c.p.Return[op], slot
	if isRead {
		except = 0
	}
	for size := 0; size < len(c.bySize); size++ {
		for at := 0; at < len(c.bySize[size]); at++ {
			for i := c.bySize[size][at]; i != none; i = c.reached.sums[i].other {
				s := c.reached.sums[i]
				if isRead && s.reads&slot != 0 {
					c.emit(s, slot, true)
					continue
				}
				if !isRead {
					s := s
					s.adds |= slot
					s.value += c.amount[c.slotOf[op]]
					s.reads |= c.readers(s.value)
					if kept := c.emit(s, slot, false); kept != nil {
						kept.step = c.chain.add(op, moment, s.step)
					}
				}
				c.advance(&s, except, moment)
				if c.halt.now(len(c.reached.sums) + len(c.next.sums)) {
					return
				}
			}
		}
	}
}

// readers returns the open reads that have seen a value.
func (c *counter) readers(value int64) (reads uint64) {
	for open := c.reads; open != 0; open &= open - 1 {
		if r := bits.TrailingZeros64(open); c.sought[r] == value {
			reads |= 1 << r
		}
	}
	return reads
}

// order makes a linearization: the additions of a remaining configuration, and
// each read at a place where the sum has the value that it returned.
func (c *counter) order() []int32 {
	steps := c.chain.list(c.front.sums[0].step)
	values := []int64{c.initial()} // before the first step, and after each
	periods := map[int64][]int32{values[0]: {0}}
	for k, s := range steps {
		amount, _ := c.p.Action(s.op).A.Int()
		values = append(values, values[k]+amount)
		periods[values[k+1]] = append(periods[values[k+1]], int32(k+1))
	}
	readsIn := make([][]int32, len(values))
	for i := range int32(c.p.Len()) {
		a := c.p.Action(i)
		if a.Op != model.Read {
			continue
		}
		sought, _ := a.A.Int()
		of := periods[sought]
		// The first period that ends after the call.
		at, _ := slices.BinarySearchFunc(of, c.p.Call[i], func(k, call int32) int {
			if int(k) < len(steps) && steps[k].moment < call {
				return -1
			}
			return 1
		})
		if at == len(of) {
			return nil // impossible; such an order would be refused
		}
		readsIn[of[at]] = append(readsIn[of[at]], i)
	}
	order := make([]int32, 0, c.p.Len())
	for k := range values {
		if k > 0 {
			order = append(order, steps[k-1].op)
		}
		order = append(order, readsIn[k]...)
	}
	return order
}
