package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/smt"
)

// exitNotProved says that an obligation fails, that an action is never taken, or
// with --weaken that a guard is not needed.
const exitNotProved = 18

// specProveFlags are the flags of tenet spec prove.
type specProveFlags struct {
	libraryFlags
	smt.Options
	solver, module, scripts     string
	save, weaken, verbose, json bool

	infer inferFlags
}

func newSpecProve() *cobra.Command {
	f := &specProveFlags{}
	command := &cobra.Command{
		Use:   "prove MODEL.cfg",
		Args:  cobra.ExactArgs(1),
		Short: "Prove the invariants of a model for constants of any size",
		Long: `Prove shows that the conjunction of a model's INVARIANTS is inductive: it holds initially, and every
action preserves it. The proof covers all constant values that satisfy the ASSUMEs. The values in
the configuration are used only for a preliminary test on reachable states, in which every action
must be taken.

Types come from the ASSUMEs and from invariants such as TypeOK. docs/check/proofs.md is the guide.

The default solver is $SMT_SOLVER, z3 or cvc5. Without a solver, or with --solver go, the prover in
Go checks the certificates in MODEL.cert and searches for missing certificates. That prover prints
no counterexamples. It also takes over the obligations that a solver does not decide within seconds.

Exit codes: 0 proved, 18 not proved, 16 undecided or interrupted, 2 usage error. An error in the
model or on a reachable state has the same exit code as in tenet spec check.`,
		Example: `  tenet spec prove spec/raft/Proof.cfg
  tenet spec prove --solver cvc5 spec/raft/Proof.cfg
  tenet spec prove --weaken spec/lock/Proof.cfg`,
		RunE: func(command *cobra.Command, args []string) error { return f.run(command, args[0]) },
	}
	flags := command.Flags()
	f.register(command)
	flags.StringVar(&f.solver, "solver", "", "z3, cvc5, the path of one of them, or go")
	flags.StringVar(&f.module, "module", "", moduleUsage)
	flags.StringVar(&f.Only, "only", "", "try only the obligations whose names contain this text")
	flags.BoolVar(&f.NoTest, "no-test", false, "skip the test on reachable states")
	flags.BoolVar(&f.weaken, "weaken", false, "after the proof, drop each guard in turn, and expect the proof to fail")
	flags.BoolVar(&f.save, "save", false, "prove with --solver go, and write the certificates to MODEL.cert")
	flags.StringVar(&f.scripts, "scripts", "", "write each obligation in SMT-LIB to this directory")
	flags.DurationVar(&f.Timeout, "attempt-timeout", time.Minute, "timeout of the longest attempt at an obligation")
	flags.IntVar(&f.Workers, "workers", 0, "number of obligations to prove in parallel (default: one per processor)")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "print each obligation with its time")
	flags.BoolVar(&f.json, "json", false, "print the result as JSON")
	f.infer.register(command)
	complete(command, "solver", []string{"z3", "cvc5", engineGo})
	return command
}

// prepare checks the flags, and chooses the solver.
func (f *specProveFlags) prepare(config string) (err error) {
	switch {
	case filepath.Ext(config) != ".cfg":
		return fmt.Errorf("%s: expected a configuration file, whose name ends in .cfg", config)
	case f.Workers < 0 || f.Workers > check.MaxWorkers:
		return fmt.Errorf("--workers %d: expected 0 to %d", f.Workers, check.MaxWorkers)
	case f.Timeout < 100*time.Millisecond:
		return fmt.Errorf("--attempt-timeout %v: expected at least 100ms", f.Timeout)
	case f.save && (f.Only != "" || f.solver != "" && f.solver != engineGo):
		return errors.New("--save needs the whole proof from the Go prover: omit --only and --solver")
	case f.save || f.solver == engineGo:
	case f.solver != "":
		if f.Solver, err = smt.NewSolver(f.solver); err != nil {
			return err
		}
	default:
		if f.Solver, err = smt.FindSolver(); err != nil && os.Getenv(smt.SolverVariable) != "" {
			return err
		}
	}
	text, err := os.ReadFile(certificateFile(config))
	if err == nil {
		f.Certificates, err = smt.ParseCertificates(string(text))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !f.save {
		return fmt.Errorf("%s: %w; regenerate the file with --save", certificateFile(config), err)
	}
	return nil
}

func certificateFile(config string) string { return strings.TrimSuffix(config, ".cfg") + ".cert" }

// proofReport is what tenet spec prove prints.
type proofReport struct {
	Model  string `json:"model"`
	Solver string `json:"solver"`
	*smt.Result
	// LeftToGo are the obligations that the prover in Go has proved in the solver's place.
	LeftToGo []string        `json:"left_to_go,omitempty"`
	Weakened []smt.Weakening `json:"weakened,omitempty"`
	Seconds  float64         `json:"seconds"`
}

func (f *specProveFlags) run(command *cobra.Command, config string) error {
	if err := f.prepare(config); err != nil {
		return err
	}
	options := []tla.Option{tla.WithLibrary(f.beside(config)...), tla.LeaveOutTemporal()}
	if f.module != "" {
		options = append(options, tla.WithModule(filepath.ToSlash(f.module)))
	}
	m, err := tla.Load(disk{}, filepath.ToSlash(config), options...)
	if err != nil {
		return specFailure(command, err)
	}
	if f.infer.enabled {
		return f.runInfer(command, config, m)
	}
	r, begin, ctx := proofReport{Model: config, Solver: "the prover in Go"}, time.Now(), command.Context()
	if f.Solver != nil {
		r.Solver = filepath.Base(f.Solver.String())
	}
	line := newStatusLine(command)
	f.Progress = func(done, total int) { line.show(fmt.Sprintf("%d of %d", done, total)) }
	proof := f.Options
	if f.weaken {
		proof.Only = ""
	}
	if r.Result, err = smt.Prove(ctx, m, proof); err == nil && f.weaken && r.Proved {
		weak := f.Options
		if f.solver == "" { // the prover in Go finds that a proof fails much sooner
			weak.Solver = nil
		}
		r.Weakened, err = smt.Weaken(ctx, m, weak)
	}
	line.end()
	if ctx.Err() != nil {
		fmt.Fprintf(command.ErrOrStderr(), "tenet: the proof ended early: %v\n", causeOf(context.Cause(ctx)))
		return exitCode(check.Undecided.ExitCode())
	}
	if err != nil {
		return specFailure(command, err)
	}
	if r.Seconds = time.Since(begin).Seconds(); f.Solver != nil {
		r.LeftToGo = r.Certified()
	}
	if err := f.writeFiles(config, r.Result); err != nil {
		return err
	}
	var text strings.Builder
	code := r.write(&text, f.verbose)
	if f.json {
		err = writeIndented(command.OutOrStdout(), r)
	} else {
		_, err = io.WriteString(command.OutOrStdout(), text.String())
	}
	if code != 0 {
		err = errors.Join(err, exitCode(code))
	}
	return err
}

func (f *specProveFlags) writeFiles(config string, r *smt.Result) (err error) {
	if f.save && r.Proved {
		err = os.WriteFile(certificateFile(config), []byte(r.Certificates()), 0o644)
	}
	if f.scripts == "" {
		return err
	}
	err = errors.Join(err, os.MkdirAll(f.scripts, 0o755))
	for _, o := range r.Obligations {
		if err == nil && o.Script != "" {
			name := strings.NewReplacer(" ", "-", "(", "", ")", "", "!", "-").Replace(o.Name)
			err = os.WriteFile(filepath.Join(f.scripts, name+".smt2"), []byte(o.Script), 0o644)
		}
	}
	return err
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
	outside := 0
	for _, o := range r.Obligations {
		if o.Cycle != "" {
			outside++
		}
		if o.Status == smt.Unchanged || o.Status == smt.Proved && !verbose {
			continue
		}
		fmt.Fprintf(w, "%-9s %s (%.2f s)\n", o.Status, o.Name, o.Duration.Seconds())
		if o.Cycle != "" && o.Status != smt.Failed {
			fmt.Fprintf(w, "          outside the decidable fragment: %s\n", o.Cycle)
		}
	}
	if i := slices.IndexFunc(r.Obligations, func(o smt.Obligation) bool { return o.Counterexample != nil }); i >= 0 {
		writeCounterexample(w, r.Obligations[i])
	} else if r.Count(smt.Failed) > 0 {
		w.WriteString("No counterexample is printed. Printing one needs z3 or cvc5, and a counterexample with at most 7 elements of each sort.\n")
	}
	verdict, code := "proved for any size", 0
	switch {
	case r.Count(smt.Failed) > 0:
		verdict, code = "not proved", exitNotProved
	case r.Count(smt.Undecided) > 0:
		verdict, code = "undecided", check.Undecided.ExitCode()
	case !r.Proved:
		verdict = "only a part was tried, which holds"
	}
	fmt.Fprintf(w, "%s: %s (%s, %.1f s).\nLemmas: %d. Actions: %d. Obligations: %d proved, %d unchanged, %d failed, %d undecided; "+
		"%d outside the decidable fragment.\n", r.Model, verdict, r.Solver, r.Seconds, r.Lemmas, r.Actions,
		r.Count(smt.Proved), r.Count(smt.Unchanged), r.Count(smt.Failed), r.Count(smt.Undecided), outside)
	if len(r.LeftToGo) > 0 {
		fmt.Fprintf(w, "%s did not decide these obligations in time; they are proved by certificates: %s.\n", r.Solver, strings.Join(r.LeftToGo, ", "))
	}
	if r.Test != nil {
		fmt.Fprintf(w, "Tested first on %d states of the model, in which every action was taken.\n", r.Tested)
	} else {
		w.WriteString("Not tested: the ASSUMEs may contradict each other, and actions may be impossible or leave a variable unset.\n")
	}
	if len(r.Overridden) > 0 {
		fmt.Fprintf(w, "The proof uses the module's own %s, not the model's replacement.\n", strings.Join(r.Overridden, ", "))
	}
	for _, x := range r.Weakened {
		outcome := fmt.Sprintf("%s: %s", x.Status, x.Obligation)
		if x.Status == smt.Proved {
			outcome, code = "NOT NEEDED: the proof passes", exitNotProved
		}
		fmt.Fprintf(w, "%s without %s (%s)\n    %s\n", x.Definition, x.Text, x.Place, outcome)
	}
	return code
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
	}
	if o.Action != "Init" {
		w.WriteString("State 1 satisfies the lemmas that this obligation may use. If it is not reachable, add a lemma that excludes it.\n")
	}
	w.WriteString("\n")
}
