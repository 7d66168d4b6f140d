package evidence

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/schedule"
)

// Outcome is the result of one check, or of all checks of a protocol.
type Outcome string

// The outcomes.
const (
	Holds     Outcome = "holds"
	Violated  Outcome = "VIOLATED"
	Undecided Outcome = "undecided"
	NotRun    Outcome = "not run"
)

// Worse returns the worse of two outcomes: Violated, then Undecided, then
// Holds. NotRun counts as Holds.
func (o Outcome) Worse(other Outcome) Outcome {
	for _, worse := range []Outcome{Violated, Undecided} {
		if o == worse || other == worse {
			return worse
		}
	}
	return Holds
}

// Rung is the result of one check.
type Rung struct {
	// Rung is the kind of check, from 1 to 6, and Name is the check's name.
	Rung int    `json:"rung"`
	Name string `json:"name"`
	// Model names the model that was checked, if any, and Bounds describes its
	// bounds.
	Model   string  `json:"model,omitempty"`
	Bounds  string  `json:"bounds,omitempty"`
	Outcome Outcome `json:"outcome"`
	// Result summarizes the findings, or explains why the check was not run.
	Result  string  `json:"result"`
	Seconds float64 `json:"seconds"`
	Figures Figures `json:"figures,omitempty"`
	// Details explains a violation, in several lines.
	Details string `json:"details,omitempty"`
}

// Figures holds the numbers of Rung.Result in machine-readable form.
type Figures map[string]any

// Ladder is the result of all checks of a protocol.
type Ladder struct {
	Protocol string  `json:"protocol"`
	Summary  string  `json:"summary"`
	Outcome  Outcome `json:"outcome"`
	Rungs    []Rung  `json:"rungs"`
	Seconds  float64 `json:"seconds"`
	// Partial means that [Options.Only] selected the checks.
	Partial bool `json:"partial,omitempty"`
}

// Headline summarizes the result in a few words.
func (l *Ladder) Headline() string {
	left := 0
	for i := range l.Rungs {
		if l.Rungs[i].Outcome == NotRun {
			left++
		}
	}
	switch {
	case l.Outcome == Holds && left > 0:
		return fmt.Sprintf("all checks that ran hold; %d not run", left)
	case l.Outcome == Holds && l.Partial:
		return "the selected checks hold"
	}
	return string(l.Outcome)
}

// The names of the rungs.
var rungNames = map[int]string{1: "spec", 2: "code", 3: "schedules", 4: "simulation", 5: "real processes", 6: "planted bugs"}

// RungName returns the name of a kind of check, from 1 to 6.
func RungName(rung int) string { return rungNames[rung] }

// climb is a ladder while it is climbed.
type climb struct {
	*Protocol
	Options
	ladder *Ladder
	drawn  drawn
}

// wants reports whether a check is selected.
func (c *climb) wants(check string) bool { return c.selected(&c.Options, check) }

// Climb runs all checks of the protocol. If ctx ends, each kind of check that
// did not finish is reported as Undecided.
func (p *Protocol) Climb(ctx context.Context, o Options) *Ladder {
	begin := time.Now()
	c := &climb{Protocol: p, Options: o, ladder: &Ladder{Protocol: p.Name, Summary: p.Title, Outcome: Holds, Rungs: []Rung{}, Partial: o.Only != nil}}
	finishProcesses := c.processes(ctx)
	c.models(ctx)
	c.proofs(ctx)
	c.rules(ctx)
	c.schedules(ctx)
	c.simulations(ctx)
	finishProcesses()
	c.planted(ctx)
	if ctx.Err() != nil {
		c.ladder.Outcome = c.ladder.Outcome.Worse(Undecided)
	}
	c.ladder.Seconds = time.Since(begin).Seconds()
	return c.ladder
}

// add reports a rung that started at begin.
func (c *climb) add(begin time.Time, r Rung) {
	r.Seconds = time.Since(begin).Seconds()
	c.report(r)
}

func (c *climb) report(r Rung) {
	c.ladder.Rungs = append(c.ladder.Rungs, r)
	c.ladder.Outcome = c.ladder.Outcome.Worse(r.Outcome)
	if c.Report != nil {
		c.Report(r)
	}
}

// skipped reports whether ctx has ended, so that a check cannot start. Its kind
// is then reported as undecided, because the checks of that kind that have
// finished would otherwise look like all of them.
func (c *climb) skipped(ctx context.Context, number int, name string) bool {
	if ctx.Err() == nil {
		return false
	}
	if !slices.ContainsFunc(c.ladder.Rungs, func(r Rung) bool { return r.Name == name && r.Outcome == Undecided }) {
		c.report(Rung{Rung: number, Name: name, Outcome: Undecided, Result: "interrupted"})
	}
	return true
}

// missing reports a rung that the protocol does not have, unless checks were
// selected.
func (c *climb) missing(number int) {
	if c.Only != nil {
		return
	}
	why := c.Missing[number]
	if why == "" {
		why = "the protocol has no such check"
	}
	c.add(time.Now(), Rung{Rung: number, Name: rungNames[number], Outcome: NotRun, Result: why})
}

// processes starts real processes. They mostly wait for their disks and timers, so
// other rungs are climbed meanwhile. The result waits for their end, and reports.
func (c *climb) processes(ctx context.Context) (finish func()) {
	if !c.wants(checkProcesses) {
		return func() {}
	}
	if c.Processes == nil {
		return func() { c.missing(5) }
	}
	done := make(chan Rung, 1)
	go func() {
		begin := time.Now()
		r := c.Processes(ctx, c.Options)
		r.Rung, r.Name, r.Seconds = 5, rungNames[5], time.Since(begin).Seconds()
		done <- r
	}()
	return func() { c.report(<-done) }
}

// violation describes a violation in a rung.
func (c *climb) violation(r *Rung, system *explore.System, v *explore.Violation) {
	r.Outcome = Violated
	r.Result = v.Property + " is violated"
	replay := ""
	if path, err := schedule.Keep(system, v, ""); err == nil {
		replay = "tenet replay " + path
	}
	var b strings.Builder
	if err := schedule.Report(&b, v, replay); err == nil { // writing to a Builder does not fail
		r.Details = b.String()
	}
}
