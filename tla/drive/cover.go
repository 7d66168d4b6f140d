package drive

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
)

// check covers the graph, or walks at random if it is too large.
func (r *runner[S]) check() (*Result, error) {
	g := r.graph
	defer context.AfterFunc(r.ctx, func() { g.stop.Store(true) })()
	// The first system shows which variables are projected.
	if err := r.run(func(*outcome, []*call) *call { return nil }); err != nil {
		return nil, r.shrink(err)
	}
	if err := g.build(r.ctx, r.MaxStates); err != nil {
		return nil, errors.Join(r.ctx.Err(), err)
	}
	explore := r.cover
	if r.result.Random = g.nodes == nil; r.result.Random {
		explore = r.walks
	}
	if err := explore(); err != nil {
		return nil, r.shrink(err)
	}
	result := r.result
	result.States, result.Unmapped = len(g.nodes), g.unmapped()
	result.Omitted = slices.DeleteFunc(slices.Clone(g.program.Variables), func(name string) bool { return slices.Contains(g.projected, name) })
	for _, n := range g.nodes {
		result.Ambiguous += n.skipped
		for _, c := range n.calls {
			for _, o := range c.outcomes {
				if o.inside {
					result.Edges++
				}
				if o.observed {
					result.Covered++
				}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.Actions)) {
		if r.Actions[name] == nil {
			result.Excluded = append(result.Excluded, name)
		} else if result.Calls[name] == 0 {
			result.Unreached = append(result.Unreached, name)
		}
	}
	return &result, nil
}

// cover goes to the nearest call that has an unobserved outcome, again and
// again. It starts a new path when no such call is within MaxSteps. It ends
// because each plan either observes a new outcome or costs its call an attempt.
func (r *runner[S]) cover() error {
	s := search{wanted: func(c *call) bool {
		return c.failures < r.Attempts && slices.ContainsFunc(c.outcomes, func(o *outcome) bool { return o.inside && !o.observed })
	}}
	root := &node{calls: []*call{r.graph.start}}
	for {
		route, target := s.nearest(root, len(r.graph.nodes)+1)
		if target == nil {
			return nil
		}
		target.failures++
		if target == r.graph.start {
			target = nil
		}
		steps := 0
		err := r.run(func(last *outcome, _ []*call) *call {
			if len(route) > 0 && route[0] == last {
				route = route[1:]
			} else if route, target = s.nearest(last.to, r.MaxSteps-steps); target != nil {
				target.failures++
			}
			if steps++; len(route) > 0 {
				return route[0].call
			}
			return target
		})
		if err != nil {
			return err
		}
	}
}

// search is a breadth-first search along the edges that the system has taken.
type search struct {
	wanted func(*call) bool
	queue  []*node
}

// nearest returns a wanted call, and the route to its node. Together they have
// at most limit steps. The call is nil if there is none.
func (s *search) nearest(from *node, limit int) (route []*outcome, target *call) {
	s.queue, from.visited = append(s.queue[:0], from), true
	defer func() {
		for _, n := range s.queue {
			n.visited = false
		}
	}()
	for next := 0; limit > 0 && next < len(s.queue); limit-- {
		for end := len(s.queue); next < end; next++ {
			n := s.queue[next]
			for _, c := range n.calls {
				if s.wanted(c) {
					for ; n != from; n = n.via.call.from {
						if route = append(route, n.via); n.via.call.from == nil {
							break
						}
					}
					slices.Reverse(route)
					return route, c
				}
				for _, o := range c.outcomes {
					if o.observed && !o.to.visited {
						o.to.visited, o.to.via = true, o
						s.queue = append(s.queue, o.to)
					}
				}
			}
		}
	}
	return nil, nil
}

func (r *runner[S]) walks() error {
	random := rand.New(rand.NewPCG(r.Seed, 0))
	for range r.Walks {
		if err := r.walk(random.IntN, func() bool { return true }); err != nil {
			return err
		}
	}
	return nil
}

// fuzz runs the path that the input chooses.
func (r *runner[S]) fuzz(input []byte) error {
	return r.walk(func(n int) (choice int) {
		for span := 1; (span == 1 || span < n) && len(input) > 0; span <<= 8 {
			choice, input = choice<<8|int(input[0]), input[1:]
		}
		return choice % n
	}, func() bool { return len(input) > 0 })
}

// walk chooses an action first and then its arguments, so that an action with
// many arguments does not crowd out the others.
func (r *runner[S]) walk(intN func(int) int, more func() bool) error {
	steps := 0
	return r.run(func(_ *outcome, calls []*call) *call {
		if steps++; steps > r.MaxSteps || len(calls) == 0 || !more() {
			return nil
		}
		var starts []int
		for i, c := range calls {
			if i == 0 || calls[i-1].action != c.action {
				starts = append(starts, i)
			}
		}
		a := intN(len(starts))
		starts = append(starts, len(calls))
		return calls[starts[a]+intN(starts[a+1]-starts[a])]
	})
}
