package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
)

// proofReport is what tenet spec prove prints.
type proofReport struct {
	Model  string `json:"model"`
	Solver string `json:"solver"`
	*smt.Result
	// LeftToGo are the obligations that the prover in Go has proved in the solver's
	// place, and whose certificates the solver has not confirmed.
	LeftToGo []string        `json:"left_to_go,omitempty"`
	Weakened []smt.Weakening `json:"weakened,omitempty"`
	Seconds  float64         `json:"seconds"`
	// Interrupted says that some undecided obligations may not have been tried.
	Interrupted bool `json:"interrupted,omitempty"`

	// printed has the outcomes that were reported during the proof, by name.
	printed map[string]smt.Status
	// theorems says that the spec has THEOREMs.
	theorems bool
}

// write prints the report, and returns the exit code.
func (r *proofReport) write(w *strings.Builder, verbose bool) int {
	if t := r.Test; t != nil && t.Verdict != check.OK {
		fmt.Fprintf(w, "%s: not proved: the test on reachable states fails.\n", r.Model)
		_ = check.Report(w, t) // a Builder does not fail
		return t.Verdict.ExitCode()
	}
	if len(r.NotTaken) > 0 {
		fmt.Fprintf(w, "%s: not proved: the test on reachable states never took %s.\nA proof says nothing about an action "+
			"that cannot happen. Correct the action, or choose constants with which the test reaches it sooner.\n", r.Model, strings.Join(r.NotTaken, ", "))
		return exitNotProved
	}
	r.writeObligations(w, verbose)
	verdict, code := r.verdict()
	outside := len(r.names(func(o smt.Obligation) bool { return o.Cycle != "" }))
	fmt.Fprintf(w, "%s: %s (%s, %.1f s).\n", r.Model, verdict, r.Solver, r.Seconds)
	writeIfAny(w, "Assumed besides the ASSUMEs: %s.", r.Assumed)
	for _, claim := range r.NotProved {
		fmt.Fprintf(w, "Not proved: %s.\n", claim)
	}
	writeIfAny(w, "Left out on request: %s.", r.LeftOut)
	fmt.Fprintf(w, "Lemmas: %d. Actions: %d. Obligations: %d proved, %d unchanged, %d failed, %d undecided; %d outside the decidable fragment.\n",
		r.Lemmas, r.Actions, r.Count(smt.Proved), r.Count(smt.Unchanged), r.Count(smt.Failed), r.Count(smt.Undecided), outside)
	r.writeBasis(w)
	for _, x := range r.Weakened {
		outcome := fmt.Sprintf("%s: %s", x.Status, x.Obligation)
		switch {
		case x.Status == smt.Proved:
			outcome, code = "NOT NEEDED: the proof passes", exitNotProved
		case x.OutOfTime:
			outcome = "UNDECIDED: no prover has finished " + x.Obligation + "; raise --attempt-timeout, or try another --solver"
			code = cmp.Or(code, check.Undecided.ExitCode())
		}
		fmt.Fprintf(w, "%s without %s (%s)\n    %s\n", x.Definition, x.Text, x.Place, outcome)
	}
	return code
}

func (r *proofReport) verdict() (text string, code int) {
	switch {
	case r.Count(smt.Failed) > 0:
		return "not proved", exitNotProved
	case r.Count(smt.Undecided) > 0:
		return "undecided", check.Undecided.ExitCode()
	case !r.Inductive: // --only asks for no more
		return "only a part was tried, which holds", 0
	case !r.Proved:
		return "undecided: the invariants are proved for any size, but not all that the spec claims", check.Undecided.ExitCode()
	case len(r.Assumed) > 0:
		return "proved for any size, with the assumptions below", 0
	}
	return "proved for any size", 0
}

func (r *proofReport) names(selected func(smt.Obligation) bool) (names []string) {
	for _, o := range r.Obligations {
		if selected(o) {
			names = append(names, o.Name)
		}
	}
	return names
}

// writeIfAny prints a sentence about some items, if there are any.
func writeIfAny(w io.Writer, format string, items []string) {
	if len(items) > 0 {
		fmt.Fprintf(w, format+"\n", strings.Join(items, "; "))
	}
}

// writeBasis says which prover, test and definitions the result rests on.
func (r *proofReport) writeBasis(w io.Writer) {
	if n := len(r.names(func(o smt.Obligation) bool { return o.Confirmed })); n > 0 {
		fmt.Fprintf(w, "Proved by a certificate, which %s has confirmed: %d.\n", r.Solver, n)
	}
	writeIfAny(w, "Proved by a certificate alone, which the solver did not confirm in time: %s.", r.LeftToGo)
	if n := len(r.names(func(o smt.Obligation) bool { return o.Arithmetic })); n > 0 {
		fmt.Fprintf(w, "Proved by %s alone, with arithmetic that certificates do not have: %d.\n", r.Solver, n)
	}
	if r.Test != nil {
		fmt.Fprintf(w, "Tested first on %d states of the model, in which every action was taken.\n", r.Tested)
	} else {
		fmt.Fprintln(w, "Not tested: some actions may be impossible.")
	}
	writeIfAny(w, "Left out of the test, because the model checker cannot evaluate it: %s.", r.NotTested)
	if r.Compared > 0 {
		fmt.Fprintf(w, "The translation allows all %d initial states and steps of the model that it was compared with.\n", r.Compared)
	}
	if r.NotCompared != "" {
		fmt.Fprintf(w, "Not compared with the translation: steps of the model, because %s.\n", r.NotCompared)
	}
	if r.theorems {
		fmt.Fprintln(w, `The types are premises of each THEOREM, and C is one of A /\ Next => C'.`)
	}
	own := slices.DeleteFunc(slices.Clone(r.Overridden), func(name string) bool { return slices.Contains(r.Changed, name) })
	writeIfAny(w, "The proof uses the module's own %s, and only the test uses the model's replacement.", own)
	writeIfAny(w, "The obligations cover both the module's own %s and the model's replacement.", r.Changed)
}

// writeObligations prints the outcomes that have not been printed, and a
// counterexample.
func (r *proofReport) writeObligations(w *strings.Builder, verbose bool) {
	for _, o := range r.Obligations {
		status, reported := r.printed[o.Name]
		if isListed(o, verbose) && status != o.Status && (reported || !r.Interrupted) {
			writeObligation(w, o)
		}
	}
	if i := slices.IndexFunc(r.Obligations, func(o smt.Obligation) bool { return o.Counterexample != nil }); i >= 0 {
		writeCounterexample(w, r.Obligations[i])
	} else if !r.Interrupted && slices.ContainsFunc(r.Obligations, func(o smt.Obligation) bool { return o.Status == smt.Failed && o.Script != "" }) {
		w.WriteString("No counterexample is printed. Printing one needs z3 or cvc5, and a counterexample with at most 7 elements of each sort.\n")
	}
}

func isListed(o smt.Obligation, verbose bool) bool {
	return o.Status != smt.Unchanged && (o.Status != smt.Proved || verbose)
}

func writeObligation(w io.Writer, o smt.Obligation) {
	fmt.Fprintf(w, "%-9s %s (%.2f s)\n", o.Status, o.Name, o.Duration.Seconds())
	if o.Reason != "" {
		fmt.Fprintf(w, "          %s\n", o.Reason)
	}
	if o.Cycle != "" && o.Status != smt.Failed {
		fmt.Fprintf(w, "          outside the decidable fragment: %s\n", o.Cycle)
	}
}

func writeCounterexample(w *strings.Builder, o smt.Obligation) {
	c := o.Counterexample
	list := func(all []smt.Assignment) (text string) {
		for i, a := range all {
			text += []string{" with ", ", "}[min(i, 1)] + a.Name + " = " + a.Value
		}
		return text
	}
	state := func(title string, all, omitted []smt.Assignment) {
		fmt.Fprintf(w, "\n%s\n", title)
		for _, a := range all {
			if !slices.Contains(omitted, a) {
				fmt.Fprintf(w, "/\\ %s = %s\n", a.Name, a.Value)
			}
		}
	}
	state("Smallest counterexample to \""+o.Name+"\". Constants:", c.Constants, nil)
	state("State 1:", c.State, nil)
	if c.Next != nil {
		state("State 2, after "+o.Action+list(c.Parameters)+" (other variables are unchanged):", c.Next, c.State)
	}
	if o.Lemma != "" {
		fmt.Fprintf(w, "\n%s is false%s.\n", o.Lemma, list(c.Witnesses))
	} else {
		fmt.Fprintf(w, "\nThe obligation is false%s.\n", list(c.Witnesses))
	}
	if o.Action != "Init" {
		w.WriteString("State 1 satisfies the lemmas that this obligation may use. If it is not reachable, add a lemma that excludes it.\n")
	}
	w.WriteString("\n")
}
