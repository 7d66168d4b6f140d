package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/cmd/tenet/internal/lemmas"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
)

// inferFlags are the flags of tenet spec prove --infer.
type inferFlags struct {
	enabled bool
	timeout time.Duration
}

func (f *inferFlags) register(command *cobra.Command) {
	command.Flags().BoolVar(&f.enabled, "infer", false, "find lemmas that make the invariants inductive, and prove them (docs/check/inference.md)")
	command.Flags().DurationVar(&f.timeout, "infer-timeout", 5*time.Minute, "time limit of --infer, including its proofs (0: none)")
	for _, other := range []string{"only", "weaken", "save", "scripts"} {
		command.MarkFlagsMutuallyExclusive("infer", other)
	}
	command.PreRunE = func(command *cobra.Command, _ []string) error {
		if !f.enabled && command.Flags().Changed("infer-timeout") {
			return errors.New("--infer-timeout limits only inference: add --infer")
		}
		return atLeast("infer-timeout", f.timeout, 0)
	}
}

// inferReport is what tenet spec prove --infer prints.
type inferReport struct {
	Model string `json:"model"`
	// Verdict is "proved", "not proved", "violated" or "undecided".
	Verdict string `json:"verdict"`
	*lemmas.Result
	Proof   *proofReport `json:"proof,omitempty"`
	Seconds float64      `json:"seconds"`

	module  string // the file of the root module
	stopped bool   // by an interrupt or by --infer-timeout
	solver  bool   // z3 or cvc5 was used
}

func (f *specProveFlags) runInfer(command *cobra.Command, config string, m *tla.Model) error {
	r, err := f.inferLemmas(command, config, m)
	if err != nil {
		return specFailure(command, err)
	}
	var text strings.Builder
	code := r.write(&text, f.verbose)
	if f.json {
		err = writeIndented(command.OutOrStdout(), r)
	} else {
		_, err = io.WriteString(command.OutOrStdout(), text.String())
	}
	if code != 0 {
		return errors.Join(err, exitCode(code))
	}
	return err
}

func (f *specProveFlags) inferLemmas(command *cobra.Command, config string, m *tla.Model) (*inferReport, error) {
	ctx, begin, line := command.Context(), time.Now(), newStatusLine(command)
	defer line.end()
	if f.infer.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, f.infer.timeout, fmt.Errorf("reached --infer-timeout %v", f.infer.timeout))
		defer cancel()
	}
	result, err := lemmas.Infer(ctx, m, lemmas.Options{Prover: f.Options, Progress: line.show})
	if err != nil {
		return nil, err
	}
	r := &inferReport{Model: config, Result: result, Seconds: time.Since(begin).Seconds(), module: m.Spec.Root.Syntax.File, solver: f.Solver != nil}
	if r.stopped = r.Limit != "" && ctx.Err() != nil; r.stopped {
		r.Limit = causeOf(context.Cause(ctx)).Error()
	}
	if result.Proof != nil {
		result.Proof.NotProved = eachWithFlags(result.Proof.NotProved)
		r.Proof = &proofReport{Model: config, Solver: "the prover in Go", Result: result.Proof, Seconds: r.Seconds}
		if f.Solver != nil {
			r.Proof.Solver, r.Proof.LeftToGo = filepath.Base(f.Solver.String()), result.Proof.Certified()
		}
	}
	return r, nil
}

// write prints the report, sets its verdict, and returns the exit code.
func (r *inferReport) write(w *strings.Builder, verbose bool) int {
	switch {
	case r.Violation != nil:
		if r.Verdict = "violated"; r.Violation.Verdict == check.Undecided {
			r.Verdict = "undecided" // the model checker has reached a limit
		}
		r.writeViolation(w)
		return r.Violation.Verdict.ExitCode()
	case r.Limit != "":
		r.Verdict = "undecided"
		r.writeUndecided(w)
		return check.Undecided.ExitCode()
	case !r.Proof.Inductive:
		r.Verdict = "not proved"
		return r.Proof.write(w, verbose)
	}
	r.Verdict = "proved"
	if !r.Proof.Proved {
		r.Verdict = "undecided" // the model claims more than its invariants
	}
	r.writeLemmas(w)
	code := r.Proof.write(w, verbose)
	r.writeEffort(w)
	return code
}

func (r *inferReport) writeViolation(w *strings.Builder) {
	fmt.Fprintf(w, "%s: not proved: the test on reachable states fails", r.Model)
	separator := " with other constants that satisfy the ASSUMEs: "
	for _, c := range r.Constants {
		fmt.Fprintf(w, "%s%s = %s", separator, c.Name, c.Value)
		separator = ", "
	}
	w.WriteString(".\n")
	_ = check.Report(w, r.Violation) // a Builder does not fail
}

func (r *inferReport) writeLemmas(w *strings.Builder) {
	if len(r.Lemmas) == 0 {
		w.WriteString("The invariants need no lemma.\n")
		return
	}
	fmt.Fprintf(w, "Add to the end of the module in %s:\n\n", r.module)
	var names []string
	for _, l := range r.Lemmas {
		fmt.Fprintln(w, l.Definition)
		names = append(names, l.Name)
	}
	fmt.Fprintf(w, "\nAdd to %s:\n\nINVARIANTS %s\n\n", r.Model, strings.Join(names, " "))
}

func (r *inferReport) writeEffort(w *strings.Builder) {
	fmt.Fprintf(w, "Predicates: %d. Instances: %d. Sampled states: %d. Counterexamples to induction: %d.\n",
		r.Atoms, r.Instances, r.States, r.Counterexamples)
}

func (r *inferReport) writeUndecided(w *strings.Builder) {
	if len(r.Lemmas) > 0 {
		w.WriteString("The best lemmas so far are not proved, and may be false:\n\n")
		for _, l := range r.Lemmas {
			fmt.Fprintln(w, l.Definition)
		}
		w.WriteString("\n")
	}
	if r.Proof != nil {
		w.WriteString("The prover leaves these obligations:\n")
		for _, o := range r.Proof.Obligations {
			if isListed(o, false) {
				writeObligation(w, o)
			}
		}
	}
	fmt.Fprintf(w, "%s: undecided: %s (%.1f s).\n", r.Model, r.Limit, r.Seconds)
	r.writeEffort(w)
	w.WriteString("What to try:\n")
	if r.stopped {
		w.WriteString("- Give it more time (--infer-timeout), or choose smaller constants.\n")
	}
	if r.Proof != nil && !r.solver {
		w.WriteString("- Use z3 or cvc5 (--solver). They know arithmetic, and inference learns from their counterexamples.\n")
	}
	if r.Proof != nil {
		w.WriteString("- Remove any THEOREM that lists the invariants as premises: it keeps the prover from using other lemmas.\n")
	}
	w.WriteString(`- Run tenet spec check, also with larger constants: an invariant may be false in a state that was not sampled.
- Run without --infer to see a counterexample to induction. Add a lemma that excludes it to INVARIANTS, and infer the rest.
`)
}
