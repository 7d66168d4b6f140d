package steps

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/check/rundiagram"
)

// Failure is an input that violates a property.
type Failure struct {
	System    *explore.System
	Violation *explore.Violation

	target Target
	steps  []Step
}

// Shrink removes steps, and then single events, as long as the same property is
// violated. When ctx ends, it keeps the best result so far.
func (f *Failure) Shrink(ctx context.Context) {
	f.steps = reduce(ctx, f.steps, func(steps []Step) bool {
		return f.adopt(f.target.play(f.System, steps, newObserver(f.System, nil)).violation)
	})
	var events []explore.Event
	for _, t := range f.Violation.Run.Transitions {
		events = append(events, t.Event)
	}
	reduce(ctx, events, func(events []explore.Event) bool { return f.adopt(replay(f.System, events)) })
}

// adopt keeps v if it violates the same property and is no longer, and reports that.
func (f *Failure) adopt(v *explore.Violation) bool {
	if v == nil || v.Property != f.Violation.Property || len(v.Run.Transitions) > len(f.Violation.Run.Transitions) {
		return false
	}
	f.Violation = v
	return true
}

// reduce removes smaller and smaller parts of a list while the rest still fails.
func reduce[T any](ctx context.Context, list []T, fails func([]T) bool) []T {
	for size := (len(list) + 1) / 2; size > 0 && ctx.Err() == nil; {
		before := len(list)
		for end := before; end > 0 && ctx.Err() == nil; end -= size {
			if rest := slices.Concat(list[:max(0, end-size)], list[end:]); fails(rest) {
				list = rest
			}
		}
		if size > 1 || len(list) == before {
			size /= 2
		}
	}
	return list
}

// replay lets those of the events happen that are possible.
func replay(system *explore.System, events []explore.Event) *explore.Violation {
	course, v := schedule.Begin(system, nil)
	for _, e := range events {
		if v != nil {
			break
		}
		possible := true
		if e.Kind == explore.Ask {
			e, possible = offered(course.World(), e)
		}
		if possible && enabled(system, course.World(), e) {
			v, _ = course.Try(e)
		}
	}
	return v
}

// Report writes a picture to a temporary file, and returns the text of the failure.
// The summary comes last, where a terminal leaves it visible.
func (f *Failure) Report() string {
	var b strings.Builder
	_ = schedule.Report(&b, f.Violation, "") // a Builder has no errors
	fmt.Fprintf(&b, "\nsystem:   %s", f.System.Name)
	if f.System.Bounds != nil {
		fmt.Fprintf(&b, " (%v)", f.System.Bounds)
	}
	b.WriteString("\nsteps, of which only the events above are needed:\n")
	for _, s := range f.steps {
		fmt.Fprintf(&b, "  %v\n", s.Kind) // the events show what Node and Variant have selected
	}
	fmt.Fprintf(&b, "property: %s\n", f.Violation.Property)
	if path, err := f.draw(); err != nil {
		fmt.Fprintf(&b, "cannot write the picture: %v", err)
	} else {
		fmt.Fprintf(&b, "picture:  %s", path)
	}
	return b.String()
}

func (f *Failure) draw() (path string, err error) {
	file, err := os.CreateTemp("", "tenet-counterexample-*.html")
	if err != nil {
		return "", err
	}
	return file.Name(), errors.Join(file.Close(), rundiagram.OfViolation(f.System, f.Violation).WriteFile(file.Name()))
}
