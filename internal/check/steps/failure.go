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

	run   *run // the one that ends with Violation
	input Input
}

// Shrink removes steps, and then single events, as long as the same property is
// violated. When ctx ends, it keeps the best result so far.
func (f *Failure) Shrink(ctx context.Context) {
	target := f.run.target
	fails := func(steps []Step, lost uint8) bool {
		if ctx.Err() != nil {
			return false
		}
		r := begin(target, f.System)
		r.playToEnd(Input{Choices: f.input.Choices, Steps: steps, Lost: lost})
		return f.adopt(r)
	}
	if f.input.Lost != 0 && fails(f.input.Steps, 0) {
		f.input.Lost = 0
	}
	f.input.Steps = reduce(ctx, f.input.Steps, func(steps []Step) bool { return fails(steps, f.input.Lost) })

	var events []explore.Event
	for _, t := range f.Violation.Run.Transitions[:f.run.length()] {
		events = append(events, t.Event)
	}
	reduce(ctx, events, func(events []explore.Event) bool {
		// Without some of its events, a calm phase would not be fair. So it runs anew.
		if f.run.isStall() {
			return f.adopt(target.replayStall(f.System, events, f.run.calm))
		}
		return f.adopt(target.replay(f.System, events))
	})
}

// length is the number of events that lead to the violation or the stall.
func (r *run) length() int {
	if r.isStall() {
		return r.calm.start
	}
	return r.events
}

// adopt keeps r if it violates the same property and is no longer, and reports that.
func (f *Failure) adopt(r *run) bool {
	if r.violation == nil || r.violation.Property != f.Violation.Property || r.length() > f.run.length() {
		return false
	}
	f.run = r
	f.Violation = r.violation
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
func (t Target) replay(system *explore.System, events []explore.Event) *run {
	r := begin(t, system)
	r.limit = len(events)
	for _, e := range events {
		possible := true
		if e.Kind == explore.Ask {
			e, possible = offered(r.world(), e)
		}
		place := system.Place(e.Node)
		if !possible || r.do(place, e) == nil || e.Kind != explore.Deliver && e.Kind != explore.Drop {
			continue
		}
		h := &r.hosts[place]
		if at := indexOf(h.inFlight, e.Envelope); at >= 0 {
			h.inFlight = slices.Delete(h.inFlight, at, at+1)
		}
	}
	return r
}

// Report writes a picture to a temporary file, and returns the text of the failure.
// The summary comes last, where a terminal leaves it visible.
func (f *Failure) Report() string {
	var b strings.Builder
	if f.run.isStall() {
		f.run.reportStall(&b)
	} else {
		_ = schedule.Report(&b, f.Violation, "") // a Builder has no errors
	}
	fmt.Fprintf(&b, "\nsystem:   %s", f.System.Name)
	if f.System.Bounds != nil {
		fmt.Fprintf(&b, " (%v)", f.System.Bounds)
	}
	fmt.Fprintf(&b, "\nproperty: %s\n", f.Violation.Property)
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
