package bank

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Engine returns the engine named "bank". It keeps at most the given number of
// configurations in a level.
func Engine(configurations int) engine.Engine { return bankEngine{configurations, efforts} }

type bankEngine struct {
	most    int
	efforts []effort
}

func (bankEngine) Name() string { return "bank" }

func (e bankEngine) Solve(ctx context.Context, p *engine.Problem) engine.Result {
	start, isLedger := p.Model.Init().(model.Ledger)
	if !isLedger || p.Model.Shape() != model.Bank {
		return engine.Result{Why: fmt.Sprintf("model %s is not a bank", p.Model.Name())}
	}
	l := newLedger(p, start)
	if w := l.impossibleRead(); w != nil {
		return engine.Result{Outcome: engine.Invalid, Witness: w}
	}
	s := &search{ledger: l, ctx: ctx, most: e.most, seen: map[identity]bool{}, usages: map[string]*usage{}}
	return s.run(e.efforts)
}

// effort says how hard the search tries.
type effort struct {
	// budget is the number of transfers of unknown outcome that one read may use.
	budget int
	// width is the number of configurations that a level keeps.
	width int
	// lookback is the number of levels by which the search goes back to try this.
	lookback int
}

// maxLookback is the greatest lookback, and so the number of levels to remember.
const maxLookback = 256

var efforts = []effort{{0, 12, 0}, {1, 16, 8}, {2, 48, 24}, {2, 512, 96}, {3, 512, maxLookback}}

// everything leaves out nothing.
var everything = effort{budget: math.MaxInt32, width: math.MaxInt}

// config is the result of an order that ends with a read.
type config struct {
	// The placed operations are known[:next] without those in open.
	next int
	open []int32
	// transfers is the number of placed transfers that returned.
	transfers int
	used      *usage
	balances  []int64
	last      *step
}

// usage says which transfers of unknown outcome are placed: the first counts[g] of
// group g. Equal usages are the same pointer.
type usage struct {
	counts []int32
	total  int
}

// identity is equal for configurations with the same future.
type identity struct {
	next int
	open string
	used *usage
}

// step is a read, after the transfers that follow the previous read.
type step struct {
	ops      []int32
	previous *step
}

// level has the configurations with a number of reads.
type level struct {
	reads   int
	configs []*config
	// isExact is true if no configuration was left out, here or earlier.
	isExact bool
}

type search struct {
	*ledger
	ctx  context.Context
	most int
	// err says why the search has given up.
	err   error
	ticks int

	// found and seen have the configurations of the next level.
	found []*config
	seen  map[identity]bool
	// isCut is true if the budget may have kept a configuration from found.
	isCut  bool
	usages map[string]*usage
	key    []byte
}

// run goes from level to level, until all reads are placed or no order is left.
func (s *search) run(efforts []effort) engine.Result {
	first := &config{used: s.usageOf(make([]int32, len(s.groups))), balances: s.start}
	exact := level{configs: []*config{first}, isExact: true}
	recent := []level{exact}
	tries, stuckAt := 0, 0
	for {
		current := recent[len(recent)-1]
		if current.reads == s.reads {
			return engine.Result{Outcome: engine.Valid, Order: s.order(current.configs[0])}
		}
		e := everything
		if tries < len(efforts) {
			e = efforts[tries]
		}
		next := s.advance(current, e)
		switch {
		case s.err != nil:
			return engine.Result{Why: s.err.Error()}
		case len(next.configs) == 0 && next.isExact:
			return engine.Result{Outcome: engine.Invalid, Witness: &engine.Witness{Cut: s.lastReturn(current)}}
		case len(next.configs) == 0:
			stuckAt = max(stuckAt, next.reads)
			tries++
			if tries < len(efforts) {
				recent = recent[:max(1, len(recent)-efforts[tries].lookback)]
			} else {
				recent = []level{exact}
			}
			continue
		}
		if next.isExact && next.reads > exact.reads {
			exact = next
		}
		if len(recent) > 2*maxLookback || tries >= len(efforts) { // exact levels may be large
			recent = slices.Delete(recent, 0, len(recent)/2)
		}
		recent = append(recent, next)
		// A configuration that has put off a read may last a few levels, so one
		// level does not show that the place is passed.
		const margin = 4
		if next.reads >= stuckAt+margin {
			tries = 0
		}
	}
}

// advance returns the level after current.
func (s *search) advance(current level, e effort) level {
	s.found, s.isCut = nil, false
	clear(s.seen)
	for _, c := range current.configs {
		s.expand(c, e.budget)
	}
	next := level{reads: current.reads + 1, configs: s.found, isExact: current.isExact && !s.isCut}
	// The read that really came next is the one with the fewest transfers before it.
	slices.SortStableFunc(next.configs, func(a, b *config) int {
		return cmp.Or(cmp.Compare(a.used.total, b.used.total), cmp.Compare(a.transfers, b.transfers))
	})
	if len(next.configs) > e.width {
		next.configs, next.isExact = slices.Clone(next.configs[:e.width]), false
	}
	return next
}

// isOver reports whether the search must give up.
func (s *search) isOver() bool {
	if s.ticks++; s.err == nil && s.ticks&0xfff == 1 {
		s.err = context.Cause(s.ctx)
	}
	return s.err != nil
}

// add adds a configuration to the next level, unless that has an equal one. It
// returns false in that case.
func (s *search) add(c *config) bool {
	s.key = s.key[:0]
	for _, i := range c.open {
		s.key = binary.AppendUvarint(s.key, uint64(i))
	}
	id := identity{c.next, string(s.key), c.used}
	if s.seen[id] {
		return false
	}
	s.seen[id] = true
	s.found = append(s.found, c)
	if max(len(s.found), len(s.usages)) > s.most {
		s.err = fmt.Errorf("more than %d configurations at once", s.most)
	}
	return true
}

// usageOf returns the usage with the given counts.
func (s *search) usageOf(counts []int32) *usage {
	s.key = s.key[:0]
	total := 0
	for _, n := range counts {
		s.key = binary.AppendUvarint(s.key, uint64(n))
		total += int(n)
	}
	u := s.usages[string(s.key)]
	if u == nil {
		u = &usage{slices.Clone(counts), total}
		s.usages[string(s.key)] = u
	}
	return u
}

// lastReturn returns the moment by which all reads have returned that the
// configurations of a level have placed, or could place next.
func (s *search) lastReturn(l level) int32 {
	end := 0
	for _, c := range l.configs {
		_, next, _ := s.window(c)
		end = max(end, next)
	}
	var last int32
	for _, i := range s.known[:end] {
		if s.isRead(i) {
			last = max(last, s.p.Return[i])
		}
	}
	return last
}

// order returns the order of a configuration that has all reads.
func (s *search) order(c *config) []int32 {
	var steps [][]int32
	for at := c.last; at != nil; at = at.previous {
		steps = append(steps, at.ops)
	}
	slices.Reverse(steps)
	steps = append(steps, c.open, s.known[c.next:])
	return slices.Concat(steps...)
}
