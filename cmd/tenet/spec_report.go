package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/check/pluscal"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/tlc"
)

// Outcomes of checking a specification.
const (
	outcomeHolds     = "holds"
	outcomeViolated  = "violated"
	outcomeFailed    = "failed"    // it cannot be checked
	outcomeUndecided = "undecided" // no error was found, but the search ended early or has not checked all
	outcomeSampled   = "sampled"   // random walks found no error
	outcomeDisagree  = "disagree"
	outcomeSingle    = "single" // both engines should check it, but only one can
)

// specReport is the result of checking a model.
type specReport struct {
	Model      string   `json:"model"`
	Engine     string   `json:"engine"` // go, tlc, both
	Properties []string `json:"properties"`
	// opinion is the result of the engine, or of the engine go if there are two.
	opinion
	// Unchecked describes what the model asks for and was not checked. It makes
	// the outcome undecided.
	Unchecked []string `json:"unchecked,omitempty"`
	Warnings  []string `json:"warnings,omitempty"`
	// TLC is the result of TLC if there are two engines, and Differences lists
	// the differences.
	TLC         *opinion `json:"tlc,omitempty"`
	Differences []string `json:"differences,omitempty"`
	// Why reports which engine is the only one that can check the model, and why.
	// It is set only if both should.
	Why string `json:"why,omitempty"`
	// Result is the full result of the engine go, including the trace.
	Result *check.Result `json:"result,omitempty"`

	loaded    *tla.Model // of Result
	unnamed   string     // what is checked although no property is named
	uncounted bool       // the model has VIEW and SYMMETRY, so the counts of the engines may differ
	beyondTLC []string   // keywords of the configuration that TLC 2.18 does not have
	obsolete  bool       // the check has a verdict, and a checkpoint that it no longer needs
	printed   bool
	// refusedByBoth says that the model has a Java override that neither engine loads.
	refusedByBoth bool
}

// opinion is the result of one engine for a model.
type opinion struct {
	Outcome   string  `json:"outcome"`
	ExitCode  int     `json:"exitCode"`
	Generated int64   `json:"generated"`
	Distinct  int64   `json:"distinct"`
	Depth     int64   `json:"depth"`
	Violated  string  `json:"violated,omitempty"`
	Text      string  `json:"text,omitempty"`
	Seconds   float64 `json:"seconds"`

	liveness bool // TLC has checked properties about whole behaviors
}

// fill copies the result of the engine go to the report.
func (r *specReport) fill(found *check.Result) {
	r.Generated, r.Distinct, r.Depth = found.Stats.Generated, found.Stats.Distinct, int64(found.Stats.Depth)
	r.ExitCode, r.Warnings = found.Verdict.ExitCode(), found.Warnings
	found.Unchecked = eachWithFlags(found.Unchecked)
	r.Unchecked = found.Unchecked
	unfinished := found.Verdict == check.Undecided && !found.Complete
	if found.Checkpoint != "" && !unfinished {
		r.obsolete, found.Checkpoint = true, ""
	}
	switch found.Verdict {
	case check.OK:
		r.Outcome = outcomeHolds
		if found.Simulation != nil {
			r.Outcome = outcomeSampled
		}
		return
	case check.Undecided:
		r.Outcome = outcomeUndecided
		if found.Limit == "" && len(found.Unchecked) > 0 {
			return
		}
	case check.SpecFailed, check.InvariantFailed:
		r.Outcome = outcomeFailed
	default:
		r.Outcome, r.Violated = outcomeViolated, found.Property
		if found.Property == "" {
			r.Violated = found.Verdict.String()
		}
	}
	quiet := *found
	quiet.Warnings, quiet.Unchecked = nil, nil // they are printed separately
	var text strings.Builder
	if err := check.Report(&text, &quiet); err == nil { // a Builder returns no errors
		r.Text = strings.TrimSpace(text.String())
	}
}

// leaveUnchecked notes claims that the check has not covered, so that it does not
// pass. Beside an error they are only warnings.
func (r *specReport) leaveUnchecked(claims ...string) {
	for _, claim := range eachWithFlags(claims) {
		switch {
		case slices.Contains(r.Unchecked, claim) || slices.Contains(r.Warnings, claim):
		case r.Outcome == outcomeHolds || r.Outcome == outcomeSampled || len(r.Unchecked) > 0:
			r.Outcome, r.ExitCode = outcomeUndecided, check.Undecided.ExitCode()
			r.Unchecked = append(r.Unchecked, claim)
		default:
			r.Warnings = append(r.Warnings, claim)
		}
	}
	if r.Result != nil && len(r.Unchecked) > 0 {
		r.Result.Verdict, r.Result.Unchecked = check.Undecided, r.Unchecked
	}
}

// violatedEarly reports whether the engine go has found a violation of liveness
// before its search was complete.
func (r *specReport) violatedEarly() bool {
	return r.Result != nil && r.Result.Verdict == check.TemporalViolated && !r.Result.Complete
}

// mayHaveBothErrors reports whether TLC has found an error that the engine go may
// not have reached, because a violation of liveness ended its search.
func (r *specReport) mayHaveBothErrors(o *opinion) bool {
	if !r.violatedEarly() || o.ExitCode == r.ExitCode || r.unreadable(o) != "" {
		return false
	}
	cannotEvaluate := o.ExitCode == check.SpecFailed.ExitCode() || o.ExitCode == check.InvariantFailed.ExitCode()
	return o.Outcome == outcomeViolated || cannotEvaluate
}

// checkPlusCal notes if the PlusCal translation in a module is missing, edited or
// stale. If TLC is installed, it compares the translation with a new one.
func (r *specReport) checkPlusCal(ctx context.Context, file string) {
	text, _ := os.ReadFile(file) // the engine has reported any error
	m := pluscal.Find(file, string(text))
	if m == nil {
		return
	}
	problem, stale := m.Problem(), m.Stale()
	if problem == "" && m.Comparable() {
		if translator := tlc.Installed(); translator == nil {
			problem = m.Uncertain("Java or TLC is not installed")
		} else if fresh, err := translator.Translate(ctx, file); err == nil {
			problem = m.Compare(fresh)
			stale = problem != ""
		} else {
			problem = m.Uncertain(err.Error())
		}
	}
	if stale {
		r.leaveUnchecked(problem)
	} else if problem != "" && !slices.Contains(r.Warnings, problem) {
		r.Warnings = append(r.Warnings, problem)
	}
}

// compare compares the result of the engine go with that of TLC.
func (r *specReport) compare(o *opinion) {
	r.TLC = o
	if r.Outcome == outcomeSingle {
		return // the repeated check has reached an expression that only TLC supports
	}
	// A search that was cut short is no evidence against the other engine.
	if o.Outcome == outcomeUndecided || r.Outcome == outcomeUndecided || r.mayHaveBothErrors(o) {
		r.Outcome, r.ExitCode = outcomeUndecided, check.Undecided.ExitCode()
		return
	}
	if why := r.unreadable(o); why != "" {
		r.single("only go: " + why)
		return
	}
	differ := func(what string, mine, tlcs int64) {
		if mine != tlcs {
			r.Differences = append(r.Differences, fmt.Sprintf("%s: %s and TLC's %s", what, digits.Grouped(mine), digits.Grouped(tlcs)))
		}
	}
	switch {
	case r.ExitCode != o.ExitCode:
		r.Differences = append(r.Differences, fmt.Sprintf("verdict: %s (exit code %d) and TLC's %s (exit code %d)", r.Outcome, r.ExitCode, o.Outcome, o.ExitCode))
	case r.Outcome == outcomeHolds && r.uncounted:
		r.Warnings = append(r.Warnings, "State counts were not compared: with both VIEW and SYMMETRY they depend on the representative that each engine picks.")
	case r.Outcome == outcomeHolds:
		// After a violation, the engines stop at different states.
		differ("distinct states", r.Distinct, o.Distinct)
		differ("generated states", r.Generated, o.Generated)
	}
	if len(r.Differences) > 0 {
		r.Outcome, r.ExitCode = outcomeDisagree, exitDisagree
	}
}

// write prints the report as text.
func (r *specReport) write(w io.Writer, coverage bool) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n", r.Model, r.headline())
	switch {
	case r.TLC != nil:
		r.writeBoth(&b)
	case r.Outcome != outcomeSingle:
		r.writeOne(&b)
	}
	for _, claim := range r.Unchecked {
		fmt.Fprintf(&b, "  not checked: %s\n", claim)
	}
	writeWarnings(&b, r.Warnings, coverage)
	if coverage && r.Result != nil {
		if err := check.ReportCoverage(&b, r.Result); err != nil {
			return err
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// writeTLCSummary prints the lines in which TLC reports that it has found no
// error, because scripts search for them. Other outcomes have TLC's lines in Text.
func (r *specReport) writeTLCSummary(w io.Writer) error {
	if r.Result == nil || r.Outcome != outcomeHolds && r.Outcome != outcomeSampled {
		return nil
	}
	quiet := *r.Result
	quiet.Warnings = nil // they were printed already
	return check.Report(w, &quiet)
}

func (r *specReport) headline() string {
	checked := strings.Join(r.Properties, ", ")
	if checked == "" {
		checked = r.unnamed
	}
	if checked == "" {
		checked = "no invariant or property is named"
	}
	switch r.Outcome {
	case outcomeHolds:
		return "HOLDS: " + checked
	case outcomeSampled:
		s := r.Result.Simulation
		return fmt.Sprintf("NOTHING FOUND in %s random walks from seed %d, the longest of %d states: %s", digits.Grouped(s.Traces), s.Seed, s.Longest, checked)
	case outcomeViolated:
		nameless := map[int]string{10: "an assumption", 14: "an Assert"} // TLC prints only their positions
		return "VIOLATION: " + cmp.Or(r.Violated, nameless[r.ExitCode], "a temporal property")
	case outcomeDisagree:
		return "THE ENGINES DISAGREE"
	case outcomeSingle:
		return "ONLY ONE ENGINE CAN CHECK IT, " + r.Why
	case outcomeFailed:
		return "CANNOT BE CHECKED"
	}
	if len(r.Unchecked) > 0 {
		return "UNDECIDED: no error was found, but not all was checked"
	}
	return "UNDECIDED"
}

func (r *specReport) writeOne(b *strings.Builder) {
	switch {
	case r.Text != "":
		fmt.Fprintln(b, r.Text)
	case r.Result != nil && r.Result.Simulation != nil:
		fmt.Fprintf(b, "  %s states generated, %.1f s\n", digits.Grouped(r.Generated), r.Seconds)
	default:
		fmt.Fprintf(b, "  %s\n", r.opinion.figures())
	}
}

func (r *specReport) writeBoth(b *strings.Builder) {
	for _, d := range r.Differences {
		fmt.Fprintf(b, "  %s\n", d)
	}
	for _, each := range []struct {
		name string
		o    *opinion
	}{{"go", &r.opinion}, {"tlc", r.TLC}} {
		fmt.Fprintf(b, "  %-4s %s\n", each.name+":", each.o.figures())
		if each.o.Text != "" && (r.Outcome == outcomeDisagree || r.Outcome == outcomeSingle || each.o == &r.opinion) {
			fmt.Fprintln(b, each.o.Text)
		}
	}
	if len(r.Differences) == 0 && r.Outcome != outcomeUndecided && r.Outcome != outcomeSingle {
		fmt.Fprintln(b, "  the engines agree")
	}
}

func (o *opinion) figures() string {
	return fmt.Sprintf("%s distinct states, %s generated, depth %d, %.1f s", digits.Grouped(o.Distinct), digits.Grouped(o.Generated), o.Depth, o.Seconds)
}
