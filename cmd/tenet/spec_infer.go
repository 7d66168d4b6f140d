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

	"github.com/tenet-go/tenet/internal/lemmas"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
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
}

// inferReport is what tenet spec prove --infer prints.
type inferReport struct {
	Model string `json:"model"`
	// Verdict is "proved", "not proved", "violated" or "undecided".
	Verdict string `json:"verdict"`
	*lemmas.Result
	Proof   *proofReport `json:"proof,omitempty"`
	Error   string       `json:"error,omitempty"`
	Seconds float64      `json:"seconds"`

	module string // the file of the root module
}

func (f *specProveFlags) runInfer(command *cobra.Command, config string, m *tla.Model) error {
	if err := atLeast("infer-timeout", f.infer.timeout, 0); err != nil {
		return err
	}
	ctx, begin := command.Context(), time.Now()
	if f.infer.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, f.infer.timeout, fmt.Errorf("reached --infer-timeout %v", f.infer.timeout))
		defer cancel()
	}
	line := newStatusLine(command)
	result, failure := lemmas.Infer(ctx, m, lemmas.Options{Prover: f.Options, Progress: line.show})
	line.end()
	r := inferReport{Model: config, Result: result, Seconds: time.Since(begin).Seconds(), module: m.Spec.Root.Syntax.File}
	if r.Limit != "" && ctx.Err() != nil {
		r.Limit = causeOf(context.Cause(ctx)).Error()
	}
	if result.Proof != nil {
		r.Proof = &proofReport{Model: config, Solver: "the prover in Go", Result: result.Proof, Seconds: r.Seconds}
		if f.Solver != nil {
			r.Proof.Solver, r.Proof.LeftToGo = filepath.Base(f.Solver.String()), result.Proof.Certified()
		}
	}
	if failure != nil {
		if len(r.Lemmas) == 0 {
			return specFailure(command, failure)
		}
		r.Error, r.Limit = failure.Error(), "the prover does not accept the spec"
	}
	var text strings.Builder
	var err error
	code := r.write(&text, f.verbose)
	if f.json {
		err = writeIndented(command.OutOrStdout(), r)
	} else {
		_, err = io.WriteString(command.OutOrStdout(), text.String())
	}
	switch {
	case failure != nil:
		return errors.Join(err, specFailure(command, failure))
	case code != 0:
		return errors.Join(err, exitCode(code))
	}
	return err
}

// write prints the report, sets its verdict, and returns the exit code.
func (r *inferReport) write(w *strings.Builder, verbose bool) (code int) {
	switch {
	case r.Violation != nil:
		r.Verdict = "violated"
		fmt.Fprintf(w, "%s: not proved: the test on reachable states fails", r.Model)
		separator := " with other constants that satisfy the ASSUMEs: "
		for _, c := range r.Constants {
			fmt.Fprintf(w, "%s%s = %s", separator, c.Name, c.Value)
			separator = ", "
		}
		w.WriteString(".\n")
		_ = check.Report(w, r.Violation) // a Builder does not fail
		return r.Violation.Verdict.ExitCode()
	case r.Limit != "":
		r.Verdict, code = "undecided", check.Undecided.ExitCode()
		r.writeUndecided(w)
	case r.Proof.Proved:
		r.Verdict = "proved"
		r.writeLemmas(w)
		code = r.Proof.write(w, verbose)
	default:
		r.Verdict = "not proved"
		return r.Proof.write(w, verbose)
	}
	fmt.Fprintf(w, "Inference used %d atoms, %d reachable states of %d instances, and %d counterexamples to induction.\n",
		r.Atoms, r.States, r.Instances, r.Counterexamples)
	return code
}

func (r *inferReport) writeLemmas(w *strings.Builder) {
	if len(r.Lemmas) == 0 {
		w.WriteString("The invariants need no lemma.\n")
		return
	}
	fmt.Fprintf(w, "Add to %s:\n\n", r.module)
	var names []string
	for _, l := range r.Lemmas {
		fmt.Fprintln(w, l.Definition)
		names = append(names, l.Name)
	}
	fmt.Fprintf(w, "\nAdd to %s:\n\nINVARIANTS %s\n\n", r.Model, strings.Join(names, " "))
}

func (r *inferReport) writeUndecided(w *strings.Builder) {
	if len(r.Lemmas) > 0 {
		w.WriteString("The best lemmas so far are true in all sampled reachable states, but are not proved:\n\n")
		for _, l := range r.Lemmas {
			fmt.Fprintln(w, l.Definition)
		}
		w.WriteString("\n")
	}
	if r.Proof != nil {
		w.WriteString("The engine finds no counterexample to induction, but the prover leaves these obligations:\n")
		for _, o := range r.Proof.Obligations {
			if o.Status != smt.Proved && o.Status != smt.Unchanged {
				fmt.Fprintf(w, "%-9s %s\n", o.Status, o.Name)
			}
		}
	}
	fmt.Fprintf(w, "%s: undecided: %s (%.1f s).\n", r.Model, r.Limit, r.Seconds)
}
