package drive

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// maxShrinkRuns limits the paths that shrinking runs.
const maxShrinkRuns = 2000

// shrink returns a failure of the same kind with a shorter path, if it finds
// one. It returns other errors unchanged.
func (r *runner[S]) shrink(err error) error {
	var best *Failure
	if !errors.As(err, &best) {
		return err
	}
	original, runs := len(best.calls), 0
	fails := func(calls []*call) bool {
		var f *Failure
		runs++
		if !errors.As(r.follow(calls), &f) || f.Function != best.Function || !slices.Equal(f.Variables, best.Variables) {
			return false
		}
		best = f
		return true
	}
	more := func() bool { return runs < maxShrinkRuns && r.ctx.Err() == nil }
	if original > 0 && r.graph.nodes != nil {
		last := best.calls[original-1]
		s := search{wanted: func(c *call) bool { return c == last }}
		route, _ := s.nearest(&node{calls: []*call{r.graph.start}}, original+1)
		var direct []*call
		for _, o := range route[1:] {
			direct = append(direct, o.call)
		}
		fails(append(direct, last))
	}
	// Remove runs of steps: halves first, and at the end every short length.
	for before := original + 1; len(best.calls) < before; {
		before = len(best.calls)
		for size := before; size > 0; size = max(size/2, min(size-1, 4)) {
			for i := 0; i+size <= len(best.calls) && more(); {
				if !fails(slices.Concat(best.calls[:i], best.calls[i+size:])) {
					i += max(1, size/4)
				}
			}
		}
	}
	best.Flaky = r.ctx.Err() == nil && !fails(best.calls)
	best.Original = original
	return best
}

// follow runs the calls of a path, and skips those that are not enabled: a step
// that was removed takes the steps that depend on it along.
func (r *runner[S]) follow(rest []*call) error {
	return r.run(func(_ *outcome, calls []*call) *call {
		for len(rest) > 0 {
			i := slices.IndexFunc(calls, func(c *call) bool { return c.label == rest[0].label })
			if rest = rest[1:]; i >= 0 {
				return calls[i]
			}
		}
		return nil
	})
}

// replay runs exactly the steps of a printed path.
func (r *runner[S]) replay(steps []string) error {
	var enabled []string
	done := 0
	err := r.run(func(_ *outcome, calls []*call) *call {
		for _, c := range calls {
			if done < len(steps) && c.String() == steps[done] {
				done, enabled = done+1, nil
				return c
			}
			enabled = append(enabled, c.String())
		}
		return nil
	})
	if err == nil && done < len(steps) {
		return fmt.Errorf("the model does not enable step %d, %s: it enables [%s]", done+1, steps[done], strings.Join(enabled, "; "))
	}
	return err
}
